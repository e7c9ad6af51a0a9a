/** The transaction of one connection: its watched keys, and the commands queued since MULTI. */
import type { Args } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import { findBundleExcess } from '../bundle/inspect-bundle.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { AsyncCommand, ConnectionCommand } from '../server-commands/command-types.ts';
import { CommandError, findSubcommandError, type StateCommand } from '../state-commands/command.ts';
import type { ClientMemory } from './client-memory.ts';
import { WatchedKeys } from './command-run.ts';
import { placeholderCommand, QueuedServerCommands } from './queued-server-commands.ts';
import type { SentScripts } from './sent-scripts.ts';

/** The size limit counts each command as its length plus this many bytes. */
const commandOverheadBytes = 8;

export class Transaction {
  watches = new WatchedKeys();
  /** True from MULTI until EXEC or DISCARD. */
  isOpen = false;
  serverCommands: QueuedServerCommands | undefined;
  /** Undefined unless the transaction is open and has not been aborted. */
  #queued: BundleWriter | undefined;
  readonly #limits: ClientLimits;
  readonly #memory: ClientMemory;
  readonly #sentScripts: SentScripts;

  constructor(limits: ClientLimits, memory: ClientMemory, sentScripts: SentScripts) {
    this.#limits = limits;
    this.#memory = memory;
    this.#sentScripts = sentScripts;
  }

  get memoryBytes(): number {
    const queuedBytes = (this.#queued?.capacity ?? 0) + (this.serverCommands?.memoryBytes ?? 0);
    return queuedBytes + this.watches.memoryBytes;
  }

  open(respVersion: RespVersion): void {
    this.isOpen = true;
    this.#queued = new BundleWriter(respVersion);
  }

  /** Counts keys that are about to be watched. Throws if they exceed a limit. */
  addWatches(keys: readonly string[]): void {
    this.watches.expect(keys);
    this.#checkSize(0);
    this.#memory.reserve('request');
  }

  /** Makes the next EXEC fail, because a client may have sent it without awaiting its WATCH. */
  failWatches(): void {
    this.watches = new WatchedKeys();
    this.watches.hasFailed = true;
  }

  /** Throws if the command cannot be queued. The caller must then `abort`. */
  add(command: StateCommand | AsyncCommand | ConnectionCommand, args: Args): void {
    const error = findSubcommandError(command, args);
    if (error !== undefined) throw new CommandError(error);
    const queued = this.#queued;
    if (queued === undefined) return;
    if (!('execute' in command)) {
      const commands = (this.serverCommands ??= new QueuedServerCommands());
      commands.add(command, args);
      return this.add(placeholderCommand, commands.placeholderArgs);
    }
    const { id } = this.#sentScripts.resolveQueued(command, args, queued.count);
    const bytes = queued.length + this.#sentScripts.addedBytes + commandLength(args);
    this.#checkSize(bytes + commandOverheadBytes);
    const argumentCount = this.watches.count + queued.argumentCount + args.count;
    const excess = findBundleExcess(queued.count + 2, argumentCount);
    if (excess !== undefined) throw new CommandError(`ERR ${excess}`);
    queued.add(id, args);
    this.#memory.reserve('request');
  }

  /** Drops the queued commands, and makes EXEC fail. Has no effect before MULTI. */
  abort(): void {
    this.#sentScripts.endTransaction();
    this.#queued = this.serverCommands = undefined;
  }

  /** Returns the commands to execute, or undefined if the transaction has been aborted. */
  encode(): BundleWriter | undefined {
    return this.#queued && this.#sentScripts.addSources(this.#queued);
  }

  end(): void {
    this.abort();
    this.isOpen = false;
    this.watches = new WatchedKeys();
  }

  #checkSize(commandBytes: number): void {
    const { commandBytesMax } = this.#limits;
    if (commandBytes + this.watches.bytes <= commandBytesMax) return;
    const limit = `${commandBytesMax} bytes, including its watched keys`;
    throw new CommandError(`ERR a transaction may have at most ${limit}`);
  }
}
