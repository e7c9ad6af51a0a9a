import type { RetiredError } from '../errors/errors.ts';
import { defaultTimings, type Timings } from '../limits.ts';
import { type Membership, votersOf } from '../paxos/membership.ts';
import type { PeerAddress } from '../ports/transport.ts';
import { checkBounds } from './checkers/bounds.ts';
import { check, CheckFailedError } from './checkers/check.ts';
import { checkStates } from './checkers/states.ts';
import { digestWorkload } from './digest-workload.ts';
import { DigestMachine } from '../testing/digest-machine.ts';
import { DiskFaults } from './faults/disk-faults.ts';
import { faultIntervalMs, FaultContext } from './faults/fault-context.ts';
import { LossBudget } from './faults/loss-budget.ts';
import { MembershipFaults } from './faults/membership-faults.ts';
import { NetworkFaults } from './faults/network-faults.ts';
import { ProcessFaults } from './faults/process-faults.ts';
import { LeaderChurnFaults } from './faults/leader-churn-faults.ts';
import { MemoryNetwork } from '../testing/memory-transport.ts';
import {
  faultFreeProfile,
  randomFaultProfile,
  frameFaultKinds,
  hasDataLossFaults,
  type FaultProfile,
} from './faults/fault-profile.ts';
import { SoakPhase } from './soak-phase.ts';
import { IdlePhase } from './idle-phase.ts';
import { SeededRandom } from '../testing/seeded-random.ts';
import { clientAddress, ExternalClients } from './external-clients.ts';
import {
  type ClockConfig,
  randomClockConfig,
  randomLimits,
  randomQuiescenceDelayMs,
  randomTimings,
} from './random-config.ts';
import { SimBootstrap } from './bootstrap.ts';
import { LocalClients } from './local-clients.ts';
import { memoryAddress, SimProcess } from './process.ts';
import type { SimulationReport } from './report.ts';
import { SimWorld } from './world.ts';
import type { SimulationOptions } from './options.ts';
import { Trace } from './trace.ts';
import { CheckerSet } from './checkers/checker-set.ts';

/** After faults have ended, everything must work again within this. */
const calmMsMax = 30_000;
const durationMsMin = 60_000;
const commandsMin = 500;
const faultsMin = 5;
const roundsMax = 100;

/**
 * A whole group with the production host, protocol and codec on simulated time, network, disks and
 * clients. One seed gives one trace. Faults come and go: while they last nothing wrong may be done
 * or answered; after they have ended everything must work again, and all replicas be equal.
 */
