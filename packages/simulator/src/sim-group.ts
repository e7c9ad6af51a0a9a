/**
 * One simulated group: its hosts and processes, and the checkers, faults, operator and in-process
 * clients that belong to it. A run has a second group if the operator restores or recovers the
 * first.
 */
import type { ReplayMismatchError, Replica, RetiredError, RslError, StateMachine } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Lane, LogRecord } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { BurstSender, localCommandsOf } from './application/burst-sender.ts';
import { NodeApplication } from './application/node-application.ts';
import { createStoreDirectory, StoreFile } from './application/store-file.ts';
import type { TopicObserver } from './application/topic-machine.ts';
import { checkBounds } from './checkers/bounds.ts';
import { CheckFailedError } from './checkers/check.ts';
import { CheckerSet } from './checkers/checker-set.ts';
import type { Workload } from './client-turn.ts';
import { createDigestWorkload } from './digest-workload.ts';
import { FaultContext, faultIntervalMs } from './faults/fault-context.ts';
import { FaultSet } from './faults/fault-set.ts';
import { admitFrame } from './faults/frame-faults.ts';
import { LossBudget } from './faults/loss-budget.ts';
import { LocalClients } from './local-clients.ts';
import { NeighborGroup } from './nodes/neighbor-group.ts';
import { SimProcess, type SimProcessEvents } from './nodes/process.ts';
import { nameOf, unusedIpOf } from './operator/address-changes.ts';
import { Operator } from './operator/operator.ts';
import { randomStorageOptions } from './random-config.ts';
import { type Deviation, injectedDeviationOf, SimMachine } from './sim-machine.ts';
import type { SimulationPlan } from './simulation-plan.ts';
import { Host, type HostProcess } from './system/host.ts';
import type { SimNetwork } from './system/network.ts';
import type { Timeline } from './timeline.ts';
import type { Trace } from './trace.ts';

/** What the groups of a run share. */
export interface Environment {
  readonly plan: SimulationPlan;
  readonly network: SimNetwork;
  readonly timeline: Timeline;
  readonly trace: Trace;
  readonly nextCommandId: () => number;
}

export interface SkipObserver {
  onAppending(process: SimProcess, records: readonly LogRecord[]): void;
  onPersisted(process: SimProcess, record: LogRecord): void;
  onSkipped(process: SimProcess, slot: number): void;
}

export class SimGroup {
  readonly environment: Environment;
  readonly #random: SeededRandom;
  /** The processes, except for unused spares. The list changes with the membership. */
  readonly processes: SimProcess[];
  readonly allProcesses: readonly SimProcess[];
  readonly checkers: CheckerSet;
  readonly faults: FaultSet;
  readonly operator: Operator;
  readonly clients: LocalClients;
  /** Has no nodes unless the mode is `host`. */
  readonly neighbor: NeighborGroup;
  /** The latest such phase, which aims its faults at the steps of a skip. */
  skipPhase: SkipObserver | undefined;
  #isRunning = true;

