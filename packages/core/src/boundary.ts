/**
 * The interfaces between the two sides of a replica. The engine runs the protocol, log and
 * transport, which peers wait for. The application runs the state machine and serves callers. On
 * one thread they call each other directly; with a worker thread, each calls a proxy in `worker/`.
 */
import type { ReplicaMetrics, ReplicaStatus } from './api.ts';
import type { ScratchBuffer } from './codec/scratch-buffer.ts';
import type { RslError } from './errors/errors.ts';
import type { EmitEvent } from './events.ts';
import type { Ballot } from './paxos/ballot.ts';
import type { ReadId } from './paxos/input.ts';
import type { Slot } from './paxos/slot.ts';
import type { Value } from './paxos/value.ts';
import type { LayerResponse, LayerRequest } from './ports/layer.ts';
import type { PeerAddress } from './ports/transport.ts';

/** The progress of the state machine, as last reported to the engine. */
export interface ExecutionProgress {
  readonly executedThrough: Slot;
  /** Group time: the highest timestamp of any executed batch. */
  readonly timeMs: number;
  /** The highest ballot in which an executed batch was sealed. */
  readonly highestBatchBallot: Ballot;
  /** The group time at which the state machine's next timer is due. */
  readonly wakeAtMs: number | undefined;
  readonly sessions: { readonly nextExpiryInMs: number | undefined };
}

/** Supplies the engine with the commands of local callers. */
export interface CommandSource {
  /** A random number that identifies this start of the replica. */
  readonly epoch: number;
  /**
   * Takes queued commands for the leader of `ballot`, up to both limits but at least one if any is
   * queued. If `scratch` is passed, the segments may be views into it.
   */
  takeSegments(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[];
  /** A batch of `ballot` has executed, so pending commands sent in lower ballots never will. */
  requeueBelow(ballot: Ballot): void;
}

/** Receives the changes in this replica's leadership. */
export interface LeadershipListener {
  begin(ballot: Ballot): void;
  /** The state machine has executed every slot adopted from earlier leaders. */
  recover(ballot: Ballot): void;
  /** Does nothing if the replica is not leading. */
  end(): void;
}

/** The application, as seen by the engine. */
export interface Application {
  readonly progress: ExecutionProgress;
  readonly commands: CommandSource;
  readonly leadership: LeadershipListener;
  readonly emit: EmitEvent;
  /** True if no command or read is pending. */
  readonly isIdle: boolean;
  /** Executes a decided slot. Called once per slot, in order. */
  execute(slot: Slot, value: Value): void;
  /** Passes a request from the engine side of a layer to its application side. */
  handleLayerRequest(channel: number, request: LayerRequest): void;
  /** A layer has installed a snapshot of `slot`. Execution continues with the next slot. */
  onSnapshotInstalled(slot: Slot): void;
  /** Returns one ID for all linearizable reads that have arrived since the last call, if any. */
  takeRead(): ReadId | undefined;
  onReadReady(read: ReadId): void;
  /** Fails calls that are past their deadline. Returns the reads that have no waiters left. */
  expire(nowMs: number): readonly ReadId[];
  /** The engine has finished a turn, so the turn's events can be published. */
  onTurnEnd(): void;
  /** The engine has stopped. */
  close(failure: RslError | undefined): void;
}

/** The engine, as seen by the application. */
export interface Engine {
  /** Signals that a command or read is waiting. */
  wake(): void;
  /** True if this replica is the leader and is low on disk space. */
  readonly refusesCommands: boolean;
  bootstrap(
    members: readonly PeerAddress[],
    deadlineMs: number,
  ): Promise<'bootstrapped' | 'already-bootstrapped'>;
  /** Passes a response from the application side of a layer to its engine side. */
  handleLayerResponse(channel: number, response: LayerResponse): void;
  status(): EngineStatus;
  /** Event counts since the replica started. */
  counters(): Record<string, number>;
  /** Undefined if the engine records into the application's metrics. */
  metrics(reset: boolean): EngineMetrics | undefined;
  /** Rejects all pending calls. Nothing is sent or written afterwards. */
  stop(): void;
}

/** The engine's part of `ReplicaStatus`. */
export type EngineStatus = Omit<
  ReplicaStatus,
  'executedThrough' | 'group' | 'pendingBytes' | 'pendingCommands' | 'self' | 'store' | 'timeMs'
>;

export type EngineMetrics = Pick<
  ReplicaMetrics,
  'appendUs' | 'decideUs' | 'turnDelayUs' | 'turnUs'
>;
