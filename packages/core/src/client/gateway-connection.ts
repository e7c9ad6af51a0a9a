/** The replica's end of one client connection: relays its commands and answers its requests. */
import { setMaxListeners } from 'node:events';
import type { ReadLevel, Replica } from '../api.ts';
import { readFrame } from '../codec/frame.ts';
import { checkSegment, commandOffsetsOf, type SegmentSession } from '../codec/segment.ts';
import { FrameError, QueryFailedError, ResultGoneError } from '../errors/errors.ts';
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
  type LeaderHint,
  type RequestBody,
  readClientMessage,
} from './client-messages.ts';
import { executeQueryBatch, shortenResponse } from './query-batch.ts';
import { toWireError } from './wire-error.ts';
import { ResultQueue } from './result-queue.ts';

type Query = (query: Uint8Array) => Uint8Array;

interface Answer {
  readonly slot: number;
  readonly bytes: Uint8Array;
}

/** `isQueryBatch` marks a response that can be shortened if it does not fit in a frame. */
type OutgoingMessage = ClientMessage & { readonly isQueryBatch?: boolean };

export interface GatewayContext {
  readonly replica: Pick<Replica, 'barrier' | 'executedThrough' | 'limits' | 'relay' | 'status'>;
  readonly connection: ClientConnection;
  /** Runs a query on the state machine. Undefined if the state machine does not support queries. */
  readonly query: Query | undefined;
  readonly leaderHint: () => LeaderHint;
  /** Reading from the client pauses while this many commands and requests are pending. */
  readonly commandsMax: number;
  readonly logger: Logger;
  readonly defer: (run: () => void) => void;
  readonly onClosed: () => void;
}

const timeoutMsMax = 2 ** 31 - 1;
const emptyBytes = new Uint8Array(0);

export class GatewayConnection implements ClientConnectionEvents {
  readonly #context: GatewayContext;
  readonly #results = new ResultQueue();
  /** Aborts pending reads when the connection closes. */
  readonly #abort = new AbortController();
  /** Messages that are waiting for space in the send queue. Results wait in `#results` instead. */
  #backlog: OutgoingMessage[] = [];
  #hasHandshake = false;
  #isClosed = false;
  #isReadingPaused = false;
  /** Whether the last flush left results in `#results`, because the send queue was full. */
  #hasResultBacklog = false;
  #isFlushScheduled = false;
  #pendingCount = 0;
  /** Whether the client has subscribed to periodic status messages. */
  isWatching = false;

