/**
 * Injects faults into log disks. The context's `lossBudget` limits how many replicas may lose data.
 */
import { type ReplicaId, RslError } from '@rsl/core';
import { MemoryDisk, MemorySnapshotDisk, type SeededRandom } from '@rsl/testing';
import type { ProcessDisks } from '../checkers/durability.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';
import { SnapshotDiskFaults } from './snapshot-disk-faults.ts';

/** The chance, in percent, that a write is slow, for each intensity of the `slowDisk` fault. */
const slowWritePercent = [0, 1, 4, 12] as const;

export class DiskFaults {
  readonly #context: FaultContext;
  readonly #stalledUntilMs = new Map<ReplicaId, number>();
  readonly #backups = new Map<ReplicaId, ProcessDisks>();
  readonly #onReplaced: (process: SimProcess) => void;
  readonly #snapshotFaults: SnapshotDiskFaults;
  readonly #capacityRandom: SeededRandom;

  /** `onReplaced` is called whenever a process gets a different disk. */
  constructor(context: FaultContext, onReplaced: (process: SimProcess) => void) {
    this.#context = context;
    this.#onReplaced = onReplaced;
    this.#snapshotFaults = new SnapshotDiskFaults(context);
    this.#capacityRandom = context.random.fork('capacity');
  }

  /** Returns the latency of a write that starts now. */
  writeLatencyMs(process: SimProcess): number {
    const { random, faultProfile, world, isFaultPhase } = this.#context;
    if (!isFaultPhase) return process.blockedMs + 0.2;
    const stalledMs = (this.#stalledUntilMs.get(process.id) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    if (random.chance(slowWritePercent[faultProfile.slowDisk])) {
      this.#context.recordFault('slowDisk', process.id);
      return process.blockedMs + random.nextInt(800);
    }
    return process.blockedMs + 0.1 + random.nextInt(20) / 10;
  }

  tick(): void {
    const context = this.#context;
    const { random, world } = context;
    if (context.shouldInject('diskStall')) {
      const { id } = context.pickVictim();
      context.recordFault('diskStall', id);
      this.#stalledUntilMs.set(id, world.nowMs + 100 + random.nextInt(3_000));
    }
    if (context.shouldInject('writeFailure')) this.#failWrites(context.pickVictim());
    if (context.shouldInject('diskFull')) this.#fillDisk(context.pickVictim());
    if (context.shouldInject('lowDiskSpace')) this.#shrinkFreeSpace(context.pickVictim());
    if (context.shouldInject('readError')) this.#failReads(context.pickVictim());
    if (context.shouldInject('logCorruption')) this.#corruptLog(context.pickVictim());
    if (context.shouldInject('wipe')) this.#wipe(context.pickVictim());
    if (context.shouldInject('storeRollback')) this.#backUpForRollback(context.pickVictim());
    if (context.shouldInject('lostTail')) this.#loseTail(context.pickVictim());
    this.#snapshotFaults.tick();
  }

  heal(): void {
    this.#stalledUntilMs.clear();
    for (const process of this.#context.processes) this.#repair(process);
    this.#snapshotFaults.heal();
  }

  /** Fails the next write, which stops the replica. The disk recovers shortly afterwards. */
  #failWrites(victim: SimProcess): void {
    const { random, world } = this.#context;
    const { disk } = victim;
    this.#context.recordFault('writeFailure', victim.id);
    victim.expectedErrorCodes.add('RSL_STORAGE_FAILED');
    disk.appendsKeptOnFailure = random.nextInt(3);
    disk.failure = new RslError('RSL_STORAGE_FAILED', 'simulated write failure');
    world.schedule(100 + random.nextInt(500), () => {
      disk.failure = undefined;
    });
  }

