/**
 * Decides the outcome of a `fetchNow` call. `SnapshotFetcher` does the download, but retries
 * forever. This class makes sure that the caller gets a result.
 */
import type { ReplicaId, Slot, SnapshotMeta } from '@rsl/core/protocol';
import type { FetchOutcome, SnapshotResponse } from '../messages.ts';

export class RequestedFetch {
  /** The snapshot must be at or after this slot. */
  readonly neededSlot: Slot;
  readonly #giveUpAfterMs: number;
  /** For each member that has listed its snapshots: whether one of them is new enough. */
  readonly #hasNewer = new Map<ReplicaId, boolean>();
  #progressAtMs: number;

  constructor(neededSlot: Slot, giveUpAfterMs: number, nowMs: number) {
    this.neededSlot = neededSlot;
    this.#giveUpAfterMs = giveUpAfterMs;
    this.#progressAtMs = nowMs;
  }

  onOffer(member: ReplicaId, snapshots: readonly SnapshotMeta[]): void {
    this.#hasNewer.set(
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

  /**
   * Returns the outcome if the fetch has timed out or there is nothing to fetch. `others` are the
   * other members. Only connected members are expected to answer.
   */
  onTick(
    others: readonly ReplicaId[],
    connected: ReadonlySet<ReplicaId>,
    nowMs: number,
  ): FetchOutcome | undefined {
    if (others.length === 0) return { kind: 'none' };
    const isNoneOffered = this.#hasNewer.size > 0 && ![...this.#hasNewer.values()].includes(true);
    const haveAllAnswered = others.every((id) => this.#hasNewer.has(id) || !connected.has(id));
    if (isNoneOffered && haveAllAnswered) return { kind: 'none' };
    if (nowMs - this.#progressAtMs < this.#giveUpAfterMs) return undefined;
    // `none`: no member that answered has a newer snapshot. `no-source`: no member answered, or an
    // offered snapshot could not be downloaded.
    return { kind: isNoneOffered ? 'none' : 'no-source' };
  }
}
