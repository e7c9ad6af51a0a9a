import { setMaxListeners } from 'node:events';
import type { CommandList, ReadLevel, Replica } from '../api.ts';
import { readFrame } from '../codec/frame.ts';
import { checkSegment, commandOffsetsOf, type SegmentSession } from '../codec/segment.ts';
import {
  FrameError,
  InvalidOptionError,
  QueryFailedError,
  ResultGoneError,
} from '../errors/errors.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import type { ClientConnection, ClientConnectionEvents } from '../ports/client-transport.ts';
import type { Logger } from '../ports/logger.ts';
import { encodeSessionKey } from '../sessions/control.ts';
import { type SessionKey, sessionIdOf, parseSessionId } from '../sessions/session-key.ts';
import { unreachable } from '../unreachable.ts';
import {
  type ClientRequest,
  type ClientCommands,
  encodeClientMessage,
  type ClientMessage,
  clientProtocolVersion,
  type Hello,
  type RequestBody,
  readClientMessage,
} from './client-messages.ts';
import { executeQueryBatch } from './query-batch.ts';
import { toWireError } from './wire-error.ts';
import { ResultQueue } from './result-queue.ts';

type Query = (question: Uint8Array) => Uint8Array;

export interface GatewayContext {
  readonly replica: Pick<Replica, 'barrier' | 'executedThrough' | 'limits' | 'relay' | 'status'>;
  readonly connection: ClientConnection;
  readonly query: Query | undefined;
  readonly leaderAddress: () => string;
  readonly commandsMax: number;
  readonly logger: Logger;
  readonly soon: (run: () => void) => void;
  readonly onClosed: () => void;
}

const timeoutMsMax = 2 ** 31 - 1;
const nothing = new Uint8Array(0);

/** One client that is connected to this replica. */
export class GatewayConnection implements ClientConnectionEvents {
  readonly #parts: GatewayContext;
  readonly #results = new ResultQueue();
  /** Aborted once nobody is there to hear an answer. */
  readonly #gone = new AbortController();
  /** What found no room, in order; not results. */
  #left: ClientMessage[] = [];
  #hasGreeted = false;
  #isEnded = false;
  #isPaused = false;
  /** Its client leaves results where they are. */
  #isBehind = false;
  #flushDue = false;
  #waiting = 0;
  isWatching = false;

