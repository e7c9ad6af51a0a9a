import { inspect } from 'node:util';
import type { LeaseOptions, Replica, ReplicaOptions } from '../api.ts';
import type { RslErrorCode } from '../errors/errors.ts';
import { defaultLimits, type Limits, type Timings } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Layer } from '../ports/layer.ts';
import { type Logger, silentLogger } from '../ports/logger.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { PeerAddress } from '../ports/transport.ts';
import { startReplica } from '../start-replica.ts';
import { startReplicaWithInProcessWorker } from '../testing/in-process-worker.ts';
import { MonotonicityChecker } from './checkers/monotonicity.ts';
import { MemoryDisk } from '../testing/memory-disk.ts';
import { memoryLog } from '../testing/memory-log-store.ts';
import { MemorySnapshotDisk } from '../testing/memory-snapshot-disk.ts';
import type { IoDelay } from '../testing/memory-snapshot-store.ts';
import { type MemoryNetwork, memoryTransport } from '../testing/memory-transport.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';
import { MachineClock, ProcessClock, type SimWorld } from './world.ts';
import { type OnExecuted, type OnState, RecordingStateMachine } from './recording-state-machine.ts';

/** Where a process may be killed: before it does one of these. */
export type CrashPoint = 'append' | 'send' | 'execute';

/** What happens to a process, told to whoever runs the simulation. */
export interface SimProcessEvents {
  readonly executed: OnExecuted;
  /** It runs, and may be asked. */
  readonly started?: (process: SimProcess) => void;
  /** It is about to act on the world; it may be killed or made to wait now. */
  readonly beforeEffect: (process: SimProcess, effect: CrashPoint) => void;
  /** It stops, or did not start, by itself, and says why. */
  readonly stopped: (process: SimProcess, error: unknown) => void;
  /** It is gone, by itself or by `close`, and may be started again. */
  readonly exited: (process: SimProcess) => void;
  /** It said that something is wrong that should never be. */
  readonly alarm: (process: SimProcess, what: string) => void;
}

/** What a process is made of. */
export interface SimProcessOptions {
  readonly id: ReplicaId;
  readonly world: SimWorld;
  readonly network: MemoryNetwork;
  readonly random: SeededRandom;
  /** How much faster its clock runs than the world's. */
  readonly clockRate: number;
  readonly peers: readonly PeerAddress[];
  readonly limits: Partial<Limits>;
  readonly timings: Partial<Timings>;
  readonly lease?: LeaseOptions | undefined;
  /** See `startReplicaWithInProcessWorker`. */
  readonly useWorker?: boolean;
  readonly layers?: SimLayerFactory | undefined;
  /** A new one at each start. */
  readonly stateMachine: () => StateMachine;
  /** Calls `run` when a write that begins now is durable. */
  readonly scheduleWrite: (run: () => void) => void;
  readonly on: SimProcessEvents;
}

/** What layers of a simulated replica are made of, at each start. */
export interface SimLayersContext {
  readonly id: ReplicaId;
  /** Outlives the process. */
  readonly snapshotDisk: MemorySnapshotDisk;
  /** Of that shelf. */
  readonly ioDelay: IoDelay;
  /** For the layer that can change the members of the group. */
  readonly setMembershipChanger: (hand: MembershipChanger) => void;
}

/** What a simulation wants of the next configuration. */
export interface SimMembershipEdit {
  readonly add?: readonly (PeerAddress & { readonly role: 'voter' | 'observer' })[];
  readonly remove?: readonly ReplicaId[];
  readonly promote?: readonly ReplicaId[];
  readonly demote?: readonly ReplicaId[];
  readonly renew?: readonly ReplicaId[];
}

/** Changes the members of a group, by one of its replicas. */
export interface MembershipChanger {
  /** Resolves once it is in force; `awaits`: members that may still need those of before. */
  change(
    edit: SimMembershipEdit,
    forMs: number,
  ): Promise<{ readonly number: number; readonly waitingFor: readonly ReplicaId[] }>;
}

/** The layers of one simulated replica, made anew at each of its starts. */
export type SimLayerFactory = (context: SimLayersContext) => readonly Layer[];

