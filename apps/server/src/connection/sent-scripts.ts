/**
 * Remembers the scripts that one client has sent with EVAL.
 *
 * Clients such as ioredis send a script once, and use EVALSHA from then on. But the script cache
 * lacks a script if the server has refused or undone its EVAL, or has evicted it. Outside a
 * transaction, the client recovers from the resulting NOSCRIPT error. Inside one it cannot, and
 * Bull even ignores the error and loses its jobs. The connection therefore queues a script's first
 * EVALSHA in each transaction as an EVAL. It does so even if the script is cached now, because the
 * script could be evicted before the transaction executes.
 */
import { Args } from '../args.ts';
import type { BundleWriter } from '../bundle/bundle-writer.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { sha1OfArg } from '../state-commands/scripts.ts';
import { stateCommandByName } from '../state-commands/state-commands.ts';

/** Beyond either limit, the oldest scripts are forgotten. */
const [countMax, bytesMax] = [64, 512 * 1024];

interface SentScript {
  readonly source: string;
  /** The transactions that already contain the source. */
  readonly transactions: WeakSet<BundleWriter>;
}

export class SentScripts {
  memoryBytes = 0;
  /** The scripts by SHA-1 hash, oldest first. */
  readonly #scripts = new Map<string, SentScript>();

  /** Call this for each write. `queued` is the transaction that the command is for, if any. */
  note(command: StateCommand, args: Args, queued?: BundleWriter): void {
    if (command.group !== 'scripting') return;
    if (command.name === 'script' && args.is(0, 'FLUSH')) {
      this.#scripts.clear();
      this.memoryBytes = 0;
    }
    const isEval = command.name === 'eval' || command.name === 'eval_ro';
    if (!isEval || args.length(0) > bytesMax) return;
    const sha = sha1OfArg(args, 0);
    if (!this.#scripts.has(sha)) {
      this.#scripts.set(sha, { source: args.text(0), transactions: new WeakSet() });
      this.memoryBytes += args.length(0);
    }
    if (queued !== undefined) this.#scripts.get(sha)?.transactions.add(queued);
    for (const [oldest, { source }] of this.#scripts) {
      if (this.#scripts.size <= countMax && this.memoryBytes <= bytesMax) return;
      this.#scripts.delete(oldest);
      this.memoryBytes -= source.length;
    }
  }

  /** Returns what to add to the transaction `queued` for a command of the client. */
  resolve(command: StateCommand, args: Args, queued: BundleWriter): [id: number, args: Args] {
    this.note(command, args, queued);
    if (!command.name.startsWith('evalsha')) return [command.id, args];
    const script = this.#scripts.get(args.text(0).toLowerCase());
    if (script === undefined || script.transactions.has(queued)) return [command.id, args];
    script.transactions.add(queued);
    const { id } = stateCommandByName.get(command.name.replace('sha', '')) as StateCommand;
    return [id, Args.of([script.source, ...args.texts(1)])];
  }
}