  /** Rejects all appends for a while, as a full disk does. The replica must wait, not stop. */
  #fillDisk(victim: SimProcess): void {
    const { random, world } = this.#context;
    const { disk } = victim;
    this.#context.recordFault('diskFull', victim.id);
    disk.isFull = true;
    world.schedule(100 + random.nextInt(3_000), () => {
      disk.isFull = false;
    });
  }

  /** Leaves so little free space that a leader must reject commands and transfer leadership. */
  #shrinkFreeSpace(victim: SimProcess): void {
    const { random, world } = this.#context;
    const { disk } = victim;
    this.#context.recordFault('lowDiskSpace', victim.id);
    const bytesFree = random.nextInt(random.pick([1, 100_000, 300_000_000]));
    const durationMs = 100 + random.nextInt(5_000);
    if (victim.snapshotDisk.wasOpened && this.#capacityRandom.chance(60))
      return this.#limitCapacity(victim, durationMs);
    disk.bytesFree = bytesFree;
    world.schedule(durationMs, () => {
      disk.bytesFree = Number.MAX_SAFE_INTEGER;
    });
  }

  /**
   * Shrinks the disks of one replica or all replicas, so that each log disk has little or no free
   * space beyond `logReserveBytes`. To keep going, the replicas must save snapshots, truncate their
   * logs and delete old snapshots.
   */
  #limitCapacity(victim: SimProcess, durationMs: number): void {
    const { processes, world } = this.#context;
    const random = this.#capacityRandom;
    for (const { disk, limits, snapshotDisk } of random.chance(50) ? processes : [victim]) {
      const reserveBytes = limits.logReserveBytes;
      const slackBytes = random.nextInt(random.pick([1, 2_000, 50_000]));
      disk.capacityBytes = disk.bytes + random.pick([0, 1, 1.25, 1.5]) * reserveBytes + slackBytes;
      snapshotDisk.capacityBytes = random.pick([1, 2, 10]) * snapshotDisk.bytes + slackBytes;
      world.schedule(durationMs, () => {
        disk.capacityBytes = snapshotDisk.capacityBytes = Infinity;
      });
    }
  }

  #failReads(victim: SimProcess): void {
    const { random, world } = this.#context;
    const { disk } = victim;
    const slotStride = random.pick([1, 7, 50]);
    this.#context.recordFault('readError', victim.id);
    victim.expectedErrorCodes.add('RSL_LOG_CORRUPT');
    disk.isUnreadable = (slot) => slot % slotStride === 0;
    world.schedule(500 + random.nextInt(4_000), () => {
      disk.isUnreadable = () => false;
    });
  }

  /** Crashes the replica and corrupts some of the latest values in its log. */
  #corruptLog(victim: SimProcess): void {
    const { lossBudget, random } = this.#context;
    const { disk, id } = victim;
    if (!lossBudget.mayLoseData(id) || lossBudget.isWiped(id) || disk.lastSlot === 0) return;
    lossBudget.recordLoss(id);
    this.#context.recordFault('logCorruption', id);
    if (lossBudget.wasEverOnlyVoter(id)) victim.expectedErrorCodes.add('RSL_LOG_CORRUPT');
    victim.kill(/* appendsKept */ random.nextInt(2));
    for (const slot of undecidedSlotsOf(disk)) if (random.chance(40)) disk.damage(slot);
    const first = random.chance(50) ? disk.lastSlot : disk.lastSlot - random.nextInt(60);
    for (let slot = Math.max(1, first); slot < disk.lastSlot; slot += 1) {
      if (random.chance(10)) disk.damage(slot);
    }
    this.#context.scheduleRestart(victim, 20 + random.nextInt(2_000));
  }

  /** Crashes the replica and removes the newest records from its log. */
  #loseTail(victim: SimProcess): void {
    const { lossBudget, random } = this.#context;
    const { disk, id } = victim;
    if (!lossBudget.mayLoseData(id) || lossBudget.isWiped(id) || disk.lastSlot === 0) return;
    lossBudget.recordLoss(id);
    this.#context.recordFault('lostTail', id);
    if (lossBudget.wasEverOnlyVoter(id)) victim.expectedErrorCodes.add('RSL_LOG_CORRUPT');
    victim.kill(/* appendsKept */ random.nextInt(2));
    disk.loseTail(1 + random.nextInt(random.pick([4, 40, disk.records.length + 1])));
    this.#context.scheduleRestart(victim, 20 + random.nextInt(2_000));
  }

  #wipe(victim: SimProcess): void {
    const { lossBudget, random } = this.#context;
    if (!lossBudget.mayLoseData(victim.id)) return;
    lossBudget.recordLoss(victim.id);
    lossBudget.recordWipe(victim.id);
    this.#context.recordFault('wipe', victim.id);
    victim.kill();
    victim.disk = new MemoryDisk();
    victim.snapshotDisk = new MemorySnapshotDisk();
    this.#onReplaced(victim);
    this.#context.scheduleRestart(victim, 20 + random.nextInt(2_000));
  }

  /** Backs up the log and snapshot disks, so that `rollBackStore` can restore them later. */
  #backUpForRollback({ disk, id, snapshotDisk }: SimProcess): void {
    const { lossBudget } = this.#context;
    if (!lossBudget.mayLoseData(id) || lossBudget.isWiped(id)) return;
    this.#backups.set(id, { disk: disk.copy(), snapshotDisk: snapshotDisk.copy() });
  }

  /** Returns a function that checks whether all writes pending at this call have completed. */
  trackPendingWrites(): () => boolean {
    const { processes } = this.#context;
    const lastAppends = processes.map(({ disk }) => ({ disk, last: disk.pending.at(-1) }));
    return () => lastAppends.every(({ disk, last }) => !last || !disk.pending.includes(last));
  }

  /**
   * Restores one replica's disks from a backup. Call this only after a fault-free period: to detect
   * the rollback, peers must have learned that the replica's log grew after the backup.
   */
  rollBackStore(): SimProcess | undefined {
    const { lossBudget, processes, random } = this.#context;
    for (const [id, backup] of this.#backups) {
      this.#backups.delete(id);
      const victim = processes.find((process) => process.id === id);
      // Skip non-voters. Rolling one back is harmless, so it would test nothing.
      if (victim === undefined || !lossBudget.mayLoseData(id) || !lossBudget.isVoter(id)) continue;
      const { disk, snapshotDisk } = backup;
      const isSameStore = disk.store === victim.disk.store;
      const isBackupCurrent = disk.position === victim.disk.position;
      if (!isSameStore || isBackupCurrent) continue;
      lossBudget.recordLoss(id);
      this.#context.recordFault('storeRollback', id);
      victim.expectedErrorCodes.add('RSL_STORE_ROLLBACK');
      victim.kill();
      victim.disk = disk;
      victim.snapshotDisk = snapshotDisk;
      // Clear any fault that was active when the backup was taken.
      this.#repair(victim);
      this.#onReplaced(victim);
      this.#context.scheduleRestart(victim, 20 + random.nextInt(2_000));
      return victim;
    }
    return undefined;
  }

  #repair({ disk, snapshotDisk }: SimProcess): void {
    disk.capacityBytes = snapshotDisk.capacityBytes = Infinity;
    disk.failure = undefined;
    disk.isFull = false;
    disk.isUnreadable = () => false;
    disk.bytesFree = Number.MAX_SAFE_INTEGER;
  }
}

/** Returns the slots with a vote that the log does not mark as decided. */
function undecidedSlotsOf(disk: MemoryDisk): number[] {
  let decidedThrough = 0;
  for (const record of disk.records) {
    if (record.kind === 'decided-through') decidedThrough = Math.max(decidedThrough, record.slot);
  }
  const voted = [...disk.values.values()].filter(({ ballot }) => ballot !== undefined);
  return voted.map(({ slot }) => slot).filter((slot) => slot > decidedThrough);
}
