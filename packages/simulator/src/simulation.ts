/** Runs one seed: builds a group, alternates faults with recovery, and checks the outcome. */
import {
  defaultTimings,
  type Membership,
  type RetiredError,
  type RslError,
  type StateMachine,
  type Timings,
} from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { type Lane, votersOf } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import type { SnapshotsOptions } from '@rsl/snapshot';
import { checkBounds } from './checkers/bounds.ts';
import { check, CheckFailedError } from './checkers/check.ts';
import { checkStates } from './checkers/states.ts';
import { checkTimers } from './checkers/timers.ts';
import type { Workload } from './client-turn.ts';
import { createDigestWorkload } from './digest-workload.ts';
import { type Deviation, injectedDeviationOf, SimMachine } from './sim-machine.ts';
import { BandwidthFaults } from './faults/bandwidth-faults.ts';
import { ClockFaults } from './faults/clock-faults.ts';
import { DivergenceFaults } from './faults/divergence-faults.ts';
import { ElectionFaults } from './faults/election-faults.ts';
import { largeCommandBytesMax, UpgradeFaults } from './faults/upgrade-faults.ts';
import { DataLossFaults } from './faults/data-loss-faults.ts';
import { admitFrame } from './faults/frame-faults.ts';
import { SnapshotChecker } from './checkers/snapshots.ts';
import { DiskFaults } from './faults/disk-faults.ts';
import { faultIntervalMs, FaultContext, type RunUntil } from './faults/fault-context.ts';
import { ForgeryFaults } from './faults/forgery-faults.ts';
import { LossBudget } from './faults/loss-budget.ts';
import { MembershipFaults } from './faults/membership-faults.ts';
import { NetworkFaults } from './faults/network-faults.ts';
import { ProcessFaults } from './faults/process-faults.ts';
import { TransferFaults } from './faults/transfer-faults.ts';
import { LeaderChurnFaults } from './faults/leader-churn-faults.ts';
import {
  chooseFaultProfile,
  frameFaultKinds,
  hasDataLossFaults,
  type FaultProfile,
} from './faults/fault-profile.ts';
import { runBurstPhase } from './resources/burst-phase.ts';
import { type ResourceOptions, ResourcePlan } from './resources/resource-plan.ts';
import { SoakPhase } from './soak-phase.ts';
import { IdlePhase } from './idle-phase.ts';
import { ExternalClients, type RemoteWorkload } from './external-clients.ts';
import {
  type ClockConfig,
  randomClockConfig,
  randomQuiescenceDelayMs,
  randomStorageOptions,
  randomTimings,
} from './random-config.ts';
import { SimBootstrap } from './bootstrap.ts';
import { LocalClients } from './local-clients.ts';
import { SimProcess, type SimProcessEvents } from './nodes/process.ts';
import type { SimulationReport } from './simulation-report.ts';
import { Host } from './system/host.ts';
import { SimNetwork } from './system/network.ts';
import { withSimulatedSystem } from './system/system-calls.ts';
import { SimWorld } from './system/world.ts';
import { Trace } from './trace.ts';
import { CheckerSet } from './checkers/checker-set.ts';

