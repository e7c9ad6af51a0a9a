import { ensures } from '@rsl/contracts';
import type { ReplicaId } from '@rsl/core/protocol';
import type { ConfigMessage } from '../messages.ts';
import type { Refusal } from './change-rules.ts';

/** Of a call on another replica: what makes it the same one. */
export type ChangeRequestKey = Pick<
  ConfigMessage & { readonly kind: 'change' },
  'requestId' | 'target'
>;

/** By then nothing that was asked before the answer came is still on its way. */
const keptMs = 10_000;
const keptMax = 64;

/**
 * Whoever asks, asks again until it hears that it was refused. What comes meanwhile must not begin
 * the change after all: its caller was told that nothing has changed.
 */
export class RefusalCache {
  readonly #kept = new Map<string, { readonly why: Refusal; readonly atMs: number }>();

  record(from: ReplicaId, ask: ChangeRequestKey, why: Refusal, nowMs: number): void {
    const name = nameOf(from, ask);
    this.#kept.delete(name);
    this.#kept.set(name, { why, atMs: nowMs });
    for (const oldest of this.#kept.keys()) {
      if (this.#kept.size <= keptMax) break;
      this.#kept.delete(oldest);
    }
    ensures(() => this.#kept.size <= keptMax, 'refusals-1 so many are remembered');
  }

  /** What it was told, if that was not long ago. */
  get(from: ReplicaId, ask: ChangeRequestKey, nowMs: number): Refusal | undefined {
    const known = this.#kept.get(nameOf(from, ask));
    return known !== undefined && nowMs - known.atMs < keptMs ? known.why : undefined;
  }
}

const nameOf = (from: ReplicaId, { requestId, target }: ChangeRequestKey): string =>
  `${from} ${requestId} ${target.number}`;
