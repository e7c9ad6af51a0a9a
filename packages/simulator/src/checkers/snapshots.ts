/**
 * Checks that there is no gap between a replica's snapshots and its log, that every state that is
 * loaded was saved earlier, and that the number of snapshots stays bounded.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import type { Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { RemovalReason } from '@rsl/testing/internal';
import { check } from './check.ts';
import { coversTruncatedSlots } from '../faults/snapshot-disk-faults.ts';
import type { SimProcess } from '../process.ts';
import type { OnState, StateSummary } from '../recording-state-machine.ts';
import { injectedDeviationOf } from '../sim-machine.ts';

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
  /** Counts the injected disk faults that took effect, under keys such as `failure in a save`. */
  readonly faultHits: Readonly<Record<string, number>>;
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
    faultHits: {} as Record<string, number>,
  };
  /** The checksum of every saved state, keyed by its slot and a hash of its execution history. */
  readonly #savedChecksums = new Map<string, number>();
  /** The checksums of the states that replicas saved after a fault had made them diverge. */
  readonly #divergedChecksums = new Set<number>();
  readonly #checkMeta: CheckMeta;

  constructor(checkMeta: CheckMeta = () => {}) {
    this.#checkMeta = checkMeta;
  }

  /** Starts observing a process's disks. Call this again whenever the disks are replaced. */
  attachDisks(process: SimProcess, runGuarded: (run: () => void) => void): void {
    const { disk, snapshotDisk } = process;
    disk.onTruncate = (before) => runGuarded(() => this.#onTruncate(process, before));
    process.onState = this.#stateListenerFor(process, runGuarded);
    snapshotDisk.on = {
      committed: (operation) => runGuarded(() => this.#onCommitted(process, operation)),
      removing: (slots, reason) => runGuarded(() => this.#onRemoving(process, slots, reason)),
      faultHit: (fault, operation) => {
        const isStarting = operation === 'read' && process.replica === undefined;
        this.#countFaultHit(`${fault} in a ${isStarting ? 'start' : operation}`);
      },
    };
  }

  #countFaultHit(key: string): void {
    const { faultHits } = this.counts;
    faultHits[key] = (faultHits[key] ?? 0) + 1;
  }

  #stateListenerFor(process: SimProcess, runGuarded: (run: () => void) => void): OnState {
    return (event, summary) =>
      runGuarded(() => {
        if (injectedDeviationOf(process.stateMachine) !== undefined) {
          // An injected fault has made this replica diverge, so the state may be wrong. Exempt it
          // from the checks, both now and when a replica loads it.
          return void this.#divergedChecksums.add(summary.stateChecksum);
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

  #onCommitted({ id, snapshotDisk }: SimProcess, operation: 'copy' | 'save'): void {
    if (operation === 'copy') this.counts.fetches += 1;
    else this.counts.saves += 1;
    snapshotDisk.isLossExpected = false;
    for (const { meta } of snapshotDisk.snapshots.values()) this.#checkMeta(id, meta);
    const { size } = snapshotDisk.snapshots;
    const max =
      snapshotDisk.snapshotsMax + snapshotDisk.extraSnapshotsAllowed + concurrentCommitsMax;
    check(size <= max, () => `replica ${id} has ${size} snapshots, more than ${max}`);
  }

  /** Checks that a durable snapshot covers every truncated slot. */
  #onTruncate(process: SimProcess, before: Slot): void {
    const { disk, id, snapshotDisk } = process;
    if (before > disk.firstSlot) this.counts.truncations += 1;
    const covered = Math.max(0, ...snapshotDisk.snapshots.keys());
    check(before <= covered + 1, () => {
      return `replica ${id} truncated its log below ${before}, but its snapshot ends at ${covered}`;
    });
    undoFatalCorruption(process, snapshotDisk.intactSlots, Math.max(before, disk.firstSlot));
  }

  #onRemoving(process: SimProcess, slots: readonly Slot[], reason: RemovalReason): void {
    const { disk, id, snapshotDisk } = process;
    if (reason === 'quarantined') this.counts.quarantined += 1;
    if (reason === 'quarantined' && injectedDeviationOf(process.stateMachine) !== undefined) return;
    const remaining = [...snapshotDisk.snapshots.keys()].filter((slot) => !slots.includes(slot));
    const hasGap = !coversTruncatedSlots(remaining, disk.firstSlot) && !snapshotDisk.isLossExpected;
    // A gap is acceptable only if every removed snapshot was already corrupt.
    check(!hasGap || slots.every((slot) => !snapshotDisk.intactSlots.includes(slot)), () => {
      const log = `its log starts at ${disk.firstSlot}`;
      return `replica ${id} removed the snapshots at ${slots.join()}, but ${log} (${reason})`;
    });
    const intact = snapshotDisk.intactSlots.filter((slot) => !slots.includes(slot));
    undoFatalCorruption(process, intact, disk.firstSlot);
  }
}

/**
 * Repairs the latest snapshot if no intact snapshot covers the truncated slots, so that injected
 * corruption does not destroy the replica's state. Does nothing if that loss is intended, as with
 * the `snapshotLoss` fault.
 */
function undoFatalCorruption(
  { snapshotDisk }: SimProcess,
  intact: readonly Slot[],
  firstSlot: Slot,
): void {
  if (snapshotDisk.isLossExpected || coversTruncatedSlots(intact, firstSlot)) return;
  snapshotDisk.repair(Math.max(0, ...snapshotDisk.snapshots.keys()));
}

/** A save and a fetch may both commit before the older snapshots are discarded. */
const concurrentCommitsMax = 2;

const keyOf = ({ digest, slot }: StateSummary): string => `${slot} ${digest}`;
