/** Executes the commands that one script calls, and enforces the script's limits and flags. */
import { CallArgs, decodeCommand, LuaReplyWriter, ScriptAbort } from '../../lua/engine-codec.ts';
import { type ScriptHost, stepsLeftMax } from '../../lua/lua-engine.ts';
import { outOfMemory, undoLogFull } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { scriptWorkLimits } from '../../state/scripts/script-meter.ts';
import { Work } from '../../state/work.ts';
import {
  checkTimeIsCurrent,
  CommandError,
  growthBytesMaxOf,
  LimitError,
  matchesArity,
  type StateCommand,
} from '../command.ts';
import { hasBlockOption } from '../streams/blocking.ts';

/** Looks up a command that clients may send, by its name in lower or in upper case. */
export type FindCommand = (name: string) => StateCommand | undefined;

/**
 * The fixed cost of each call, argument, new key and error, in steps (the unit of a script's work
 * limit). These costs include the undo, and are added to each command's own estimate.
 */
const costs = { call: 14, argument: 5, newKey: 20, error: 60 } as const;
/**
 * The steps of a write beyond `bulkSteps` count `bulkFactor` times, because changing many items and
 * undoing those changes is slower than the estimates assume. Items of lists are fast enough.
 */
const [bulkSteps, bulkFactor] = [100, 3];
/** New keys beyond `manyKeys` cost more, because garbage collection then dominates the time. */
const [manyKeys, manyKeysFactor] = [20_000, 20];
/** Commands whose work has a fixed bound, but a high one. Their estimates omit that work. */
const extraStepsByName = new Map(Object.entries({ append: 20, hdel: 50, zrank: 40, zrevrank: 40 }));
/** The commands for sorted sets parse and compare their arguments, which may be long. */
const sortedSetBytesPerStep = 8;

/** All scripts share these two objects. That is safe because scripts cannot be nested. */
const args = new CallArgs();
const work = new Work();

export class ScriptCalls implements ScriptHost {
  /** Set if a LimitError, or a bug in a command, has stopped the script. */
  exception: unknown;
  stepsLeft = 0;
  /** The steps that have been added to the script's allowance since it began. */
  earnedSteps = 0;
  readonly #reply = new LuaReplyWriter();
  readonly #keyspace: Keyspace;
  readonly #findCommand: FindCommand;
  readonly #scriptFlags: readonly string[];
  #hasWritten = false;
  #newKeyCount = 0;
  readonly #keyCountAtStart: number;

  constructor(keyspace: Keyspace, findCommand: FindCommand, flags: readonly string[]) {
    this.#keyspace = keyspace;
    this.#keyCountAtStart = keyspace.size;
    this.#findCommand = findCommand;
    this.#scriptFlags = flags;
  }

  setRespVersion(version: 2 | 3): void {
    this.#reply.version = version;
  }