  constructor(environment: Environment, random: SeededRandom) {
    const { network, nextCommandId, plan, timeline, trace } = environment;
    const { clocks, faultProfile, options, replicas } = plan;
    const { world } = network;
    this.environment = environment;
    this.#random = random;
    const checkers = (this.checkers = new CheckerSet(timeline.fail));
    const length = replicas + (options.spares ?? 4);
    const allProcesses = Array.from({ length }, (_, i) => this.#createProcess(i + 1));
    this.allProcesses = allProcesses;
    const processes = (this.processes = allProcesses.slice(0, replicas));
    this.neighbor = new NeighborGroup([...processes], random.fork('neighbor'));
    const context = new FaultContext({
      world,
      network,
      random: random.fork('faults'),
      faultProfile,
      clocks,
      lossBudget: this.#createLossBudget(),
      processes,
      allProcesses,
      recordTrace: (line) => trace.record(line),
    });
    const workload = options.workload ?? this.#createWorkload();
    const loadFactor = (): number => this.faults.load.loadFactor;
    const shared = { world, processes, checkers, loadFactor, onFailure: timeline.fail };
    const clients = (this.clients = new LocalClients({ ...shared, workload, nextCommandId }));
    const isMember = (process: SimProcess): boolean => this.operator.context.isMember(process);
    this.faults = new FaultSet({ context, plan, timeline, checkers, clients, isMember });
    this.operator = new Operator({ faults: context, plan, timeline, checkers, processes });
  }

  /** Starts the nodes, has the operator create the group, and starts the in-process clients. */
  async create(): Promise<void> {
    const { plan, timeline } = this.environment;
    const { faults, operator } = this;
    timeline.outstandingTransferMs = () => faults.bandwidth.outstandingTransferMs();
    timeline.describeNodes = () => this.processes.map((process) => process.describe());
    this.#repeatEvery(faultIntervalMs, () => this.#injectFaults());
    if (plan.mode === 'host')
      this.#repeatEvery(200, () => this.neighbor.tick(faults.context.isFaultPhase));
    this.#repeatEvery(10, () => faults.leaderChurn.tick());
    this.#repeatEvery(500, () => this.#checkReplicas());
    faults.context.isFaultPhase = this.#random.fork('forming').chance(50);
    await operator.createGroup(() => faults.heal());
    for (let client = 0; client < (plan.options.clients ?? 4); client += 1)
      this.clients.start(client, this.#random.fork(`client ${client}`));
  }

  /** Stops the faults and the clients for good. Nodes that still run are still checked. */
  abandon(): void {
    this.#isRunning = false;
    this.faults.heal();
    this.clients.isPaused = true;
  }

  #repeatEvery(periodMs: number, run: () => void): void {
    const { world } = this.environment.network;
    const tick = (): void => {
      if (!this.#isRunning) return;
      this.checkers.runGuarded(run);
      world.schedule(periodMs, tick);
    };
    world.schedule(periodMs, tick);
  }

  #injectFaults(): void {
    if (!this.faults.context.isFaultPhase) return;
    this.faults.tick();
    this.operator.tick({ mayChangeMembers: !this.faults.divergence.hasStarted });
    for (const { application, node } of this.processes)
      if (node && application instanceof NodeApplication) application.tick();
  }

  #checkReplicas(): void {
    for (const process of this.processes) {
      const { replica, limits, log, monotonicityChecker, transport } = process;
      if (replica === undefined) continue;
      const status = replica.status();
      monotonicityChecker.onStatus(status, this.checkers.time);
      const waitingBytes = log.pendingBytes;
      const { longestQueueBytes } = transport;
      this.checkers.snapshots.checkListed(process);
      checkBounds({ status, limits, waitingBytes, longestQueueBytes });
      this.operator.membership.onStatus(process, status);
    }
    this.operator.membership.reactivateMembers();
  }

  #createProcess(id: number): SimProcess {
    const { network, plan } = this.environment;
    const { clocks, mode, options, renewsLostStores, resources, timings, usesNames } = plan;
    const { initialRates, lease } = clocks;
    const random = this.#random.fork(`process ${id}`);
    const storage = randomStorageOptions(this.#random.fork('storage'), id, plan);
    const host = new Host(network, unusedIpOf(network), random, random.pick(initialRates));
    if (random.fork('platform').chance(25)) host.platform = 'freebsd';
    network.ipsByName.set(nameOf(id), host.ip);
    if (plan.stateOnDisk) createStoreDirectory(host.disk);
    const process: SimProcess = new SimProcess({
      id,
      host,
      mode,
      address: `${usesNames ? nameOf(id) : host.ip}:7000`,
      peers: {},
      limits: resources.pickLimits(random),
      logBounds: resources.logBounds,
      node: {
        log: storage.log,
        snapshots: { ...storage.snapshots, ...options.snapshots?.(id) },
        timings: withInternalOptions(timings),
        renewsLostStores,
        ...(lease === undefined ? {} : { lease }),
      },
      hasWatchdog: plan.faultProfile.fatalSlot > 0,
      stateMachine: (version, running) => this.#createMachine(process, version, running),
      application: (replica, running) => this.#startApplication(process, replica, running),
      on: this.#eventsOf(() => process),
    });
    this.checkers.snapshots.watch(process, (run) => this.checkers.runGuarded(run));
    return process;
  }

