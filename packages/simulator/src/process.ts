/**
 * A simulated process that runs one replica with the production code. The "engine" runs the
 * protocol, log and transport. "Layers" extend the protocol, for example with snapshots.
 */
import { inspect } from 'node:util';
import {
  type CloseOptions,
  type ElectionOptions,
  type LeaseOptions,
  type Limits,
  type Logger,
  type PeerAddress,
  type Replica,
  type ReplicaId,
  type ReplicaOptions,
  resolveLimits,
  type RslErrorCode,
  silentLogger,
  startReplica,
  type StateMachine,
  type Timings,
} from '@rsl/core';
import { startReplicaWithInProcessWorker, withInternalOptions } from '@rsl/core/internal';
import type { Layer, LogRecord } from '@rsl/core/protocol';
import {
  type IoDelay,
  MemoryDisk,
  memoryLog,
  type MemoryNetwork,
  MemorySnapshotDisk,
  memoryTransport,
  type SeededRandom,
} from '@rsl/testing';
import { exceededLogBound, type LogBounds } from './checkers/bounds.ts';
import { MonotonicityChecker } from './checkers/monotonicity.ts';
import { HostClock, ProcessClock, type SimWorld } from './system/world.ts';
import { type OnExecuted, type OnState, RecordingStateMachine } from './recording-state-machine.ts';

/** An action of a process. The simulator may kill the process just before the action. */
export type CrashPoint = 'append' | 'send' | 'execute';

/** Callbacks through which a `SimProcess` reports to the simulation. */
export interface SimProcessEvents {
  readonly executed: OnExecuted;
  /** The replica has started and accepts calls. */
  readonly started?: (process: SimProcess) => void;
  /** The process is about to append, send or execute. The callback may kill or pause it. */
  readonly beforeEffect: (process: SimProcess, effect: CrashPoint) => void;
  /** The replica failed to start, or stopped with an error. */
  readonly stopped: (process: SimProcess, error: unknown) => void;
  /** The process has exited without being killed, and may be restarted. */
  readonly exited: (process: SimProcess) => void;
  /** The replica logged an error that no injected fault explains. */
  readonly unexpectedError: (process: SimProcess, message: string) => void;
}

/** Options for a `SimProcess`. */
export interface SimProcessOptions {
  readonly id: ReplicaId;
  readonly world: SimWorld;
  readonly network: MemoryNetwork;
  readonly random: SeededRandom;
  /** The speed of the host's clock relative to simulated time; 1 is exact. */
  readonly clockRate: number;
  readonly peers: readonly PeerAddress[];
  readonly limits: Partial<Limits>;
  /** Size limits for appends, if any. A violation is reported to `on.unexpectedError`. */
  readonly logBounds?: LogBounds;
  readonly timings: Partial<Timings>;
  readonly lease?: LeaseOptions | undefined;
  /** Simulates running the engine in a worker thread. Defaults to false. */
  readonly useWorker?: boolean;
  readonly layers?: SimLayerFactory | undefined;
  /** Creates the state machine for an application version. Called each time the process starts. */
  readonly stateMachine: (version: number) => StateMachine;
  /** Simulates disk latency: calls `run` when a write that starts now would become durable. */
  readonly scheduleWrite: (run: () => void) => void;
  readonly on: SimProcessEvents;
}

/** The resources from which a simulated replica's layers are built. */
export interface SimLayersContext {
  readonly id: ReplicaId;
  /** Holds the replica's snapshots, and survives restarts. */
  readonly snapshotDisk: MemorySnapshotDisk;
  /** The latency of `snapshotDisk`. Pass the disk and this delay to `memorySnapshots`. */
  readonly ioDelay: IoDelay;
  /** Registers the object through which the simulator changes the membership. */
  readonly setMembershipChanger: (changer: MembershipChanger) => void;
}

/** A membership change that the simulator requests. */
export interface SimMembershipEdit {
  readonly add?: readonly (PeerAddress & { readonly role: 'voter' | 'observer' })[];
  readonly remove?: readonly ReplicaId[];
  readonly promote?: readonly ReplicaId[];
  readonly demote?: readonly ReplicaId[];
  /** Members that lost their data, and rejoin as new acceptors with a new log. */
  readonly renew?: readonly ReplicaId[];
}

/** Changes the group's membership through one replica. */
export interface MembershipChanger {
  /** Resolves once the change is in effect. `waitingFor` lists members still catching up. */
  change(
    edit: SimMembershipEdit,
    timeoutMs: number,
  ): Promise<{ readonly number: number; readonly waitingFor: readonly ReplicaId[] }>;
}

/** Creates a simulated replica's layers. Called each time the replica starts. */
export type SimLayerFactory = (context: SimLayersContext) => readonly Layer[];

/** With `useWorker`, the chance that the state machine's thread stalls after each batch. */
const stallPercent = 3;
const stallMsMax = 600;

