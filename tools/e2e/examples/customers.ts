/** A load for the HTTP API of examples/seat-reservation, which remembers what was acknowledged. */
import assert from 'node:assert/strict';
import { randomInt, randomUUID } from 'node:crypto';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { Email } from './fake-mail-service.ts';

export const seatsPerRound = 16;

export interface Reply {
  readonly status: number;
  readonly body: { readonly code?: string; readonly email?: string };
}

export interface Booking {
  readonly seat: number;
  readonly token: string;
  /** As in the reply. The request had an address in upper case. */
  readonly email: string;
}

/** A string in `args` is sent as it is. */
export async function post(url: string, path: string, args: unknown): Promise<Reply> {
  const body = typeof args === 'string' ? args : JSON.stringify(args);
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}/${path}`, { method: 'POST', headers, body });
  return { status: response.status, body: (await response.json()) as Reply['body'] };
}

/** Customers who compete for the seats from 1 to `onSale`. */
export class Customers {
  /** The acknowledged bookings, by seat. */
  readonly bookings = new Map<number, Booking>();
  /** The seats that were held by a customer who then left. */
  readonly abandoned = new Set<number>();
  onSale = 0;
  isOpen = true;
  requests = 0;
  /** The number of requests that got no reply, or status 503. */
  failures = 0;
  readonly #chooseUrl: () => string;

  /** `chooseUrl` returns the server for the next request. */
  constructor(chooseUrl: () => string) {
    this.#chooseUrl = chooseUrl;
  }

  /** Repeats a request until its outcome is known. */
  async post(path: string, args: object, url?: string): Promise<Reply> {
    const deadlineMs = performance.now() + hangTimeoutMs;
    for (;;) {
      assert(performance.now() < deadlineMs, `No server has answered a request for /${path}.`);
      this.requests += 1;
      const reply = await post(url ?? this.#chooseUrl(), path, args).catch(() => undefined);
      if (reply !== undefined && reply.status !== 503) return reply;
      this.failures += 1;
    }
  }

  /** Acts as one customer after another, until `isOpen` is false. Rejects if a seat sells twice. */
  async shop(): Promise<void> {
    while (this.isOpen) {
      // Pausing while all is sold leaves CPU time for a server that is starting.
      await pWaitFor(() => this.bookings.size < this.onSale || !this.isOpen, { interval: 5 });
      const seat = this.#chooseSeat();
      const token = randomUUID();
      const hold = await this.post('holds', { seat, token });
      if (hold.status !== 200) assert.deepEqual([hold.status, hold.body.code], [409, 'taken']);
      else if (seat % 7 === 0 && !this.abandoned.has(seat)) {
        this.abandoned.add(seat);
        continue;
      }
      // Those who were refused the hold try to book too.
      const email = `${token}@example.com`.toUpperCase();
      const { body, status } = await this.post('bookings', { seat, token, email });
      if (status !== 200) {
        assert.deepEqual([status, body.code], [409, 'not-held']);
        continue;
      }
      assert(!this.bookings.has(seat), `Seat ${seat} was sold twice.`);
      assert.equal(body.email?.toUpperCase(), email);
      this.bookings.set(seat, { seat, token, email: body.email });
    }
  }

  /** Checks that a booking is in the state, and that repeating it changes nothing. */
  async repeat({ email, seat, token }: Booking, url?: string): Promise<void> {
    const reply = await this.post('bookings', { seat, token, email: 'other@example.com' }, url);
    assert.deepEqual(reply, { status: 200, body: { seat, email } });
  }

  /** Checks that there is exactly one email for each booking. */
  checkEmails(emails: Iterable<Email>): void {
    const expected = [...this.bookings.values()].map(
      ({ email, seat }) => `${email}: Seat ${seat} is yours. Enjoy the show!`,
    );
    assert.deepEqual([...emails].map(({ text, to }) => `${to}: ${text}`).sort(), expected.sort());
  }

  /** Chooses in the oldest round that is not sold out, so that customers often collide. */
  #chooseSeat(): number {
    let oldest = 1;
    while (this.bookings.has(oldest) && oldest < this.onSale) oldest += 1;
    return seatsPerRound * Math.ceil(oldest / seatsPerRound) - randomInt(seatsPerRound);
  }
}
