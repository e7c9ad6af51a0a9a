/**
 * Injects faults into snapshot disks. This injector has its own random stream and skips unused
 * disks, so it does not affect simulations without snapshots.
 */
import { RslError, type Slot } from '@rsl/core';
import type { MemorySnapshotDisk, SeededRandom } from '@rsl/testing';
import type { FaultKind } from './fault-profile.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

/** The chances of a slow operation and of a crash while saving, by fault intensity (0 to 3). */
const slowOperationPercent = [0, 2, 8, 25] as const;
const crashPercent = [0, 1, 2, 5] as const;
/** A snapshot is corrupted by flipping one bit, at a random index below this limit. */
const bitIndexLimit = 2 ** 20;

export class SnapshotDiskFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  readonly #stalledUntilMs = new Map<MemorySnapshotDisk, number>();

  constructor(context: FaultContext) {
    this.#context = context;
    this.#random = context.random.fork('shelves'); // An arbitrary label that seeds the stream.
  }

  tick(): void {
    const faults: readonly [FaultKind, (victim: SimProcess) => void][] = [
      ['snapshotCorruption', (victim) => this.#corruptOne(victim)],
      ['snapshotLoss', (victim) => this.#corruptAll(victim)],
      ['snapshotDiskFull', (victim) => this.#fillDisk(victim)],
      ['snapshotWriteFailure', (victim) => this.#failWrites(victim)],
      ['snapshotReadError', (victim) => this.#failReads(victim)],
      ['snapshotDiskStall', (victim) => this.#stall(victim)],
    ];
    for (const [kind, inject] of faults) {
      if (!this.#context.shouldInject(kind, this.#random)) continue;
      const victim = this.#pickVictim();
      if (victim.snapshotDisk.wasOpened) inject(victim);
    }
    const { faultProfile, processes } = this.#context;
    for (const process of processes) {
      const { id, snapshotDisk } = process;
      if (faultProfile.slowSnapshotDisk > 0)
        snapshotDisk.extraLatencyMs = () => this.#extraLatencyMs(id, snapshotDisk);
      if (faultProfile.crashMidSave > 0)
        snapshotDisk.onCommit = () => this.#maybeCrashDuringCommit(process);
    }
  }

  heal(): void {
    this.#stalledUntilMs.clear();
    for (const { snapshotDisk } of this.#context.processes) {
      snapshotDisk.failure = undefined;
      snapshotDisk.readFailure = undefined;
      snapshotDisk.bytesFree = Infinity;
      snapshotDisk.extraLatencyMs = () => 0;
      snapshotDisk.onCommit = () => {};
    }
  }

  /** Picks a random process. Favors processes that have a snapshot open, usually to send it. */
  #pickVictim(): SimProcess {
    const { processes } = this.#context;
    const readers = processes.filter(({ snapshotDisk }) => snapshotDisk.openSlots.length > 0);
    return this.#random.pick(readers.length > 0 && this.#random.chance(70) ? readers : processes);
  }

  #maybeCrashDuringCommit(process: SimProcess): void {
    const { startCount } = process;
    if (!this.#random.chance(crashPercent[this.#context.faultProfile.crashMidSave])) return;
    const delayMs = this.#random.nextInt(100) / 100;
    this.#schedule(delayMs, () => {
      if (process.startCount !== startCount || !process.isUp) return;
      this.#context.recordFault('crashMidSave', process.id);
      const downMs = 1 + this.#random.nextInt(1_000);
      this.#context.crash(process, downMs);
    });
  }

  /** Corrupts one snapshot, but only if the replica can still rebuild its state without peers. */
  #corruptOne(victim: SimProcess): void {
    const random = this.#random;
    const { disk, id, snapshotDisk } = victim;
    const slots = [...snapshotDisk.snapshots.keys()].sort((a, b) => b - a);
    const [latest] = slots;
    if (latest === undefined) return;
    const isOpen = (slot: Slot): boolean => snapshotDisk.openSlots.includes(slot);
    const slot = slots.find(isOpen) ?? (random.chance(60) ? latest : random.pick(slots));
    const others = snapshotDisk.intactSlots.filter((other) => other !== slot);
    if (!coversTruncatedSlots(others, disk.firstSlot)) return;
    this.#context.recordFault('snapshotCorruption', id);
    victim.expectedErrorCodes.add('RSL_LOAD_FAILED');
    snapshotDisk.damage(slot, random.nextInt(bitIndexLimit));
    if (isOpen(slot) || random.chance(50)) return;
    const downMs = 20 + random.nextInt(1_000);
    this.#context.crash(victim, downMs);
  }

  /** Corrupts all snapshots, so that the replica must fetch one from a peer. */
  #corruptAll(victim: SimProcess): void {
    const { disk, id, snapshotDisk } = victim;
    const { lossBudget } = this.#context;
    if (disk.firstSlot === 1 || !lossBudget.mayLoseData(id)) return;
    lossBudget.recordLoss(id);
    this.#context.recordFault('snapshotLoss', id);
    victim.expectedErrorCodes.add('RSL_LOAD_FAILED');
    snapshotDisk.isLossExpected = true;
    for (const slot of snapshotDisk.intactSlots)
      snapshotDisk.damage(slot, this.#random.nextInt(bitIndexLimit));
    const downMs = 20 + this.#random.nextInt(1_000);
    this.#context.crash(victim, downMs);
  }

  #fillDisk({ id, snapshotDisk }: SimProcess): void {
    const random = this.#random;
    this.#context.recordFault('snapshotDiskFull', id);
    snapshotDisk.bytesFree = random.nextInt(random.pick([1, 200, 5_000]));
    this.#schedule(100 + random.nextInt(4_000), () => {
      snapshotDisk.bytesFree = Infinity;
    });
  }

  #failWrites({ id, snapshotDisk }: SimProcess): void {
    const random = this.#random;
    this.#context.recordFault('snapshotWriteFailure', id);
    snapshotDisk.failure = new RslError('RSL_STORAGE_FAILED', 'simulated write failure');
    snapshotDisk.commitsDespiteFailure = random.chance(50);
    this.#schedule(50 + random.nextInt(2_000), () => {
      snapshotDisk.failure = undefined;
    });
  }

  #failReads(victim: SimProcess): void {
    const { expectedErrorCodes, id, snapshotDisk } = victim;
    this.#context.recordFault('snapshotReadError', id);
    expectedErrorCodes.add('RSL_STORAGE_FAILED').add('RSL_LOAD_FAILED');
    // If a replica crashes after installing a snapshot but before truncating its log, some decided
    // slots exist only in the snapshot. While the snapshot is unreadable, startup reports a corrupt
    // log.
    expectedErrorCodes.add('RSL_LOG_CORRUPT');
    snapshotDisk.readFailure = new RslError('RSL_STORAGE_FAILED', 'simulated read failure');
    this.#schedule(50 + this.#random.nextInt(3_000), () => {
      snapshotDisk.readFailure = undefined;
    });
  }

  #stall({ id, snapshotDisk }: SimProcess): void {
    this.#context.recordFault('snapshotDiskStall', id);
    const untilMs = this.#context.world.nowMs + 100 + this.#random.nextInt(5_000);
    this.#stalledUntilMs.set(snapshotDisk, untilMs);
    snapshotDisk.extraLatencyMs = () => this.#extraLatencyMs(id, snapshotDisk);
  }

  #extraLatencyMs(id: number, disk: MemorySnapshotDisk): number {
    const { faultProfile, world } = this.#context;
    const stalledMs = (this.#stalledUntilMs.get(disk) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    if (!this.#random.chance(slowOperationPercent[faultProfile.slowSnapshotDisk])) return 0;
    this.#context.recordFault('slowSnapshotDisk', id);
    return this.#random.nextInt(300);
  }

  #schedule(delayMs: number, run: () => void): void {
    this.#context.world.schedule(delayMs, run);
  }
}

/** Returns true if the log is complete, or one of the snapshots covers its truncated prefix. */
export const coversTruncatedSlots = (snapshots: readonly Slot[], firstSlot: Slot): boolean =>
  firstSlot === 1 || snapshots.some((slot) => slot >= firstSlot - 1);
