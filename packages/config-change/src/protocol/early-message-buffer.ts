import { fingerprintOf, type Input, type Membership, memberOf } from '@rsl/core/protocol';

type Elsewhere = Input & { readonly kind: 'cross-config-message' };

/** One for each member of the largest configuration, and some more. */
const keptMax = 64;

/**
 * A leader's first words in the next configuration may overtake its last one in this: they are kept
 * until this one has ended here, or a change would cost an election time-out (R10). Never values:
 * those are sent again.
 */
export class EarlyMessageBuffer {
  #kept: Elsewhere[] = [];

  add(input: Elsewhere): void {
    const { kind } = input.message;
    if (kind !== '1a' && kind !== 'heartbeat') return;
    this.#kept.push(input);
    if (this.#kept.length > keptMax) this.#kept.shift();
  }

  /** Those of this configuration, from members that it names. */
  drain(membership: Membership): readonly Input[] {
    const kept = this.#kept;
    if (kept.length === 0) return [];
    this.#kept = kept.filter(({ configuration }) => configuration > membership.number);
    const fingerprint = fingerprintOf(membership);
    return kept
      .filter((input) => {
        const isOfIt = input.configuration === membership.number;
        const isNamed = memberOf(membership, input.from, input.store) !== undefined;
        return isOfIt && isNamed && input.fingerprint === fingerprint;
      })
      .map(({ from, message }) => ({ kind: 'message', from, message }));
  }
}