/** Options for a `Simulation`. Those without a stated default are derived from the seed. */
export interface SimulationOptions extends ResourceOptions {
  readonly seed: number;
  /** Creates the state machine each time a replica starts. The default hashes its commands. */
  readonly stateMachine?: (replica: number) => StateMachine;
  /** Makes a client's next few calls. Defaults to a mix of reads and random proposals. */
  readonly workload?: Workload;
  /** Without this, a custom `stateMachine` or `workload` gets no clients that use `connect`. */
  readonly remoteWorkload?: RemoteWorkload;
  /** Overrides some of the snapshot options that the seed chooses for a replica. */
  readonly snapshots?: (replica: number) => Omit<SnapshotsOptions, 'store'>;
  /** The number of in-process clients. Defaults to 4. */
  readonly clients?: number;
  /** The initial number of members: 3 or 5 by default. */
  readonly replicas?: number;
  /** Additional replicas that membership changes can bring in. Defaults to 4. */
  readonly spares?: number;
  /**
   * Overrides the intensity (0 to 3) of individual kinds of fault. `'none'` disables them all. The
   * constructor throws RSL_INVALID_OPTION for an unknown kind, or one that this run cannot inject.
   */
  readonly faults?: Partial<FaultProfile> | 'none';
  /** If true, a majority of the members may lose data or diverge, and liveness is not checked. */
  readonly safetyOnly?: boolean;
  /**
   * The simulated time after which the run ends, once the current round of faults and recovery is
   * complete. By default, a run lasts for at least 200 commands, 5 fault events and 20 s.
   */
  readonly durationMs?: number;
  /**
   * Called when the run is about to end. Returning false adds a round, up to 100 rounds in total.
   * Has no effect with `safetyOnly` or `faults: 'none'`.
   */
  readonly canStop?: (report: SimulationReport) => boolean;
  /** The length of each round's fault phase: 4 to 12 s by default. */
  readonly faultPhaseMs?: number;
  /**
   * Ends each round with a soak: light load, with bursts of faults up to 10 minutes apart. The soak
   * runs for a random 25% to 100% of this time, and then until the next burst ends. Default: 0, for
   * no soak.
   */
  readonly soakMsMax?: number;
  readonly timings?: Partial<Timings>;
  /** Lease settings and clock drift. */
  readonly clocks?: ClockConfig;
  /** Called with each line of the trace. */
  readonly onTrace?: (line: string) => void;
}

/** The time limit for each step of recovery, not counting the time to send outstanding data. */
const recoveryMsMax = 30_000;
const durationMsMin = 20_000;
const commandsMin = 200;
const faultsMin = 5;
const roundsMax = 100;

/**
 * Runs a whole group of production replicas on simulated time, network, disks and clients. The same
 * seed and options always give the same trace. Safety is checked throughout, and liveness after
 * each fault phase.
 */
