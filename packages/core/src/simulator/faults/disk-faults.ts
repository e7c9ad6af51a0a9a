import { StorageError } from '../../errors/errors.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import { MemoryDisk } from '../../testing/memory-disk.ts';
import { MemorySnapshotDisk } from '../../testing/memory-snapshot-disk.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';
import { SnapshotDiskFaults } from './snapshot-disk-faults.ts';

const slowPercent = [0, 1, 4, 12] as const;

/** What happens to media. */
export class DiskFaults {
  readonly #field: FaultContext;
  readonly #stalledUntilMs = new Map<ReplicaId, number>();
  readonly #copies = new Map<ReplicaId, { disk: MemoryDisk; shelf: MemorySnapshotDisk }>();
  readonly #replaced: (process: SimProcess) => void;
  readonly #shelves: SnapshotDiskFaults;

  /** `replaced` is told whenever a process gets another disk. */
  constructor(field: FaultContext, replaced: (process: SimProcess) => void) {
    this.#field = field;
    this.#replaced = replaced;
    this.#shelves = new SnapshotDiskFaults(field);
  }

  /** How long a write that begins now takes. */
  writeLatencyMs(process: SimProcess): number {
    const { random, faultProfile, world, isFaultPhase } = this.#field;
    if (!isFaultPhase) return process.blockedMs + 0.2;
    const stalledMs = (this.#stalledUntilMs.get(process.id) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    if (random.chance(slowPercent[faultProfile.slowDisk])) {
      this.#field.recordFault('slowDisk', process.id);
      return process.blockedMs + random.nextInt(800);
    }
    return process.blockedMs + 0.1 + random.nextInt(20) / 10;
  }

  tick(): void {
    const field = this.#field;
    const { random, world } = field;
    if (field.shouldInject('diskStall')) {
      const { id } = field.pickVictim();
      field.recordFault('diskStall', id);
      this.#stalledUntilMs.set(id, world.nowMs + 100 + random.nextInt(3_000));
    }
    if (field.shouldInject('writeFailure')) this.#fail(field.pickVictim());
    if (field.shouldInject('diskFull')) this.#fill(field.pickVictim());
    if (field.shouldInject('lowDiskSpace')) this.#lowDiskSpace(field.pickVictim());
    if (field.shouldInject('readError')) this.#readErrors(field.pickVictim());
    if (field.shouldInject('logCorruption')) this.#damage(field.pickVictim());
    if (field.shouldInject('wipe')) this.#wipe(field.pickVictim());
    if (field.shouldInject('storeRollback')) this.#copy(field.pickVictim());
    this.#shelves.tick();
  }

  heal(): void {
    this.#stalledUntilMs.clear();
    for (const process of this.#field.processes) this.#repair(process);
    this.#shelves.heal();
  }

  /** The next write fails, and so does everything after it; whoever looks after it mends it. */
  #fail(victim: SimProcess): void {
    const { random, world } = this.#field;
    const { disk } = victim;
    this.#field.recordFault('writeFailure', victim.id);
    victim.expectedErrorCodes.add('RSL_STORAGE_FAILED');
    disk.appendsKeptOnFailure = random.nextInt(3);
    disk.failure = new StorageError('RSL_STORAGE_FAILED', 'the simulator says so');
    world.schedule(100 + random.nextInt(500), () => {
      disk.failure = undefined;
    });
  }

