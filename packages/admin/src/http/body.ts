/** Reads the JSON body of a request, within limits on its size and time. */
import type { IncomingMessage } from 'node:http';
import { HttpError } from './reply.ts';

const bodyBytesMax = 4_096;
const bodyTimeoutMs = 5_000;

const tooLarge = (): HttpError => new HttpError(413, `The body exceeds ${bodyBytesMax} bytes.`);

export function checkBodySize({ headers }: IncomingMessage): void {
  if (Number(headers['content-length']) > bodyBytesMax) throw tooLarge();
}

/** Parses the body, treating an empty body as `{}`. Rejects with an HttpError if it is invalid. */
export async function readJson(request: IncomingMessage & { body?: unknown }): Promise<unknown> {
  // Requiring this content type blocks cross-site requests. A browser sends JSON to another origin
  // only after a CORS preflight, and the admin handler refuses preflights.
  if (!/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? ''))
    throw new HttpError(415, 'Send the header Content-Type: application/json.');
  // Middleware such as express.json() may have read the body already.
  const body = request.readableEnded ? request.body : await readBytes(request);
  if (body === undefined) {
    const advice = 'It must set request.body before it calls the admin handler.';
    throw new HttpError(500, `The application has already read the body. ${advice}`);
  }
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) return body;
  if (body.length > bodyBytesMax) throw tooLarge();
  try {
    return body.length === 0 ? {} : JSON.parse(body.toString());
  } catch {
    throw new HttpError(400, 'The body is not valid JSON.');
  }
}

function readBytes(request: IncomingMessage): Promise<Buffer> {
  let timer: NodeJS.Timeout | undefined;
  return new Promise<Buffer>((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    timer = setTimeout(() => {
      reject(new HttpError(408, `The body did not arrive within ${bodyTimeoutMs} ms.`));
    }, bodyTimeoutMs);
    request.on('data', (chunk: Buffer | string) => {
      bytes += chunk.length;
      if (bytes <= bodyBytesMax) {
        chunks.push(Buffer.from(chunk));
        return;
      }
      request.pause();
      reject(tooLarge());
    });
    request.on('end', () => resolve(Buffer.concat(chunks)));
    request.on('error', () => reject(new HttpError(400, 'The body is incomplete.')));
  }).finally(() => clearTimeout(timer));
}