  call(memory: Buffer, start: number, end: number): LuaReplyWriter {
    const reply = this.#reply;
    const name = decodeCommand(memory, start, end, args);
    reply.truncate(0);
    try {
      const command = this.#requireCommand(name);
      checkTimeIsCurrent(command, this.#keyspace);
      this.#chargeWork(command, end - start);
      this.#checkMemory();
      this.#hasWritten ||= command.flags.includes('write');
      const keysBefore = this.#keyspace.size;
      command.execute(this.#keyspace, args, reply);
      const newKeys = this.#keyspace.size - keysBefore;
      if (newKeys > 0) this.#chargeNewKeys(newKeys);
      else if (newKeys < 0) this.#earnSteps();
    } catch (error) {
      if (error instanceof ScriptAbort) throw error;
      if (!(error instanceof CommandError) || error instanceof LimitError) {
        this.exception = error;
        throw new ScriptAbort('fault');
      }
      this.#spend(costs.error + args.count);
      reply.truncate(0);
      reply.error(error.message);
    }
    return reply;
  }

  #spend(steps: number): void {
    this.stepsLeft -= steps;
    if (this.stepsLeft < 0) throw new ScriptAbort('work');
  }

  #requireCommand(name: string | undefined): StateCommand {
    if (name === undefined)
      throw new CommandError('ERR Please specify at least one argument for this redis lib call');
    const command = this.#findCommand(name) ?? this.#findCommand(name.toLowerCase());
    // Treat a command that is newer than the group's version as unknown. A replica with older code
    // lacks the command, and all replicas must give the same reply.
    if (command === undefined || command.version > this.#keyspace.groupVersion) {
      throw new CommandError('ERR Unknown Redis command called from script');
    }
    const countWithName = args.count + 1;
    if (!matchesArity(command, countWithName)) {
      throw new CommandError('ERR Wrong number of args calling Redis command from script');
    }
    // Refuse admin commands even for an admin, because the log does not record the caller's role.
    if (
      command.flags.includes('noscript') ||
      command.group === 'scripting' ||
      command.role === 'admin'
    ) {
      throw new CommandError('ERR This Redis command is not allowed from script');
    }
    if (command.kind === 'write' && this.#scriptFlags.includes('no-writes')) {
      throw new CommandError('ERR Write commands are not allowed from read-only scripts.');
    }
    if (command.group === 'stream' && hasBlockOption(command.name, args))
      throw new CommandError(`ERR ${name} command is not allowed with BLOCK option from scripts`);
    return command;
  }

  /** Leaves the command's estimate in `work`. */
  #chargeWork(command: StateCommand, requestBytes: number): void {
    const { estimate, flags, group, kind, name } = command;
    if (group === 'sorted-set') this.#spend(requestBytes / sortedSetBytesPerStep);
    work.reset(estimate === 'argument-size-only' ? 0 : Math.max(0, Math.floor(this.stepsLeft)));
    if (flags.includes('denyoom')) work.growthBytes = growthBytesMaxOf(command, args);
    if (estimate !== 'argument-size-only') estimate(this.#keyspace, args, work);
    const steps = args.count * costs.argument + work.steps;
    const isBulk = steps > bulkSteps && kind === 'write' && group !== 'list';
    const callSteps = costs.call + (extraStepsByName.get(name) ?? 0);
    this.#spend(callSteps + (isBulk ? bulkSteps + bulkFactor * (steps - bulkSteps) : steps));
  }

  #chargeNewKeys(count: number): void {
    this.#newKeyCount += count;
    const factor = this.#newKeyCount > manyKeys ? manyKeysFactor : 1;
    this.#spend(count * costs.newKey * factor);
  }

  /** Keys that the script has created itself earn nothing. */
  #earnSteps(): void {
    const { earnedStepsPerKey } = scriptWorkLimits;
    const { scripts, size } = this.#keyspace;
    const dueSteps = (this.#keyCountAtStart - size) * earnedStepsPerKey - this.earnedSteps;
    const steps = Math.min(dueSteps, Math.floor(stepsLeftMax - this.stepsLeft));
    const earned = steps > 0 ? scripts.allowance.earn(steps) : 0;
    this.earnedSteps += earned;
    this.stepsLeft += earned;
  }

  #checkMemory(): void {
    const keyspace = this.#keyspace;
    if (keyspace.isUndoLogFull) throw new LimitError(undoLogFull, 'memory');
    const growthBytes = work.growthBytes + work.drainingGrowthBytes;
    if (growthBytes === 0) return;
    const { memoryLimits, totalBytes } = keyspace;
    // As in Redis, a script or transaction that has begun to write may exceed `bytesMax`.
    const mayOvershoot =
      this.#hasWritten || keyspace.hasUncommittedChanges || this.#scriptFlags.includes('allow-oom');
    const isFull = work.growthBytes > 0 && totalBytes > memoryLimits.bytesMax && !mayOvershoot;
    if (isFull || totalBytes + growthBytes > memoryLimits.hardLimitBytes)
      throw new LimitError(outOfMemory, 'memory');
  }
}
