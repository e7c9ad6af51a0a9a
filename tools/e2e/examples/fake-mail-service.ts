/** An unreliable mail service with an HTTP API, which drops repeats by their idempotency key. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Email {
  readonly to: string;
  readonly text: string;
}

export class FakeMailService {
  /** The emails that were sent, by idempotency key. */
  readonly sent = new Map<string, Email>();
  /** The number of requests with each key. */
  readonly attempts = new Map<string, number>();
  /** While this is defined, emails are sent but get no reply, and their keys are added to it. */
  unanswered: Set<string> | undefined;
  readonly #server = createServer((request, response) => {
    let body = '';
    request.on('data', (bytes) => (body += String(bytes)));
    request.on('end', () => this.#handle(request, JSON.parse(body) as Email, response));
  });

  /** Resolves with the URL. */
  async listen(host = '127.0.0.1'): Promise<string> {
    await once(this.#server.listen(0, host), 'listening');
    return `http://${host}:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  /** The first request for two emails in three fails: one before sending it, and one after. */
  #handle({ headers }: IncomingMessage, email: Email, response: ServerResponse): void {
    const key = String(headers['idempotency-key']);
    const attempt = (this.attempts.get(key) ?? 0) + 1;
    this.attempts.set(key, attempt);
    const fault = attempt === 1 ? this.attempts.size % 3 : 0;
    if (fault === 1) {
      response.writeHead(500).end('try again');
      return;
    }
    if (!this.sent.has(key)) this.sent.set(key, email);
    if (fault === 2) response.destroy();
    else if (this.unanswered === undefined) response.end();
    else this.unanswered.add(key);
  }
}
