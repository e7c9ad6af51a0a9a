/**
 * The messages and ring buffer records that the application thread (state machine) and the engine
 * thread (protocol) exchange.
 */
import type { EngineCalls, HeapNews, ServiceEffect, ServiceInput } from '../boundary.ts';
import type { MessagePort } from 'node:worker_threads';
import type { ReplicaEvents } from '../api/api.ts';
import type { SpanMessage } from '../api/spans.ts';
import type { Condition } from '../codec/status-codec.ts';
import type { EngineOptions, OpenedLog } from '../engine/open-engine.ts';
import type { ResolvedOptions } from '../options/options.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { InitialState, GroupId, Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { FactorySpec } from '../system/factory-spec.ts';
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

/** An engine's settings and shared buffers. Must survive structured cloning. */
export interface EngineStartupData extends EngineOptions, ResolvedOptions {
  readonly group: string;
  readonly self: ReplicaId;
  readonly shared: SharedBuffers;
}

/** The `workerData` of an engine thread. */
export interface EngineThreadData extends EngineStartupData {
  readonly port: MessagePort;
  readonly log: FactorySpec;
  readonly transport: FactorySpec;
  /** The wrappers of the optional parts. */
  readonly snapshots: FactorySpec | undefined;
  readonly configChange: FactorySpec | undefined;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Replica events and log lines, which are delivered in order. */
export type EngineEvent =
  /** `recovered` follows `leading`, once the slots of earlier leaders have been executed. */
  | { readonly kind: 'leading'; readonly ballot: Ballot; readonly initialSlot: Slot }
  | { readonly kind: 'recovered'; readonly ballot: Ballot }
  | { readonly kind: 'leadership-ended' }
  | { readonly kind: 'divergence'; readonly error: SerializedError | undefined }
  | { readonly kind: 'heap'; readonly member: ReplicaId; readonly news: HeapNews }
  | { readonly kind: 'release-missing'; readonly id: string | undefined }
  | { readonly kind: 'following'; readonly payload: ReplicaEvents['following'][0] }
  | { readonly kind: 'configuration'; readonly payload: ReplicaEvents['configuration'][0] }
  | { readonly kind: 'alarms'; readonly payload: EventPayload<'alarms'> }
  | { readonly kind: 'report'; readonly payload: EventPayload<'report'> }
  | { readonly kind: 'peer'; readonly payload: ReplicaEvents['peer'][0] }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly fields: Readonly<Record<string, unknown>>;
      readonly message: string;
    };

/** The calls of `releaseAnswers`, `requestOutcomes` and `endProbation`; see `Application`. */
export type AgreementMessage =
  | { readonly kind: 'release-answers' | 'request-outcomes'; readonly through: Slot }
  | { readonly kind: 'end-probation' };

export interface OutcomesMessage {
  readonly kind: 'outcomes';
  readonly records: readonly OutcomesRecord[];
  /** See `Application.outcomesThrough` and `Application.awaitedSlot`. */
  readonly through: Slot;
  readonly awaitedSlot: Slot;
}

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
  | ({ readonly kind: 'opened' } & OpenedLog)
  /** Answers `read-checksum`. The checksum is undefined if the log has no value in that slot. */
  | { readonly kind: 'checksum'; readonly checksum: number | undefined }
  /** The replay has finished, and the engine is waiting for `run`. */
  | { readonly kind: 'replayed' }
  /** The engine has started. */
  | { readonly kind: 'running'; readonly update: StatusUpdate }
  | { readonly kind: 'reads-ready'; readonly reads: readonly number[] }
  | AgreementMessage
  | ServiceEffect
  /** The snapshot at `slot` is loaded, and the engine continues from the next slot. */
  | { readonly kind: 'snapshot-installed'; readonly slot: Slot }
  | { readonly kind: 'events'; readonly events: readonly EngineEvent[] }
  /** Answers `take-spans`. */
  | { readonly kind: 'spans'; readonly spans: readonly SpanMessage[] }
  | { readonly kind: 'call-resolved'; readonly callId: number; readonly result: unknown }
  | { readonly kind: 'call-rejected'; readonly callId: number; readonly error: SerializedError }
  /** The engine has stopped. `error` is undefined if the stop was requested. */
  | { readonly kind: 'stopped'; readonly error: SerializedError | undefined }
  /** A write to the log hangs, and keeps the log from closing. */
  | { readonly kind: 'log-stalled' }
  /** The log and transport are closed, and the thread is exiting. */
  | { readonly kind: 'closed' };

/** Messages from the application to the engine. Commands use the ring buffer instead. */
export type MessageToEngine =
  | { readonly kind: 'wake' }
  /** Answers `find-snapshot-slot`. */
  | { readonly kind: 'snapshot-slot'; readonly slot: Slot }
  /** The application is ready, so the engine may send the slots after `executedThrough`. */
  | { readonly kind: 'start'; readonly executedThrough: Slot }
  /** Answers `replayed`: the engine may connect to its peers. */
  | { readonly kind: 'run' }
  | OutcomesMessage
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
  | ServiceInput
  /** The last `events` message was handled, so the engine may send another. */
  | { readonly kind: 'events-ack' }
  | {
      readonly kind: 'call';
      readonly callId: number;
      readonly name: keyof EngineCalls;
      readonly args: Parameters<EngineCalls[keyof EngineCalls]>;
    }
  /** Sent after each change and twice per second, which shows that the thread runs. */
  | { readonly kind: 'condition'; readonly condition: Condition }
  | { readonly kind: 'reset-metrics' }
  /** Sent on each tick while `rsl:span` has subscribers, and once more afterwards. */
  | { readonly kind: 'take-spans'; readonly isTracing: boolean }
  /** The replica is closing, so send `log-stalled` if a write to the log hangs. */
  | { readonly kind: 'watch-log' }
  /**
   * Stop the engine, then close the log and transport. If the state machine has failed,
   * `failedAfter` is the last slot that it executed.
   */
  | { readonly kind: 'close'; readonly failedAfter?: Slot | undefined };

export const wakeMessage = { kind: 'wake' } as const;
