/**
 * The messages and ring buffer records that the application thread (state machine) and the engine
 * thread (protocol) exchange. A layer is a plug-in that runs on both threads, and is identified by
 * its `channel` number.
 */
import type { EngineCalls } from '../boundary.ts';
import type { MessagePort } from 'node:worker_threads';
import type { LeaseOptions, ReplicaEvents } from '../api/api.ts';
import type { DivergenceFinding } from '../errors/errors.ts';
import type { Limits, SlowThresholds, Timings } from '../limits.ts';
import type { SkipPlan } from '../engine/skipped-slots.ts';
import type { SkipOptions, Support } from '../options/options.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { ElectionPolicy } from '../paxos/election/policy.ts';
import type { RecordedDivergence } from '../paxos/log-record.ts';
import type { InitialState, GroupId, Membership, ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { LayerResponse, LayerRequest } from '../ports/layer.ts';
import type { FactorySpec } from '../system/factory-spec.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { SerializedError } from './serialized-error.ts';
import type { StatusUpdate } from './shared-status.ts';
import type { EventPayload } from '../api/events.ts';

/** The only record kind in the `slots` ring buffer: a decided slot. */
export const slotRecordKind = 1;
/** The record kinds in the `commands` ring buffer. A sub-batch is a run of encoded commands. */
export const subBatchRecordKind = 1;
export const progressRecordKind = 2;
export const readRecordKind = 3;
export const cancelReadRecordKind = 4;
export const checksumsRecordKind = 5;

/** `slots` and `status` are written by the engine, and `commands` by the application. */
export interface SharedBuffers {
  readonly slots: SharedArrayBuffer;
  readonly commands: SharedArrayBuffer;
  readonly status: SharedArrayBuffer;
  /**
   * For flow control: the total bytes of commands that have left the engine's buffer, modulo 2^32.
   */
  readonly releasedBytes: SharedArrayBuffer;
}

/** The `workerData` of an engine thread. Must survive structured cloning. */
export interface EngineThreadData {
  readonly port: MessagePort;
  readonly shared: SharedBuffers;
  readonly log: FactorySpec;
  readonly transport: FactorySpec;
  readonly layers: readonly { readonly channel: number; readonly engine: FactorySpec }[];
  readonly group: string;
  readonly self: ReplicaId;
  readonly limits: Limits;
  readonly timings: Timings;
  /** The thresholds above which an operation is reported as slow. */
  readonly slow: SlowThresholds;
  /** The slots that the operator has chosen not to execute. */
  readonly skips: SkipOptions;
  readonly peers: readonly PeerAddress[];
  readonly lease: LeaseOptions | undefined;
  /** A random number that changes each time the replica starts. */
  readonly runId: number;
  /** The versions and layers that this replica supports. */
  readonly support: Support;
  readonly policy: ElectionPolicy;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Replica events and log lines, which are delivered in order. */
export type EngineEvent =
  /** `recovered` follows `leading`, once the slots of earlier leaders have been executed. */
  | { readonly kind: 'leading'; readonly ballot: Ballot; readonly initialSlot: Slot }
  | { readonly kind: 'recovered'; readonly ballot: Ballot }
  | { readonly kind: 'leadership-ended' }
  | { readonly kind: 'divergence'; readonly error: SerializedError | undefined }
  | { readonly kind: 'following'; readonly payload: ReplicaEvents['following'][0] }
  | { readonly kind: 'configuration'; readonly payload: ReplicaEvents['configuration'][0] }
  | { readonly kind: 'alarms'; readonly payload: EventPayload<'alarms'> }
  | { readonly kind: 'peer'; readonly payload: ReplicaEvents['peer'][0] }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly fields: Readonly<Record<string, unknown>>;
      readonly message: string;
    };

/** Messages from the engine to the application. Decided slots use the ring buffer instead. */
export type MessageFromEngine =
  /** The ring buffer has new slots, and the application asked to be woken when that happens. */
  | { readonly kind: 'wake' }
  /**
   * The log is corrupt, but may still open if a snapshot includes the damaged slots. The engine
   * asks for the slot of the latest snapshot, and waits for `snapshot-slot`.
   */
  | { readonly kind: 'find-snapshot-slot'; readonly group: GroupId }
  /** The log and transport are open, and the engine is waiting for `start`. */
  | {
      readonly kind: 'opened';
      /** The random ID of the log. */
      readonly store: StoreId;
      readonly group: GroupId | undefined;
      /** The backup that the group was bootstrapped from, if any. */
      readonly initialState: InitialState | undefined;
      readonly membership?: Membership | undefined;
      readonly firstSlot: Slot;
      readonly decidedThrough: Slot;
      readonly skips: Pick<SkipPlan, 'slotsToCheck' | 'slots'>;
      /** An unresolved mismatch with another member, which means that the state may be wrong. */
      readonly recordedDivergence: RecordedDivergence | undefined;
    }
  /** Answers `read-checksum`. The checksum is undefined if the log has no value in that slot. */
  | { readonly kind: 'checksum'; readonly checksum: number | undefined }
  /** Replay has finished and the engine has started. */
  | { readonly kind: 'running'; readonly update: StatusUpdate }
  | { readonly kind: 'reads-ready'; readonly reads: readonly number[] }
  | { readonly kind: 'layer-request'; readonly channel: number; readonly request: LayerRequest }
  /** A layer has loaded the snapshot at `slot`, and the engine continues from the next slot. */
  | { readonly kind: 'snapshot-installed'; readonly slot: Slot }
  | { readonly kind: 'events'; readonly events: readonly EngineEvent[] }
  | { readonly kind: 'call-resolved'; readonly callId: number; readonly result: unknown }
  | { readonly kind: 'call-rejected'; readonly callId: number; readonly error: SerializedError }
  /** The engine has stopped. `error` is undefined if the stop was requested. */
  | { readonly kind: 'stopped'; readonly error: SerializedError | undefined }
  /** The log and transport are closed, and the thread is exiting. */
  | { readonly kind: 'closed' };

/** Messages from the application to the engine. Commands use the ring buffer instead. */
export type MessageToEngine =
  | { readonly kind: 'wake' }
  /** Answers `find-snapshot-slot`. */
  | { readonly kind: 'snapshot-slot'; readonly slot: Slot }
  /** The application is ready, so the engine may send the slots after `executedThrough`. */
  | { readonly kind: 'start'; readonly executedThrough: Slot }
  /** Sent before `start` to compare the state machine's stored state with the log. */
  | { readonly kind: 'read-checksum'; readonly slot: Slot }
  /** Sent before `start` with the last slot in the restored state, before any log replay. */
  | {
      readonly kind: 'state-restored';
      readonly through: Slot;
      readonly isAwaitingSnapshot: boolean;
    }
  /** Sent before `start` if the state machine was restored from a backup. */
  | { readonly kind: 'set-initial-state'; readonly initialState: InitialState }
  /** Sent before `start` with the configuration of the restored snapshot. */
  | { readonly kind: 'set-membership'; readonly membership: Membership }
  | { readonly kind: 'layer-response'; readonly channel: number; readonly response: LayerResponse }
  | {
      readonly kind: 'layer-divergence';
      readonly channel: number;
      readonly finding: DivergenceFinding | undefined;
    }
  /** The last `events` message was handled, so the engine may send another. */
  | { readonly kind: 'events-ack' }
  | {
      readonly kind: 'call';
      readonly callId: number;
      readonly name: keyof EngineCalls;
      readonly args: Parameters<EngineCalls[keyof EngineCalls]>;
    }
  | { readonly kind: 'reset-metrics' }
  /** Stop the engine, then close the log and transport. */
  | { readonly kind: 'close' };

export const wakeMessage = { kind: 'wake' } as const;
