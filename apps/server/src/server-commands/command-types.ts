import type { ReadLevel, Replica } from '@rsl/core';
import type { Args } from '../args.ts';
import type { CommandSpec, StateCommand } from '../state-commands/command.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ReplyWriter, RespVersion } from '../resp/reply-writer.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import type { ClientLimits } from '../client-limits.ts';

/** A command that is answered by the connection itself. */
export interface ConnectionCommand extends CommandSpec {
  readonly kind: 'connection';
  /** Gives one reply, or throws a Refusal before it has replied. */
  run(context: ClientContext, args: Args, reply: ReplyWriter): void;
}

/** A command that begins, ends or guards a transaction: see Connection. */
export interface TransactionCommand extends CommandSpec {
  readonly kind: 'multi' | 'exec' | 'discard' | 'watch';
}

/** The one command whose answer is only known in its turn: see Pipeline. */
export interface SlotCommand extends CommandSpec {
  readonly kind: 'slot';
}

/** Writes one reply. */
export type DeferredReply = (reply: ReplySink) => void;

/** A command whose answer takes its time, and that later ones of its connection wait for. */
export interface AsyncCommand extends CommandSpec {
  readonly kind: 'async';
  /** Rejects with a Refusal, or an error of the library. */
  run(server: ServerContext, args: Args): Promise<DeferredReply>;
}

export type RedisCommand =
  | StateCommand
  | ConnectionCommand
  | AsyncCommand
  | TransactionCommand
  | SlotCommand;

/** What a connection command may see and change of its client. */
export interface ClientContext {
  readonly id: number;
  readonly address: string;
  readonly connectedAtMs: number;
  name: string;
  libraryName: string;
  libraryVersion: string;
  respVersion: RespVersion;
  /** What reads have to reflect: READONLY, READWRITE and CLIENT RSL-READ change it. */
  readLevel: ReadLevel;
  readonly server: ServerContext;
  /** Closes the connection once everything before has been answered. */
  closeAfterReplies(): void;
}

/** What a connection command may see of the server. */
export interface ServerContext {
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  /** Undefined: it keeps none. */
  readonly snapshots: SnapshotAdmin | undefined;
  /** Undefined: they cannot be changed. */
  readonly members: MembersAdmin | undefined;
  readonly limits: ClientLimits;
  readonly commands: readonly RedisCommand[];
  readonly startedAtMs: number;
  /** Where clients connect, as `host:port`. */
  readonly address: string;
  readonly counters: ServerCounters;
  readonly clients: Iterable<ClientContext>;
}

export interface ServerCounters {
  connections: number;
  accepted: number;
  rejected: number;
  commands: number;
  /** Connections closed because of what they sent, did not read, or took up. */
  closed: number;
  bufferedBytes: number;
}