  /** Nothing fits until somebody makes room; who is started meanwhile cannot write its start. */
  #fill(victim: SimProcess): void {
    const { random, world } = this.#field;
    const { disk } = victim;
    this.#field.recordFault('diskFull', victim.id);
    victim.expectedErrorCodes.add('RSL_STORAGE_FULL');
    disk.isFull = true;
    world.schedule(100 + random.nextInt(3_000), () => {
      disk.isFull = false;
    });
  }

  /** So little that leaders must refuse what is new, and so long that they have to give way. */
  #lowDiskSpace(victim: SimProcess): void {
    const { random, world } = this.#field;
    const { disk } = victim;
    this.#field.recordFault('lowDiskSpace', victim.id);
    disk.bytesFree = random.nextInt(random.pick([1, 100_000, 300_000_000]));
    world.schedule(100 + random.nextInt(5_000), () => {
      disk.bytesFree = Number.MAX_SAFE_INTEGER;
    });
  }

  #readErrors(victim: SimProcess): void {
    const { random, world } = this.#field;
    const { disk } = victim;
    const every = random.pick([1, 7, 50]);
    this.#field.recordFault('readError', victim.id);
    victim.expectedErrorCodes.add('RSL_LOG_CORRUPT');
    disk.isUnreadable = (slot) => slot % every === 0;
    world.schedule(500 + random.nextInt(4_000), () => {
      disk.isUnreadable = () => false;
    });
  }

  /** A few of the last values are lost; it is found out at the next start. */
  #damage(victim: SimProcess): void {
    const { lossBudget, random } = this.#field;
    const { disk, id } = victim;
    if (!lossBudget.canLose(id) || lossBudget.isWiped(id) || disk.lastSlot === 0) return;
    lossBudget.recordLoss(id);
    this.#field.recordFault('logCorruption', id);
    victim.kill(random.nextInt(2));
    for (const slot of undecidedOf(disk)) if (random.chance(40)) disk.damage(slot);
    const first = random.chance(50) ? disk.lastSlot : disk.lastSlot - random.nextInt(60);
    for (let slot = Math.max(1, first); slot < disk.lastSlot; slot += 1) {
      if (random.chance(10)) disk.damage(slot);
    }
    this.#field.scheduleRestart(victim, 20 + random.nextInt(2_000));
  }

  #wipe(victim: SimProcess): void {
    const { lossBudget, random } = this.#field;
    if (!lossBudget.canLose(victim.id)) return;
    lossBudget.recordLoss(victim.id);
    lossBudget.recordWipe(victim.id);
    this.#field.recordFault('wipe', victim.id);
    victim.kill();
    victim.disk = new MemoryDisk();
    victim.snapshotDisk = new MemorySnapshotDisk();
    this.#replaced(victim);
    this.#field.scheduleRestart(victim, 20 + random.nextInt(2_000));
  }

  /** A copy of a medium is made; it may come back in a calm. */
  #copy({ disk, id, snapshotDisk }: SimProcess): void {
    const { lossBudget } = this.#field;
    if (!lossBudget.canLose(id) || lossBudget.isWiped(id)) return;
    this.#copies.set(id, { disk: disk.copy(), shelf: snapshotDisk.copy() });
  }

  /** Tells whether everything is written that waits now. */
  trackPendingWrites(): () => boolean {
    const { processes } = this.#field;
    const last = processes.map(({ disk }) => ({ disk, group: disk.pending.at(-1) }));
    return () =>
      last.every(({ disk, group }) => group === undefined || !disk.pending.includes(group));
  }

  /**
   * One of the copies takes the place of its medium (S2a). For a calm in which all others have
   * been told where that store stands: in a storm nobody may be left who can contradict.
   */
  rollBackStore(): SimProcess | undefined {
    const { lossBudget, processes, random } = this.#field;
    for (const [id, copy] of this.#copies) {
      this.#copies.delete(id);
      const victim = processes.find((process) => process.id === id);
      // An older copy of who has no vote is as good as any other.
      if (victim === undefined || !lossBudget.canLose(id) || !lossBudget.isVoter(id)) continue;
      const { disk, shelf } = copy;
      if (disk.store !== victim.disk.store || disk.position === victim.disk.position) continue;
      lossBudget.recordLoss(id);
      this.#field.recordFault('storeRollback', id);
      victim.expectedErrorCodes.add('RSL_STORE_ROLLBACK');
      victim.kill();
      victim.disk = disk;
      victim.snapshotDisk = shelf;
      // What ailed the medium while it was copied is over.
      this.#repair(victim);
      this.#replaced(victim);
      this.#field.scheduleRestart(victim, 20 + random.nextInt(2_000));
      return victim;
    }
    return undefined;
  }

  #repair({ disk }: SimProcess): void {
    disk.failure = undefined;
    disk.isFull = false;
    disk.isUnreadable = () => false;
    disk.bytesFree = Number.MAX_SAFE_INTEGER;
  }
}

/** Slots whose newest record is a vote that the log does not prove to be decided. */
function undecidedOf(disk: MemoryDisk): number[] {
  let through = 0;
  for (const record of disk.records) {
    if (record.kind === 'decided-through') through = Math.max(through, record.slot);
  }
  const voted = [...disk.values.values()].filter(({ ballot }) => ballot !== undefined);
  return voted.map(({ slot }) => slot).filter((slot) => slot > through);
}
