/**
 * Decides the outcome of a `fetchNow` call. `SnapshotFetcher` does the download, but retries
 * forever. This class makes sure that the caller gets a result.
 */
import type { ReplicaId, Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { FetchOutcome, SnapshotResponse } from '../messages.ts';

export class RequestedFetch {
  /** The snapshot must be at or after this slot. */
  readonly neededSlot: Slot;
  readonly #giveUpAfterMs: number;
  /** For each member that has listed its snapshots: whether one of them is new enough. */
  readonly #canServe = new Map<ReplicaId, boolean>();
  #progressAtMs: number;

  constructor(neededSlot: Slot, giveUpAfterMs: number, nowMs: number) {
    this.neededSlot = neededSlot;
    this.#giveUpAfterMs = giveUpAfterMs;
    this.#progressAtMs = nowMs;
  }

  onOffer(member: ReplicaId, snapshots: readonly SnapshotMeta[]): void {
    this.#canServe.set(
      member,
      snapshots.some(({ slot }) => slot >= this.neededSlot),
    );
  }

  /** Returns the outcome if this response from the snapshot store ends the fetch. */
  onResponse(response: SnapshotResponse, nowMs: number): FetchOutcome | undefined {
    if (response.kind === 'written') this.#progressAtMs = nowMs;
    if (response.kind === 'copy-failed') return { kind: 'failed', code: response.code };
    if (response.kind !== 'copied' || response.meta.slot < this.neededSlot) return undefined;
    return { kind: 'copied', meta: response.meta };
  }

  /** Returns the outcome if the fetch has timed out or there is nothing to fetch. */
  onTick(
    otherMembers: readonly ReplicaId[],
    connected: ReadonlySet<ReplicaId>,
    nowMs: number,
  ): FetchOutcome | undefined {
    if (otherMembers.length === 0) return { kind: 'nothing-newer' };
    const isNoneOffered = this.#canServe.size > 0 && ![...this.#canServe.values()].includes(true);
    const haveAllAnswered = otherMembers.every(
      (id) => this.#canServe.has(id) || !connected.has(id),
    );
    if (isNoneOffered && haveAllAnswered) return { kind: 'nothing-newer' };
    if (nowMs - this.#progressAtMs < this.#giveUpAfterMs) return undefined;
    // `no-source`: no member answered, or an offered snapshot could not be downloaded.
    return { kind: isNoneOffered ? 'nothing-newer' : 'no-source' };
  }
}