export class Simulation {
  readonly #options: SimulationOptions;
  readonly #random: SeededRandom;
  readonly #trace: Trace;
  readonly world: SimWorld;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  readonly #resources: ResourcePlan;
  /** If true, a majority of the members may lose data or diverge, and liveness is not checked. */
  readonly safetyOnly: boolean;
  readonly network: SimNetwork;
  /** The replica processes, except for unused spares. The list changes with the membership. */
  readonly processes: SimProcess[];
  readonly #allProcesses: readonly SimProcess[];
  readonly #faultContext: FaultContext;
  readonly #lossBudget: LossBudget;
  readonly #networkFaults: NetworkFaults;
  readonly #bandwidthFaults: BandwidthFaults;
  readonly #processFaults: ProcessFaults;
  readonly #diskFaults: DiskFaults;
  readonly #dataLossFaults: DataLossFaults;
  readonly #leaderChurn: LeaderChurnFaults;
  readonly #membershipFaults: MembershipFaults;
  readonly #forgeryFaults: ForgeryFaults;
  readonly #transferFaults: TransferFaults;
  readonly #clockFaults: ClockFaults;
  readonly #electionFaults: ElectionFaults;
  readonly #upgradeFaults: UpgradeFaults;
  readonly #divergenceFaults: DivergenceFaults;
  readonly checkers: CheckerSet;
  readonly #localClients: LocalClients;
  readonly #externalClients: ExternalClients;
  readonly #idlePhase: IdlePhase;
  readonly #soakPhase: SoakPhase;
  /** The time that replicas need to tell each other how far they have written their logs. */
  readonly #positionExchangeMs: number;
  #rounds = 0;
  #failure: unknown;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    // The labels passed to `fork` are arbitrary. They only seed independent random streams.
    const groupRandom = this.#random.fork('group');
    this.#resources = new ResourcePlan(options, hasBuiltInMachine(options), this.#random);
    this.faultProfile = faultProfileOf(options, this.#resources, this.#random.fork('mix'));
    this.#trace = new Trace(options.onTrace);
    this.world = new SimWorld();
    const members = options.replicas ?? groupRandom.pick([3, 3, 5]);
    this.safetyOnly = options.safetyOnly ?? randomSafetyOnly(this.faultProfile, groupRandom);
    this.checkers = new CheckerSet((error) => this.fail(error));
    this.network = new SimNetwork(this.world, this.#random.fork('network'));
    const { soakMsMax = 0, workload = this.#createWorkload() } = options;
    const isSoak = soakMsMax > 0;
    const timings = this.#chooseTimings(groupRandom, isSoak);
    const { quiesceAfterMs, statusIntervalMs } = timings;
    this.#positionExchangeMs = 4 * statusIntervalMs;
    this.clocks = options.clocks ?? randomClockConfig(this.#random.fork('clocks'), timings);
    const allProcesses = this.#createProcesses(members, timings, groupRandom);
    this.#allProcesses = allProcesses;
    this.processes = allProcesses.slice(0, members);
    const { world, processes, checkers } = this;
    const configurations = (): readonly Membership[] => checkers.decisions.configurations;
    this.#lossBudget = this.#createLossBudget(configurations);
    const faultContext = this.#createFaultContext();
    this.#faultContext = faultContext;
    this.#networkFaults = new NetworkFaults(faultContext);
    this.#bandwidthFaults = this.#createBandwidthFaults();
    this.#processFaults = new ProcessFaults(faultContext);
    this.#diskFaults = new DiskFaults(faultContext);
    this.#dataLossFaults = new DataLossFaults(faultContext);
    this.#leaderChurn = new LeaderChurnFaults(faultContext, this.#networkFaults);
    const group = { activeProcesses: processes, allProcesses, configurations };
    this.#membershipFaults = new MembershipFaults({ ...group, faultContext });
    this.#forgeryFaults = new ForgeryFaults(faultContext, configurations);
    this.#clockFaults = new ClockFaults(faultContext, checkers.time, timings);
    this.#transferFaults = new TransferFaults(faultContext, checkers, this.#random.fork('moves'));
    this.#electionFaults = this.#createElectionFaults(timings);
    this.#upgradeFaults = new UpgradeFaults(faultContext, checkers);
    this.#divergenceFaults = this.#createDivergenceFaults(statusIntervalMs);
    checkers.onNewConfiguration = (process) => this.#membershipFaults.onNewConfiguration(process);
    const shared = { world, processes, checkers, onFailure: (error: unknown) => this.fail(error) };
    this.#localClients = new LocalClients({ ...shared, workload });
    this.#externalClients = new ExternalClients({
      ...shared,
      workload: options.remoteWorkload,
      network: this.network,
      allProcesses,
      quiesceAfterMs,
      isSoak,
      nextCommandId: this.#localClients.nextCommandId,
      random: this.#random.fork('outsiders'),
    });
    const advance = (durationMs: number): Promise<void> => this.#advance(durationMs);
    const phase = { faultContext, clients: [this.#localClients, this.#externalClients], advance };
    const idle = { ...phase, quiesceAfterMs, isFaultFree: options.faults === 'none' };
    const soak = { ...phase, soakMsMax, heal: () => this.#endFaults() };
    this.#idlePhase = new IdlePhase({ ...idle, random: this.#random.fork('night') });
    this.#soakPhase = new SoakPhase({ ...soak, random: this.#random.fork('day') });
  }

  /** The values of the `boundaryLimits` and `finiteBandwidth` options in this run. */
  get resources(): Required<Omit<ResourceOptions, 'limits'>> {
    const { boundaryLimits, finiteBandwidth } = this.#resources;
    return { boundaryLimits, finiteBandwidth };
  }

  #createBandwidthFaults(): BandwidthFaults {
    const { finiteBandwidth, sizes } = this.#resources;
    const largeBytes = this.faultProfile.limitsChange > 0 ? largeCommandBytesMax : 0;
    const commandBytesMax = sizes?.commandBytesMax ?? largeBytes;
    return new BandwidthFaults(this.#faultContext, finiteBandwidth, commandBytesMax);
  }

  #chooseTimings(random: SeededRandom, isSoak: boolean): Timings {
    const timings = { ...randomTimings(random, isSoak), ...this.#options.timings };
    timings.quiesceAfterMs ??= randomQuiescenceDelayMs(this.#random.fork('sleep'), timings);
    return { ...defaultTimings, ...timings };
  }

  #createWorkload(): Workload {
    return createDigestWorkload({
      faultProfile: this.faultProfile,
      commandBytesMax: this.#resources.sizes?.commandBytesMax,
      isFaultPhase: () => this.#faultContext.isFaultPhase,
      groupVersion: () => this.checkers.versions.version,
      onThrowingCommand: (id) => this.#faultContext.recordFault('throwingCommand', id),
    });
  }

  #createElectionFaults(timings: Timings): ElectionFaults {
    const random = this.#random.fork('elections');
    return new ElectionFaults(this.#faultContext, timings, random, (error) => this.fail(error));
  }

  #createDivergenceFaults(statusIntervalMs: number): DivergenceFaults {
    const random = this.#random.fork('divergence');
    return new DivergenceFaults({
      faultContext: this.#faultContext,
      checkers: this.checkers,
      safetyOnly: this.safetyOnly,
      statusIntervalMs,
      isMember: (process) => this.#membershipFaults.isMember(process),
      runWorkload: (process, workload) =>
        this.#localClients.takeExtraTurn(process, random, workload),
      advance: (forMs) => this.#advance(forMs),
      runUntil: this.#runUntil,
      endFaults: () => this.#endFaults(),
    });
  }

  #createFaultContext(): FaultContext {
    const { world, network, faultProfile, clocks, processes } = this;
    return new FaultContext({
      world,
      network,
      random: this.#random.fork('faults'),
      faultProfile,
      clocks,
      lossBudget: this.#lossBudget,
      processes,
      allProcesses: this.#allProcesses,
      recordTrace: (line) => this.#trace.record(line),
    });
  }

  /** Runs the simulation to its end. Rejects with a `CheckFailedError` if a check fails. */
  run(): Promise<SimulationReport> {
    return withSimulatedSystem(() => this.#run());
  }

  async #run(): Promise<SimulationReport> {
    const { durationMs = durationMsMin } = this.#options;
    this.#repeatEvery(faultIntervalMs, () => this.#injectFaults());
    this.#repeatEvery(10, () => this.#leaderChurn.tick());
    this.#repeatEvery(500, () => this.#checkReplicas());
    await this.#bootstrap();
    const { clients = 4 } = this.#options;
    for (let client = 0; client < clients; client += 1)
      this.#localClients.start(client, this.#random.fork(`client ${client}`));
    const externalCount = hasBuiltInMachine(this.#options)
      ? 2
      : this.#options.remoteWorkload
        ? 1
        : 0;
    for (let client = 0; client < externalCount; client += 1) this.#externalClients.start(client);
    for (this.#rounds = 0; this.#needsAnotherRound(durationMs); this.#rounds += 1) {
      this.#faultContext.isFaultPhase = true;
      await this.#advance(this.#options.faultPhaseMs ?? 4_000 + this.#random.nextInt(8_000));
      await this.#recover();
      if (!this.safetyOnly && this.#rounds === 0) await this.#runBurstPhase();
      if (!this.safetyOnly && (await this.#idlePhase.run())) await this.#recover();
      if (!this.safetyOnly && (await this.#soakPhase.run())) await this.#recover();
      if (!this.safetyOnly) await this.#checkTimers();
    }
    await checkStates(this.processes);
    await this.#divergenceFaults.run();
    return this.#report();
  }

  #checkTimers(): Promise<void> {
    return checkTimers({
      processes: this.processes,
      clients: [this.#localClients, this.#externalClients],
      advance: (forMs) => this.#advance(forMs),
      runUntil: this.#runUntil,
    });
  }

  /** Checks that bursts of maximum-size commands complete without needless resends. */
  async #runBurstPhase(): Promise<void> {
    if (!this.#resources.hasBoundaryLimitsOrFiniteBandwidth) return;
    await runBurstPhase({
      faultContext: this.#faultContext,
      bandwidth: this.#bandwidthFaults,
      wastedBytes: this.checkers.wastedBytes,
      clients: this.#localClients,
      random: this.#random.fork('bursts'),
      runUntil: this.#runUntil,
      lastExecutedSlot: () => this.checkers.agreement.lastSlot,
      awaitCatchUp: () => this.#awaitCatchUp(),
    });
  }

  async #bootstrap(): Promise<void> {
    this.#faultContext.isFaultPhase = this.#random.fork('forming').chance(30);
    for (const process of this.processes) process.start();
    const bootstrap = new SimBootstrap({
      world: this.world,
      coordinator: this.processes[0] as SimProcess,
      onFailure: (error) => this.fail(error),
    });
    bootstrap.start();
    // Faults may stall bootstrap, so it is required to complete only after `#endFaults`.
    await this.#runUntil(
      'bootstrap to complete',
      () => bootstrap.isDone,
      /* softTimeoutMs */ 10_000,
    );
    this.#endFaults();
    await this.#runUntil('bootstrap to complete', () => bootstrap.isDone);
    this.#lossBudget.enable();
  }

  #endFaults(): void {
    this.#faultContext.isFaultPhase = false;
    this.#leaderChurn.heal();
    this.#networkFaults.heal();
    this.#bandwidthFaults.heal();
    this.#processFaults.heal();
    this.#diskFaults.heal();
    this.#clockFaults.heal();
    this.#electionFaults.heal();
    for (const process of this.processes) if (!process.isUp) process.start();
  }

  /**
   * Ends all faults. Waits for clients to progress, replicas to catch up and overdue calls to end.
   */
  async #recover(): Promise<void> {
    this.#endFaults();
    if (this.safetyOnly) return this.#advance(5_000);
    const { calls, outcomes } = this.checkers;
    const target = outcomes.acknowledged + 10;
    await this.#runUntil('commands to be acknowledged', () => outcomes.acknowledged >= target);
    const countsBefore = this.#externalClients.acknowledgedCounts;
    await this.#runUntil('every external client to make progress', () =>
      this.#externalClients.acknowledgedCounts.every((count, i) => count > (countsBefore[i] ?? 0)),
    );
    await this.#awaitCatchUp();
    await this.#clockFaults.recover(this.#runUntil);
    await this.#upgradeFaults.recover(this.#runUntil);
    await this.#testRollback();
    const { nowMs } = this.world;
    await this.#runUntil('overdue calls to end', () => calls.hasNoOverdueCalls(nowMs));
    await this.#runUntil('old snapshots to be deleted', () =>
      this.processes.every((process) => SnapshotChecker.isWithinBound(process)),
    );
    for (const process of this.processes) {
      process.expectedErrorCodes.clear();
      process.expectedStartErrorCodes.clear();
    }
  }

  async #awaitCatchUp(): Promise<void> {
    const { lastSlot } = this.checkers.agreement;
    await this.#runUntil('every replica to catch up', () =>
      this.#membershipFaults.tryFinishCatchUp(lastSlot),
    );
  }

