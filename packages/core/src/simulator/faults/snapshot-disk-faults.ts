import { StorageError } from '../../errors/errors.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { MemorySnapshotDisk } from '../../testing/memory-snapshot-disk.ts';
import type { FaultKind } from './fault-profile.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

const slowPercent = [0, 2, 8, 25] as const;
const midSavePercent = [0, 1, 2, 5] as const;

/**
 * What happens to snapshots. It draws from numbers of its own, and does nothing where nobody keeps
 * snapshots: so these faults change no seed that has none.
 */
export class SnapshotDiskFaults {
  readonly #field: FaultContext;
  readonly #random: SeededRandom;
  readonly #stalledUntilMs = new Map<MemorySnapshotDisk, number>();

  constructor(field: FaultContext) {
    this.#field = field;
    this.#random = field.random.fork('shelves');
  }

  tick(): void {
    const faults: readonly [FaultKind, (victim: SimProcess) => void][] = [
      ['snapshotCorruption', (victim) => this.#rot(victim)],
      ['snapshotLoss', (victim) => this.#lose(victim)],
      ['snapshotDiskFull', (victim) => this.#fill(victim)],
      ['snapshotWriteFailure', (victim) => this.#fail(victim)],
      ['snapshotReadError', (victim) => this.#failReads(victim)],
      ['snapshotDiskStall', (victim) => this.#stall(victim)],
    ];
    for (const [kind, inject] of faults) {
      if (!this.#field.shouldInject(kind, this.#random)) continue;
      const victim = this.#victim();
      if (victim.snapshotDisk.isUsed) inject(victim);
    }
    const { faultProfile, processes } = this.#field;
    for (const process of processes) {
      const { id, snapshotDisk } = process;
      if (faultProfile.slowSnapshotDisk > 0)
        snapshotDisk.extraLatencyMs = () => this.#slowMs(id, snapshotDisk);
      if (faultProfile.crashMidSave > 0) snapshotDisk.onCommit = () => this.#onCommit(process);
    }
  }

  heal(): void {
    this.#stalledUntilMs.clear();
    for (const { snapshotDisk } of this.#field.processes) {
      snapshotDisk.failure = undefined;
      snapshotDisk.readFailure = undefined;
      snapshotDisk.bytesFree = Infinity;
      snapshotDisk.extraLatencyMs = () => 0;
      snapshotDisk.onCommit = () => {};
    }
  }

  /** Whoever gives a snapshot to a peer more often than others. */
  #victim(): SimProcess {
    const { processes } = this.#field;
    const givers = processes.filter(({ snapshotDisk }) => snapshotDisk.openSlots.length > 0);
    return this.#random.pick(givers.length > 0 && this.#random.chance(70) ? givers : processes);
  }

  #onCommit(process: SimProcess): void {
    const { incarnation } = process;
    if (!this.#random.chance(midSavePercent[this.#field.faultProfile.crashMidSave])) return;
    this.#later(this.#random.nextInt(100) / 100, () => {
      if (process.incarnation !== incarnation || !process.isUp) return;
      this.#field.recordFault('crashMidSave', process.id);
      this.#field.crash(process, 1 + this.#random.nextInt(1_000));
    });
  }

  /**
   * Found out when it is read: for a peer, or at a start. One that is good stays for whoever has
   * cut its log: what is left without any is `snapshotLoss`.
   */
  #rot(victim: SimProcess): void {
    const random = this.#random;
    const { disk, id, snapshotDisk } = victim;
    const slots = [...snapshotDisk.snapshots.keys()].sort((a, b) => b - a);
    const [newest] = slots;
    if (newest === undefined) return;
    const isGiven = (slot: Slot): boolean => snapshotDisk.openSlots.includes(slot);
    const slot = slots.find(isGiven) ?? (random.chance(60) ? newest : random.pick(slots));
    const others = snapshotDisk.intactSlots.filter((each) => each !== slot);
    if (!coversLogPrefix(others, disk.firstSlot)) return;
    this.#field.recordFault('snapshotCorruption', id);
    victim.expectedErrorCodes.add('RSL_LOAD_FAILED');
    snapshotDisk.damage(slot, random.nextInt(2 ** 20));
    if (isGiven(slot) || random.chance(50)) return;
    this.#field.crash(victim, 20 + random.nextInt(1_000));
  }

  /** Of a minority, like all that takes away what was durable: the others give what it lost. */
  #lose(victim: SimProcess): void {
    const { disk, id, snapshotDisk } = victim;
    const { lossBudget } = this.#field;
    if (disk.firstSlot === 1 || !lossBudget.canLose(id)) return;
    lossBudget.recordLoss(id);
    this.#field.recordFault('snapshotLoss', id);
    victim.expectedErrorCodes.add('RSL_LOAD_FAILED');
    snapshotDisk.isLost = true;
    for (const slot of snapshotDisk.intactSlots)
      snapshotDisk.damage(slot, this.#random.nextInt(2 ** 20));
    this.#field.crash(victim, 20 + this.#random.nextInt(1_000));
  }

  #fill({ id, snapshotDisk }: SimProcess): void {
    const random = this.#random;
    this.#field.recordFault('snapshotDiskFull', id);
    snapshotDisk.bytesFree = random.nextInt(random.pick([1, 200, 5_000]));
    this.#later(100 + random.nextInt(4_000), () => {
      snapshotDisk.bytesFree = Infinity;
    });
  }

