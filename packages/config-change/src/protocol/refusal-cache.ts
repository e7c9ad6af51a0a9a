/**
 * Remembers the membership changes that the leader recently refused. A refusal assures the caller
 * that nothing changed. Retries of the request may still be in flight, and the leader must refuse
 * them too.
 */
import { ensures } from '@rsl/contracts';
import type { ReplicaId } from '@rsl/core';
import type { ChangeMessage } from '../messages.ts';
import type { Refusal } from './change-rules.ts';

/** A `change` call is identified by its sender, request ID and target configuration. */
export type ChangeRequestKey = Pick<ChangeMessage, 'requestId' | 'target'>;

/** How long a refusal is remembered: long enough for any retry in flight to arrive. */
const ttlMs = 10_000;
const entriesMax = 64;

export class RefusalCache {
  readonly #entries = new Map<string, { readonly refusal: Refusal; readonly atMs: number }>();

  record(from: ReplicaId, request: ChangeRequestKey, refusal: Refusal, nowMs: number): void {
    const key = keyOf(from, request);
    this.#entries.delete(key);
    this.#entries.set(key, { refusal, atMs: nowMs });
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= entriesMax) break;
      this.#entries.delete(oldest);
    }
    ensures(() => this.#entries.size <= entriesMax, 'refusals-1: the refusal cache is bounded');
  }

  get(from: ReplicaId, request: ChangeRequestKey, nowMs: number): Refusal | undefined {
    const entry = this.#entries.get(keyOf(from, request));
    return entry !== undefined && nowMs - entry.atMs < ttlMs ? entry.refusal : undefined;
  }
}

const keyOf = (from: ReplicaId, { requestId, target }: ChangeRequestKey): string =>
  `${from} ${requestId} ${target.number}`;
