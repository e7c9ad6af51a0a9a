/** Executes the commands that one script calls, and enforces the script's limits and flags. */
import { Args } from '../../args.ts';
import { decodeCommand, LuaReplyWriter, ScriptAbort } from '../../lua/engine-codec.ts';
import { LuaEngine, type ScriptHost } from '../../lua/lua-engine.ts';
import { outOfMemory, undoLogFull } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { Work } from '../../state/work.ts';
import { CommandError, growthBytesMaxOf, LimitError, matchesArity, type StateCommand } from '../command.ts';

/** Looks up a command that clients may send, by its lower-case name. */
export type FindCommand = (name: string) => StateCommand | undefined;

/**
 * The fixed cost of each call, argument and error, in steps (the unit of a script's work limit).
 * These costs are added to each command's own estimate.
 */
const costs = { call: 14, argument: 5, error: 60 } as const;

/** All scripts share these two objects. That is safe because scripts cannot be nested. */
const args = new Args();
const work = new Work();

export class ScriptCalls implements ScriptHost {
  /** The latest error reply of a command. */
  lastError: string | undefined;
  /** Set if a LimitError, or a bug in a command, has stopped the script. */
  exception: unknown;
  readonly #reply = new LuaReplyWriter();
  readonly #keyspace: Keyspace;
  readonly #findCommand: FindCommand;
  readonly #scriptFlags: readonly string[];
  #hasWritten = false;

  constructor(keyspace: Keyspace, findCommand: FindCommand, flags: readonly string[]) {
    this.#keyspace = keyspace;
    this.#findCommand = findCommand;
    this.#scriptFlags = flags;
  }

  setRespVersion(version: 2 | 3): void {
    this.#reply.version = version;
  }

  call(memory: Buffer, start: number, end: number): LuaReplyWriter {
    const reply = this.#reply;
    const name = decodeCommand(memory, start, end, args);
    LuaEngine.shared.spend(costs.call + args.count * costs.argument);
    reply.truncate(0);
    try {
      const command = this.#requireCommand(name);
      this.#checkWorkAndMemory(command);
      this.#hasWritten ||= command.flags.includes('write');
      command.execute(this.#keyspace, args, reply);
    } catch (error) {
      if (error instanceof ScriptAbort) throw error;
      if (!(error instanceof CommandError) || error instanceof LimitError) {
        this.exception = error;
        throw new ScriptAbort('fault');
      }
      LuaEngine.shared.spend(costs.error);
      this.lastError = error.message;
      reply.truncate(0);
      reply.error(error.message);
    }
    return reply;
  }

  #requireCommand(name: string | undefined): StateCommand {
    if (name === undefined)
      throw new CommandError('ERR Please specify at least one argument for this redis lib call');
    const command = this.#findCommand(name.toLowerCase());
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
    return command;
  }

  #checkWorkAndMemory(command: StateCommand): void {
    const engine = LuaEngine.shared;
    const keyspace = this.#keyspace;
    if (keyspace.isUndoLogFull) throw new LimitError(undoLogFull, 'memory');
    const { estimate } = command;
    work.reset(estimate === 'argument-size-only' ? 0 : engine.stepsLeft);
    if (command.flags.includes('denyoom')) work.growthBytes = growthBytesMaxOf(command, args);
    if (estimate !== 'argument-size-only') {
      estimate(keyspace, args, work);
      engine.spend(work.steps);
    }
    if (work.growthBytes === 0) return;
    const { memoryLimits, usedBytes } = keyspace;
    // As in Redis, a script or transaction that has begun to write may exceed `bytesMax`.
    const mayOvershoot =
      this.#hasWritten || keyspace.hasUncommittedChanges || this.#scriptFlags.includes('allow-oom');
    const isFull = usedBytes > memoryLimits.bytesMax && !mayOvershoot;
    if (isFull || usedBytes + work.growthBytes > memoryLimits.hardLimitBytes)
      throw new LimitError(outOfMemory, 'memory');
  }
}
