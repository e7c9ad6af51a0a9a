/** The kinds of command that the server handles outside the state machine, and their contexts. */
import type { ReadLevel, Replica } from '@rsl/core';
import type { Users } from '@rsl/client';
import type { WorkShare } from '@rsl/core/internal';
import type { TlsControl } from '@rsl/transport-tcp';
import type { Args } from '../args.ts';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import type { Waiters } from '../blocking/waiters.ts';
import {
  type CommandSpec,
  roleOfStateCommand,
  type StateCommand,
} from '../state-commands/command.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { Broker, SubscriptionChange } from '../pubsub/broker.ts';
import type { Subscriber } from '../pubsub/subscriber.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ReplyWriter, RespVersion } from '../resp/reply-writer.ts';
import type { AccessLevel, Principal } from '../security/access-level.ts';
import type { RefusalLog } from '../security/refusal-log.ts';
import type { SnapshotTracker } from '../snapshots/snapshot-tracker.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { DiscoveringHosts } from '../connection/discovering-hosts.ts';
import type { TimeRefresher } from '../connection/time-refresher.ts';

interface ServerCommandSpec extends CommandSpec {
  /** The lowest role that may run the command, or a function if the role varies by subcommand. */
  readonly role: AccessLevel | ((args: Args) => AccessLevel);
}

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/** AUTH or HELLO. The connection parses no later command until it has checked the password. */
export interface LoginCommand extends ServerCommandSpec {
  readonly kind: 'login';
  /** Parses the arguments without side effects. Throws CommandError if they are invalid. */
  parse(context: ClientContext, args: Args): Login;
}

export interface Login {
  readonly credentials: Credentials | undefined;
  /** Finishes the command and writes exactly one reply. Not called if the credentials are wrong. */
  complete(this: void, reply: ReplyWriter): void;
}

/** A command that the connection answers immediately, bypassing the replicated log. */
export interface ConnectionCommand extends ServerCommandSpec {
  readonly kind: 'connection';
  /** Writes exactly one reply, or throws CommandError before writing anything. */
  run(context: ClientContext, args: Args, reply: ReplyWriter): void;
}

/** A transaction control command. It has no `run` method because `Connection` implements it. */
export interface TransactionCommand extends ServerCommandSpec {
  readonly kind: 'multi' | 'exec' | 'discard' | 'watch';
}

/** Subscribes or unsubscribes. The connection parses no later command until this one is done. */
export interface SubscriptionCommand extends ServerCommandSpec, SubscriptionChange {
  readonly kind: 'subscription';
}

/** RSL.SLOT: waits for the connection's earlier commands, then returns the last executed slot. */
export interface SlotCommand extends ServerCommandSpec {
  readonly kind: 'slot';
}

/** The result of an `AsyncCommand`: a function that writes exactly one reply. */
export type DeferredReply = (reply: ReplySink) => void;

/** A slow command. Later commands on the same connection wait for it. */
export interface AsyncCommand extends ServerCommandSpec {
  readonly kind: 'async';
  /** Rejects with CommandError or a library error. */
  run(server: ServerContext, args: Args, clientAddress: string): Promise<DeferredReply>;
}

export type RedisCommand =
  | StateCommand
  | ConnectionCommand
  | AsyncCommand
  | TransactionCommand
  | LoginCommand
  | SubscriptionCommand
  | SlotCommand;

export function requiredRoleOf(command: RedisCommand, args: Args): AccessLevel {
  if ('execute' in command) return roleOfStateCommand(command);
  return typeof command.role === 'function' ? command.role(args) : command.role;
}

export interface ClientContext {
  /** Whose turns the client takes: its user's or, without authentication, its own. */
  readonly party: unknown;
  readonly id: number;
  readonly address: string;
  /** The server's end of the connection. */
  readonly localAddress: string;
  readonly connectedAtMs: number;
  name: string;
  libraryName: string;
  libraryVersion: string;
  respVersion: RespVersion;
  /** The consistency of reads, set by READONLY, READWRITE and CLIENT RSL-READ. */
  readLevel: ReadLevel;
  readonly principal: Principal;
  readonly subscriber: Subscriber;
  /** The blocking command, such as BLPOP, that is waiting for an item, if any. */
  readonly blocked: BlockingCall | undefined;
  readonly server: ServerContext;
  /** Restores the state that the connection had when it was opened. */
  reset(): void;
  /** Closes the connection after all pending replies have been sent. */
  closeAfterReplies(): void;
}

export interface ServerContext {
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  /** Delivers pub/sub messages. */
  readonly broker: Broker;
  readonly snapshots: SnapshotTracker;
  /** Undefined if there is no `--users-file`. */
  readonly users: Users | undefined;
  /** Undefined without TLS. */
  readonly tls: TlsControl | undefined;
  /** Counts and logs the clients that the server refuses or disconnects. */
  readonly refusals: RefusalLog;
  readonly discoveringHosts: DiscoveringHosts;
  /** The blocking commands, such as BLPOP, that are waiting for an item. */
  readonly waiters: Waiters;
  readonly timeRefresher: TimeRefresher;
  /** Divides time, and the limits on pending commands, among all clients of the process. */
  readonly workShare: WorkShare;
  readonly limits: ClientLimits;
  readonly commands: readonly RedisCommand[];
  readonly startedAtMs: number;
  /** The address on which the server listens for Redis clients, as `host:port`. */
  readonly address: string;
  /** Turns a listen address, whose host may be a wildcard, into one that clients can use. */
  readonly advertise: (listenAddress: string) => string;
  /** The master names that SENTINEL MASTERS lists after the name of the group. */
  readonly sentinelNames: readonly string[];
  readonly counters: ServerCounters;
  readonly clients: Iterable<ClientContext>;
}

export interface ServerCounters {
  /** The number of open connections that count toward the server's connection limit. */
  connections: number;
  /** Totals since startup: connections accepted, connections rejected, and commands. */
  accepted: number;
  rejected: number;
  commands: number;
  /** Connections that the server closed for a protocol error, a stall or an exceeded limit. */
  closedByServer: number;
  /** The memory that all clients of the process hold, including session clients. */
  readonly bufferedBytes: number;
}
