/** Builds and sends the admin handler's HTTP responses. */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';

export interface Reply {
  /** Defaults to 200. */
  readonly status?: number;
  readonly contentType: string;
  readonly body: string | Uint8Array;
  readonly headers?: OutgoingHttpHeaders;
}

export const json = (value: unknown): Reply => ({
  contentType: 'application/json; charset=utf-8',
  body: `${JSON.stringify(value)}\n`,
});

/** Ends a request with an error status. The client receives the message. */
export class HttpError extends Error {
  readonly reply: Reply;

  constructor(status: number, message: string, headers: OutgoingHttpHeaders = {}) {
    super(message);
    this.reply = { ...json({ message }), status, headers };
  }
}

const commonHeaders = {
  'cache-control': 'no-store',
  'content-security-policy': "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

export function send(request: IncomingMessage, response: ServerResponse, reply: Reply): void {
  // The application's middleware may already have responded, for example after a timeout.
  if (response.headersSent) return;
  const { body, contentType, headers, status = 200 } = reply;
  response.writeHead(status, {
    ...commonHeaders,
    'content-type': contentType,
    'content-length': Buffer.byteLength(body),
    // Close the connection. Otherwise Node would read the rest of the body, however long it is.
    ...(hasUnreadBody(request) && { connection: 'close' }),
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
  // Destroy an HTTP/2 stream after the response if its request body was only partly read. Otherwise
  // Node would keep the stream open until that body ends.
  const { stream } = request as Partial<Pick<Http2ServerRequest, 'stream'>>;
  const hasStartedReading = request.readableFlowing !== null;
  const responseQueuedEvent = 'wantTrailers';
  if (request.httpVersionMajor === 2 && hasStartedReading && !request.complete)
    stream?.once(responseQueuedEvent, () => setImmediate(() => stream.destroy()));
}

const hasUnreadBody = ({ complete, headers, httpVersionMajor }: IncomingMessage): boolean =>
  httpVersionMajor === 1 &&
  !complete &&
  (Number(headers['content-length']) > 0 || 'transfer-encoding' in headers);