/** Returns a replica's address on the memory network. */
export const memoryAddress = (id: ReplicaId): string => `memory:${id}`;

/** A process that can be paused, killed and restarted. Its disks and its host's clock survive. */
export class SimProcess {
  readonly id: ReplicaId;
  /** The limits with which the process was last started. */
  limits: Limits;
  /** The limits and the application version that the next start uses. */
  nextLimits: Limits;
  nextVersion = 1;
  /** The election priority and hooks that the next start uses. */
  electionOptions: ElectionOptions = {};
  readonly hostClock: HostClock;
  readonly #options: SimProcessOptions;
  #peers: readonly PeerAddress[] | undefined;
  disk = new MemoryDisk();
  snapshotDisk = new MemorySnapshotDisk();
  /** Undefined unless the replica has finished starting and is still running. */
  replica: Replica | undefined;
  /** The state machine created by the latest start. */
  stateMachine: StateMachine | undefined;
  /** Wraps `stateMachine`, and reports what it executes, saves and loads. */
  recorder: RecordingStateMachine | undefined;
  monotonicityChecker = new MonotonicityChecker();
  isUp = false;
  /** Callbacks compare this count to detect that the process has restarted in the meantime. */
  startCount = 0;
  isLeader = false;
  membershipChanger: MembershipChanger | undefined;
  /** Called whenever the state machine saves or loads its state. */
  onState: OnState = () => {};
  /** The error codes that the currently injected faults can cause. */
  readonly expectedErrorCodes = new Set<RslErrorCode>();
  /** Each listener is called once when the process exits, and is then removed. */
  readonly exitListeners = new Set<() => void>();
  #clock: ProcessClock | undefined;
  /** The clock of the state machine and its callers. Same as `#clock` unless `useWorker` is set. */
  #applicationClock: ProcessClock | undefined;

  constructor(options: SimProcessOptions) {
    this.id = options.id;
    this.#options = options;
    this.limits = resolveLimits(withInternalOptions(options.limits));
    this.nextLimits = this.limits;
    this.hostClock = new HostClock(options.world, options.clockRate);
  }

  /** The engine's clock. Each start of the process creates a new clock. */
  get clock(): ProcessClock | undefined {
    return this.#clock;
  }

  /** The replica's `peers` option. A new value takes effect at the next start. */
  get peers(): readonly PeerAddress[] {
    return this.#peers ?? this.#options.peers;
  }

  set peers(peers: readonly PeerAddress[]) {
    this.#peers = peers;
  }

  /** How much longer the process is paused, suspended, or blocked by synchronous work. */
  get blockedMs(): number {
    return this.#clock?.blockedMs ?? 0;
  }

  /** Starts or restarts the process on its current disks. */
  start(): void {
    const { world, network, random, timings, lease, on } = this.#options;
    this.limits = this.nextLimits;
    const clock = new ProcessClock(world, this.hostClock);
    const useWorker = this.#options.useWorker === true;
    const applicationClock = useWorker ? new ProcessClock(world, this.hostClock) : clock;
    const stallRandom = useWorker ? random.fork('application') : undefined;
    this.#clock = clock;
    this.#applicationClock = applicationClock;
    this.isUp = true;
    this.startCount += 1;
    this.monotonicityChecker = new MonotonicityChecker();
    const startCount = this.startCount;
    this.stateMachine = this.#options.stateMachine(this.nextVersion);
    const executed: OnExecuted = (batch, commands) => {
      on.beforeEffect(this, 'execute');
      on.executed(batch, commands);
      if (stallRandom?.chance(stallPercent) === true)
        applicationClock.pause(stallRandom.nextInt(stallMsMax));
    };
    const onState: OnState = (event, state) =>
      this.startCount === startCount && this.onState(event, state);
    this.recorder = new RecordingStateMachine(this.stateMachine, executed, onState, this.recorder);
    const log = memoryLog({
      disk: this.disk,
      scheduleWrite: this.#options.scheduleWrite,
      onAppend: (records) => this.isUp && this.#onAppend(records),
    });
    const launch = (options: ReplicaOptions<Uint8Array, Uint8Array>): Promise<Replica> =>
      useWorker ? startReplicaWithInProcessWorker(options, clock) : startReplica(options);
    launch({
      ...this.electionOptions,
      limits: withInternalOptions(this.limits),
      timings: withInternalOptions(timings),
      clock: applicationClock,
      random,
      peers: this.peers,
      log,
      logger: this.#createLogger(startCount),
      layers: this.#createLayers(),
      ...(lease === undefined ? {} : { lease }),
      group: 'simulated',
      self: this.id,
      stateMachine: this.recorder,
      transport: memoryTransport(network, memoryAddress(this.id)),
    }).then(
      (replica) => this.#onStarted(startCount, replica),
      (error: unknown) => {
        if (this.startCount !== startCount || !this.isUp) return;
        this.#markDown();
        on.stopped(this, error);
        on.exited(this);
      },
    );
  }

