import { requires } from '@rsl/contracts';
import type { CallOptions, CommandList, ResultListener } from '../api.ts';
import { ClosedError, type RslError, StorageError } from '../errors/errors.ts';
import type { EmitEvent } from '../events.ts';
import type { Limits } from '../limits.ts';
import type { ReadId } from '../paxos/input.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerRequest } from '../ports/layer.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { ReadBarriers } from './read-barriers.ts';
import type { ApplicationLayers } from './application-layers.ts';
import type { ProposalSink } from '../proposals/proposal-api.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import type { Application, Engine } from '../boundary.ts';
import { LeadershipTracker } from './leadership-tracker.ts';
import { InstrumentedStateMachine, type Metrics } from '../metrics/metrics.ts';
import type { controlMarker, SessionRef } from '../proposals/proposal-ring.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { LocalReplicatedState } from './replicated-state.ts';

export interface LocalApplicationOptions {
  readonly self: ReplicaId;
  /** Random, 48 bits: this start. */
  readonly epoch: number;
  readonly limits: Limits;
  /** Slots whose batches are not executed. */
  readonly skip: ReadonlySet<Slot>;
  readonly clock: Clock;
  readonly stateMachine: StateMachine;
  readonly metrics: Metrics;
  readonly emit: EmitEvent;
  readonly engine: () => Pick<Engine, 'refusesCommands' | 'wake'> | undefined;
}

/** The state machine, and the callers who wait for it: on the thread that started the replica. */
export class LocalApplication implements Application, ProposalSink {
  readonly emit: EmitEvent;
  readonly leadership: LeadershipTracker;
  readonly metrics: Metrics;
  /** For layers. */
  readonly state: LocalReplicatedState;
  readonly #engine: LocalApplicationOptions['engine'];
  readonly #execution: StateMachineRunner;
  readonly #proposals: ProposalQueue;
  readonly #barriers: ReadBarriers;
  #besides: ApplicationLayers | undefined;
  /** Set once it has ended: why, unless it was closed. */
  #end: { readonly failure: RslError | undefined } | undefined;

  constructor(options: LocalApplicationOptions) {
    const { self, epoch, limits, skip, clock, stateMachine, metrics } = options;
    this.#engine = options.engine;
    this.emit = options.emit;
    this.metrics = metrics;
    this.leadership = new LeadershipTracker(this.emit);
    this.#proposals = new ProposalQueue({ self, epoch, limits });
    this.#barriers = new ReadBarriers(limits);
    const measured = new InstrumentedStateMachine(stateMachine, clock, metrics);
    this.#execution = new StateMachineRunner(measured, self, this.#proposals, skip, limits);
    this.state = new LocalReplicatedState(this.#execution, stateMachine);
  }

  get progress(): StateMachineRunner {
    return this.#execution;
  }

  get commands(): ProposalQueue {
    return this.#proposals;
  }

  get pending(): { readonly commands: number; readonly bytes: number } {
    return { commands: this.#proposals.pendingCount, bytes: this.#proposals.pendingBytes };
  }

  /** Nothing is executed meanwhile. */
  get isLoading(): boolean {
    return this.state.isLoading;
  }

  get isIdle(): boolean {
    return this.#proposals.pendingCount === 0 && this.#barriers.waiterCount === 0;
  }

  // ---- callers

  propose(
    commands: CommandList,
    sink: ResultListener,
    deadlineMs: number,
    under?: SessionRef | typeof controlMarker,
    firstNumber?: number,
  ): number {
    this.throwIfClosed();
    if (this.#engine()?.refusesCommands === true) throw noRoom();
    const first = this.#proposals.add(commands, sink, deadlineMs, under, firstNumber);
    this.#engine()?.wake();
    return first;
  }

  cancel(sequence: number, reason: unknown): void {
    this.#proposals.cancel(sequence, reason);
  }

  barrier(deadlineMs: number, options: CallOptions): Promise<Slot> {
    this.throwIfClosed();
    const promise = this.#barriers.waitForRead(deadlineMs, options.signal);
    this.#engine()?.wake();
    return promise;
  }

  /** Q3: the state machine's own position, whoever leads, and also where nobody does. */
  async barrierAtLeast(slot: Slot, deadlineMs: number, options: CallOptions): Promise<Slot> {
    this.throwIfClosed();
    const { executedThrough } = this.#execution;
    // What is half loaded is no state: it is read once it is whole, and then it is a later one.
    const wanted = this.isLoading ? Math.max(slot, executedThrough + 1) : slot;
    if (executedThrough >= wanted) return executedThrough;
    this.#engine()?.wake();
    return this.#barriers.waitForSlot(wanted, deadlineMs, options.signal);
  }

  /** ClosedError once it has ended. */
  throwIfClosed(): void {
    if (this.#end === undefined) return;
    const { failure } = this.#end;
    const why = failure === undefined ? 'was closed' : `stopped: ${failure.message}`;
    throw new ClosedError(`the replica ${why}`, { cause: failure });
  }

  // ---- the engine

  /** `live` is false while the log is replayed at a start. */
  execute(slot: Slot, value: Value, live = true): void {
    this.#execution.execute(slot, value, live);
    this.#barriers.onExecuted(slot);
    this.#besides?.onExecuted(slot, value);
  }

  /** From now on they hear of each slot. */
  attachLayers(besides: ApplicationLayers): void {
    this.#besides = besides;
  }

  handleLayerRequest(channel: number, order: LayerRequest): void {
    this.#besides?.handleRequest(channel, order);
  }

  /** The state is another one's, loaded: what its callers wait for may be in it. */
  onSnapshotInstalled(slot: Slot): void {
    requires(
      () => this.#execution.executedThrough >= slot,
      'application-1 the state is replaced before the engine goes on behind it (R8)',
    );
    this.#barriers.resolveThrough(this.#execution.executedThrough);
  }

  takeRead(): ReadId | undefined {
    return this.#barriers.takeRead();
  }

  onReadReady(read: ReadId): void {
    this.#barriers.onReadReady(read, this.#execution.executedThrough);
  }

  expire(nowMs: number): readonly ReadId[] {
    this.#proposals.expire(nowMs);
    return this.#barriers.expire(nowMs);
  }

  /** Listeners are told after it anyway. */
  onTurnEnd(): void {}

  close(failure: RslError | undefined): void {
    if (this.#end !== undefined) return;
    this.#end = { failure };
    this.#proposals.closeAll(failure);
    this.#barriers.closeAll(failure);
    this.#execution.executedSlots.close(failure);
  }

  /** Of what was executed, for the status. */
  counters(): Record<string, number> {
    const { commandsExecuted, skippedBatches, voidBatches } = this.#execution;
    return { commands: commandsExecuted, skips: skippedBatches, voids: voidBatches };
  }
}

const noRoom = (): StorageError =>
  new StorageError(
    'RSL_STORAGE_FULL',
    'the log has no room for more commands; make room where it is kept, it goes on by itself',
  );