  #eventsOf(self: () => SimProcess): SimProcessEvents {
    const { checkers } = this;
    const { timeline, trace } = this.environment;
    const checkIsUnchanged = (action: string): void =>
      checkers.runGuarded(() => this.faults.carelessDeploy.checkIsUnchanged(self(), action));
    return {
      attempting: (slot, running) => this.faults.fatalSlots.onAttempt(self(), slot, running),
      executed: (executed, commands) => {
        const { id, stateMachine } = self();
        trace.record(`x ${id} ${executed.slot} ${executed.digest}`);
        if (injectedDeviationOf(stateMachine)) this.faults.divergence.observe(self());
        checkIsUnchanged(`execute slot ${executed.slot}`);
        checkers.onExecuted(id, executed, commands);
        this.faults.load.onExecuted(self(), commands.length);
      },
      skipped: (slot, commands) => {
        trace.record(`skip ${self().id} ${slot}`);
        checkers.runGuarded(() => checkers.skips.onSkipped(self().id, slot, commands));
        this.skipPhase?.onSkipped(self(), slot);
      },
      appending: (records) => this.skipPhase?.onAppending(self(), records),
      persisted: (record) => {
        checkers.onPersisted(self(), record);
        this.operator.creation.onPersisted(self(), record);
        this.skipPhase?.onPersisted(self(), record);
      },
      truncating: (before) =>
        checkers.runGuarded(() => checkers.snapshots.onTruncate(self(), before)),
      sent: (to, lane, frame) => this.#onSent(self(), to, lane, frame),
      admit: (from, frame) =>
        !this.faults.election.shouldDropFrame(from.id, self().id, frame) &&
        admitFrame(this.faults.context, from, self(), frame),
      starting: () => this.#beforeStart(self()),
      hostOpened: (host) => this.neighbor.start(self(), host),
      started: () => {
        checkers.wastedBytes.onRestart();
        if (self().replica?.ended.aborted === false) checkIsUnchanged('start');
      },
      beforeEffect: (effect) => this.faults.process.beforeEffect(self(), effect),
      stopped: (error) => this.#onStopped(self(), error),
      exited: () => {
        if (this.faults.divergence.stopped.has(self())) return;
        this.faults.context.scheduleRestart(self(), 20 + this.#random.nextInt(1_000));
      },
      unexpectedError: (message) =>
        timeline.fail(new CheckFailedError('safety', `replica ${self().id}: ${message}`)),
      guard: (run) => checkers.runGuarded(run),
    };
  }