  /**
   * Crashes the process. Only the first `appendsKept` pending log appends survive. The random
   * number generator `nextInt` decides which unfinished snapshot writes survive.
   */
  kill(appendsKept = 0, nextInt: (limit: number) => number = () => 0): void {
    if (!this.isUp) return;
    this.#clock?.kill();
    this.#applicationClock?.kill();
    this.#markDown();
    const { network } = this.#options;
    const transport = network.transports.get(memoryAddress(this.id));
    network.transports.delete(memoryAddress(this.id));
    void transport?.close();
    this.disk.crash(appendsKept);
    this.snapshotDisk.crash(nextInt);
  }

  #onAppend(records: readonly LogRecord[]): void {
    const { logBounds, on } = this.#options;
    const problem = logBounds && exceededLogBound(records, this.disk.pendingBytes, logBounds);
    if (problem !== undefined) on.unexpectedError(this, problem);
    on.beforeEffect(this, 'append');
  }

  #createLayers(): readonly Layer[] {
    const { layers, scheduleWrite } = this.#options;
    const { id, snapshotDisk } = this;
    const startCount = this.startCount;
    const isAlive = (): boolean => this.startCount === startCount && this.isUp;
    const ioDelay: IoDelay = () =>
      new Promise((resolve) => {
        const complete = (): void => void (isAlive() && resolve());
        const extraMs = snapshotDisk.extraLatencyMs();
        scheduleWrite(extraMs === 0 ? complete : () => this.schedule(extraMs, complete));
      });
    this.membershipChanger = undefined;
    const setMembershipChanger = (changer: MembershipChanger): void => {
      this.membershipChanger = changer;
    };
    return layers?.({ id, snapshotDisk, ioDelay, setMembershipChanger }) ?? [];
  }

  /** Calls `run` after a delay, unless the process is killed first. */
  schedule(delayMs: number, run: () => void): void {
    this.#clock?.schedule(delayMs, run);
  }

  /** Pauses the whole process, like SIGSTOP or a long garbage collection. */
  pause(forMs: number): void {
    this.#clock?.pause(forMs);
    if (this.#applicationClock !== this.#clock) this.#applicationClock?.pause(forMs);
  }

  /** Suspends the host, which also stops the host's monotonic clock. */
  suspend(forMs: number): void {
    this.hostClock.suspend(forMs);
  }

  /** Ends any pause or suspension. */
  resume(): void {
    this.hostClock.resume();
    this.pause(0); // Replaces the current pause.
  }

  /** Shuts down cleanly: pending calls settle, and pending writes become durable. */
  async close({ transfer = false }: CloseOptions = {}): Promise<void> {
    const { replica, startCount } = this;
    if (replica === undefined) return;
    await replica.close({ transfer });
    if (this.startCount !== startCount || !this.isUp) return;
    this.#markDown();
    this.#options.on.exited(this);
  }

  #onStarted(startCount: number, replica: Replica): void {
    // Ignore 'error' events. The logger (see `#createLogger`) reports the same failures sooner.
    replica.on('error', () => {});
    if (this.startCount !== startCount || !this.isUp) return;
    this.replica = replica;
    this.#options.on.started?.(this);
    replica.on('leading', () => {
      if (this.startCount === startCount) this.isLeader = this.isUp;
    });
    replica.on('following', () => {
      if (this.startCount === startCount) this.isLeader = false;
    });
  }

  #markDown(): void {
    this.isUp = false;
    this.replica = undefined;
    this.isLeader = false;
    for (const listener of this.exitListeners) listener();
    this.exitListeners.clear();
  }

  /** Returns true if an injected fault explains the error. */
  #isExpected(error: unknown): boolean {
    const { code } = (error ?? {}) as { readonly code?: RslErrorCode };
    if (code === 'RSL_SNAPSHOT_CORRUPT' && this.snapshotDisk.wasDamaged) return true;
    return code !== undefined && this.expectedErrorCodes.has(code);
  }

  #createLogger(startCount: number): Logger {
    const { on } = this.#options;
    const onStopped = (error: unknown): void => {
      on.stopped(this, error);
      void this.close();
    };
    return {
      ...silentLogger,
      warn: (fields, message) => {
        const { alarm, code, err } = fields as Readonly<Record<string, unknown>>;
        if (this.startCount !== startCount || !this.isUp) return;
        if (code === 'RSL_RETIRED') return onStopped(err);
        if (alarm !== 'diverged') return;
        if (!this.expectedErrorCodes.has('RSL_DIVERGED')) on.unexpectedError(this, message);
      },
      error: (fields, message) => {
        const { err, what } = fields as { readonly err?: unknown; readonly what?: string };
        if (this.startCount !== startCount || !this.isUp) return;
        if (message === 'replica failed') onStopped(err);
        else if (!this.#isExpected(err ?? fields))
          on.unexpectedError(this, `${message}: ${what ?? inspect(err ?? fields)}`);
      },
    };
  }
}