  /** Restores a replica from a backup. The replica must detect this and rejoin as a non-voter. */
  async #testRollback(): Promise<void> {
    if (this.#faultContext.faultProfile.storeRollback === 0) return;
    // Wait for stalled disks, so that each replica can report its final log position to its peers.
    await this.#runUntil('pending writes to complete', this.#dataLossFaults.trackPendingWrites());
    await this.#advance(this.#positionExchangeMs);
    const victim = this.#dataLossFaults.rollBackStore();
    if (victim === undefined) return;
    const { store } = victim.log;
    await this.#runUntil('the rollback to be detected', () => victim.log.store !== store);
    await this.#awaitCatchUp();
  }

  #needsAnotherRound(durationMs: number): boolean {
    if (this.#rounds === 0 || this.world.nowMs < durationMs) return true;
    const { executed } = this.checkers.outcomes;
    const { canStop = () => true } = this.#options;
    const hasMinimums = executed >= commandsMin && this.#faultCount >= faultsMin;
    const isEnough =
      (hasMinimums || this.#options.durationMs !== undefined) && canStop(this.#report());
    const canExtend = this.#rounds < roundsMax;
    return !isEnough && canExtend && !this.safetyOnly && this.#options.faults !== 'none';
  }

  /**
   * Runs until `isDone`. If `softTimeoutMs` is set, returns after that time at the latest.
   * Otherwise, throws a liveness failure if the time limit for recovery passes.
   */
  readonly #runUntil: RunUntil = async (goal, isDone, softTimeoutMs) => {
    if (isDone()) return;
    const waitMs = softTimeoutMs ?? recoveryMsMax + this.#bandwidthFaults.outstandingTransferMs();
    const deadlineMs = this.world.nowMs + waitMs;
    while (!isDone()) {
      if (this.world.nowMs < deadlineMs) await this.#advance(100);
      else if (softTimeoutMs !== undefined) return;
      else throw new CheckFailedError('liveness', `timed out waiting for ${goal}`);
    }
  };