  #beforeStart(process: SimProcess): void {
    const { host, startCount } = process;
    const random = host.random.fork(`runtime ${startCount}`);
    if (this.environment.plan.options.renamesRuntimes === true && random.chance(30))
      host.runtimeName = random.pick(['the simulator', 'another simulator']);
    this.faults.network.beforeStart(process);
  }

  #createMachine(process: SimProcess, version: number, running: HostProcess): StateMachine {
    const { id } = process;
    const onDeviation = (deviation: Deviation): void =>
      this.faults.divergence.onDeviation(id, deviation);
    const isEdited = this.faults.carelessDeploy.takeEdit(process);
    const { effects, watches } = this.checkers;
    const observer: TopicObserver = {
      onValue: (query, value) => watches.onValue(query, value),
      onRecorded: (label) => effects.onRecorded(label),
      onLoaded: (label) => effects.onLoaded(label),
      onSetAside: (label) => this.checkers.runGuarded(() => effects.onSetAside(label)),
      onRemoved: (label, how) => this.checkers.runGuarded(() => effects.onRemoved(label, how)),
    };
    const { hasMulticalls, options, stateOnDisk: hasStore } = this.environment.plan;
    const multicalls = hasMulticalls ? this.checkers.multicalls : undefined;
    const storeFile = hasStore ? new StoreFile(running) : undefined;
    const machine: StateMachine =
      options.stateMachine?.(id, this.operator.deploys.machineOf(process)) ??
      new SimMachine({
        id,
        version,
        onDeviation,
        isEdited,
        observer,
        hasStore,
        storeFile,
        multicalls,
      });
    this.checkers.versions.onStart(id, machine.version ?? 1);
    return machine;
  }

  #startApplication(
    node: SimProcess,
    replica: Replica,
    process: HostProcess,
  ): NodeApplication | undefined {
    const { expectedErrorCodes, id, startCount, stateMachine: machine } = node;
    const { nextCommandId, plan } = this.environment;
    if (!plan.hasBuiltInMachine || !(machine instanceof SimMachine)) return undefined;
    if (plan.hasMulticalls) {
      const commands = localCommandsOf(machine.topics.instance, replica);
      new BurstSender({
        process,
        commands: () => commands,
        checkers: () => this.checkers,
        load: this.clients,
        nextCommandId,
        random: this.#random.fork(`bursts ${id} ${startCount}`),
      }).start();
    }
    return new NodeApplication({
      replica,
      machine,
      process,
      checkers: this.checkers,
      random: this.#random.fork(`application ${id} ${startCount}`),
      hasWatches: plan.hasWatches,
      isFaultPhase: () => this.faults.context.isFaultPhase,
      tryKill: (label) => this.faults.process.tryKillByEffect(node, label),
      isPaused: () => this.clients.isPaused || this.clients.loadDivisor > 1,
      isExpected: (code) => expectedErrorCodes.has(code),
      nextCommandId,
    });
  }

  #createWorkload(): Workload {
    const { faultProfile, resources } = this.environment.plan;
    return createDigestWorkload({
      faultProfile,
      commandBytesMax: resources.sizes?.commandBytesMax,
      isFaultPhase: () => this.faults.context.isFaultPhase,
      groupVersion: () => this.checkers.versions.version,
      onThrowingCommand: (id) => this.faults.context.recordFault('throwingCommand', id),
      nextLabel: this.environment.nextCommandId,
    });
  }

  #createLossBudget(): LossBudget {
    const { network, plan } = this.environment;
    const { decisions } = this.checkers;
    return new LossBudget({
      storeOf: (id) => this.allProcesses[id - 1]?.log.store ?? '',
      configurations: () => decisions.configurations,
      possibleNextMembers: () => decisions.possibleNextMembers,
      nowMs: () => network.world.nowMs,
      allowsMajorityLoss: plan.safetyOnly,
    });
  }

  /** Fails the simulation unless an injected fault or a removal explains why a replica stopped. */
  #onStopped(process: SimProcess, error: unknown): void {
    const { network, timeline, trace } = this.environment;
    const { code } = error as { readonly code?: string };
    trace.record(`stopped ${process.id} ${code} ${network.world.nowMs}`);
    const retirement = code === 'RSL_RETIRED' ? (error as RetiredError) : undefined;
    if (retirement && this.operator.membership.handleRetirement(process, retirement)) return;
    if (this.#handleExpectedStop(process, error as RslError)) {
      if (!process.isUp) this.faults.dataLoss.handleFailedStart(process, error as RslError);
      return;
    }
    const kind =
      code === 'RSL_CONTRACT_VIOLATION' || code === 'RSL_INTERNAL' ? 'contract' : 'safety';
    const rootCause = error instanceof Error ? (error.cause ?? error) : error;
    const stack = rootCause instanceof Error ? rootCause.stack : String(rootCause);
    const message = `replica ${process.id} stopped: ${stack}`;
    timeline.fail(new CheckFailedError(kind, message, { cause: error }));
  }

  #handleExpectedStop(process: SimProcess, error: RslError): boolean {
    if (this.operator.repairs.handleRefusal(process, error)) return true;
    if (error.code === 'RSL_DIVERGED') return this.faults.divergence.handleStop(process);
    if (error.code === 'RSL_REPLAY_MISMATCH')
      return this.faults.carelessDeploy.handleMismatch(process, error as ReplayMismatchError);
    if (error.code !== 'RSL_INCOMPATIBLE') return process.isExpected(error);
    if (process.stateMachine?.releases !== undefined) return false;
    return this.operator.versions.handleIncompatible(process, error);
  }

  #onSent(sender: SimProcess, to: number, lane: Lane, frame: Uint8Array): void {
    const { checkers, faults } = this;
    const { network, trace } = this.environment;
    trace.recordFrame(sender.id, to, network.world.nowMs, frame);
    checkers.onFrame(sender, frame);
    checkers.runGuarded(() => {
      faults.forgery.onSend(sender.id, to, frame);
      faults.election.checkFrame(sender, to, frame);
      if (lane === 'bulk') checkers.wastedBytes.onFrame(sender.id, to, frame);
    });
    faults.process.afterSend(sender, frame);
  }
}