/** How often, and how long, a state machine that is apart from its engine stands still. */
const standStillPercent = 3;
const standStillMsMax = 600;

/** Where replica `id` is in the memory network. */
export const memoryAddress = (id: ReplicaId): string => `memory:${id}`;

/** One process with the production host, which can be killed and started again on its disk. */
export class SimProcess {
  readonly id: ReplicaId;
  readonly limits: Limits;
  /** Outlives the process. */
  readonly machineClock: MachineClock;
  readonly #options: SimProcessOptions;
  disk = new MemoryDisk();
  /** For snapshots. */
  snapshotDisk = new MemorySnapshotDisk();
  /** Undefined until it has started. */
  replica: Replica | undefined;
  /** The state machine under test, of this start. */
  stateMachine: StateMachine | undefined;
  recorder: RecordingStateMachine | undefined;
  monotonicity = new MonotonicityChecker();
  isUp = false;
  incarnation = 0;
  isLeader = false;
  /** Of this start. */
  membershipChanger: MembershipChanger | undefined;
  /** Set by a test: hears of every state that is saved or loaded. */
  onState: OnState = () => {};
  /** Codes that it may stop with now, because of what was done to it. */
  readonly expectedErrorCodes = new Set<RslErrorCode>();
  /** Calls that hear nothing any more once the process is gone. */
  readonly exitListeners = new Set<() => void>();
  #clock: ProcessClock | undefined;
  /** Of the state machine and the callers; the same unless the engine is apart. */
  #applicationClock: ProcessClock | undefined;

  constructor(options: SimProcessOptions) {
    this.id = options.id;
    this.#options = options;
    this.limits = { ...defaultLimits, ...options.limits };
    this.machineClock = new MachineClock(options.world, options.clockRate);
  }

  /** Of this start. */
  get clock(): ProcessClock | undefined {
    return this.#clock;
  }

  /** Whom it knows before it knows a configuration. */
  get peers(): readonly PeerAddress[] {
    return this.#options.peers;
  }

  /** How long it still waits, or its current turn still blocks. */
  get blockedMs(): number {
    return this.#clock?.blockedMs ?? 0;
  }

  /** Starts it on its disk, as it is now. */
  start(): void {
    const { world, network, random, peers, limits, timings, lease, on } = this.#options;
    const clock = new ProcessClock(world, this.machineClock);
    const useWorker = this.#options.useWorker === true;
    const applicationClock = useWorker ? new ProcessClock(world, this.machineClock) : clock;
    const standsStill = useWorker ? random.fork('application') : undefined;
    this.#clock = clock;
    this.#applicationClock = applicationClock;
    this.isUp = true;
    this.incarnation += 1;
    this.monotonicity = new MonotonicityChecker();
    const start = this.incarnation;
    this.stateMachine = this.#options.stateMachine();
    const executed: OnExecuted = (batch, commands) => {
      on.beforeEffect(this, 'execute');
      on.executed(batch, commands);
      if (standsStill?.chance(standStillPercent) === true)
        applicationClock.pause(standsStill.nextInt(standStillMsMax));
    };
    const seen: OnState = (what, state) => this.incarnation === start && this.onState(what, state);
    this.recorder = new RecordingStateMachine(this.stateMachine, executed, seen);
    const log = memoryLog({
      disk: this.disk,
      scheduleWrite: this.#options.scheduleWrite,
      onAppend: () => this.isUp && on.beforeEffect(this, 'append'),
    });
    const options = {
      limits,
      timings,
      clock: applicationClock,
      random,
      peers,
      log,
      logger: this.#logger(start),
    };
    const begin = (given: ReplicaOptions<Uint8Array, Uint8Array>): Promise<Replica> =>
      useWorker ? startReplicaWithInProcessWorker(given, clock) : startReplica(given);
    begin({
      ...options,
      layers: this.#layers(),
      ...(lease === undefined ? {} : { lease }),
      group: 'simulated',
      self: this.id,
      stateMachine: this.recorder,
      transport: memoryTransport(network, memoryAddress(this.id)),
    }).then(
      (replica) => this.#onStarted(start, replica),
      (error: unknown) => {
        if (this.incarnation !== start || !this.isUp) return;
        this.#gone();
        on.stopped(this, error);
        on.exited(this);
      },
    );
  }

