/** The kinds of command that the server handles outside the state machine, and their contexts. */
import type { ReadLevel, Replica } from '@rsl/core';
import type { Args } from '../args.ts';
import type { CommandSpec, StateCommand } from '../state-commands/command.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ReplyWriter, RespVersion } from '../resp/reply-writer.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import type { ClientLimits } from '../client-limits.ts';

/** A command that the connection answers immediately, bypassing the replicated log. */
export interface ConnectionCommand extends CommandSpec {
  readonly kind: 'connection';
  /** Writes exactly one reply, or throws CommandError before writing anything. */
  run(context: ClientContext, args: Args, reply: ReplyWriter): void;
}

/** A transaction control command. It has no `run` method because `Connection` implements it. */
export interface TransactionCommand extends CommandSpec {
  readonly kind: 'multi' | 'exec' | 'discard' | 'watch';
}

/** RSL.SLOT: waits for the connection's earlier commands, then returns the last executed slot. */
export interface SlotCommand extends CommandSpec {
  readonly kind: 'slot';
}

/** The result of an `AsyncCommand`: a function that writes exactly one reply. */
export type DeferredReply = (reply: ReplySink) => void;

/** A slow command. Later commands on the same connection wait for it. */
export interface AsyncCommand extends CommandSpec {
  readonly kind: 'async';
  /** Rejects with CommandError or a library error. */
  run(server: ServerContext, args: Args): Promise<DeferredReply>;
}

export type RedisCommand =
  | StateCommand
  | ConnectionCommand
  | AsyncCommand
  | TransactionCommand
  | SlotCommand;

export interface ClientContext {
  readonly id: number;
  readonly address: string;
  readonly connectedAtMs: number;
  name: string;
  libraryName: string;
  libraryVersion: string;
  respVersion: RespVersion;
  /** The consistency of reads, set by READONLY, READWRITE and CLIENT RSL-READ. */
  readLevel: ReadLevel;
  readonly server: ServerContext;
  /** Closes the connection after all pending replies have been sent. */
  closeAfterReplies(): void;
}

export interface ServerContext {
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  /** Undefined if snapshots are disabled. */
  readonly snapshots: SnapshotAdmin | undefined;
  /** Undefined if membership changes are disabled. */
  readonly members: MembersAdmin | undefined;
  readonly limits: ClientLimits;
  readonly commands: readonly RedisCommand[];
  readonly startedAtMs: number;
  /** The address on which the server listens for Redis clients, as `host:port`. */
  readonly address: string;
  readonly counters: ServerCounters;
  readonly clients: Iterable<ClientContext>;
}

export interface ServerCounters {
  /** The number of open connections. The next four fields are totals since startup. */
  connections: number;
  accepted: number;
  rejected: number;
  commands: number;
  /** Connections that the server closed for a protocol error, a stall or an exceeded limit. */
  closedByServer: number;
  /** The memory held by partly received and unanswered commands, over all connections. */
  bufferedBytes: number;
}
