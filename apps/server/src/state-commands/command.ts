/** Command metadata, and the interface of commands that run in the state machine. */
import type { Role } from '@rsl/core';
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { memoryModel, withHeapOverhead } from '../state/memory-model.ts';
import type { BlockingRequest } from '../state/waiter-registry.ts';
import type { Refusal, Work } from '../state/work.ts';

/** Key positions, as in Redis: −1 is the last argument, and 0 0 0 means no keys. */
export type KeyPositions = readonly [first: number, last: number, step: number];

export interface CommandSpec {
  /** Lower case. */
  readonly name: string;
  /** The number of arguments, including the name. −n means at least n. */
  readonly arity: number;
  /**
   * The arity of each subcommand, by lower-case name. It lets an invalid call be rejected when it
   * is queued in a transaction, before EXEC.
   */
  readonly subcommandArities?: Readonly<Record<string, number>>;
  readonly keys: KeyPositions;
  /**
   * The flags that COMMAND INFO reports. Some also affect execution, in particular:
   * - `denyoom`: the command fails when memory is full. Set it if the command can grow the
   *   keyspace.
   * - `fast`: the command is assumed to be cheap. It must visit at most one item per argument.
   */
  readonly flags: readonly string[];
  /** The Redis command category, such as `string` or `hash`. */
  readonly group: string;
  readonly summary: string;
  /** How the command differs from that of Redis 7.0, for the compatibility page. */
  readonly differenceFromRedis?: string;
}

/**
 * A command that runs in the state machine. Its `kind` is one of:
 * - `write`: goes through the log.
 * - `read`: is served from this replica's state.
 * - `timed-read`: a read that needs the current time, which only a new slot provides.
 * - `read-script`: a script that is served like a read. If it is in the log, as part of a
 *   transaction with writes, it changes the script cache and the scripts' budget like any script.
 * - `pure`: needs no state, but may be part of a transaction.
 */
export interface StateCommand extends CommandSpec {
  readonly kind: 'write' | 'read' | 'timed-read' | 'read-script' | 'pure';
  /** Identifies the command in the log (1 to 255). Never change or reuse an ID. */
  readonly id: number;
  /**
   * The application version that introduced the command. The command is refused until the group
   * runs at least this version.
   */
  readonly version: number;
  /** The role required to run the command, if it differs from the default for `kind`. */
  readonly role?: Role;
  /**
   * Adds the cost of running `execute` in the current state to `work`. The cost includes the items
   * visited, the stored strings returned, and any memory growth beyond the size of the arguments.
   * Must be cheap, change nothing and never throw. `'argument-size-only'` means that the command
   * costs nothing beyond its arguments.
   */
  readonly estimate: 'argument-size-only' | ((keyspace: Keyspace, args: Args, work: Work) => void);
  /**
   * Writes exactly one reply, or throws CommandError before replying or changing anything. Must be
   * deterministic, using only the keyspace and `args`. `args` excludes the command name.
   */
  execute(keyspace: Keyspace, args: Args, reply: ReplySink): void;
  /**
   * Returns what a blocking command waits for, or throws CommandError. Returns undefined if these
   * arguments do not make the command wait. `execute` itself never waits.
   */
  readonly parseBlocking?: (args: Args) => BlockingRequest | undefined;
}

/**
 * The fields that most commands of `group` share, for each common set of flags. The first argument
 * is the only key. A command that a later application version adds must set its own `version`.
 */
export function defaultsOf(group: string) {
  const withFlags = (kind: 'read' | 'write', ...flags: string[]) =>
    ({ kind, flags, group, keys: [1, 1, 1], version: 1 }) as const;
  return {
    read: withFlags('read', 'readonly'),
    fastRead: withFlags('read', 'readonly', 'fast'),
    write: withFlags('write', 'write'),
    fastWrite: withFlags('write', 'write', 'fast'),
    growingWrite: withFlags('write', 'write', 'denyoom'),
    fastGrowingWrite: withFlags('write', 'write', 'denyoom', 'fast'),
  };
}

const rolesByKind: Readonly<Record<StateCommand['kind'], Role>> = {
  write: 'read-write',
  'timed-read': 'read-only',
  'read-script': 'read-only',
  read: 'read-only',
  pure: 'read-only',
};

/** Returns the lowest role that may run the command. */
export const roleOfStateCommand = ({ kind, role }: StateCommand): Role => role ?? rolesByKind[kind];

/** Throws LimitError if the command needs the current time, but is in a read that lacks it. */
export function checkTimeIsCurrent(
  { kind, name }: Pick<StateCommand, 'kind' | 'name'>,
  { scripts }: Pick<Keyspace, 'scripts'>,
): void {
  if (kind !== 'timed-read' || scripts.unloggedRead?.tryUseTime() !== false) return;
  throw new LimitError(
    `ERR '${name}' needs the current time, which a query does not have; propose it instead`,
  );
}

/** Whether `count` arguments, including the command name, are valid for the command. */
export function matchesArity({ arity }: Pick<CommandSpec, 'arity'>, count: number): boolean {
  return arity < 0 ? count >= -arity : count === arity;
}

/** Estimates memory growth, assuming that all keys are new and all non-key arguments are stored. */
export function growthBytesMaxOf({ group, keys }: StateCommand, args: Args): number {
  const { collectionBytes, keyBytes, setMemberBytes } = memoryModel;
  const first = keys[0];
  const last = keys[1];
  const step = keys[2];
  const keyCount = last < 0 ? Math.ceil(args.count / step) : last - first + 1;
  // Add 20 bytes for a 64-bit number in decimal: `INCR key` stores one that is not in `args`.
  const textBytes = withHeapOverhead(args.end(args.count - 1) - args.start(0) + 20);
  if (group === 'string') return keyCount * keyBytes + textBytes;
  // Use `setMemberBytes` for all collection types, because none needs more per argument.
  return keyCount * (keyBytes + collectionBytes) + (args.count - 1) * setMemberBytes + textBytes;
}

/** Returns the error for an unknown subcommand, or for a wrong number of arguments to it. */
export function findSubcommandError(
  command: Pick<CommandSpec, 'name' | 'subcommandArities'>,
  args: Args,
): string | undefined {
  const { name, subcommandArities } = command;
  if (subcommandArities === undefined || args.count === 0) return undefined;
  const quotedLengthMax = 128;
  const given = args.text(0).slice(0, quotedLengthMax);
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
  override readonly name: string = 'CommandError';

  /** Captures no stack trace, because doing so takes longer than most commands. */
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/**
 * Thrown when work exceeds a limit of this server. Unlike after other errors, a script or
 * transaction does not continue: it is undone and fails as a whole.
 */
export class LimitError extends CommandError {
  override readonly name = 'LimitError';
  /** The counter of refusals that includes this error, if any. */
  readonly refusal: Refusal | undefined;

  constructor(message: string, refusal?: Refusal) {
    super(message);
    this.refusal = refusal;
  }
}
