/** What the two threads of a replica say to each other: through rings, and beside them. */
import type { MessagePort } from 'node:worker_threads';
import type { LeaseOptions, ReplicaEvents } from '../api.ts';
import type { Limits, SlowThresholds, Timings } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { InitialState, GroupId, Membership, ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { LayerResponse, LayerRequest } from '../ports/layer.ts';
import type { Port } from '../ports/port.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { SerializedError } from './serialized-error.ts';
import type { StatusUpdate } from './shared-status.ts';

/** Kinds of records, engine to application. */
export const slotRecordKind = 1;
/** Kinds of records, application to engine. */
export const segmentRecordKind = 1;
export const progressRecordKind = 2;
export const readRecordKind = 3;
export const cancelReadRecordKind = 4;

export type RemotePortSpec = NonNullable<Port<unknown>['remote']>;

/** The memory that both threads have. */
export interface SharedBuffers {
  readonly slots: SharedArrayBuffer;
  readonly commands: SharedArrayBuffer;
  readonly status: SharedArrayBuffer;
  /** One word: bytes of segments that the engine has done with, modulo 2^32. */
  readonly staged: SharedArrayBuffer;
}

/** What an engine's thread is started with; survives structured cloning. */
export interface EngineThreadData {
  readonly port: MessagePort;
  readonly shared: SharedBuffers;
  readonly log: RemotePortSpec;
  readonly transport: RemotePortSpec;
  readonly layers: readonly { readonly channel: number; readonly engine: RemotePortSpec }[];
  readonly group: string;
  readonly self: ReplicaId;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly slow: SlowThresholds;
  readonly peers: readonly PeerAddress[];
  readonly lease: LeaseOptions | undefined;
  readonly epoch: number;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** What happened, in its order. */
export type EngineEvent =
  | { readonly kind: 'leading' | 'recovered'; readonly ballot: Ballot }
  | { readonly kind: 'leadership-ended' }
  | { readonly kind: 'following'; readonly payload: ReplicaEvents['following'] }
  | { readonly kind: 'configuration'; readonly payload: ReplicaEvents['configuration'] }
  | { readonly kind: 'peer'; readonly payload: ReplicaEvents['peer'] }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly fields: Readonly<Record<string, unknown>>;
      readonly message: string;
    };

/** Engine to application, beside the slots. */
export type WorkerResponse =
  /** There are slots for an application that slept. */
  | { readonly kind: 'wake' }
  /** Its ports are open; it waits for `begin`. */
  | {
      readonly kind: 'opened';
      readonly store: StoreId;
      /** That the log belongs to, if it is in one. */
      readonly group: GroupId | undefined;
      /** What that group began with, if not with nothing. */
      readonly initialState: InitialState | undefined;
      readonly firstSlot: Slot;
      readonly decidedThrough: Slot;
    }
  /** What the log knew was executed, and it takes part. */
  | { readonly kind: 'running'; readonly update: StatusUpdate }
  | { readonly kind: 'reads-ready'; readonly reads: readonly number[] }
  | { readonly kind: 'layer-request'; readonly channel: number; readonly request: LayerRequest }
  /** The engine goes on behind the state that a layer has loaded. */
  | { readonly kind: 'installed'; readonly slot: Slot }
  | { readonly kind: 'events'; readonly events: readonly EngineEvent[] }
  | {
      readonly kind: 'bootstrapped';
      readonly callId: number;
      readonly result: 'bootstrapped' | 'already-bootstrapped' | SerializedError;
    }
  /** It does nothing any more; without an error it was told so. */
  | { readonly kind: 'stopped'; readonly error: SerializedError | undefined }
  /** Log and transport are closed, and the thread ends. */
  | { readonly kind: 'closed' };

/** Application to engine, beside the commands. */
export type WorkerRequest =
  | { readonly kind: 'wake' }
  /** The state machine has everything through this slot: send what comes after. */
  | { readonly kind: 'begin'; readonly executedThrough: Slot }
  /** Before `begin`: the state machine has the state of a backup. */
  | { readonly kind: 'set-initial-state'; readonly initialState: InitialState }
  /** Before `begin`: its state is one of this configuration. */
  | { readonly kind: 'set-membership'; readonly membership: Membership }
  | { readonly kind: 'layer-response'; readonly channel: number; readonly response: LayerResponse }
  /** It has taken what happened, and may be told more. */
  | { readonly kind: 'events-ack' }
  | {
      readonly kind: 'bootstrap';
      readonly callId: number;
      readonly members: readonly PeerAddress[];
      /** From now on: the threads' clocks have different origins. */
      readonly timeoutMs: number;
    }
  | { readonly kind: 'reset-metrics' }
  /** The replica ends: lead no more, then close log and transport. */
  | { readonly kind: 'close' };

export const wakeMessage = { kind: 'wake' } as const;
