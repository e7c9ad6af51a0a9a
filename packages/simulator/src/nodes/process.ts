/** A member's process: a node on a simulated machine, watched by the checkers. */
import { inspect } from 'node:util';
import {
  type CloseOptions,
  type ElectionOptions,
  isRslError,
  type Limits,
  type Logger,
  type Replica,
  type ReplicaId,
  resolveLimits,
  type RslError,
  silentLogger,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Lane, LogRecord, PeerIdentity } from '@rsl/core/protocol';
import type { FileLogOptions } from '@rsl/log-file';
import type { MemberAddresses, RslHost, RslNode } from '@rsl/node';
import { isStoreWriteError } from '../application/store-file.ts';
import { exceededLogBound, type LogBounds } from '../checkers/bounds.ts';
import { MonotonicityChecker } from '../checkers/monotonicity.ts';
import type { OnExecuted, OnSkipped, OnState } from '../recording-state-machine.ts';
import { RecordingStateMachine } from '../recording-state-machine.ts';
import type { Host, HostProcess } from '../system/host.ts';
import type { HostClock } from '../system/world.ts';
import { DataDirectory, dataDir, groupDirectory, groupName } from './data-directory.ts';
import { type Launch, launchers, type NodeMode } from './modes.ts';
import type { ObservedLog } from './observed-log.ts';
import { ObservedTransport } from './observed-transport.ts';
import { SimWatchdog } from './sim-watchdog.ts';

/** An action of a process. The simulator may kill the process just before the action. */
export type CrashPoint = 'append' | 'send' | 'execute';

/** Callbacks through which a `SimProcess` reports to the simulation. */
export interface SimProcessEvents {
  /** A batch is about to execute. If the callback throws, the batch does not count as executed. */
  readonly attempting?: (slot: Slot, running: HostProcess) => void;
  readonly executed: OnExecuted;
  readonly skipped?: OnSkipped;
  readonly appending?: (records: readonly LogRecord[]) => void;
  readonly persisted: (record: LogRecord) => void;
  readonly truncating: (before: Slot) => void;
  readonly sent: (to: ReplicaId, lane: Lane, frame: Uint8Array) => void;
  /** A frame has arrived. Returns false to withhold it; see `SimProcess.deliver`. */
  readonly admit: (from: PeerIdentity, frame: Uint8Array) => boolean;
  readonly starting?: () => void;
  /** In the mode `host`, called inside the process before the node starts. */
  readonly hostOpened?: (host: RslHost) => void;
  /** The node has started and accepts calls. */
  readonly started?: () => void;
  /** The process is about to append, send or execute. The callback may kill or pause it. */
  readonly beforeEffect: (effect: CrashPoint) => void;
  /** The node failed to start, or stopped with an error. */
  readonly stopped: (error: unknown) => void;
  /** The process has exited without being killed, and may be restarted. */
  readonly exited: () => void;
  /** The node logged an error that no injected fault explains. */
  readonly unexpectedError: (message: string) => void;
  /** Runs a check without throwing into the code under test. */
  readonly guard: (run: () => void) => void;
}

/** Code that runs beside a node, in the node's process. */
export interface Application {
  /** Called when the node is about to close. A graceful close waits for the promise. */
  drain(): Promise<void> | undefined;
  /** Once the node has stopped, resolves when the application has noticed. */
  readonly ended: Promise<void> | undefined;
}

/** The options of `startNode` that stay the same for a whole simulation. */
export type FixedNodeOptions = Pick<
  Launch['node'],
  'lease' | 'renewsLostStores' | 'snapshots' | 'timings'
> & {
  /** Returns the log's options, which must suit the node's limits. */
  readonly log?: (limits: Limits) => FileLogOptions;
};

/** Options for a `SimProcess`. */
export interface SimProcessOptions {
  readonly id: ReplicaId;
  readonly host: Host;
  /** Defaults to `inline`. */
  readonly mode?: NodeMode;
  /** The `host:port` of this node. */
  readonly address: string;
  readonly peers: MemberAddresses;
  readonly limits: Partial<Limits>;
  /** Size limits for appends, if any. A violation is reported to `on.unexpectedError`. */
  readonly logBounds?: LogBounds;
  readonly node: FixedNodeOptions;
  readonly hasWatchdog?: boolean;
  /** Creates the state machine for an application version. Called each time the process starts. */
  readonly stateMachine: (version: number, running: HostProcess) => StateMachine;
  /** Called each time the node has started. */
  readonly application?: (replica: Replica, running: HostProcess) => Application | undefined;
  readonly on: SimProcessEvents;
}

