import type { Slot } from '../../paxos/slot.ts';
import type { SnapshotMeta } from '../../ports/snapshot-store.ts';
import { check } from './check.ts';
import { coversLogPrefix } from '../faults/snapshot-disk-faults.ts';
import type { SimProcess } from '../process.ts';
import type { OnState, StateSummary } from '../recording-state-machine.ts';

/** What became of snapshots in one seed. */
export interface SnapshotCounts {
  readonly saves: number;
  /** Copies of peers’ snapshots that became snapshots here. */
  readonly fetches: number;
  /** Loaded by a replica that ran. */
  readonly installs: number;
  /** Loaded at a start. */
  readonly loads: number;
  readonly truncations: number;
  readonly quarantined: number;
  /** What was met by whom: `rot at a start`, `full in a copy`. */
  readonly faultHits: Readonly<Record<string, number>>;
}

/** Of what a snapshot of that replica says of itself. */
type Judge = (id: number, meta: SnapshotMeta) => void;

/**
 * Sees what happens to snapshots: a log and the snapshots beside it leave no hole, what is loaded
 * is what some replica’s state was, and a bounded number of them stays.
 */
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
  /** Of every state that was saved: what the state machine gave. */
  readonly #saved = new Map<string, number>();
  readonly #judge: Judge;

  constructor(judge: Judge = () => {}) {
    this.#judge = judge;
  }

  /** Its medium is another one now, or the first one. */
  attachDisks(process: SimProcess, guarded: (run: () => void) => void): void {
    const { disk, snapshotDisk } = process;
    disk.onTruncate = (before) => guarded(() => this.#onCut(process, before));
    process.onState = this.#onStateOf(process, guarded);
    snapshotDisk.on = {
      committed: (how) => guarded(() => this.#onCommitted(process, how)),
      removing: (slots, why) => guarded(() => this.#onGoing(process, slots, why)),
      faultHit: (ailment, work) => {
        const isStarting = work === 'read' && process.replica === undefined;
        this.#count(`${ailment} in a ${isStarting ? 'start' : work}`);
      },
    };
  }

  #count(what: string): void {
    const { faultHits } = this.counts;
    faultHits[what] = (faultHits[what] ?? 0) + 1;
  }

  #onStateOf(process: SimProcess, guarded: (run: () => void) => void): OnState {
    return (what, seen) =>
      guarded(() => {
        if (what === 'saved') return this.#onSaved(process.id, seen);
        if (process.replica === undefined) this.counts.loads += 1;
        else this.counts.installs += 1;
        check(this.#saved.get(keyOf(seen)) === seen.stateChecksum, () => {
          return `replica ${process.id} loads a state that nobody had after slot ${seen.slot}`;
        });
      });
  }

  /** Replicas that have executed the same save the same (P7). */
  #onSaved(id: number, seen: StateSummary): void {
    const known = this.#saved.get(keyOf(seen)) ?? seen.stateChecksum;
    check(known === seen.stateChecksum, () => {
      return `the state that replica ${id} saves after slot ${seen.slot} differs (P7)`;
    });
    this.#saved.set(keyOf(seen), seen.stateChecksum);
  }

  #onCommitted({ id, snapshotDisk }: SimProcess, how: 'copy' | 'save'): void {
    if (how === 'copy') this.counts.fetches += 1;
    else this.counts.saves += 1;
    snapshotDisk.isLost = false;
    for (const { meta } of snapshotDisk.snapshots.values()) this.#judge(id, meta);
    const { size } = snapshotDisk.snapshots;
    const max = snapshotDisk.snapshotsMax + snapshotDisk.missedDiscards + newOnesMax;
    check(size <= max, () => `replica ${id} has ${size} snapshots, beyond ${max}`);
  }

  /** What the log forgets, a durable snapshot has (R8). */
  #onCut(process: SimProcess, before: Slot): void {
    const { disk, id, snapshotDisk } = process;
    if (before > disk.firstSlot) this.counts.truncations += 1;
    const covered = Math.max(0, ...snapshotDisk.snapshots.keys());
    check(before <= covered + 1, () => {
      return `replica ${id} cuts its log before ${before}, and has a snapshot of ${covered}`;
    });
    spare(process, snapshotDisk.intactSlots, Math.max(before, disk.firstSlot));
  }

  #onGoing(process: SimProcess, slots: readonly Slot[], why: 'quarantined' | 'discarded'): void {
    const { disk, id, snapshotDisk } = process;
    if (why === 'quarantined') this.counts.quarantined += 1;
    const others = [...snapshotDisk.snapshots.keys()].filter((slot) => !slots.includes(slot));
    const isHole = !coversLogPrefix(others, disk.firstSlot) && !snapshotDisk.isLost;
    check(!isHole || slots.every((slot) => !snapshotDisk.intactSlots.includes(slot)), () => {
      const log = `its log begins at ${disk.firstSlot}`;
      return `replica ${id} gives its snapshots of ${slots.join()} up (${why}), and ${log} (S6)`;
    });
    const sound = snapshotDisk.intactSlots.filter((slot) => !slots.includes(slot));
    spare(process, sound, disk.firstSlot);
  }
}

/**
 * The last good snapshot is never lost: a newer one, which was thought to be good, is so again.
 * Which replicas may lose all is accounted for: see `snapshotLoss`.
 */
function spare({ snapshotDisk }: SimProcess, sound: readonly Slot[], firstSlot: Slot): void {
  if (snapshotDisk.isLost || coversLogPrefix(sound, firstSlot)) return;
  snapshotDisk.repair(Math.max(0, ...snapshotDisk.snapshots.keys()));
}

/** One that was saved and one that was copied, before older ones make room for both. */
const newOnesMax = 2;

const keyOf = ({ digest, slot }: StateSummary): string => `${slot} ${digest}`;
