/** Sends the dashboard's requests to the server that served the page. */

/** A request failed. `status` is the HTTP status, and is undefined if no response arrived. */
export class RequestError extends Error {
  readonly status: number | undefined;

  constructor(message: string, status?: number) {
    super(message);
    this.status = status;
  }
}

const getTimeoutMs = 10_000;
/** Longer than the minute for which the server waits for a membership change. */
const postTimeoutMs = 120_000;

export function get<Body>(path: string): Promise<Body> {
  return request(path, { signal: AbortSignal.timeout(getTimeoutMs) });
}

/** The result of an action, as a message for the operator. */
export interface Outcome {
  readonly isSuccess: boolean;
  readonly message: string;
}

/** Requests an action. Never rejects. */
export async function post(path: string, body: object): Promise<Outcome> {
  try {
    const { message } = await request<{ message: string }>(path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(postTimeoutMs),
    });
    return { isSuccess: true, message };
  } catch (error) {
    const { message, status } = error as RequestError;
    const advice = ' The action may still take effect. Check the timeline before you retry.';
    return { isSuccess: false, message: status === undefined ? message + advice : message };
  }
}

async function request<Body>(path: string, init: RequestInit): Promise<Body> {
  // A relative URL would inherit `user:password@` from the page, and fetch rejects such URLs.
  const url = new URL(path, location.origin + location.pathname);
  const response = await fetch(url, { ...init, cache: 'no-store' }).catch(() => {
    throw new RequestError('The server did not respond.');
  });
  // A proxy may respond with HTML.
  const body = (await response.json().catch(() => null)) as { message?: string } | null;
  if (response.ok && body !== null) return body as Body;
  const { status } = response;
  throw new RequestError(body?.message ?? `The response (HTTP ${status}) is not valid.`, status);
}