  constructor(parts: GatewayContext) {
    this.#parts = parts;
    // Each read that waits listens, and `commandsMax` bounds them: ten are no sign of a leak.
    setMaxListeners(0, this.#gone.signal);
  }

  // ---- the connection

  frame(bytes: Uint8Array): void {
    const message = readClientMessage(readFrame(bytes));
    if (message.kind === 'hello') return this.#onHello(message);
    if (!this.#hasGreeted) throw new FrameError('a client that does not say which group it wants');
    if (message.kind === 'commands') return this.#onCommands(message);
    if (message.kind === 'request') return void this.#onAsk(message);
    throw new FrameError(`a client says ${message.kind}`);
  }

  drain(): void {
    this.#flush();
  }

  closed(): void {
    this.#isEnded = true;
    this.#gone.abort();
    this.#results.clear();
    this.#left = [];
    this.#parts.onClosed();
  }

  end(): void {
    if (this.#isEnded) return;
    this.closed();
    this.#parts.connection.close();
  }

  // ---- what the gateway says by itself

  sendLeaderHint(address: string): void {
    if (this.#hasGreeted) this.#say({ kind: 'leader', address });
  }

  sendStatus(bytes: Uint8Array): void {
    // Whoever does not keep up misses some: the next says as much.
    if (this.#left.length === 0) this.#say({ kind: 'status', bytes });
  }

  // ---- what the client says

  #onHello({ group, version }: Hello): void {
    const { group: ours, self } = this.#parts.replica.status();
    const { leaderAddress, replica } = this.#parts;
    if (group !== ours || version !== clientProtocolVersion) {
      const is = `this is group ${ours}, version ${clientProtocolVersion}`;
      const reason = `${is}; asked for ${group.slice(0, 128)}, version ${version}`;
      this.#say({ kind: 'refused', reason });
      return this.end();
    }
    this.#hasGreeted = true;
    const { commandBytesMax } = replica.limits;
    this.#say({ kind: 'welcome', replica: self, leader: leaderAddress(), commandBytesMax });
  }

  #onCommands({ segment, timeoutMs }: ClientCommands): void {
    const header = checkSegment(segment);
    const { session } = header;
    if (session === undefined || header.bytes !== segment.length || header.count === 0) {
      throw new FrameError('commands of no session');
    }
    const commands = { bytes: segment, offsets: commandOffsetsOf(segment, header) };
    this.#count(header.count);
    this.#propose(session, commands, timeoutMs);
  }

  #propose(session: SegmentSession, commands: CommandList, timeoutMs: number): void {
    const { firstSequence, acknowledged } = session;
    const part = { session: sessionIdOf(session), firstSequence, acknowledged };
    const results = {
      result: (i: number, result: Uint8Array) =>
        this.#onResult(session, firstSequence + i, result, 0, result.length),
      resultRange: (i: number, bytes: Uint8Array, start: number, end: number) =>
        this.#onResult(session, firstSequence + i, bytes, start, end),
      error: (i: number, error: unknown) => this.#onFailed(session, firstSequence + i, error),
    };
    try {
      this.#parts.replica.relay.propose(part, commands, results, bounded(timeoutMs));
    } catch (error) {
      const count = commandCountOf(commands);
      // The others may have been sent before, and executed: they must not hear that they were not.
      const isOfOne = count > 1 && toWireError(error).code === 'RSL_COMMAND_UNREADABLE';
      for (let i = 0; i < count; i += 1) {
        const alone = { ...session, firstSequence: firstSequence + i };
        if (isOfOne) this.#propose(alone, [commandAt(commands, i)], timeoutMs);
        else results.error(i, error);
      }
    }
  }

  #onResult(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.#isEnded) return;
    this.#count(-1);
    this.#results.add(session, sequence, bytes, start, end);
    this.#schedule();
  }

  #onFailed({ slot, offset }: SessionKey, sequence: number, error: unknown): void {
    if (this.#isEnded) return;
    this.#count(-1);
    this.#say({ kind: 'failed', slot, offset, sequence, error: toWireError(error) });
  }

  async #onAsk({ bytes, number, body, timeoutMs }: ClientRequest): Promise<void> {
    this.#count(1);
    try {
      const answer = await this.#answer(body, bytes, bounded(timeoutMs));
      if (!this.#isEnded) this.#say({ kind: 'response', number, ...answer });
    } catch (error) {
      if (!this.#isEnded) this.#say({ kind: 'denied', number, error: toWireError(error) });
    }
    if (!this.#isEnded) this.#count(-1);
  }

  async #answer(
    question: RequestBody,
    bytes: Uint8Array,
    options: { readonly timeoutMs: number },
  ): Promise<{ readonly slot: number; readonly bytes: Uint8Array }> {
    const { relay } = this.#parts.replica;
    switch (question.what) {
      case 'open': {
        const name = parseSessionId(await relay.open(question.ttlMs, options));
        return { slot: 0, bytes: name === undefined ? nothing : encodeSessionKey(name) };
      }
      case 'use':
        await relay.keepAlive(question.session, question.acknowledged, options);
        return { slot: 0, bytes: nothing };
      case 'close':
        await relay.close(question.session, options);
        return { slot: 0, bytes: nothing };
      case 'query':
        return this.#query(question.level, options, (query) => query(bytes));
      case 'queries': {
        const { commandBytesMax } = this.#parts.replica.limits;
        const answers = (query: Query): Uint8Array =>
          executeQueryBatch(bytes, query, commandBytesMax);
        return this.#query(question.level, options, answers);
      }
      case 'status':
        return { slot: 0, bytes: Buffer.from(JSON.stringify(this.#parts.replica.status())) };
      case 'watch':
        this.isWatching = question.on;
        return { slot: 0, bytes: nothing };
      default:
        return unreachable(question);
    }
  }

  /** From the state as it is then, which reflects the very slot that is told. */
  async #query(
    level: string | { readonly atLeast: number },
    options: { readonly timeoutMs: number },
    answer: (query: Query) => Uint8Array,
  ): Promise<{ readonly slot: number; readonly bytes: Uint8Array }> {
    const { query, replica } = this.#parts;
    if (query === undefined) throw new QueryFailedError('this replica answers no queries');
    await replica.barrier(levelOf(level), { ...options, signal: this.#gone.signal });
    try {
      // More may have been executed since: who never reads what is older must be told of that.
      return { slot: replica.executedThrough, bytes: answer(query) };
    } catch (error) {
      throw new QueryFailedError(String(error), { cause: error });
    }
  }

  // ---- flow

  /** More is taken in only while there is room for what it brings. */
  #count(more: number): void {
    this.#waiting += more;
    const { connection, commandsMax } = this.#parts;
    const isFull = this.#waiting >= commandsMax || this.#left.length > 0 || this.#isBehind;
    if (isFull === this.#isPaused) return;
    this.#isPaused = isFull;
    if (isFull) connection.pause();
    else connection.resume();
  }

  #say(message: ClientMessage): void {
    if (this.#isEnded) return;
    if (this.#left.length > 0 || !this.#send(message)) this.#left.push(message);
    if (this.#left.length > 0) this.#count(0);
  }

  /** True if nothing is to come again. An answer that fits in no frame is denied. */
  #send(message: ClientMessage): boolean {
    const { connection } = this.#parts;
    try {
      return connection.send(encodeClientMessage(message));
    } catch (error) {
      if (!(error instanceof RangeError) || message.kind !== 'response') throw error;
      const { number } = message;
      const tooLarge = new QueryFailedError(`the answer is too large: ${error.message}`);
      return connection.send(
        encodeClientMessage({ kind: 'denied', number, error: toWireError(tooLarge) }),
      );
    }
  }

  #schedule(): void {
    if (this.#flushDue) return;
    this.#flushDue = true;
    this.#parts.soon(this.#flushComes);
  }

  /** Made once: V8 allocates what a closure holds at every call, also at one that returns early. */
  readonly #flushComes = (): void => {
    this.#flushDue = false;
    this.#flush();
  };

  #flush(): void {
    if (this.#isEnded) return;
    while (this.#left.length > 0) {
      const [next] = this.#left;
      if (next === undefined || !this.#send(next)) return;
      this.#left.shift();
    }
    const { connection } = this.#parts;
    this.#results.flush(
      (parts) => connection.send(parts),
      (result) => this.#onTooLarge(result),
    );
    this.#isBehind = !this.#results.isEmpty;
    this.#count(0);
  }

  #onTooLarge({ firstSequence: sequence, offset, slot }: SegmentSession): void {
    const gone = new ResultGoneError('executed; its result is too large for a frame');
    this.#say({ kind: 'failed', slot, offset, sequence, error: toWireError(gone) });
  }
}

const bounded = (timeoutMs: number): { readonly timeoutMs: number } => ({
  timeoutMs: Math.min(timeoutMsMax, Math.max(1, timeoutMs)),
});

function levelOf(level: string | { readonly atLeast: number }): ReadLevel {
  if (typeof level === 'object' || level === 'linearizable' || level === 'local') return level;
  const known = 'linearizable, local or { atLeast: slot }';
  throw new InvalidOptionError('level', `${known}, not ${level.slice(0, 40)}`);
}