  async #advance(durationMs: number): Promise<void> {
    await this.world.run(this.world.nowMs + durationMs);
    if (this.#failure !== undefined) throw this.#failure;
  }

  #repeatEvery(periodMs: number, run: () => void): void {
    const tick = (): void => {
      this.checkers.runGuarded(run);
      this.world.schedule(periodMs, tick);
    };
    this.world.schedule(periodMs, tick);
  }

  #createProcesses(members: number, timings: Partial<Timings>, random: SeededRandom): SimProcess[] {
    const { lease, initialRates } = this.clocks;
    const { soakMsMax = 0, spares = 4 } = this.#options;
    const ids = Array.from({ length: members + spares }, (_, i) => i + 1);
    const usesNames = random.chance(50);
    const renewsLostStores = random.chance(50);
    const addressOf = (id: number): string => `${usesNames ? `node${id}.test` : ipOf(id)}:7000`;
    return ids.map((id) => {
      const hostRandom = this.#random.fork(`process ${id}`);
      const storage = randomStorageOptions(this.#random.fork('storage'), id, soakMsMax > 0);
      const peers = ids.filter((other) => other !== id && other <= members);
      const process: SimProcess = new SimProcess({
        id,
        host: new Host(this.network, ipOf(id), hostRandom, random.pick(initialRates)),
        address: addressOf(id),
        peers: Object.fromEntries(peers.map((peer) => [peer, addressOf(peer)])),
        limits: this.#resources.pickLimits(random),
        logBounds: this.#resources.logBounds,
        node: {
          log: storage.log,
          snapshots: { ...storage.snapshots, ...this.#options.snapshots?.(id) },
          timings: withInternalOptions(timings),
          renewsLostStores,
          ...(lease === undefined ? {} : { lease }),
        },
        stateMachine: (version) => this.#createMachine(id, version),
        on: this.#eventsOf(() => process),
      });
      this.network.ipsByName.set(`node${id}.test`, ipOf(id));
      this.checkers.snapshots.watch(process, (run) => this.checkers.runGuarded(run));
      return process;
    });
  }

  #eventsOf(self: () => SimProcess): SimProcessEvents {
    const { checkers } = this;
    return {
      executed: (executed, commands) => {
        const { id, stateMachine } = self();
        this.#trace.record(`x ${id} ${executed.slot} ${executed.digest}`);
        if (injectedDeviationOf(stateMachine)) this.#divergenceFaults.observe(self());
        checkers.onExecuted(id, executed, commands);
      },
      persisted: (record) => checkers.onPersisted(self(), record),
      truncating: (before) =>
        checkers.runGuarded(() => checkers.snapshots.onTruncate(self(), before)),
      sent: (to, lane, frame) => this.#onSent(self(), to, lane, frame),
      admit: (from, frame) =>
        !this.#electionFaults.shouldDropFrame(from, self().id, frame) &&
        admitFrame(this.#faultContext, from, self(), frame),
      started: () => checkers.wastedBytes.onRestart(),
      beforeEffect: (effect) => this.#processFaults.beforeEffect(self(), effect),
      stopped: (error) => this.#onStopped(self(), error),
      exited: () => {
        if (this.#divergenceFaults.stopped.has(self())) return;
        this.#faultContext.scheduleRestart(self(), 20 + this.#random.nextInt(1_000));
      },
      unexpectedError: (message) =>
        this.fail(new CheckFailedError('safety', `replica ${self().id}: ${message}`)),
      guard: (run) => checkers.runGuarded(run),
    };
  }

  #createMachine(id: number, version: number): StateMachine {
    const onDeviation = (deviation: Deviation): void =>
      this.#divergenceFaults.onDeviation(id, deviation);
    const machine =
      this.#options.stateMachine?.(id) ?? new SimMachine({ id, version, onDeviation });
    this.checkers.versions.onStart(id, machine.version ?? 1);
    return machine;
  }

  #createLossBudget(configurations: () => readonly Membership[]): LossBudget {
    return new LossBudget({
      storeOf: (id) => this.#allProcesses[id - 1]?.log.store ?? '',
      configurations,
      possibleNextMembers: () => this.checkers.decisions.possibleNextMembers,
      nowMs: () => this.world.nowMs,
      allowsMajorityLoss: this.safetyOnly,
    });
  }

  /** Fails the simulation unless an injected fault or a removal explains why a replica stopped. */
  #onStopped(process: SimProcess, error: unknown): void {
    const { code } = error as { readonly code?: string };
    this.#trace.record(`stopped ${process.id} ${code} ${this.world.nowMs}`);
    const retirement = code === 'RSL_RETIRED' ? (error as RetiredError) : undefined;
    if (retirement && this.#membershipFaults.handleRetirement(process, retirement)) return;
    if (this.#handleExpectedStop(process, error as RslError)) {
      if (!process.isUp) this.#dataLossFaults.handleFailedStart(process, error as RslError);
      return;
    }
    const kind =
      code === 'RSL_CONTRACT_VIOLATION' || code === 'RSL_INTERNAL' ? 'contract' : 'safety';
    const rootCause = error instanceof Error ? (error.cause ?? error) : error;
    const stack = rootCause instanceof Error ? rootCause.stack : String(rootCause);
    const message = `replica ${process.id} stopped: ${stack}`;
    this.fail(new CheckFailedError(kind, message, { cause: error }));
  }

  #handleExpectedStop(process: SimProcess, error: RslError): boolean {
    if (error.code === 'RSL_DIVERGED') return this.#divergenceFaults.handleStop(process);
    if (error.code !== 'RSL_INCOMPATIBLE') return process.isExpected(error);
    return this.#upgradeFaults.handleIncompatible(process, error);
  }

  #onSent(sender: SimProcess, to: number, lane: Lane, frame: Uint8Array): void {
    const { checkers } = this;
    this.#trace.recordFrame(sender.id, to, this.world.nowMs, frame);
    checkers.onFrame(sender, frame);
    checkers.runGuarded(() => {
      this.#forgeryFaults.onSend(sender.id, to, frame);
      this.#electionFaults.checkFrame(sender, to, frame);
      if (lane === 'bulk') checkers.wastedBytes.onFrame(sender.id, to, frame);
    });
    this.#processFaults.afterSend(sender, frame);
  }

  #injectFaults(): void {
    if (!this.#faultContext.isFaultPhase) return;
    this.#networkFaults.tick();
    this.#bandwidthFaults.tick();
    this.#randomizeNextLimits();
    this.#processFaults.tick();
    this.#transferFaults.tick();
    this.#clockFaults.tick();
    this.#electionFaults.tick();
    this.#upgradeFaults.tick();
    this.#forgeryFaults.tick();
    // Inject no disk or membership faults once the `divergence` fault has started. With some
    // replicas diverged, the group may not tolerate another failure.
    if (!this.#divergenceFaults.hasStarted) {
      this.#diskFaults.tick();
      this.#dataLossFaults.tick();
      this.#membershipFaults.tick();
    }
  }

  /**
   * With `boundaryLimits`, occasionally picks new extreme limits for a replica's next start. The
   * replica must then read a log that it wrote under different limits.
   */
  #randomizeNextLimits(): void {
    if (!this.#resources.boundaryLimits || !this.#random.chance(1)) return;
    const process = this.#random.pick(this.processes);
    process.nextLimits = { ...process.nextLimits, ...this.#resources.pickLimits(this.#random) };
  }

  #checkReplicas(): void {
    this.#membershipFaults.reactivateMembers();
    for (const process of this.processes) {
      const { replica, limits, log, monotonicityChecker, transport } = process;
      if (replica === undefined) continue;
      const status = replica.status();
      monotonicityChecker.onStatus(status, this.checkers.time);
      const waitingBytes = log.pendingBytes;
      const { longestQueueBytes } = transport;
      this.checkers.snapshots.checkListed(process);
      checkBounds({ status, limits, waitingBytes, longestQueueBytes });
      this.#membershipFaults.handleAlarms(process, status.alarms);
    }
  }

  /** The number of faults so far, not counting those that affect single frames or commands. */
  get #faultCount(): number {
    return Object.entries(this.#faultContext.counts)
      .filter(([kind]) => !frameFaultKinds.some((frameKind) => frameKind === kind))
      .filter(([kind]) => kind !== 'throwingCommand' && kind !== 'forgery')
      .reduce((sum, [, count]) => sum + count, 0);
  }

  /** Ends the run after the current event. `run` rejects with the first error that was passed. */
  fail(error: unknown): void {
    this.#failure ??= error;
    this.world.stop();
  }

  #report(): SimulationReport {
    const { acknowledged, notExecuted, executed, unknownCount: unknown } = this.checkers.outcomes;
    check(acknowledged <= executed, () => 'more commands were acknowledged than executed');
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
      reads: this.checkers.reads.readCount,
      retried: this.#localClients.retriedCount,
      quiescentSamples: this.#idlePhase.quiescentSamples,
      membershipChanges: this.#membershipFaults.completedChanges,
      transfers: this.#transferFaults.completedCount,
      exclusiveCommands: this.checkers.exclusiveCommands.executedCount,
      voterCounts: this.checkers.decisions.configurations.map((m) => votersOf(m).length),
      version: this.checkers.versions.version,
      incompatibleStops: this.#upgradeFaults.incompatibleStops,
      timeResets: this.#clockFaults.timeResets,
      divergence: this.#divergenceFaults.counts,
      frames: this.#trace.frameCount,
      burst: { ...this.checkers.wastedBytes.totals },
      faults: this.#faultContext.counts,
      snapshots: this.checkers.snapshots.counts,
      traceHash: this.#trace.hash,
    };
  }
}

const sizeLimitNames = ['commandBytesMax', 'frameBytesMax'];

const hasBuiltInMachine = ({ stateMachine, workload }: SimulationOptions): boolean =>
  stateMachine === undefined && workload === undefined;

const randomSafetyOnly = (profile: FaultProfile, random: SeededRandom): boolean =>
  (hasDataLossFaults(profile) || profile.divergence > 0) && random.chance(15);

function faultProfileOf(
  options: SimulationOptions,
  { boundaryLimits }: ResourcePlan,
  random: SeededRandom,
): FaultProfile {
  const { faults = {}, limits = {} } = options;
  return chooseFaultProfile(random, faults, {
    builtInMachine: hasBuiltInMachine(options),
    limitsChange: !boundaryLimits && sizeLimitNames.every((name) => !(name in limits)),
  });
}

const ipOf = (id: number): string => `10.0.0.${id}`;
