/**
 * Remembers the scripts that one client has sent, and chooses the variant of EVAL that runs each of
 * the client's scripts.
 *
 * Clients such as ioredis send a script once, and use EVALSHA from then on. But the replicated
 * script cache lacks a script if the server has refused or undone its EVAL, has evicted it, or has
 * run it only as a read. Outside a transaction, the client recovers from the resulting NOSCRIPT
 * error. Inside one it cannot, and Bull even ignores the error and loses its jobs. The connection
 * therefore sends a script's first EVALSHA in each transaction as an EVAL. It does so even if the
 * script is cached now, because the script could be evicted before the transaction executes.
 */
import type { MemoryAccount, MemoryBudget } from '@rsl/client/internal';
import { isRslError } from '@rsl/core';
import { Args } from '../args.ts';
import { BundleWriter } from '../bundle/bundle-writer.ts';
import { narrowToNextCommand, readArguments } from '../bundle/framing.ts';
import { Cursor } from '../encoding.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { bytesOfScript } from '../state/scripts/script-state.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { sha1HexLength, sha1OfArg } from '../state-commands/scripts.ts';
import { declaresNoWrites, shebangLengthMax } from '../state-commands/scripts/shebang.ts';
import { stateCommandById, stateCommandByName } from '../state-commands/state-commands.ts';
import type { ClientMemory } from './client-memory.ts';

/** Beyond this size, the oldest scripts are forgotten. */
const bytesMax = 512 * 1024;

/** The heap of an account, and of the `SharedSource` that has it. */
const sourceOverheadBytes = 1_024;

interface SharedSource {
  readonly key: string;
  readonly source: string;
  readonly account: MemoryAccount;
  holderCount: number;
}

/** Keeps and charges each source once for its user, because all workers send the same scripts. */
export class ScriptSources {
  readonly #budget: MemoryBudget;
  readonly #sources = new Map<string, SharedSource>();

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  /** Holds the source in the first of `args`. Returns undefined if there is no memory for it. */
  hold(user: string, sha: string, args: Args): SharedSource | undefined {
    const key = `${sha}${user}`;
    let shared = this.#sources.get(key);
    if (shared === undefined) {
      const account = this.#budget.open();
      account.logIn(user, /* connectionBytes */ 0);
      if (!tryReserve(() => account.reserve(sourceOverheadBytes + args.length(0)))) {
        account.close();
        return undefined;
      }
      shared = { key, source: args.text(0), account, holderCount: 0 };
      this.#sources.set(key, shared);
    }
    shared.holderCount += 1;
    return shared;
  }

  release(shared: SharedSource): void {
    shared.holderCount -= 1;
    if (shared.holderCount > 0) return;
    this.#sources.delete(shared.key);
    shared.account.close();
  }
}

interface SentScript {
  readonly shared: SharedSource;
  /** Whether the source has been sent to the log since it last ran as a read. */
  isLogged: boolean;
}

const commandNamed = (name: string): StateCommand => stateCommandByName.get(name) as StateCommand;
const withoutSha = ({ name }: StateCommand): StateCommand => commandNamed(name.replace('sha', ''));
const shaOf = (args: Args): string =>
  args.length(0) === sha1HexLength ? args.text(0).toLowerCase() : '';
const withSource = (source: string, args: Args): Args => Args.of([source, ...args.texts(1)]);

export class SentScripts {
  /** The size of the sources that `addSources` will add to the current transaction. */
  addedBytes = 0;
  readonly #machine: KeyValueMachine;
  readonly #memory: ClientMemory;
  readonly #sources: ScriptSources;
  readonly #client: { readonly user: string };
  /** The scripts by SHA-1 hash, oldest first. */
  readonly #scripts = new Map<string, SentScript>();
  #scriptBytes = 0;
  /** The hashes of the sources that the current transaction has, or that will be added to it. */
  readonly #queuedShas = new Set<string>();
  /**
   * The sources to add, by the index of their command in the transaction. They are copied only at
   * EXEC, because a client could otherwise make the server copy them for the price of a DISCARD.
   */
  readonly #addedSources = new Map<number, string>();

  constructor(
    machine: KeyValueMachine,
    memory: ClientMemory,
    sources: ScriptSources,
    client: { readonly user: string },
  ) {
    this.#sources = sources;
    this.#client = client;
    this.#machine = machine;
    this.#memory = memory;
  }