interface LoggedFields {
  readonly err?: unknown;
  readonly group?: string;
  readonly slot?: number;
  readonly what?: string;
}

/** A process that can be paused, killed and restarted. Its host survives, with disk and clock. */
export class SimProcess {
  readonly id: ReplicaId;
  readonly host: Host;
  readonly data: DataDirectory;
  readonly options: SimProcessOptions;
  /** The limits with which the process was last started. */
  limits: Limits;
  // The next start uses the following seven settings.
  nextLimits: Limits;
  nextVersion = 1;
  nextMemoryBytesMax: number | undefined;
  electionOptions: ElectionOptions = {};
  address: string;
  /** If set, `members` lists this address for the node, which listens on `address` all the same. */
  outdatedAddress: string | undefined;
  /** The other entries of the `members` option. */
  peers: MemberAddresses;
  /** If set, the next start calls this for its `skip` option, and then clears it. */
  nextSkip: (() => readonly number[]) | undefined;
  /** Unlike `nextSkip`, these options apply to every start. */
  skipOptions: Pick<Launch['node'], 'skip' | 'skipWithout'> = {};
  /** The `skip` option with which the process was last started. */
  startedSkip: readonly number[] = [];
  /** The `peers` with which the process was last started. */
  startedPeers: MemberAddresses = {};
  /** While true, `start` does nothing, as for a service that an operator has stopped. */
  isDisabled = false;
  isClosing = false;
  /** Undefined unless the node has finished starting and is still running. */
  node: RslNode<StateMachine> | undefined;
  /** The application of the last node that finished starting. */
  application: Application | undefined;
  /** The state machine created by the latest start. */
  stateMachine: StateMachine | undefined;
  /** Wraps `stateMachine`, and reports what it executes, saves and loads. */
  recorder: RecordingStateMachine | undefined;
  watchdog: SimWatchdog | undefined;
  transport = new ObservedTransport();
  monotonicityChecker = new MonotonicityChecker();
  /** Callbacks compare this count to detect that the process has restarted in the meantime. */
  startCount = 0;
  isLeader = false;
  /** How many elections the node has won, over all of its starts. */
  electionCount = 0;
  /** Called whenever the state machine saves or loads its state. */
  onState: OnState = () => {};
  /** The error codes that the currently injected faults can cause. */
  readonly expectedErrorCodes = new Set<string>();
  /** Further codes with which these faults can make a start fail, but not a running node. */
  readonly expectedStartErrorCodes = new Set<string>();
  /** Each listener is called once when the process exits, and is then removed. */
  readonly exitListeners = new Set<(wasClosed: boolean) => void>();
  #running: HostProcess | undefined;
  #rslHost: RslHost | undefined;
  /** Why the node last stopped or failed to start. */
  #lastError: unknown;

  constructor(options: SimProcessOptions) {
    this.id = options.id;
    this.host = options.host;
    this.data = new DataDirectory(options.host.disk, { isHost: options.mode === 'host' });
    this.options = options;
    this.address = options.address;
    this.peers = options.peers;
    this.limits = resolveLimits(withInternalOptions(options.limits));
    this.nextLimits = this.limits;
  }

  get isUp(): boolean {
    return this.#running !== undefined;
  }

  get replica(): Replica | undefined {
    return this.node?.replica;
  }

  get log(): ObservedLog {
    return this.data.log;
  }

  get hostClock(): HostClock {
    return this.host.clock;
  }

  /** How much longer the process is paused, suspended, or blocked by synchronous work. */
  get blockedMs(): number {
    return this.#running?.blockedMs ?? 0;
  }

  /** The paths of the files that the process has open. */
  get openPaths(): readonly string[] {
    return this.#threads.flatMap(({ files }) => files.paths);
  }

