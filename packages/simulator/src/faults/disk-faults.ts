/** Makes disks slow, full or failing. None of these faults destroys data that was synced. */
import { dataDir, logDirectory } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { DiskAccess } from '../system/disk.ts';
import type { FaultContext } from './fault-context.ts';
import type { FaultKind } from './fault-profile.ts';

/** The chance, in percent, that an access is slow, for each intensity of the `slowDisk` fault. */
const slowAccessPercent = [0, 0.3, 1, 4] as const;
/** The chance, in percent, of a fault at an access of a new kind; see `#rarityOf`. */
const novelAccessPercent = [0, 4, 8, 16] as const;
/** A start makes dozens of rare calls. At full weight, few starts would succeed. */
const startWeight = 0.1;
/** Longer than any run. */
const hangMs = 1e9;

/**
 * The faults that fail an access: their error codes, and the accesses that they affect. An error
 * that a node survives has a higher `weight`, because it costs the run no time.
 */
const errorFaults = {
  writeError: { code: 'EIO', accesses: ['write', 'sync', 'entry'], weight: 0.5 },
  readError: { code: 'EIO', accesses: ['read', 'open'], weight: 2 },
  descriptorShortage: { code: 'EMFILE', accesses: ['open'], weight: 4 },
} as const satisfies Partial<
  Record<FaultKind, { code: string; accesses: DiskAccess[]; weight: number }>
>;

type ErrorFault = keyof typeof errorFaults;
const errorFaultKinds = Object.keys(errorFaults) as ErrorFault[];

const affects = (kind: ErrorFault, access: DiskAccess): boolean =>
  errorFaults[kind].accesses.some((affected) => affected === access);

/** Fails some of the accesses to a directory, until `untilMs`. */
interface Outage {
  readonly kind: ErrorFault;
  readonly directory: string;
  readonly percent: number;
  readonly untilMs: number;
}

export class DiskFaults {
  readonly #context: FaultContext;
  readonly #stalledUntilMs = new Map<SimProcess, number>();
  readonly #slowUntilMs = new Map<SimProcess, number>();
  readonly #writeMs = new Map<SimProcess, number>();
  readonly #hung = new Set<SimProcess>();
  readonly #accessCounts = new Map<string, number>();
  readonly #previousAccesses = new Map<string, string>();
  readonly #outages = new Map<SimProcess, Outage>();

