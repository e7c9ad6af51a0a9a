/**
 * Buffers messages that belong to a configuration that this replica has not entered yet. If they
 * were dropped, that configuration's first election could take an extra timeout. Only 1a messages
 * and heartbeats are buffered, because a leader resends proposals anyway.
 */
import { fingerprintOf } from '@rsl/core/internal';
import type { Membership } from '@rsl/core';
import { type Input, memberOf } from '@rsl/core/protocol';

type CrossConfigInput = Input & { readonly kind: 'cross-config-message' };

/** Enough for one message from each member of a large configuration, plus a margin. */
const bufferedMax = 64;

export class EarlyMessageBuffer {
  #buffered: CrossConfigInput[] = [];

  add(input: CrossConfigInput): void {
    const { kind } = input.message;
    if (kind !== '1a' && kind !== 'heartbeat') return;
    this.#buffered.push(input);
    if (this.#buffered.length > bufferedMax) this.#buffered.shift();
  }

  /** Returns the messages that are valid in `membership`. Keeps those for later configurations. */
  drain(membership: Membership): readonly Input[] {
    const buffered = this.#buffered;
    if (buffered.length === 0) return [];
    this.#buffered = buffered.filter(({ configuration }) => configuration > membership.number);
    const fingerprint = fingerprintOf(membership);
    return buffered
      .filter((input) => {
        const isCurrent = input.configuration === membership.number;
        const isMember = memberOf(membership, input.from, input.store) !== undefined;
        return isCurrent && isMember && input.fingerprint === fingerprint;
      })
      .map(({ from, message }) => ({ kind: 'message', from, message }));
  }
}
