/**
 * Checks that there is no gap between a replica's snapshots and its log, that every state that is
 * loaded was saved earlier, and that the number of snapshots stays bounded.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import type { Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import { check } from './check.ts';
import { coversTruncatedSlots, slotOfSnapshot } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { OnState, StateSummary } from '../recording-state-machine.ts';
import { editedSlotOf, injectedDeviationOf } from '../sim-machine.ts';

/** Snapshot activity during one simulation. */
export interface SnapshotCounts {
  readonly saves: number;
  /** Snapshots copied from a peer. */
  readonly fetches: number;
  /** Snapshots loaded by a running replica. */
  readonly installs: number;
  /** Snapshots loaded at startup. */
  readonly loads: number;
  readonly truncations: number;
  readonly quarantined: number;
}

type CheckMeta = (id: number, meta: SnapshotMeta) => void;

export class SnapshotChecker {
  readonly counts = {
    saves: 0,
    fetches: 0,
    installs: 0,
    loads: 0,
    truncations: 0,
    quarantined: 0,
  };
  /** The checksum of every saved state, keyed by its slot and a hash of its execution history. */
  readonly #savedChecksums = new Map<string, number>();
  /** The checksums of the states that replicas saved after a fault had made them diverge. */
  readonly #divergedChecksums = new Set<number>();
  readonly #highestSlots = new Map<number, Slot>();
  readonly #checkMeta: CheckMeta;

  constructor(checkMeta: CheckMeta = () => {}) {
    this.#checkMeta = checkMeta;
  }

  watch(process: SimProcess, runGuarded: (run: () => void) => void): void {
    process.onState = this.#stateListenerFor(process, runGuarded);
    process.data.onSnapshotUnlinking = (path, to) =>
      runGuarded(() => {
        const slot = slotOfSnapshot(path);
        if (slot !== undefined) return this.#onRemoving(process, slot, to !== undefined);
        const newSlot = to === undefined ? undefined : slotOfSnapshot(to);
        if (newSlot === undefined) return;
        this.counts[path.includes('/copy-') ? 'fetches' : 'saves'] += 1;
        this.#highestSlots.set(process.id, Math.max(newSlot, this.highestSlotOf(process.id)));
        process.data.isSnapshotLossExpected = false;
      });
  }

  /** The highest slot of any snapshot that the replica has ever saved or fetched. */
  highestSlotOf(id: number): Slot {
    return this.#highestSlots.get(id) ?? 0;
  }

  /** Returns the checksums of the saved states whose last batch was in `slot`. */
  checksumsAt(slot: Slot): Map<string, number> {
    return new Map([...this.#savedChecksums].filter(([key]) => key.startsWith(`${slot} `)));
  }

  /** Allows a new group to load the given states of its predecessor, and no others. */
  inherit(checksums: ReadonlyMap<string, number>): void {
    for (const [key, checksum] of checksums) this.#savedChecksums.set(key, checksum);
  }

  /** Checks the configuration in each snapshot that a running node lists. */
  checkListed({ id, node }: SimProcess): void {
    for (const meta of node?.snapshots.list ?? []) this.#checkMeta(id, meta);
  }

  /** Returns true if a node has no more snapshots than it should keep, plus those in transit. */
  static isWithinBound({ data, options, stateMachine }: SimProcess): boolean {
    const { keep = 2 } = (options.node.snapshots ?? {}) as { readonly keep?: number };
    // With releases, the snapshot from before the latest migration is kept too.
    const retained = stateMachine?.releases === undefined ? keep : keep + 1;
    return data.snapshotSlots.length <= retained + extraSnapshotsMax;
  }

  #stateListenerFor(process: SimProcess, runGuarded: (run: () => void) => void): OnState {
    return (event, summary) =>
      runGuarded(() => {
        check(editedSlotOf(process.stateMachine) === undefined, () => {
          return `replica ${process.id} ${event} a state after changing the outcomes of a slot`;
        });
        if (injectedDeviationOf(process.stateMachine) !== undefined) {
          // An injected fault has made this replica diverge, so the state may be wrong. Exempt it
          // from the checks, both now and when a replica loads it.
          this.#divergedChecksums.add(summary.stateChecksum);
          return;
        }
        if (event === 'saved') return this.#onSaved(process.id, summary);
        if (this.#divergedChecksums.has(summary.stateChecksum)) return;
        const isStarting = process.replica === undefined;
        if (isStarting) this.counts.loads += 1;
        else this.counts.installs += 1;
        check(this.#savedChecksums.get(keyOf(summary)) === summary.stateChecksum, () => {
          return `replica ${process.id} loaded a state never saved at slot ${summary.slot}`;
        });
      });
  }

  /** Checks that replicas that have executed the same history save the same bytes. */
  #onSaved(id: number, summary: StateSummary): void {
    const expected = this.#savedChecksums.get(keyOf(summary)) ?? summary.stateChecksum;
    check(expected === summary.stateChecksum, () => {
      return `the state that replica ${id} saved at slot ${summary.slot} differs (P7)`;
    });
    this.#savedChecksums.set(keyOf(summary), summary.stateChecksum);
  }

  /** Checks that a durable snapshot covers every truncated slot. */
  onTruncate(process: SimProcess, before: Slot): void {
    const { data, id, log } = process;
    if (before <= log.firstSlot) return;
    this.counts.truncations += 1;
    // A fault may delete a snapshot between the node's check of it and the truncation.
    const covered = Math.max(data.deletedSnapshotSlot, ...data.durableSnapshotSlots);
    check(before <= covered + 1, () => {
      const snapshots = `its durable snapshots end at slot ${covered}`;
      return `replica ${id} truncated its log below ${before}, but ${snapshots}`;
    });
    undoFatalCorruption(process, data.intactSnapshotSlots, before);
  }

  #onRemoving(process: SimProcess, slot: Slot, isQuarantined: boolean): void {
    const { data, id, log } = process;
    if (isQuarantined) this.counts.quarantined += 1;
    if (isQuarantined && injectedDeviationOf(process.stateMachine) !== undefined) return;
    const intact = data.intactSnapshotSlots;
    const remaining = data.durableSnapshotSlots.filter((other) => other !== slot);
    const hasGap = !coversTruncatedSlots(remaining, log.firstSlot) && !data.isSnapshotLossExpected;
    // A gap is acceptable if the removed snapshot did not close it either.
    const wasUsable = intact.includes(slot) && data.durableSnapshotSlots.includes(slot);
    check(!hasGap || !wasUsable || slot < log.firstSlot - 1, () => {
      const { firstSlot } = log;
      return `replica ${id} removed its snapshot at ${slot}, but its log starts at ${firstSlot}`;
    });
    const intactAfter = intact.filter((other) => other !== slot);
    undoFatalCorruption(process, intactAfter, log.firstSlot);
  }
}

/**
 * Repairs the latest snapshot if no intact snapshot covers the truncated slots, so that injected
 * corruption does not destroy the replica's state. Does nothing if that loss is intended, as with
 * the `snapshotLoss` fault.
 */
function undoFatalCorruption({ data }: SimProcess, intact: readonly Slot[], firstSlot: Slot): void {
  if (data.isSnapshotLossExpected || coversTruncatedSlots(intact, firstSlot)) return;
  data.repairSnapshot(Math.max(0, ...data.snapshotSlots));
}

/** A save and a fetch may both commit before the older snapshots are discarded. */
const extraSnapshotsMax = 2;

export const keyOf = ({ digest, slot }: StateSummary): string => `${slot} ${digest}`;
