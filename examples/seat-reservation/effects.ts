/** The functions for the machine's side effects. The leader runs each until it succeeds. */
export const createEffects = (mailUrl?: string, mailKey = '') => ({
  async sendEmail(email: { to: string; text: string }, run: { id: string; signal: AbortSignal }) {
    if (mailUrl === undefined) return console.log(`email to ${email.to}: ${email.text}`);
    // An effect may run again after it has succeeded. The mail service drops repeats by their key.
    const headers = { authorization: `Bearer ${mailKey}`, 'idempotency-key': run.id };
    const body = new Blob([JSON.stringify(email)], { type: 'application/json' });
    const reply = await fetch(mailUrl, { method: 'POST', headers, body, signal: run.signal });
    const summary = `the mail service replied ${reply.status}: ${await reply.text()}`;
    // Status 422 means that the service will never accept this email, so it is not retried.
    if (reply.status === 422) console.error(`giving up on email ${run.id}; ${summary}`);
    else if (!reply.ok) throw new Error(summary);
  },
});