  get memoryBytes(): number {
    return this.addedBytes + bytesOfScript('') * (this.#scripts.size + this.#queuedShas.size);
  }

  /** Returns what to run for a scripting command outside a transaction. */
  resolve(sent: StateCommand, args: Args): [command: StateCommand, args: Args] {
    const command = this.#preferRead(sent, args);
    this.#note(command, args, /* isLogged */ command.kind === 'write');
    if (command.name !== 'evalsha') return [command, args];
    // Put a script that has run only as a read into the log, where EVALSHA would not find it.
    const sha = shaOf(args);
    const script = this.#scripts.get(sha);
    if (script === undefined || script.isLogged) return [command, args];
    script.isLogged = true;
    return [withoutSha(command), withSource(script.shared.source, args)];
  }

  /** Returns the command to queue at position `index` of the current transaction. */
  resolveQueued(sent: StateCommand, args: Args, index: number): StateCommand {
    if (sent.group !== 'scripting') return sent;
    const command = this.#preferRead(sent, args);
    const isBySha = command.name.startsWith('evalsha');
    const sha = isBySha ? shaOf(args) : this.#note(command, args, command.kind === 'write');
    if (sha === undefined || this.#queuedShas.has(sha)) return command;
    const { scripts } = this.#machine.keyspace;
    const source = this.#scripts.get(sha)?.shared.source ?? scripts.findUnlogged(sha);
    if (source === undefined) return command;
    this.#queuedShas.add(sha);
    if (!isBySha) return command;
    this.#addedSources.set(index, source);
    this.addedBytes += source.length;
    return command;
  }

  /** Returns the current transaction, `queued`, with the sources of its scripts. */
  addSources(queued: BundleWriter): BundleWriter {
    if (this.#addedSources.size === 0) return queued;
    const result = new BundleWriter(queued.version, queued.length + this.addedBytes);
    const [cursor, args] = [new Cursor().reset(queued.bytes, 1, queued.length), new Args()];
    for (let index = 0; index < queued.count; index++) {
      const command = stateCommandById[narrowToNextCommand(cursor)] as StateCommand;
      readArguments(cursor, args);
      cursor.end = queued.length;
      const source = this.#addedSources.get(index);
      if (source === undefined) result.add(command.id, args);
      else result.add(withoutSha(command).id, withSource(source, args));
    }
    return result;
  }

  /** Forgets all scripts. Must be called when the connection closes. */
  clear(): void {
    while (this.#scripts.size > 0) this.#forgetOldest();
  }

  endTransaction(): void {
    if (this.#queuedShas.size === 0) return;
    this.#queuedShas.clear();
    this.#addedSources.clear();
    this.addedBytes = 0;
  }

  /** Returns the read-only variant of `command` if its script has the flag `no-writes`. */
  #preferRead(command: StateCommand, args: Args): StateCommand {
    let source: string | undefined;
    if (command.name === 'eval') {
      const end = Math.min(args.end(0), args.start(0) + shebangLengthMax + 1);
      source = args.bytes.toString('latin1', args.start(0), end);
    } else if (command.name === 'evalsha') {
      const [sha, { scripts }] = [shaOf(args), this.#machine.keyspace];
      source =
        this.#scripts.get(sha)?.shared.source ?? scripts.find(sha) ?? scripts.findUnlogged(sha);
    }
    return declaresNoWrites(source ?? '') ? commandNamed(`${command.name}_ro`) : command;
  }

  /** Remembers the source of EVAL or EVAL_RO, and returns its hash. */
  #note(command: StateCommand, args: Args, isLogged: boolean): string | undefined {
    if (command.name === 'script' && args.is(0, 'FLUSH')) this.clear();
    const isEval = command.name === 'eval' || command.name === 'eval_ro';
    if (!isEval || args.length(0) > bytesMax) return undefined;
    const sha = sha1OfArg(args, 0);
    const known = this.#scripts.get(sha);
    if (known !== undefined) {
      known.isLogged = isLogged;
      return sha;
    }
    let shared: SharedSource | undefined;
    while ((shared = this.#sources.hold(this.#client.user, sha, args)) === undefined) {
      if (this.#scripts.size === 0) return sha;
      this.#forgetOldest();
    }
    this.#scripts.set(sha, { shared, isLogged });
    this.#scriptBytes += bytesOfScript(shared.source);
    const fits = (): boolean =>
      this.#scriptBytes <= bytesMax && tryReserve(() => this.#memory.reserve('connection'));
    while (this.#scripts.size > 0 && !fits()) this.#forgetOldest();
    return sha;
  }

  #forgetOldest(): void {
    const [sha, { shared }] = this.#scripts.entries().next().value as [string, SentScript];
    this.#scripts.delete(sha);
    this.#scriptBytes -= bytesOfScript(shared.source);
    this.#sources.release(shared);
  }
}

function tryReserve(reserve: () => void): boolean {
  try {
    reserve();
    return true;
  } catch (error) {
    if (isRslError(error, 'RSL_OVERLOADED')) return false;
    throw error;
  }
}