  constructor(context: GatewayContext) {
    this.#context = context;
    // Each pending read adds a listener. `commandsMax` bounds their number, so this is not a leak.
    setMaxListeners(0, this.#abort.signal);
  }

  frame(bytes: Uint8Array): void {
    const message = readClientMessage(readFrame(bytes));
    if (message.kind === 'hello') return this.#onHello(message);
    if (!this.#hasHandshake) throw new FrameError('the client must send hello first');
    if (message.kind === 'commands') return this.#onCommands(message);
    if (message.kind === 'request') return void this.#onRequest(message);
    throw new FrameError(`unexpected ${message.kind} message from a client`);
  }

  drain(): void {
    this.#flush();
  }

  closed(): void {
    this.#isClosed = true;
    this.#abort.abort();
    this.#results.clear();
    this.#backlog = [];
    this.#context.onClosed();
  }

  end(): void {
    if (this.#isClosed) return;
    this.closed();
    this.#context.connection.close();
  }

  sendLeaderHint(hint: LeaderHint): void {
    if (this.#hasHandshake) this.#sendOrQueue(hint);
  }

  sendStatus(bytes: Uint8Array): void {
    // A slow client may miss updates, because the next status supersedes this one.
    if (this.#backlog.length === 0) this.#sendOrQueue({ kind: 'status', bytes });
  }

  #onHello({ group, version }: Hello): void {
    const { group: localGroup, self } = this.#context.replica.status();
    const { leaderHint, replica } = this.#context;
    if (group !== localGroup || version !== clientProtocolVersion) {
      const reason =
        group === localGroup
          ? `a replica with client protocol ${clientProtocolVersion}, not ${version}`
          : `a replica of group "${localGroup}", not "${group.slice(0, 128)}"`;
      this.#sendOrQueue({ kind: 'refused', reason });
      return this.end();
    }
    this.#hasHandshake = true;
    const { commandBytesMax } = replica.limits;
    const { address: leader, condition } = leaderHint();
    this.#sendOrQueue({ kind: 'welcome', replica: self, leader, condition, commandBytesMax });
  }

  /** `segment` holds a header and a run of consecutively numbered commands from one session. */
  #onCommands({ segment, timeoutMs }: ClientCommands): void {
    const header = checkSegment(segment);
    const { session } = header;
    if (session === undefined || header.bytes !== segment.length || header.count === 0) {
      throw new FrameError('expected one non-empty segment of session commands');
    }
    if (header.placement === 'last') throw new FrameError('a client cannot send a last command');
    const commands = { bytes: segment, offsets: commandOffsetsOf(segment, header) };
    this.#updatePending(header.count);
    const { firstSequence, acknowledged } = session;
    const isExclusive = header.placement === 'exclusive';
    const range = { session: sessionIdOf(session), firstSequence, acknowledged, isExclusive };
    const results = {
      result: (i: number, result: Uint8Array) =>
        this.#onResult(session, firstSequence + i, result, 0, result.length),
      resultRange: (i: number, bytes: Uint8Array, start: number, end: number) =>
        this.#onResult(session, firstSequence + i, bytes, start, end),
      error: (i: number, error: unknown) => this.#onFailed(session, firstSequence + i, error),
    };
    try {
      this.#context.replica.relay.propose(range, commands, results, clampTimeout(timeoutMs));
    } catch (error) {
      for (let i = 0; i < header.count; i += 1) results.error(i, error);
    }
  }

  #onResult(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.#isClosed) return;
    this.#updatePending(-1);
    this.#results.add(session, sequence, bytes, start, end);
    this.#scheduleFlush();
  }

  #onFailed({ slot, offset }: SessionKey, sequence: number, error: unknown): void {
    if (this.#isClosed) return;
    this.#updatePending(-1);
    this.#sendOrQueue({ kind: 'failed', slot, offset, sequence, error: toWireError(error) });
  }

  async #onRequest({ bytes, number, body, timeoutMs }: ClientRequest): Promise<void> {
    this.#updatePending(1);
    try {
      const response = await this.#handleRequest(body, bytes, clampTimeout(timeoutMs));
      const isQueryBatch = body.what === 'queries';
      this.#sendOrQueue({ kind: 'response', number, ...response, isQueryBatch });
    } catch (error) {
      if (!this.#isClosed) this.#sendOrQueue({ kind: 'denied', number, error: toWireError(error) });
    }
    if (!this.#isClosed) this.#updatePending(-1);
  }

  async #handleRequest(
    body: RequestBody,
    bytes: Uint8Array,
    options: { readonly timeoutMs: number },
  ): Promise<Answer> {
    const { relay } = this.#context.replica;
    switch (body.what) {
      case 'open': {
        const key = parseSessionId(await relay.open(body.ttlMs, options));
        return { slot: 0, bytes: key === undefined ? emptyBytes : encodeSessionKey(key) };
      }
      case 'use':
        await relay.keepAlive(body.session, body.acknowledged, options);
        return { slot: 0, bytes: emptyBytes };
      case 'close':
        await relay.close(body.session, options);
        // The client disconnects on this response, so the last results must precede it.
        this.#flush();
        return { slot: 0, bytes: emptyBytes };
      case 'queries':
        return this.#query(bytes, body.consistency, options);
      case 'status':
        return { slot: 0, bytes: Buffer.from(JSON.stringify(this.#context.replica.status())) };
      case 'watch':
        this.isWatching = body.on;
        return { slot: 0, bytes: emptyBytes };
      default:
        return unreachable(body);
    }
  }

  /** Runs all queries after one barrier. Returns the results and the slot that they reflect. */
  async #query(
    queries: Uint8Array,
    consistency: ReadLevel,
    options: { readonly timeoutMs: number },
  ): Promise<Answer> {
    const { query, replica } = this.#context;
    if (query === undefined) throw new QueryFailedError('this replica does not support queries');
    await replica.barrier(consistency, { ...options, signal: this.#abort.signal });
    // Report the current slot, because more slots may have executed since the barrier resolved.
    return { slot: replica.executedThrough, bytes: executeQueryBatch(queries, query) };
  }

  /** Adjusts the pending count (`delta` may be 0), then pauses or resumes reading as needed. */
  #updatePending(delta: number): void {
    this.#pendingCount += delta;
    const { connection, commandsMax } = this.#context;
    const isFull =
      this.#pendingCount >= commandsMax || this.#backlog.length > 0 || this.#hasResultBacklog;
    if (isFull === this.#isReadingPaused) return;
    this.#isReadingPaused = isFull;
    if (isFull) connection.pause();
    else connection.resume();
  }

  #sendOrQueue(message: OutgoingMessage): void {
    if (this.#isClosed) return;
    if (this.#backlog.length > 0 || !this.#send(message)) this.#backlog.push(message);
    if (this.#backlog.length > 0) this.#updatePending(0);
  }

  /** Returns false if the send queue is full. Shortens or denies an oversized response. */
  #send(message: OutgoingMessage): boolean {
    const { connection } = this.#context;
    try {
      return connection.send(encodeClientMessage(message));
    } catch (error) {
      if (!(error instanceof RangeError) || message.kind !== 'response') throw error;
      const reason = `the response is too large: ${error.message}`;
      const tooLarge = new QueryFailedError(reason, { cause: error });
      const bytes = message.isQueryBatch ? shortenResponse(message.bytes, tooLarge) : undefined;
      if (bytes !== undefined) return this.#send({ ...message, bytes });
      return this.#send({ kind: 'denied', number: message.number, error: toWireError(tooLarge) });
    }
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#context.defer(this.#runFlush);
  }

  /** This is a field so that `#scheduleFlush` does not allocate a closure on every call. */
  readonly #runFlush = (): void => {
    this.#isFlushScheduled = false;
    this.#flush();
  };

  #flush(): void {
    if (this.#isClosed) return;
    while (this.#backlog.length > 0) {
      const [next] = this.#backlog;
      if (next === undefined || !this.#send(next)) return;
      this.#backlog.shift();
    }
    const { connection } = this.#context;
    this.#results.flush(
      (parts) => connection.send(parts),
      (result) => this.#onResultTooLarge(result),
    );
    this.#hasResultBacklog = !this.#results.isEmpty;
    this.#updatePending(0);
  }

  #onResultTooLarge({ firstSequence: sequence, offset, slot }: SegmentSession): void {
    const error = new ResultGoneError(
      'the command executed, but its result does not fit in a frame',
    );
    this.#sendOrQueue({ kind: 'failed', slot, offset, sequence, error: toWireError(error) });
  }
}

const clampTimeout = (timeoutMs: number): { readonly timeoutMs: number } => ({
  timeoutMs: Math.min(timeoutMsMax, Math.max(1, timeoutMs)),
});