  constructor(context: FaultContext) {
    this.#context = context;
    for (const process of context.allProcesses) {
      const { hooks } = process.host.disk;
      hooks.latencyMs = (access) => this.#latencyMs(process, access === 'thread-pool');
      hooks.beforeAccess = (...call) => this.#beforeAccess(process, ...call);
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
    if (context.shouldInject('slowDisk')) {
      const victim = context.pickVictim();
      context.recordFault('slowDisk', victim.id);
      this.#slowUntilMs.set(victim, world.nowMs + random.nextInt(8_000));
    }
    for (const kind of errorFaultKinds) if (context.shouldInject(kind)) this.#startOutage(kind);
    if (context.shouldInject('diskFull'))
      for (const victim of random.chance(30) ? context.processes : [context.pickVictim()])
        this.#fill(victim);
  }

  /** Makes each durable write take `writeMs`, until `heal`. */
  setWriteMs(process: SimProcess, writeMs: number): void {
    this.#writeMs.set(process, writeMs);
  }

  /** No access that starts before `heal` ever completes. */
  hang(process: SimProcess): void {
    this.#hung.add(process);
  }

  heal(): void {
    this.#writeMs.clear();
    this.#hung.clear();
    this.#stalledUntilMs.clear();
    this.#slowUntilMs.clear();
    this.#outages.clear();
    for (const { host } of this.#context.allProcesses) host.disk.resetCapacity();
  }

  #latencyMs(process: SimProcess, mayRead: boolean): number {
    const { random, faultProfile, world, isFaultPhase } = this.#context;
    if (this.#hung.has(process)) return hangMs;
    if (!isFaultPhase) return (mayRead ? undefined : this.#writeMs.get(process)) ?? 0.2;
    const stalledMs = (this.#stalledUntilMs.get(process) ?? 0) - world.nowMs;
    if (stalledMs > 0) return stalledMs;
    // Every other start finds the page cache cold, so that timers fire while it reads its files.
    if (mayRead && process.node === undefined && process.startCount % 2 === 0)
      return 2 + random.nextInt(random.pick([10, 30, 200]));
    if (world.nowMs < (this.#slowUntilMs.get(process) ?? 0)) return 2 + random.nextInt(30);
    if (!random.chance(slowAccessPercent[faultProfile.slowDisk]))
      return 0.1 + random.nextInt(20) / 10;
    this.#context.recordFault('slowDisk', process.id);
    return random.nextInt(random.pick([50, 800]));
  }

  #beforeAccess(
    process: SimProcess,
    access: DiskAccess,
    path: string,
    syscall: string,
  ): string | undefined {
    const context = this.#context;
    const { faultProfile, isFaultPhase, random, world } = context;
    if (!isFaultPhase) return undefined;
    const rarity = this.#rarityOf(process, syscall, path) * (process.node ? 1 : startWeight);
    const strikes = (kind: FaultKind, weight = 1): boolean =>
      faultProfile[kind] > 0 &&
      random.chance(weight * rarity * novelAccessPercent[faultProfile[kind]]);
    if (access !== 'read' && strikes('crashMidWrite')) {
      context.recordFault('crashMidWrite', process.id);
      context.crash(process, 1 + random.nextInt(random.pick([30, 800])));
      return undefined;
    }
    const single = errorFaultKinds.find(
      (kind) => affects(kind, access) && strikes(kind, errorFaults[kind].weight),
    );
    if (single !== undefined) {
      this.#recordError(single, process);
      return errorFaults[single].code;
    }
    const outage = this.#outages.get(process);
    if (outage === undefined || world.nowMs >= outage.untilMs) return undefined;
    const isAffected = affects(outage.kind, access) && path.startsWith(outage.directory);
    return isAffected && random.chance(outage.percent) ? errorFaults[outage.kind].code : undefined;
  }

  /**
   * Nearly all accesses append to the log, so uniform faults would seldom hit a step such as the
   * rename of a snapshot. The nth access of a kind therefore has a weight of 1 / n. Its kind
   * includes the previous access to the same directory, which roughly identifies the calling code.
   */
  #rarityOf({ data, id }: SimProcess, syscall: string, path: string): number {
    const name = `${syscall} ${path.replace(/lock\..*|copy-.*|\d+/g, '')}`;
    const directory = `${id} ${path.startsWith(data.snapshotDirectory)}`;
    const kind = `${this.#previousAccesses.get(directory)}, ${name}`;
    const count = (this.#accessCounts.get(kind) ?? 0) + 1;
    this.#previousAccesses.set(directory, name);
    this.#accessCounts.set(kind, count);
    return 1 / count;
  }

  #startOutage(kind: ErrorFault): void {
    const { random, world } = this.#context;
    const victim = this.#context.pickVictim();
    const directory = random.pick([dataDir, logDirectory, victim.data.snapshotDirectory]);
    const untilMs = world.nowMs + 50 + random.nextInt(random.pick([500, 3_000]));
    this.#recordError(kind, victim);
    this.#outages.set(victim, { kind, directory, untilMs, percent: random.pick([10, 100]) });
  }

  #recordError(kind: ErrorFault, victim: SimProcess): void {
    this.#context.recordFault(kind, victim.id);
    // A running node must outlast a shortage of descriptors, though a start may fail.
    const expected =
      kind === 'descriptorShortage' ? victim.expectedStartErrorCodes : victim.expectedErrorCodes;
    expected.add('RSL_STORAGE_FAILED').add('RSL_STORAGE_UNUSABLE');
    // Unreadable data looks corrupt. That includes slots that exist only in a snapshot.
    if (kind === 'readError') expected.add('RSL_LOG_CORRUPT');
    if (kind !== 'writeError') expected.add('RSL_LOAD_FAILED');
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
    world.schedule(100 + random.nextInt(5_000), () => disk.resetCapacity());
  }
}
