/**
 * The commands of a transaction that the server answers itself, such as INFO and CLIENT SETNAME.
 * The state machine cannot run them, because their replies differ between replicas. The transaction
 * therefore has a *placeholder* for each: an ECHO of a random text. After the transaction has
 * executed, the commands run in order, and their replies replace those of the placeholders.
 */
import { randomUUID } from 'node:crypto';
import { Args } from '../args.ts';
import { ReplyWriter, type RespVersion } from '../resp/reply-writer.ts';
import { Slab } from '../resp/slab.ts';
import type {
  AsyncCommand,
  ClientContext,
  ConnectionCommand,
} from '../server-commands/command-types.ts';
import { CommandError, type StateCommand } from '../state-commands/command.ts';
import { stateCommandByName } from '../state-commands/state-commands.ts';
import { formatErrorReply, limitReply } from './error-reply.ts';

/** All replies are kept until the last is complete, so the commands are limited. */
const [countMax, bytesMax] = [256, 64 * 1024];
const argumentOverheadBytes = 16;
/** An `Args` with its array of offsets, and a Buffer. */
const commandOverheadBytes = 1_024;
const slab = new Slab();

export const placeholderCommand = stateCommandByName.get('echo') as StateCommand;

export class QueuedServerCommands {
  readonly placeholderArgs = Args.of([randomUUID()]);
  readonly #commands: [AsyncCommand | ConnectionCommand, Args][] = [];
  #bytes = 0;

  get memoryBytes(): number {
    // The copied arguments are slices of pooled Buffers, and may each keep one of those alive.
    return this.#bytes + (commandOverheadBytes + Buffer.poolSize) * this.#commands.length;
  }

  /** Throws CommandError if the command cannot be queued. */
  add(command: AsyncCommand | ConnectionCommand, args: Args): void {
    // These commands are slow, or change the group in a way that would not be atomic.
    const isConfigSet = command.name === 'config' && args.is(0, 'SET');
    if (isConfigSet || command.name === 'save')
      throw new CommandError('ERR Command not allowed inside a transaction');
    // Copy the arguments, because the parser reuses its buffer.
    const copy = Args.of(args.texts(0));
    const bytes = this.#bytes + copy.bytes.length + argumentOverheadBytes * copy.count;
    if (this.#commands.length === countMax || bytes > bytesMax) {
      const limit = `${countMax} commands such as INFO and CLIENT, with ${bytesMax} bytes in all`;
      throw new CommandError(`ERR a transaction may have at most ${limit}; send them separately`);
    }
    this.#commands.push([command, copy]);
    this.#bytes = bytes;
  }

  /**
   * Returns the reply to EXEC, given the state machine's. A transaction that has been discarded has
   * no placeholders in its reply, so no command runs. For `hold`, see `CompleteExec`.
   */
  async complete(
    client: ClientContext,
    version: RespVersion,
    result: Buffer,
    hold: (bytes: number) => boolean,
  ): Promise<Buffer> {
    const text = this.placeholderArgs.text(0);
    const placeholder = `$${text.length}\r\n${text}\r\n`;
    const parts: Uint8Array[] = [];
    let rest = result;
    let replyBytes = 0;
    const lane = client.server.workShare.requests;
    for (const [command, args] of this.#commands) {
      const index = rest.indexOf(placeholder);
      if (index < 0) break;
      if (lane.mustWait) await lane.turn(client.party);
      let startMs = lane.clock.nowMs();
      const reply = new ReplyWriter(slab, /* bytesMax */ Infinity);
      reply.version = version;
      try {
        if (command.kind === 'connection') command.run(client, args, reply);
        else {
          const running = command.run(client.server, args, client.address);
          lane.chargeOutOfTurn(startMs, client.party);
          const writeReply = await running.finally(() => (startMs = lane.clock.nowMs()));
          writeReply(reply);
        }
      } catch (error) {
        reply.truncate(0);
        reply.error(formatErrorReply(client.server, error));
      }
      limitReply(reply, /* start */ 0, client.server.limits.outputBytesMax, replyBytes);
      // Copy the reply, which would keep a slab with the replies of other connections alive.
      const bytes = new Uint8Array(reply.take());
      replyBytes += bytes.length;
      parts.push(rest.subarray(0, index), bytes);
      rest = rest.subarray(index + placeholder.length);
      lane.charge(startMs, client.party);
      if (!hold(bytes.length)) break;
    }
    return Buffer.concat([...parts, rest]);
  }
}
