/** Runs commands directly on the state machine, one at a time, with a manual clock. */
import { Readable } from 'node:stream';
import { Args } from '../src/args.ts';
import { BundleWriter } from '../src/bundle/bundle-writer.ts';
import { allCommands } from '../src/server-commands/command-table.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import type { RespVersion } from '../src/resp/reply-writer.ts';
import type { StateCommand } from '../src/state-commands/command.ts';
import { stateCommandById } from '../src/state-commands/state-commands.ts';
import { FakeReplica } from './fake-replica.ts';
import { RespReader, type RespValue } from './resp-reader.ts';

export class Database {
  readonly machine: KeyValueMachine;
  readonly replica: FakeReplica;

  constructor(capacityBytes = Infinity) {
    this.machine = new KeyValueMachine(64 * 1024 * 1024, { bytesMax: 2 ** 30, capacityBytes });
    this.replica = new FakeReplica(this.machine);
  }

  /** After a valid bundle, a machine no longer takes a malformed one for foreign data. */
  static inUse(): Database {
    const database = new Database();
    database.runBundle('GET a');
    return database;
  }

  /** Returns a database that has loaded a snapshot of this one. */
  async copy(capacityBytes = Infinity): Promise<Database> {
    const copy = new Database(capacityBytes);
    await copy.machine.load(Readable.from(this.machine.save(1)));
    copy.replica.timeMs = this.replica.timeMs;
    copy.replica.memoryBytesMax = this.replica.memoryBytesMax;
    return copy;
  }

  /** Executes a bundle as `bundleOf` encodes it, and returns the decoded replies. */
  runBundle(...commands: readonly (string | readonly string[])[]): RespValue[] {
    const reader = new RespReader();
    reader.push(this.replica.executeNow(bundleOf(...commands)));
    const replies: RespValue[] = [];
    while (reader.hasUnreadBytes) replies.push(reader.next() as RespValue);
    return replies;
  }

  /** Executes a state command and returns its decoded RESP2 reply. */
  run(...words: readonly (string | number)[]): RespValue | undefined {
    return this.#run(2, words);
  }

  runResp3(...words: readonly (string | number)[]): RespValue | undefined {
    return this.#run(3, words);
  }

  advanceTime(byMs: number): void {
    this.replica.advanceTime(byMs);
  }

  #run(version: RespVersion, words: readonly (string | number)[]): RespValue | undefined {
    const bundle = new BundleWriter(version, 0);
    bundle.add(...parseStateCommand(words));
    const reader = new RespReader();
    reader.push(this.replica.executeNow(bundle.bytes));
    const value = reader.next();
    if (reader.hasUnreadBytes) throw new Error(`${words.join(' ')} produced more than one reply`);
    return value;
  }
}

/** Encodes a bundle. An array of commands in place of a command is a transaction. */
export function bundleOf(...commands: readonly (string | readonly string[])[]): Buffer {
  const bundle = new BundleWriter(2, 0);
  for (const command of commands) {
    const target = typeof command === 'string' ? bundle : new BundleWriter(2, 0);
    for (const line of [command].flat()) target.add(...parseStateCommand(line.split(' ')));
    if (target !== bundle) bundle.addExec([['watched', 0]], target);
  }
  return bundle.bytes;
}

export const findCommand = (name: string) =>
  allCommands.all.find((command) => command.name === name.toLowerCase());

/** Returns a state command, so that a test can replace its version or its behavior. */
export const stateCommandNamed = (name: string): StateCommand =>
  stateCommandById[parseStateCommand([name])[0]] as StateCommand;

/** Returns the ID and arguments of a state command, as `BundleWriter.add` takes them. */
export function parseStateCommand(words: readonly (string | number)[]): [id: number, args: Args] {
  const [name = '', ...rest] = words.map(String);
  const command = findCommand(name);
  if (command === undefined || !('id' in command)) {
    throw new Error(`${name} is not a state command`);
  }
  return [command.id, Args.of(rest)];
}