  /**
   * Gone between two effects, with what was not durable, but for the first `survivors` writes of
   * its log; of its snapshots what `chance` draws.
   */
  kill(survivors = 0, chance: (below: number) => number = () => 0): void {
    if (!this.isUp) return;
    this.#clock?.kill();
    this.#applicationClock?.kill();
    this.#gone();
    const { network } = this.#options;
    const transport = network.transports.get(memoryAddress(this.id));
    network.transports.delete(memoryAddress(this.id));
    void transport?.close();
    this.disk.crash(survivors);
    this.snapshotDisk.crash(chance);
  }

  #layers(): readonly Layer[] {
    const { layers, scheduleWrite } = this.#options;
    const { id, snapshotDisk } = this;
    const start = this.incarnation;
    const isAlive = (): boolean => this.incarnation === start && this.isUp;
    const ioDelay: IoDelay = () =>
      new Promise((resolve) => {
        const goOn = (): void => void (isAlive() && resolve());
        const slowMs = snapshotDisk.extraLatencyMs();
        scheduleWrite(slowMs === 0 ? goOn : () => this.schedule(slowMs, goOn));
      });
    this.membershipChanger = undefined;
    const setMembershipChanger = (hand: MembershipChanger): void =>
      void (this.membershipChanger = hand);
    return layers?.({ id, snapshotDisk, ioDelay, setMembershipChanger }) ?? [];
  }

  /** Runs something in this process after a while, unless it is gone by then. */
  schedule(delayMs: number, run: () => void): void {
    this.#clock?.schedule(delayMs, run);
  }

  /** Everything in this process waits, as under SIGSTOP or a long collection of garbage. */
  pause(forMs: number): void {
    this.#clock?.pause(forMs);
    if (this.#applicationClock !== this.#clock) this.#applicationClock?.pause(forMs);
  }

  /** Its whole machine stands still; its monotonic clock does not count that time. */
  suspend(forMs: number): void {
    this.machineClock.suspend(forMs);
  }

  /** Whatever it waited for, it goes on now. */
  resume(): void {
    this.machineClock.resume();
    this.pause(0);
  }

  /** Ends as a good process does: all calls are answered, all writes are durable. */
  async close(): Promise<void> {
    const { replica, incarnation } = this;
    if (replica === undefined) return;
    await replica.close();
    if (this.incarnation !== incarnation || !this.isUp) return;
    this.#gone();
    this.#options.on.exited(this);
  }

  #onStarted(start: number, replica: Replica): void {
    if (this.incarnation !== start || !this.isUp) return;
    this.replica = replica;
    this.#options.on.started?.(this);
    replica.on('leading', () => {
      if (this.incarnation === start) this.isLeader = this.isUp;
    });
    replica.on('following', () => {
      if (this.incarnation === start) this.isLeader = false;
    });
  }

  #gone(): void {
    this.isUp = false;
    this.replica = undefined;
    this.isLeader = false;
    for (const tell of this.exitListeners) tell();
    this.exitListeners.clear();
  }

  /** It says so because of what was done to it. */
  #isExcused(error: unknown): boolean {
    const { code } = (error ?? {}) as { readonly code?: RslErrorCode };
    if (code === 'RSL_SNAPSHOT_CORRUPT' && this.snapshotDisk.wasDamaged) return true;
    return code !== undefined && this.expectedErrorCodes.has(code);
  }

  #logger(start: number): Logger {
    const { on } = this.#options;
    return {
      ...silentLogger,
      error: (fields, message) => {
        const { err, what } = fields as { readonly err?: unknown; readonly what?: string };
        if (this.incarnation !== start || !this.isUp) return;
        if (message === 'the replica stops') {
          on.stopped(this, err);
          void this.close();
        } else if (!this.#isExcused(err))
          on.alarm(this, `${message}: ${what ?? inspect(err ?? fields)}`);
      },
    };
  }
}
