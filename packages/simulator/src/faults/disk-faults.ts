/** Makes disks slow, full or failing. None of these faults destroys data that was synced. */
import { dataDir, logDirectory, snapshotDirectory } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { DiskAccess } from '../system/disk.ts';
import type { FaultContext } from './fault-context.ts';
import type { FaultKind } from './fault-profile.ts';

/** The chance, in percent, that an access is slow, for each intensity of the `slowDisk` fault. */
const slowAccessPercent = [0, 0.3, 1, 4] as const;
/** The same for a crash, with `crashMidWrite`. Changes of a directory are rarer than writes. */
const crashPercent = { write: [0, 0.02, 0.05, 0.1], entry: [0, 0.5, 1, 3] } as const;

/** Fails some of the accesses to a directory, until `untilMs`. */
interface Outage {
  readonly code: string;
  readonly accesses: readonly DiskAccess[];
  readonly directory: string;
  readonly percent: number;
  readonly untilMs: number;
}

export class DiskFaults {
  readonly #context: FaultContext;
  readonly #stalledUntilMs = new Map<SimProcess, number>();
  readonly #outages = new Map<SimProcess, Outage>();

  constructor(context: FaultContext) {
    this.#context = context;
    for (const process of context.allProcesses) {
      const { hooks } = process.host.disk;
      hooks.latencyMs = () => this.#latencyMs(process);
      hooks.beforeAccess = (access, path) => this.#beforeAccess(process, access, path);
    }
  }

  tick(): void {
    const context = this.#context;
    const { random, world } = context;
    if (context.shouldInject('diskStall')) {
      const victim = context.pickVictim();
      context.recordFault('diskStall', victim.id);
      this.#stalledUntilMs.set(victim, world.nowMs + 100 + random.nextInt(3_000));
    }
    if (context.shouldInject('writeError'))
      this.#fail('writeError', 'EIO', 'write', 'sync', 'entry');
    if (context.shouldInject('readError')) this.#fail('readError', 'EIO', 'read', 'open');
    if (context.shouldInject('descriptorShortage'))
      this.#fail('descriptorShortage', 'EMFILE', 'open');
    if (context.shouldInject('diskFull'))
      for (const victim of random.chance(30) ? context.processes : [context.pickVictim()])
        this.#fill(victim);
  }

  heal(): void {
    this.#stalledUntilMs.clear();
    this.#outages.clear();
    for (const { host } of this.#context.allProcesses) host.disk.resetCapacity();
  }

  #latencyMs(process: SimProcess): number {
    const { random, faultProfile, world, isFaultPhase } = this.#context;
    if (!isFaultPhase) return 0.2;
    const stalledMs = (this.#stalledUntilMs.get(process) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    if (!random.chance(slowAccessPercent[faultProfile.slowDisk]))
      return 0.1 + random.nextInt(20) / 10;
    this.#context.recordFault('slowDisk', process.id);
    return random.nextInt(random.pick([50, 800]));
  }

  #beforeAccess(process: SimProcess, access: DiskAccess, path: string): string | undefined {
    const context = this.#context;
    const { faultProfile, isFaultPhase, random, world } = context;
    if (!isFaultPhase) return undefined;
    if (faultProfile.crashMidWrite > 0 && access !== 'read' && access !== 'open') {
      const isEntry = access === 'entry' || path === logDirectory || path === snapshotDirectory;
      if (random.chance(crashPercent[isEntry ? 'entry' : 'write'][faultProfile.crashMidWrite])) {
        context.recordFault('crashMidWrite', process.id);
        context.crash(process, 1 + random.nextInt(random.pick([30, 800])));
      }
    }
    const outage = this.#outages.get(process);
    if (outage === undefined || world.nowMs >= outage.untilMs) return undefined;
    const isAffected = outage.accesses.includes(access) && path.startsWith(outage.directory);
    return isAffected && random.chance(outage.percent) ? outage.code : undefined;
  }

  #fail(kind: FaultKind, code: string, ...accesses: DiskAccess[]): void {
    const context = this.#context;
    const { random, world } = context;
    const victim = context.pickVictim();
    const directory = random.pick([dataDir, logDirectory, snapshotDirectory]);
    const untilMs = world.nowMs + 50 + random.nextInt(random.pick([500, 3_000]));
    context.recordFault(kind, victim.id);
    this.#outages.set(victim, {
      code,
      accesses,
      directory,
      untilMs,
      percent: random.pick([10, 100]),
    });
    // A running node must outlast a shortage of descriptors, though a start may fail.
    const expected = code === 'EMFILE' ? victim.expectedStartErrorCodes : victim.expectedErrorCodes;
    for (const each of ['RSL_STORAGE_FAILED', 'RSL_STORAGE_UNUSABLE']) expected.add(each);
    // Unreadable data looks corrupt. That includes slots that exist only in a snapshot.
    if (kind !== 'writeError') expected.add('RSL_LOG_CORRUPT').add('RSL_LOAD_FAILED');
  }

  /**
   * Leaves no free space, or about as much as the log reserves for elections. To keep going, the
   * node must save snapshots, truncate its log and delete old files.
   */
  #fill(victim: SimProcess): void {
    const { random, world } = this.#context;
    const { disk } = victim.host;
    const reserveBytes = random.pick([0, 0, 1, 1.25, 1.5]) * victim.limits.logReserveBytes;
    const slackBytes = random.nextInt(random.pick([1, 10_000, 200_000]));
    this.#context.recordFault('diskFull', victim.id);
    victim.expectedStartErrorCodes.add('RSL_STORAGE_FULL').add('RSL_STORAGE_UNUSABLE');
    disk.capacityBytes = disk.usedBytes + reserveBytes + slackBytes;
    disk.isCopyOnWrite = random.chance(20);
    // An overwrite that fails may have been torn, so the log cannot continue after it.
    if (disk.isCopyOnWrite) victim.expectedErrorCodes.add('RSL_STORAGE_FAILED');
    world.schedule(100 + random.nextInt(5_000), () => disk.resetCapacity());
  }
}
