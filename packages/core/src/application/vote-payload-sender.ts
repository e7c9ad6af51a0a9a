/**
 * Passes the vote payload to the engine. The payload is an application-defined 64-bit number, such
 * as the replica's load, that is sent with each vote. A state machine may set it in every command,
 * so updates are coalesced: at most one call to the engine is in flight.
 */
import type { Engine } from '../boundary.ts';
import { InvalidOptionError, messageOf } from '../errors/errors.ts';

export class VotePayloadSender {
  readonly #engine: Pick<Engine, 'call'>;
  #latest = 0n;
  #sent = 0n;
  #isCallPending = false;

  constructor(engine: Pick<Engine, 'call'>) {
    this.#engine = engine;
  }

  set(payload: bigint | number): void {
    const value = Number.isSafeInteger(payload) ? BigInt(payload) : payload;
    if (typeof value !== 'bigint' || BigInt.asUintN(64, value) !== value) {
      const expected = 'a bigint from 0 to 2^64 - 1, or a number from 0 to 2^53 - 1';
      throw new InvalidOptionError('payload', `expected ${expected}, got ${messageOf(payload)}`);
    }
    this.#latest = value;
    this.#sendIfChanged();
  }

  #sendIfChanged(): void {
    if (this.#isCallPending || this.#latest === this.#sent) return;
    this.#isCallPending = true;
    this.#sent = this.#latest;
    this.#engine.call('setUserData', { votePayload: this.#sent }).then(
      () => {
        this.#isCallPending = false;
        this.#sendIfChanged();
      },
      () => {}, // The replica has stopped, so it casts no more votes.
    );
  }
}
