/** Logs refused clients at a limited rate, so that an attacker cannot fill the disk. */
import type { Logger } from '@rsl/core';
import { LogLimit } from '@rsl/core/protocol';

const messages = {
  'wrong-password': 'refused a wrong user name or password',
  'not-authenticated': 'refused a command from a client that has not authenticated',
  'missing-role': 'refused a command that needs a higher role',
  'not-a-member': 'refused a login with the certificate of a replica that is not a member',
  'unauthenticated-client-closed': 'disconnected a client that has not authenticated',
  'too-many-connections': 'refused a client because --max-connections was reached',
  'too-many-open-files': 'refused a client because too many files are open; raise ulimit -n',
  'accept-failed': 'failed to accept a client',
  'buffers-full': 'disconnected a client to free memory',
  'reply-too-large': 'disconnected a client because the replies to its writes were too large',
  'cannot-serve': 'disconnected a Sentinel or Cluster client, so that it uses another server',
  'subscriber-dropped': 'disconnected a subscriber that would have missed messages',
  stalled: 'disconnected a client that stalled in the middle of a command or reply',
  revoked: 'disconnected a client whose user was removed or changed',
  'admin-denied': 'denied access to the admin port',
  'admin-bad-request': 'refused a request to the admin port',
} as const;

export type Refusal = keyof typeof messages;

/** Each kind of refusal has its own limit, so that a flood of one kind does not hide the others. */
export class RefusalLog {
  /** The number of refusals of each kind since startup, including those that were not logged. */
  readonly counts: Partial<Record<Refusal, number>> = {};
  readonly #logger: Logger;
  readonly #limit = new LogLimit({ linesMax: 20 });

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  add(event: Refusal, fields: object, nowMs = performance.now()): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
    const suppressed = this.#limit.tryLog(event, nowMs);
    if (suppressed === undefined) return;
    this.#logger.warn({ event, ...fields, ...(suppressed > 0 && { suppressed }) }, messages[event]);
  }
}