  get #threads(): readonly HostProcess[] {
    return this.#running === undefined ? [] : [this.#running, ...this.#running.threads];
  }

  /** Returns one line about the node's state, for a failure's message. */
  describe(): string {
    const prefix = `replica ${this.id}: `;
    if (this.node === undefined) {
      const error =
        this.#lastError instanceof Error ? `, last error: ${this.#lastError.message}` : '';
      return prefix + (this.isUp ? 'starting' : 'down') + error;
    }
    const status = this.node.status();
    const { alarms, configuration, executedThrough, firstSlot, health, reason, state } = status;
    const facts = [
      state + (reason ? ` (${reason.code})` : '') + (this.isClosing ? ', closing' : ''),
      `configuration ${configuration}, executedThrough ${executedThrough}, firstSlot ${firstSlot}`,
      `alarms [${alarms.map(({ kind }) => kind).join(', ')}]`,
      ...(status.release === undefined ? [] : [`release ${JSON.stringify(status.release)}`]),
      ...(health.kind === 'healthy' ? [] : [health.message]),
    ];
    return prefix + facts.join(', ');
  }

  /** Starts or restarts the process on its current disk. */
  start(): void {
    const { mode = 'inline', on } = this.options;
    if (this.isDisabled) return;
    on.starting?.();
    const running = this.host.spawn();
    this.startedPeers = this.peers;
    this.startedSkip = this.nextSkip?.() ?? this.skipOptions.skip ?? [];
    this.nextSkip = undefined;
    this.isClosing = false;
    this.#running = running;
    this.limits = this.nextLimits;
    this.startCount += 1;
    this.monotonicityChecker = new MonotonicityChecker();
    this.transport = new ObservedTransport();
    this.stateMachine = this.options.stateMachine(this.nextVersion, running);
    const executed: OnExecuted = (batch, commands) => {
      on.attempting?.(batch.slot, running);
      if (!running.isKilled) on.beforeEffect('execute');
      on.executed(batch, commands);
    };
    const onState: OnState = (event, state) => !running.isKilled && this.onState(event, state);
    const recorder = new RecordingStateMachine(this.stateMachine, executed, onState, this.recorder);
    recorder.memoryBytesMax = this.nextMemoryBytesMax ?? this.stateMachine.memoryBytesMax;
    recorder.onSkipped = (slot, commands) => !running.isKilled && on.skipped?.(slot, commands);
    if (this.options.hasWatchdog === true) {
      const directory = mode === 'host' ? groupDirectory : dataDir;
      recorder.watchdog = this.watchdog = running.enter(() => new SimWatchdog(directory));
    }
    this.recorder = recorder;
    running
      .call(() => launchers[mode](this.#launchOf(running, recorder)))
      .then(
        (node) => this.#onStarted(running, node as RslNode<StateMachine>),
        (error: unknown) => {
          if (running.isKilled) return;
          this.#checkNothingIsOpen(`a start that failed with ${String(error)}`);
          this.kill();
          this.#lastError = error;
          on.stopped(error);
          on.exited();
        },
      );
  }

  #launchOf(running: HostProcess, machine: StateMachine): Launch {
    const { address, id, outdatedAddress } = this;
    const { on } = this.options;
    const { log, ...node } = this.options.node;
    const isAlive = (): boolean => !running.isKilled;
    const skips = { ...this.skipOptions, skip: this.startedSkip };
    return {
      running,
      address,
      shared: {
        id,
        members: { ...this.startedPeers, [id]: outdatedAddress ?? address },
        ...(outdatedAddress === undefined ? {} : { listen: address }),
        limits: withInternalOptions(this.limits),
        logger: this.#createLogger(running),
      },
      node: { ...node, ...this.electionOptions, ...skips, machine, reports: false },
      log: log?.(this.limits) ?? {},
      observeTransport: (transport) =>
        this.transport.observe(transport, {
          beforeSend: () => isAlive() && on.beforeEffect('send'),
          sent: (to, lane, frame) => isAlive() && on.sent(to, lane, frame),
          admit: on.admit,
        }),
      observeLog: (factory, thread) =>
        this.log.observe(factory, {
          ...on,
          isAlive,
          enter: (run) => thread.enter(run),
          beforeAppend: (records) => this.#beforeAppend(records),
        }),
      onHostOpened: (host) => {
        if (!isAlive()) return;
        this.#rslHost = host;
        on.hostOpened?.(host);
      },
      // A node that is still starting reports the failure itself.
      onHostFailed: (error) => isAlive() && this.node && !this.isClosing && this.#onStopped(error),
    };
  }

  #beforeAppend(records: readonly LogRecord[]): void {
    const { logBounds, on } = this.options;
    const problem = logBounds && exceededLogBound(records, this.log.pendingBytes, logBounds);
    if (problem !== undefined) on.unexpectedError(problem);
    on.appending?.(records);
    on.beforeEffect('append');
  }

  /** Like SIGKILL. What the process has written stays in the page cache. */
  kill(): void {
    this.#exit({ wasClosed: false });
  }

  /** Ends the process, if it runs, and loses or tears whatever its host has not synced. */
  losePower(): void {
    this.host.losePower();
    this.kill();
  }

  /**
   * Calls `run` inside the process, as its own code would. Anything that opens a file, a socket or
   * a timer must be called this way. The promise never settles if the process exits first.
   */
  call<T>(run: (node: RslNode<StateMachine>) => T | Promise<T>): Promise<T> {
    const { node } = this;
    if (node === undefined || this.#running === undefined) return new Promise(() => {});
    return this.#running.call(() => run(node));
  }

  /** Delivers a withheld frame after a delay, unless the process exits first. */
  deliver(from: PeerIdentity, frame: Uint8Array, delayMs = 0): void {
    const { transport } = this;
    this.#threads.at(-1)?.schedule(delayMs, () => transport.deliver(from, frame));
  }

  /** Pauses the whole process, like SIGSTOP or a long garbage collection. */
  pause(forMs: number): void {
    for (const thread of this.#threads) thread.pause(forMs);
  }

  /** Keeps the main thread busy for a further `forMs`. An engine on another thread goes on. */
  block(forMs: number): void {
    this.#running?.pause(this.blockedMs + forMs);
  }

  /** Ends any pause, and any suspension of the host. */
  resume(): void {
    this.hostClock.resume();
    this.pause(0); // Replaces the current pause.
  }

  /** Shuts down cleanly: pending calls settle, and pending writes become durable. */
  async close({ transfer = false }: CloseOptions = {}): Promise<void> {
    const running = this.#running;
    this.isClosing ||= this.node !== undefined;
    let isHung = false;
    await this.call(async (node) => {
      const { application } = this;
      const draining = application?.drain();
      if (draining !== undefined && transfer) await draining;
      await (this.#rslHost ?? node).close({ transfer }).catch((error: unknown) => {
        isHung = isRslError(error, 'RSL_STORAGE_STALLED') && this.isExpected(error);
        if (!isHung) throw error;
      });
      await application?.ended;
    });
    if (running !== this.#running) return;
    // The files of a hung disk stay open until the process exits.
    isHung ||= (this.replica?.ended.reason as RslError)?.code === 'RSL_STORAGE_STALLED';
    if (!isHung) this.#checkNothingIsOpen('close');
    this.#exit({ wasClosed: !isHung });
    this.options.on.exited();
  }

  /**
   * An application may go on running after its node has closed, and start another. Files and unix
   * sockets outside the data directory belong to the application, such as the lock of a backup.
   */
  #checkNothingIsOpen(after: string): void {
    const threads = this.#threads;
    const timerCount = threads.reduce((sum, t) => sum + t.timerCount + t.intervalCount, 0);
    const writers = threads.flatMap(({ threadWakers }) => [...threadWakers].map(() => 'a thread'));
    const sockets = threads
      .flatMap(({ kernelObjects }) => [...kernelObjects])
      .filter(({ path }) => path === undefined || path.startsWith(dataDir))
      .map(() => 'a socket');
    const files = this.openPaths.filter((path) => path.startsWith(dataDir));
    const open = [...files, ...sockets, ...writers];
    if (timerCount > 0) open.push(`${timerCount} timers`);
    if (open.length > 0) this.options.on.unexpectedError(`${after} left open: ${open.join(', ')}`);
  }

  #onStarted(running: HostProcess, node: RslNode<StateMachine>): void {
    // Ignore 'error' events. The logger (see `#createLogger`) reports the same failures sooner.
    node.on('error', () => {});
    if (running.isKilled) return;
    this.node = node;
    this.application = this.options.application?.(node.replica, running);
    this.options.on.started?.();
    node.on('leading', () => !running.isKilled && (this.isLeader = true));
    node.on('leading', () => (this.electionCount += 1));
    node.on('following', () => !running.isKilled && (this.isLeader = false));
    // The replica may have failed during the start, and not have emitted `stopped` yet.
    if (node.status().state === 'stopped') void this.close();
  }

  #exit({ wasClosed }: { readonly wasClosed: boolean }): void {
    if (this.#running === undefined) return;
    this.#running.kill();
    this.#running = undefined;
    this.#rslHost = undefined;
    this.node = undefined;
    this.isLeader = false;
    for (const listener of this.exitListeners) listener(wasClosed);
    this.exitListeners.clear();
  }

  /** Returns true if an injected fault explains the error. */
  isExpected(error: unknown): boolean {
    const { cause, code = '' } = (error ?? {}) as Partial<RslError>;
    // A load commits the state on disk, and reports the failure of that commit as its own.
    const isStoreFault = isRslError(cause, 'RSL_STORAGE_FAILED') && isStoreWriteError(cause.cause);
    if (code === 'RSL_LOAD_FAILED' && isStoreFault) return this.isExpected(cause);
    if (this.node === undefined && this.expectedStartErrorCodes.has(code)) return true;
    const isSnapshotError = code === 'RSL_SNAPSHOT_CORRUPT' || code === 'RSL_LOAD_FAILED';
    if (isSnapshotError && this.data.wasSnapshotDamaged) return true;
    // A state on disk that the log cannot confirm needs a snapshot to replace it.
    if (code === 'RSL_WRONG_STATE' && !this.isUp && this.data.wasSnapshotDamaged)
      return this.data.intactSnapshotSlots.length === 0;
    const isLogCorrupt = this.isUp ? this.data.wasLogDamaged : this.log.mayBeBeyondRepair;
    return (code === 'RSL_LOG_CORRUPT' && isLogCorrupt) || this.expectedErrorCodes.has(code);
  }

  isExpectedAtStart(error: RslError): boolean {
    return this.isExpected(error) || this.expectedStartErrorCodes.has(error.code);
  }

  /** The operator does not repair the second group on a host, so it may notice a loss late. */
  isExpectedOfNeighbor(error: RslError): boolean {
    if (error.code === 'RSL_LOG_CORRUPT' && this.log.wasDamaged) return true;
    if (error.code === 'RSL_STORE_ROLLBACK' && this.data.wasRolledBack) return true;
    return this.isExpectedAtStart(error);
  }

  #onStopped(error: unknown): void {
    this.#lastError = error;
    this.options.on.stopped(error);
    void this.close();
  }

  #createLogger(running: HostProcess): Logger {
    const { on } = this.options;
    return {
      ...silentLogger,
      warn: (fields, message) => {
        const { alarm, code, err } = fields as Readonly<Record<string, unknown>>;
        if (running.isKilled) return;
        if (code === 'RSL_RETIRED') return this.#onStopped(err);
        if (alarm !== 'diverged') return;
        if (!this.expectedErrorCodes.has('RSL_DIVERGED')) on.unexpectedError(message);
      },
      error: (fields, message) => {
        const { err, group = groupName, slot = Infinity, what } = fields as LoggedFields;
        if (running.isKilled) return;
        if (message.startsWith('refusing to skip the slot')) return;
        const isDeletedByFault = group === groupName && slot <= this.data.deletedSnapshotSlot;
        if (message.startsWith('snapshot is missing') && isDeletedByFault) return;
        if (group !== groupName && this.isExpectedOfNeighbor((err ?? fields) as RslError)) return;
        if (message === 'replica failed' && group === groupName) this.#onStopped(err);
        else if (!this.isExpected(err ?? fields))
          on.unexpectedError(`${message}: ${what ?? inspect(err ?? fields)}`);
      },
    };
  }
}
