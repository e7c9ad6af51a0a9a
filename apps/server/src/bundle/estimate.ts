/**
 * Estimates the work and the memory that encoded commands need, before they execute. Work is
 * measured in *steps*; one step is about the cost of replying with one short list item.
 */
import { Args } from '../args.ts';
import { type Cursor, MalformedError } from '../encoding.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { memoryModel } from '../state/memory-model.ts';
import { type Work, workLimits } from '../state/work.ts';
import { growthBytesMaxOf, matchesArity, type StateCommand } from '../state-commands/command.ts';
import { setStringCommand } from '../state-commands/set-string.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { narrowToNextCommand, readArguments } from './framing.ts';

const hasFlagById = (flag: string): readonly boolean[] =>
  stateCommandById.map((command) => command?.flags.includes(flag) === true);

/** Whether each command may increase memory use (Redis's `denyoom` flag), by command ID. */
const canGrowById = hasFlagById('denyoom');
/** Redis calls these fast, but their work can be far greater than the size of their arguments. */
const slowCommandNames = ['mget', 'hmget', 'zmscore', 'zcount', 'zlexcount', 'bitfield_ro'];
/** Whether each command has Redis's `fast` flag and is really fast, by command ID. */
export const isFastCommandById = hasFlagById('fast').map(
  (isFast, id) => isFast && !slowCommandNames.includes(stateCommandById[id]?.name ?? ''),
);

const scratchArgs = new Args();

/**
 * False if the command is known to take zero steps, so that its estimate can be skipped. Plain
 * `SET key value` is such a command: SET takes steps only for its GET option.
 */
export const needsWorkEstimate = (command: StateCommand, args: Args): boolean =>
  command.estimate !== 'argument-size-only' && (command !== setStringCommand || args.count > 2);

/** An upper bound on the overhead of one item. Must be at least `memoryModel.setMemberBytes`. */
const itemBytesMax = 256;
/** The most overhead that one argument can add: a new key, a new collection and a new item. */
const argumentBytesMax = memoryModel.keyBytes + memoryModel.collectionBytes + itemBytesMax;

/** True if storing `args` cannot push the keyspace over its memory limit, whatever the command. */
export function isFarFromMemoryLimit({ memoryLimits, totalBytes }: Keyspace, args: Args): boolean {
  const textBytes = args.count === 0 ? 0 : args.end(args.count - 1) - args.start(0);
  const textWithOverheadBytesMax = 2 * textBytes;
  const growthBytesMax = args.count * argumentBytesMax + textWithOverheadBytesMax;
  return totalBytes + growthBytesMax <= memoryLimits.bytesMax;
}

/** Adds the command's estimated cost to `work`. `args` must match the command's arity. */
export function estimateCommand(
  command: StateCommand,
  keyspace: Keyspace,
  args: Args,
  work: Work,
): void {
  if (canGrowById[command.id] === true) work.growthBytes += growthBytesMaxOf(command, args);
  if (command.estimate !== 'argument-size-only') command.estimate(keyspace, args, work);
}

/** Throwing an error takes microseconds, and each estimate of a failing command throws it again. */
const stepsPerFailure = 250;

/**
 * Like `estimateCommand`, but also charges for a failure. A transaction needs that, because it may
 * have far more commands than a bundle without one.
 */
export function estimateQueuedCommand(
  command: StateCommand,
  keyspace: Keyspace,
  args: Args,
  work: Work,
): void {
  const { failureCount } = work;
  estimateCommand(command, keyspace, args, work);
  if (work.failureCount === failureCount) return;
  work.itemSteps += stepsPerFailure;
  work.estimationSteps += stepsPerFailure;
}

/**
 * Estimates the next `count` commands in the current state, without moving the cursor. Stops once
 * the estimate exceeds the limit for a transaction.
 */
export function estimateNextCommands(
  cursor: Cursor,
  count: number,
  keyspace: Keyspace,
  work: Work,
): void {
  const { end: outerEnd, offset: start } = cursor;
  for (let i = 0; i < count && cursor.offset < outerEnd; i++) {
    if (work.steps > workLimits.stepsMax) break;
    let end = outerEnd;
    try {
      const command = stateCommandById[narrowToNextCommand(cursor)];
      end = cursor.end;
      readArguments(cursor, scratchArgs);
      const isInGroupVersion = command !== undefined && command.version <= keyspace.groupVersion;
      const countWithName = scratchArgs.count + 1;
      if (isInGroupVersion && matchesArity(command, countWithName))
        estimateQueuedCommand(command, keyspace, scratchArgs, work);
    } catch (error) {
      // A malformed command costs nothing. It gets its error when it executes.
      if (!(error instanceof MalformedError)) throw error;
    }
    cursor.offset = end;
    cursor.end = outerEnd;
  }
  cursor.offset = start;
}