export class Simulation {
  readonly #options: SimulationOptions;
  readonly #random: SeededRandom;
  readonly #trace: Trace;
  readonly world: SimWorld;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  /** More may be lost than a group bears; only safety is demanded then. */
  readonly safetyOnly: boolean;
  readonly network: MemoryNetwork;
  /** Those that take part; who is added or removed comes and goes. */
  readonly processes: SimProcess[];
  readonly #all: readonly SimProcess[];
  readonly #field: FaultContext;
  readonly #account: LossBudget;
  readonly #networkFaults: NetworkFaults;
  readonly #processFaults: ProcessFaults;
  readonly #diskFaults: DiskFaults;
  readonly #successions: LeaderChurnFaults;
  readonly #changes: MembershipFaults;
  readonly checkers: CheckerSet;
  readonly #clients: LocalClients;
  readonly #outsiders: ExternalClients;
  readonly #night: IdlePhase;
  readonly #day: SoakPhase;
  /** By then everybody has told everybody where its store stands. */
  readonly #toldMs: number;
  #rounds = 0;
  #failure: unknown;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    const r = this.#random.fork('group');
    const drawn =
      options.faults === 'none' ? faultFreeProfile : randomFaultProfile(this.#random.fork('mix'));
    this.faultProfile = { ...drawn, ...(options.faults === 'none' ? {} : options.faults) };
    this.#trace = new Trace(options.onTrace);
    this.world = new SimWorld({ settle: options.settle ?? 'as-needed' });
    const members = options.replicas ?? r.pick([3, 3, 5]);
    this.safetyOnly = options.safetyOnly ?? (hasDataLossFaults(this.faultProfile) && r.chance(15));
    this.checkers = new CheckerSet((error) => this.#fail(error));
    this.network = new MemoryNetwork({
      schedule: (delayMs, run) => this.world.schedule(delayMs, () => this.checkers.runGuarded(run)),
      deliveryDelays: (from, to, _, frame) => this.#fate(from, to, frame),
      deliverAfterReconnect: r.chance(50),
    });
    const { soakMsMax = 0 } = options;
    const isLong = soakMsMax > 0;
    const timings = { ...randomTimings(r, isLong), ...options.timings };
    const { quiesceAfterMs = randomQuiescenceDelayMs(this.#random.fork('sleep'), timings) } =
      timings;
    const times = { quiesceAfterMs, isLong };
    this.#toldMs = 4 * (timings.storeVersionIntervalMs ?? defaultTimings.storeVersionIntervalMs);
    this.clocks = options.clocks ?? randomClockConfig(this.#random.fork('clocks'), timings);
    this.#all = this.#processesOf(members, { ...timings, quiesceAfterMs }, r);
    this.processes = this.#all.slice(0, members);
    const configurations = (): readonly Membership[] => this.checkers.decisions.configurations;
    this.#account = this.#accountOf(configurations);
    const { world, network, faultProfile, clocks, processes, checkers } = this;
    const lossBudget = this.#account;
    const recordTrace = (what: string): void => this.#trace.record(what);
    const random = this.#random.fork('faults');
    const allProcesses = this.#all;
    this.#field = new FaultContext({
      world,
      network,
      random,
      faultProfile,
      clocks,
      lossBudget,
      processes,
      allProcesses,
      recordTrace,
    });
    this.#networkFaults = new NetworkFaults(this.#field);
    this.#processFaults = new ProcessFaults(this.#field);
    this.#diskFaults = new DiskFaults(this.#field, (process) => this.checkers.attachDisks(process));
    this.#successions = new LeaderChurnFaults(this.#field, this.#networkFaults);
    this.#changes = new MembershipFaults({
      faultContext: this.#field,
      activeProcesses: processes,
      allProcesses,
      configurations,
      addressOf,
      onDiskReplaced: (process) => this.checkers.attachDisks(process),
    });
    checkers.onNewConfiguration = (process) => this.#changes.onNewConfiguration(process);
    for (const process of allProcesses) this.checkers.attachDisks(process);
    const workload = options.workload ?? digestWorkload;
    const onFailure = (error: unknown): void => this.#fail(error);
    this.#clients = new LocalClients({
      world,
      processes,
      checkers: this.checkers,
      workload,
      onFailure,
    });
    const outside = {
      ...times,
      world,
      processes,
      allProcesses,
      checkers,
      nextCommandId: this.#clients.nextCommandId,
      onFailure,
    };
    this.#outsiders = new ExternalClients({ ...outside, random: this.#random.fork('outsiders') });
    const advance = (forMs: number): Promise<void> => this.#advance(forMs);
    const heal = (): void => this.#endStorm();
    const both = { faultContext: this.#field, clients: [this.#clients, this.#outsiders], advance };
    const isFaultFree = options.faults === 'none';
    this.#night = new IdlePhase({
      ...both,
      random: this.#random.fork('night'),
      quiesceAfterMs,
      isFaultFree,
    });
    this.#day = new SoakPhase({ ...both, random: this.#random.fork('day'), soakMsMax, heal });
  }

  /** Runs the seed to its end. CheckFailedError tells what went wrong. */
  async run(): Promise<SimulationReport> {
    const { durationMs = durationMsMin } = this.#options;
    this.#every(faultIntervalMs, () => this.#tick());
    this.#every(10, () => this.#successions.tick());
    this.#every(500, () => this.#look());
    await this.#form();
    const { clients = 4 } = this.#options;
    for (let client = 0; client < clients; client += 1)
      this.#clients.start(client, this.#random.fork(`client ${client}`));
    // They propose what only the digest machine understands.
    const outsiders = this.#options.workload === undefined ? 2 : 0;
    for (let client = 0; client < outsiders; client += 1) this.#outsiders.start(client);
    for (this.#rounds = 0; this.#isShort(durationMs); this.#rounds += 1) {
      this.#field.isFaultPhase = true;
      await this.#advance(this.#options.faultPhaseMs ?? 6_000 + this.#random.nextInt(12_000));
      await this.#calm();
      if (!this.safetyOnly && (await this.#night.run())) await this.#calm();
      if (!this.safetyOnly && (await this.#day.run())) await this.#calm();
    }
    await checkStates(this.processes);
    return this.#report();
  }

  // ---- phases

  async #form(): Promise<void> {
    this.#field.isFaultPhase = this.#random.fork('forming').chance(30);
    for (const process of this.processes) process.start();
    const bootstrap = new SimBootstrap({
      world: this.world,
      coordinator: this.processes[0] as SimProcess,
      members: this.processes.map(({ id }) => addressOf(id)),
      onFailure: (error) => this.#fail(error),
    });
    bootstrap.start();
    await this.#until('the group is formed', 10_000, () => bootstrap.isDone, 'or go on');
    this.#endStorm();
    await this.#until('the group is formed', calmMsMax, () => bootstrap.isDone);
    this.#account.enable();
  }

  #endStorm(): void {
    this.#field.isFaultPhase = false;
    this.#successions.heal();
    this.#networkFaults.heal();
    this.#processFaults.heal();
    this.#diskFaults.heal();
    for (const process of this.processes) if (!process.isUp) process.start();
  }

  /** Faults end: the group must work again, everybody must catch up, nobody may wait for ever. */
  async #calm(): Promise<void> {
    this.#endStorm();
    if (this.safetyOnly) return this.#advance(5_000);
    const goal = this.checkers.outcomes.acknowledged + 10;
    await this.#until('commands are acknowledged again', calmMsMax, () => {
      return this.checkers.outcomes.acknowledged >= goal;
    });
    const elsewhere = this.#outsiders.acknowledged;
    await this.#until('clients elsewhere are answered again', calmMsMax, () =>
      this.#outsiders.acknowledged.every((count, i) => count > (elsewhere[i] ?? 0)),
    );
    await this.#caughtUp();
    await this.#putBack();
    const { nowMs } = this.world;
    await this.#until('every call is answered', calmMsMax, () =>
      this.checkers.calls.hasNoneDueBefore(nowMs),
    );
    for (const { expectedErrorCodes } of this.processes) expectedErrorCodes.clear();
  }

  async #caughtUp(): Promise<void> {
    const { lastSlot } = this.checkers.agreement;
    const isDone = (): boolean => this.#changes.haveAllExecuted(lastSlot);
    await this.#until('every replica has executed everything', calmMsMax, isDone);
  }

  /** An older copy of a medium comes back: it must be found out, and learn as a newcomer (S2a). */
  async #putBack(): Promise<void> {
    if (this.#field.faultProfile.storeRollback === 0) return;
    // Who is behind a stalled disk tells of nothing that is durable in the end (seed 3783).
    await this.#until('what waits is written', calmMsMax, this.#diskFaults.trackPendingWrites());
    await this.#advance(this.#toldMs);
    const victim = this.#diskFaults.rollBackStore();
    if (victim === undefined) return;
    const isFound = (): boolean => this.#account.isWiped(victim.id);
    await this.#until('an older copy is found out', calmMsMax, isFound);
    await this.#caughtUp();
  }

  #isShort(durationMs: number): boolean {
    if (this.#rounds === 0 || this.world.nowMs < durationMs) return true;
    const { executed } = this.checkers.outcomes;
    const { canStop = () => true } = this.#options;
    const enough = executed >= commandsMin && this.#events >= faultsMin && canStop(this.#report());
    const mayGoOn = this.#options.durationMs === undefined && this.#rounds < roundsMax;
    return !enough && mayGoOn && !this.safetyOnly && this.#options.faults !== 'none';
  }

  async #until(what: string, forMs: number, done: () => boolean, or?: 'or go on'): Promise<void> {
    const until = this.world.nowMs + forMs;
    while (!done()) {
      if (this.world.nowMs < until) await this.#advance(100);
      else if (or === 'or go on') return;
      else throw new CheckFailedError('liveness', `not in time: ${what}`);
    }
  }

  async #advance(forMs: number): Promise<void> {
    await this.world.run(this.world.nowMs + forMs);
    if (this.#failure !== undefined) throw this.#failure;
  }

  #every(periodMs: number, run: () => void): void {
    const again = (): void => {
      this.checkers.runGuarded(run);
      this.world.schedule(periodMs, again);
    };
    this.world.schedule(periodMs, again);
  }

  // ---- processes

  #processesOf(members: number, timings: Partial<Timings>, r: SeededRandom): SimProcess[] {
    const { lease, initialRates } = this.clocks;
    const { spares = 0 } = this.#options;
    const ids = Array.from({ length: members + spares }, (_, i) => i + 1);
    return ids.map((id) => {
      const process: SimProcess = new SimProcess({
        id,
        world: this.world,
        network: this.network,
        random: this.#random.fork(`process ${id}`),
        clockRate: r.pick(initialRates),
        peers: ids.filter((other) => other !== id && other <= members).map(addressOf),
        limits: { ...randomLimits(r), ...this.#options.limits },
        timings,
        lease,
        useWorker: this.#options.useWorker ?? false,
        layers: this.#options.layers,
        stateMachine: this.#options.stateMachine ?? (() => new DigestMachine()),
        scheduleWrite: (run) => process.schedule(this.#diskFaults.writeLatencyMs(process), run),
        on: {
          executed: (executed, commands) => {
            this.#trace.record(`x ${id} ${executed.slot} ${executed.digest}`);
            this.checkers.onExecuted(id, executed, commands);
          },
          started: (who) => this.#outsiders.serve(who),
          beforeEffect: (who, effect) => this.#processFaults.beforeEffect(who, effect),
          stopped: (who, error) => this.#onStopped(who, error),
          exited: (who) => this.#field.scheduleRestart(who, 20 + this.#random.nextInt(1_000)),
          alarm: (who, what) =>
            this.#fail(new CheckFailedError('safety', `replica ${who.id}: ${what}`)),
        },
      });
      return process;
    });
  }

  #accountOf(configurations: () => readonly Membership[]): LossBudget {
    return new LossBudget({
      storeOf: (id) => this.#all[id - 1]?.disk.store ?? '',
      configurations,
      possibleNextMembers: () => this.checkers.decisions.possibleNextMembers,
      nowMs: () => this.world.nowMs,
      isUnlimited: this.safetyOnly,
    });
  }

  /** A replica may stop by itself only for what was done to it. */
  #onStopped(process: SimProcess, error: unknown): void {
    const { code } = error as { readonly code?: string };
    this.#trace.record(`stopped ${process.id} ${code} ${this.world.nowMs}`);
    if (code === 'RSL_STORE_ROLLBACK') this.#onRenewed(process);
    if (code === 'RSL_RETIRED' && this.#changes.handleRetirement(process, error as RetiredError))
      return;
    if ([...process.expectedErrorCodes].some((excuse) => excuse === code)) return;
    const kind =
      code === 'RSL_CONTRACT_VIOLATION' || code === 'RSL_INTERNAL' ? 'contract' : 'safety';
    const what = error instanceof Error ? (error.cause ?? error) : error;
    const stack = what instanceof Error ? what.stack : String(what);
    this.#fail(
      new CheckFailedError(kind, `replica ${process.id} stops: ${stack}`, { cause: error }),
    );
  }

  /** It was an older copy, and has another name now: from here on it is no member (S2a). */
  #onRenewed({ id }: SimProcess): void {
    this.#account.recordWipe(id);
  }

  #fate(from: number, to: number, frame: Uint8Array): readonly number[] {
    const sender = this.#all[from - 1];
    if (sender === undefined) return [];
    this.#processFaults.beforeEffect(sender, 'send');
    if (!sender.isUp) return [];
    this.#trace.recordFrame(from, to, this.world.nowMs, frame);
    this.checkers.onFrame(sender, frame);
    return this.#networkFaults.deliveryDelays(from, to, frame);
  }

  // ---- faults and checks

  #tick(): void {
    if (!this.#field.isFaultPhase) return;
    this.#networkFaults.tick();
    this.#processFaults.tick();
    this.#diskFaults.tick();
    this.#changes.tick();
    if (this.#field.shouldInject('clientConnectionReset')) {
      this.#field.recordFault(
        'clientConnectionReset',
        this.#outsiders.resetRandomConnections(this.#random),
      );
    }
  }

  #look(): void {
    for (const { id, replica, limits, monotonicity, disk } of this.processes) {
      if (replica === undefined) continue;
      const status = replica.status();
      monotonicity.onStatus(status);
      const unwrittenBytes = disk.pendingBytes;
      const queuedBytesMax = this.network.queuedBytesMax(id);
      checkBounds({ status, limits, unwrittenBytes, queuedBytesMax });
    }
  }

  /** Faults that are events of their own. */
  get #events(): number {
    return Object.entries(this.#field.counts)
      .filter(([kind]) => !frameFaultKinds.some((each) => each === kind))
      .reduce((sum, [, count]) => sum + count, 0);
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.world.stop();
  }

  #report(): SimulationReport {
    const { acknowledged, notExecuted, executed, unknown } = this.checkers.outcomes;
    check(acknowledged <= executed, () => 'more is acknowledged than executed');
    return {
      seed: this.#options.seed,
      simulatedMs: Math.round(this.world.nowMs),
      steps: this.world.steps,
      rounds: this.#rounds,
      safetyOnly: this.safetyOnly,
      slots: this.checkers.agreement.slotCount,
      executed,
      acknowledged,
      unknown,
      notExecuted,
      reads: this.checkers.reads.count,
      retried: this.#clients.retried,
      quiescentSamples: this.#night.quiescentSamples,
      membershipChanges: this.#changes.completedChanges,
      voterCounts: this.checkers.decisions.configurations.map((each) => votersOf(each).length),
      frames: this.#trace.frames,
      faults: this.#field.counts,
      snapshots: this.checkers.snapshots.counts,
      traceHash: this.#trace.hash,
    };
  }
}

const addressOf = (id: number): PeerAddress => {
  return { id, addresses: { memory: memoryAddress(id), client: clientAddress(id) } };
};
