/** Command metadata, and the interface of commands that run in the state machine. */
import type { Role } from '@rsl/core';
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { memoryModel, withSlack } from '../state/memory-model.ts';
import type { Work } from '../state/work.ts';

/** Key positions, as in Redis: −1 is the last argument, and 0 0 0 means no keys. */
export type KeyPositions = readonly [first: number, last: number, step: number];

export interface CommandSpec {
  /** Lower case. */
  readonly name: string;
  /** The number of arguments, including the name. −n means at least n. */
  readonly arity: number;
  /** By lower-case name. Lets a wrong subcommand abort a transaction before it executes. */
  readonly subcommandArities?: Readonly<Record<string, number>>;
  readonly keys: KeyPositions;
  /**
   * As reported by COMMAND INFO. A command that can grow the keyspace needs `denyoom`, which makes
   * it fail when memory is full. A `fast` command visits no more items than it has arguments.
   */
  readonly flags: readonly string[];
  /** The Redis command category, such as `string` or `hash`. */
  readonly group: string;
  readonly summary: string;
  /** How the command differs from that of Redis 7.0, for the compatibility page. */
  readonly difference?: string;
}

/**
 * - `write` goes through the log.
 * - `timed-read` changes nothing, but goes through the log to get the leader's current time.
 * - `read` is served from this replica's state.
 * - `pure` needs no state, but may be part of a transaction.
 */
export interface StateCommand extends CommandSpec {
  readonly kind: 'write' | 'timed-read' | 'read' | 'pure';
  /** Identifies the command in the log (1 to 255). Never change or reuse an ID. */
  readonly id: number;
  /** The application version that introduced the command. A group at a lower version refuses it. */
  readonly version: number;
  /** Set if the command needs a different role than others of its kind. */
  readonly role?: Role;
  /**
   * Adds to `work` what `execute` would cost in the current state: the items that it visits, the
   * stored strings that it returns, and any growth that its arguments do not contain. Must be
   * cheap, change nothing and never throw. `arguments` states that none of these apply.
   */
  readonly estimate: 'arguments' | ((keyspace: Keyspace, args: Args, work: Work) => void);
  /**
   * Writes exactly one reply, or throws CommandError before replying or changing anything. Must be
   * deterministic, using only the keyspace and `args`. `args` excludes the command name.
   */
  execute(keyspace: Keyspace, args: Args, reply: ReplySink): void;
  /** Set if a connection waits and retries when `execute` replies null. Throws CommandError. */
  readonly parseBlocking?: (args: Args) => BlockingRequest;
}

/** What a blocking command waits for. */
export interface BlockingRequest {
  readonly keys: readonly string[];
  /** The most items that the command pops. */
  readonly count: number;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /** The number of items in a key's value, or 0 if the command cannot pop from that type. */
  countItems(value: unknown): number;
}

const rolesByKind: Readonly<Record<StateCommand['kind'], Role>> = {
  write: 'read-write',
  'timed-read': 'read-only',
  read: 'read-only',
  pure: 'read-only',
};

/** Returns the lowest role that may run the command. */
export const roleOfStateCommand = ({ kind, role }: StateCommand): Role => role ?? rolesByKind[kind];

/** `count` includes the command name. */
export function matchesArity({ arity }: Pick<CommandSpec, 'arity'>, count: number): boolean {
  return arity < 0 ? count >= -arity : count === arity;
}

/** Assumes that every key is new, and that every other argument is stored. */
export function growthBytesMaxOf({ group, keys }: StateCommand, args: Args): number {
  const { collectionBytes, keyBytes, setMemberBytes } = memoryModel;
  const keyCount = keys[1] < 0 ? Math.ceil(args.count / keys[2]) : keys[1] - keys[0] + 1;
  // 20 more bytes cover a counter, which can be longer than its arguments.
  const textBytes = withSlack(args.end(args.count - 1) - args.start(0) + 20);
  if (group === 'string') return keyCount * keyBytes + textBytes;
  return keyCount * (keyBytes + collectionBytes) + (args.count - 1) * setMemberBytes + textBytes;
}

/** Returns the error for an unknown subcommand, or for a wrong number of arguments to it. */
export function findSubcommandError(command: CommandSpec, args: Args): string | undefined {
  const { name, subcommandArities } = command;
  if (subcommandArities === undefined) return undefined;
  const given = args.text(0).slice(0, 128);
  const subcommand = given.toLowerCase();
  const arity = subcommandArities[subcommand];
  if (typeof arity !== 'number') {
    return `ERR unknown subcommand '${given}'. Try ${name.toUpperCase()} HELP.`;
  }
  if (matchesArity({ arity }, args.count + 1)) return undefined;
  return formatWrongArity(`${name}|${subcommand}`);
}

/** Thrown to reject a command before it has any effect. The message is sent as the error reply. */
export class CommandError extends Error {
  override readonly name = 'CommandError';

  /** Has no stack trace, which would cost more than most commands do. */
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}