  #fail({ id, snapshotDisk }: SimProcess): void {
    const random = this.#random;
    this.#field.recordFault('snapshotWriteFailure', id);
    snapshotDisk.failure = new StorageError(
      'RSL_STORAGE_FAILED',
      'the simulator says so of a shelf',
    );
    snapshotDisk.keepsFailedCommit = random.chance(50);
    this.#later(50 + random.nextInt(2_000), () => {
      snapshotDisk.failure = undefined;
    });
  }

  #failReads(victim: SimProcess): void {
    const { expectedErrorCodes, id, snapshotDisk } = victim;
    this.#field.recordFault('snapshotReadError', id);
    expectedErrorCodes.add('RSL_STORAGE_FAILED').add('RSL_LOAD_FAILED');
    // A crash may come between an install and the cut behind it: then the log says that slots are
    // decided which only the snapshot has, and nothing starts until that can be read.
    expectedErrorCodes.add('RSL_LOG_CORRUPT');
    snapshotDisk.readFailure = new StorageError('RSL_STORAGE_FAILED', 'this shelf cannot be read');
    this.#later(50 + this.#random.nextInt(3_000), () => {
      snapshotDisk.readFailure = undefined;
    });
  }

  #stall({ id, snapshotDisk }: SimProcess): void {
    this.#field.recordFault('snapshotDiskStall', id);
    this.#stalledUntilMs.set(
      snapshotDisk,
      this.#field.world.nowMs + 100 + this.#random.nextInt(5_000),
    );
    snapshotDisk.extraLatencyMs = () => this.#slowMs(id, snapshotDisk);
  }

  #slowMs(id: number, shelf: MemorySnapshotDisk): number {
    const { faultProfile, world } = this.#field;
    const stalledMs = (this.#stalledUntilMs.get(shelf) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    if (!this.#random.chance(slowPercent[faultProfile.slowSnapshotDisk])) return 0;
    this.#field.recordFault('slowSnapshotDisk', id);
    return this.#random.nextInt(300);
  }

  #later(delayMs: number, run: () => void): void {
    this.#field.world.schedule(delayMs, run);
  }
}

/** There is a snapshot behind which the log goes on, or the log has everything. */
export const coversLogPrefix = (snapshots: readonly Slot[], firstSlot: Slot): boolean =>
  firstSlot === 1 || snapshots.some((slot) => slot >= firstSlot - 1);
