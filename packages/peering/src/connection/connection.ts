/**
 * A framed connection over one socket: a handshake in each direction, then frames. It coalesces
 * writes, detects a dead peer, and closes on the first protocol violation.
 *
 * Two replica processes share a pair of connections, called lanes. The *bulk lane* carries large
 * messages, so that they do not delay the *votes lane*. A connection is *admitted* if its other end
 * is in a local replica's list of peers, or is a client that has logged in.
 */
import { isRslError, type RslError } from '@rsl/core';
import type { ClientTransportLimits } from '@rsl/core/protocol';
import { requires } from '@rsl/contracts';
import type { Chunk } from './chunk-queue.ts';
import {
  type ControlType,
  FrameSplitter,
  type FlowControlType,
  type SplitterEvents,
  WireViolation,
} from './framing.ts';
import type { Handshake } from './handshake.ts';
import { LivenessMonitor } from './liveness.ts';
import { Pacer } from './pacer.ts';
import {
  type SendQueue,
  type WriteBatch,
  type WriteLimits,
  WriteScheduler,
} from './write-scheduler.ts';
import type { ConnectionContext } from './context.ts';
import type { DialPhase } from './dial-failure.ts';
import type { SocketLike, SocketSecurity } from './socket-like.ts';

/** Once this many bytes are queued, they are written immediately instead of at the next flush. */
const flushBytes = 64 * 1024;
/**
 * The most data in a TLS record on a bulk lane. The receiver sees no progress until a whole record
 * has arrived, so the default of 16 KiB makes a slow link look silent. The limit is the same for
 * fast links, because OpenSSL keeps sending small records after the limit is raised again.
 */
const bulkRecordBytesMax = 4 * 1024;
/** How long a graceful close may take to send the remaining data. */
export const lingerMs = 250;
/** The number of a *keepalive*, a pong that answers no ping. Pings are numbered from 1. */
const keepaliveNumber = 0;
/** How long a write may take while reading is paused: a minute, plus 16 s per MiB. */
const pausedWriteMsMax = (bytes: number): number => 60_000 + bytes / 64;

/** Buffers incoming bytes until the peer's hello (its handshake message) is complete. */
export interface HelloReader<Hello> {
  /**
   * Returns the complete handshake and any bytes after it. Throws RSL_FRAME_INVALID if it is
   * invalid.
   */
  push(chunk: Uint8Array): { readonly handshake: Hello; readonly rest: Uint8Array } | undefined;
}

/** The size limits and handshake format of a connection. */
export interface ConnectionProtocol<Hello> {
  readonly limits: ClientTransportLimits;
  createReader(): HelloReader<Hello>;
}

/** Receives a connection's events. After the handshake, the connection passes to a new owner. */
export interface ConnectionOwner<Hello = Handshake> {
  onHandshake(connection: Connection<Hello>, handshake: Hello): void;
  onFrame(frame: Uint8Array, channel: number): void;
  /** Called when the peer answers a `probe`. */
  onProbeAnswered(): void;
  /** Called for every pong. It also answers the pings with lower numbers. */
  onPong?(number: number): void;
  /** Called once, unless the owner called `close`. `error` is absent if the peer closed cleanly. */
  onClose(connection: Connection<Hello>, reason: string, error?: Error): void;
}

/** `Hello` is the type of the peer's handshake, which differs between replicas and clients. */
export class Connection<Hello = Handshake> {
  readonly remote: string;
  /** The host, without the port. */
  readonly remoteAddress: string | undefined;
  owner: ConnectionOwner<Hello>;
  /** When the socket was accepted or dialed, according to `context.time`. */
  openedAtMs: number;
  readonly #socket: SocketLike;
  readonly #context: ConnectionContext;
  readonly #limits: ClientTransportLimits;
  readonly #scheduler: WriteScheduler;
  readonly #writeLimits: WriteLimits;
  readonly #helloReader: HelloReader<Hello>;
  #splitter: FrameSplitter | undefined;
  /** Limits the bytes in flight. Set only on a bulk lane. */
  #pacer: Pacer | undefined;
  #hasReceivedHandshake = false;
  #hasSentHandshake = false;
  #closed = false;
  /** When reading was paused. Undefined while the socket is read. */
  #pausedAtMs: number | undefined;
  /** The write in progress, which the kernel has not fully accepted yet. */
  #writing: WriteBatch | undefined;
  #writesStarted = 0;
  #writesFinished = 0;
  #ticksSinceWrite = 0;
  #flushScheduled = false;
  readonly #liveness: LivenessMonitor;
  /** The socket's `writableLength` at the last tick. */
  #unsentBytes = 0;
  /** True if data has arrived since the previous tick, and its last frame is still incomplete. */
  #isMidFrame = false;
  #wroteAtMs: number;
  /** The latest phase that `pollDialStall` has seen, and when it began. */
  #dialStep: { readonly phase: DialPhase; readonly sinceMs: number };
  /** The ping and the pong to send with the next write. A pong repeats the number of its ping. */
  #pendingPing: number | undefined;
  #pendingPong: number | undefined;
  #isAdmitted = false;
  /** The bytes that may still be sent and received. See `limitBytesUntilAdmitted`. */
  #allowedBytes = Infinity;

  constructor(
    socket: SocketLike,
    remote: string,
    protocol: ConnectionProtocol<Hello>,
    context: ConnectionContext,
    owner: ConnectionOwner<Hello>,
  ) {
    this.#socket = socket;
    this.remote = remote;
    this.remoteAddress = socket.remoteAddress;
    this.openedAtMs = this.#wroteAtMs = context.time.nowMs;
    this.#dialStep = { phase: this.dialPhase, sinceMs: this.openedAtMs };
    this.#limits = protocol.limits;
    this.#helloReader = protocol.createReader();
    this.#context = context;
    this.owner = owner;
    this.#writeLimits = { sendQueueBytesMax: protocol.limits.sendQueueBytesMax, frameBytesMax: 0 };
    this.#scheduler = new WriteScheduler(this.#writeLimits, context, () => this.#scheduleWrite());
    this.#liveness = new LivenessMonitor(context.settings, context.time.nowMs);
    context.sockets.add(socket);
    socket.once('close', () => {
      context.sockets.delete(socket);
      this.#abort('closed by the peer');
    });
    socket.on('error', (error) => this.#abort(error.message, error));
    socket.on('end', () => this.#abort('closed by the peer'));
  }

  /**
   * Ends the handshake and starts framing. If `channels` is given, the connection carries control
   * messages and one numbered channel per Paxos group. Otherwise all frames use channel 0.
   */
  startFraming(
    peerFrameBytesMax: number,
    channels?: Pick<SplitterEvents, 'control' | 'flowControl' | 'acceptsLargeFrame'>,
  ): void {
    requires(() => this.#splitter === undefined, 'peering-13: framing starts only once');
    this.#writeLimits.frameBytesMax = Math.min(peerFrameBytesMax, this.#limits.frameBytesMax);
    if (this.#pacer !== undefined) this.#limitTlsRecords();
    const { counters } = this.#context;
    this.#splitter = new FrameSplitter(this.#limits.frameBytesMax, {
      frame: (frame, channel) => {
        counters.framesIn += 1;
        this.owner.onFrame(frame, channel);
      },
      ping: (number) => this.#sendPong(number),
      pong: (number) => {
        if (this.#liveness.completeProbe(number)) this.owner.onProbeAnswered();
        this.owner.onPong?.(number);
      },
      ...channels,
    });
  }

  /**
   * Makes this a bulk lane, whose flow control messages are sent on `votes`. Call before
   * `startFraming`.
   */
  useFlowControlLane(votes: Connection<Hello>): void {
    const [scheduler, { time }] = [votes.#scheduler, this.#context];
    this.#pacer = new Pacer({
      // This clock excludes local stalls, which would inflate the measured round trips.
      nowMs: () => time.readUnstalledMs(),
      write: (chunks, done) => this.#writeChunks(chunks, done),
      sendFlowControl: (type, offset) =>
        type === 'mark'
          ? scheduler.sendMark(offset)
          : scheduler.sendReached(offset, time.stalledMs),
    });
  }

  /** Handles a flow control message about this bulk lane, received on the votes lane. */
  onFlowControl(type: FlowControlType, value: number): void {
    if (this.#closed) return;
    if (type === 'mark') return this.#pacer?.onMark(value);
    if (type === 'stalled') return this.#pacer?.onPeerStalled(value);
    const answersOurMark = this.#pacer?.onReached(value);
    if (answersOurMark) this.recordActivity();
  }

  /**
   * Closes the connection if it carries more than `bytesMax` before it is first admitted. Until
   * then, its write buffers are also kept small.
   */
  limitBytesUntilAdmitted(bytesMax: number): void {
    this.#allowedBytes = bytesMax;
    this.#scheduler.usesSmallSlabs = true;
  }

  /** True for a known peer or a logged-in client, whose connections are never evicted. */
  get isAdmitted(): boolean {
    return this.#isAdmitted;
  }

  set isAdmitted(isAdmitted: boolean) {
    this.#isAdmitted = isAdmitted;
    this.#scheduler.usesSmallSlabs = !isAdmitted;
    if (isAdmitted) this.#allowedBytes = Infinity;
  }

  /** Closes immediately, even during a graceful close, to make room for a new connection. */
  evict(reason: string): void {
    const { counters, untrustedPeerLog } = this.#context;
    counters.increment(`evicted.${reason}`);
    const message = `closed a connection that was not admitted: ${reason}`;
    untrustedPeerLog.writeLimited('warn', `evicted ${reason}`, { remote: this.remote }, message);
    if (this.#closed) this.close();
    else this.#abort(reason);
  }

  onceClosed(listener: () => void): void {
    this.#socket.once('close', listener);
  }

  get dialPhase(): DialPhase {
    // A dialer sends its handshake once it is connected.
    return this.#hasSentHandshake ? 'connected' : (this.#socket.dialPhase ?? 'connecting');
  }

  /**
   * True once the dial has spent `timeoutMs` in one phase. Each phase takes about one round trip,
   * so a distant peer gets more time in total than a dead one. Call on every tick.
   */
  pollDialStall(timeoutMs: number): boolean {
    const [phase, { nowMs }] = [this.dialPhase, this.#context.time];
    if (phase !== this.#dialStep.phase) this.#dialStep = { phase, sinceMs: nowMs };
    return nowMs - this.#dialStep.sinceMs >= timeoutMs;
  }

  get security(): SocketSecurity | undefined {
    return this.#socket.security;
  }

  /**
   * Whether the last asynchronous write was delayed by a full kernel buffer. A TLS write completes
   * asynchronously even if the buffer has room, so it is considered blocked only after two ticks.
   */
  get #wasWriteBlocked(): boolean {
    return this.security?.isEncrypted !== true || this.#ticksSinceWrite >= 2;
  }

  sendHandshake(bytes: Uint8Array): void {
    this.#hasSentHandshake = true;
    if (!this.#closed) this.#socket.write(bytes);
  }

  /**
   * Creates a channel's send queue. If the queue rejects a frame, it calls `onDrain` once it has
   * room again.
   */
  createQueue(channel: number, onDrain: () => void): SendQueue {
    return this.#scheduler.createQueue(channel, onDrain);
  }

  /** Sends a control message ahead of the frames waiting in the channels' queues. */
  sendControl(type: ControlType, channel: number, body: Uint8Array): void {
    this.#scheduler.sendControl(type, channel, body);
  }

  /** Bytes of control messages waiting for the write in progress to finish. */
  get controlBytes(): number {
    return this.#scheduler.controlBytes;
  }

  /** The memory that is allocated for a partly received frame. */
  get receiveBufferBytes(): number {
    return this.#splitter?.capacityBytes ?? 0;
  }

  /** Frees the receive buffer, unless it holds part of a frame. */
  trimReceiveBuffer(): void {
    this.#splitter?.trim();
  }

  /** The number of bytes received so far for an incomplete frame. */
  get partialFrameBytes(): number {
    return this.#splitter?.bufferedBytes ?? 0;
  }

  /**
   * Counts the peer as active here while a frame is still arriving on its `other` lane. A large
   * frame can delay the traffic of both lanes. Call this before `tick` on either connection.
   */
  shareActivityOf(other: Connection<Hello>): void {
    if (other.#isMidFrame) this.recordActivity();
  }

  /** Restarts the time after which a silent peer counts as dead. */
  recordActivity(): void {
    this.#liveness.recordActivity(this.#context.time.nowMs);
  }

  /**
   * Stops reading. Bytes already read are still delivered. Until `resume`, the peer counts as dead
   * only if a write to it does not finish.
   */
  pause(): void {
    if (this.#closed) return;
    this.#pausedAtMs ??= this.#context.time.nowMs;
    this.#socket.pause();
  }

  resume(): void {
    if (this.#closed || this.#pausedAtMs === undefined) return;
    this.#liveness.excludePause(this.#pausedAtMs, this.#context.time.nowMs);
    this.#pausedAtMs = undefined;
    this.#socket.resume();
  }

  /** Pings the peer. Calls `onProbeAnswered` on a timely answer, or else closes the connection. */
  probe(timeoutMs: number): void {
    this.#sendPing(this.#liveness.startProbe(this.#context.time.nowMs, timeoutMs));
  }

  /** Returns the number of a ping that the peer answers once it has read the frames in `queue`. */
  pingAfter(queue: SendQueue): number {
    const number = this.#liveness.startPing(this.#context.time.nowMs);
    queue.sendPing(number);
    return number;
  }

  cancelProbe(): void {
    this.#liveness.cancelProbe();
  }

  tick(): void {
    if (this.#closed || this.#splitter === undefined) return;
    const { nowMs } = this.#context.time;
    // Our ping may be stuck behind a slow write, so a shrinking backlog also shows that the peer is
    // up. This does not apply to TLS, where `writableLength` can fall even if the peer reads
    // nothing.
    const unsentBytes = this.#socket.writableLength;
    const hasWriteProgress = unsentBytes < this.#unsentBytes && this.security?.isEncrypted !== true;
    if (hasWriteProgress) this.#liveness.recordActivity(nowMs);
    this.#ticksSinceWrite += 1;
    this.#unsentBytes = unsentBytes;
    this.#isMidFrame = false;
    const isPaused = this.#pausedAtMs !== undefined;
    const status = isPaused ? this.#checkPausedWrite(nowMs) : this.#liveness.check(nowMs);
    if (status === 'ping') this.#sendPing(this.#liveness.startPing(nowMs));
    else if (status !== 'alive') this.#abort(status.dead, new Error(status.dead));
    // Write something in every ping interval, without waiting for a ping. The peer's pings may be
    // unread, stuck behind a large frame, or on a path whose round trip exceeds the peer's timeout.
    else if (nowMs - this.#wroteAtMs >= this.#context.settings.pingIntervalMs)
      this.#sendPong(this.#pendingPong ?? keepaliveNumber);
  }

  /** Reading may be paused until our output drains, which it never does if the peer is gone. */
  #checkPausedWrite(nowMs: number): 'alive' | { readonly dead: string } {
    const waitedMs = nowMs - this.#wroteAtMs;
    if (this.#writing === undefined || waitedMs < pausedWriteMsMax(this.#writing.bytes))
      return 'alive';
    return { dead: `a write did not finish within ${Math.round(waitedMs)} ms` };
  }

  /** Closes immediately and discards queued data. The owner is not notified. */
  close(): void {
    this.#closed = true;
    this.#splitter?.stop();
    this.#scheduler.close();
    this.#socket.destroy();
  }

  /** Sends any `refusalHandshake` and the queued data, then closes. The owner is not notified. */
  closeGracefully(refusalHandshake?: Uint8Array): void {
    if (this.#closed) return;
    if (refusalHandshake !== undefined) this.sendHandshake(refusalHandshake);
    this.#closed = true;
    this.#splitter?.stop();
    this.#pacer?.flushIgnoringWindow();
    for (;;) {
      // No need to wait for the write in progress: the socket preserves order.
      this.#scheduler.isWriting = false;
      const batch = this.#nextBatch();
      if (batch === undefined) break;
      this.#writeChunks(batch.chunks, () => {});
    }
    this.#scheduler.close();
    // Keep reading and discard the data: closing with unread data would reset the connection.
    this.#socket.resume();
    this.#socket.end();
    this.#context.sockets.destroyAt(this.#socket, this.#context.time.nowMs + lingerMs);
  }

  /** Processes bytes read from the socket. They are valid only during the call. */
  receive(bytes: Uint8Array): void {
    if (this.#closed) return;
    this.#context.counters.bytesIn += bytes.length;
    this.recordActivity();
    try {
      if (this.#splitter !== undefined) this.#receiveFrames(this.#splitter, bytes);
      else this.#receiveHandshake(bytes);
    } catch (error) {
      this.#onReceiveError(error);
    }
    this.#isMidFrame = this.partialFrameBytes > 0;
    // Check the limit last, because these bytes may have admitted the peer and lifted the limit.
    this.#allowedBytes -= bytes.length;
    if (this.#allowedBytes < 0 && !this.#closed) this.evict('too-much-traffic');
  }

  /** Counts and logs a protocol violation, then closes the connection. */
  reportViolation(error: RslError): void {
    const defaultReason = this.#splitter === undefined ? 'handshake' : 'refused';
    const reason = error instanceof WireViolation ? error.reason : defaultReason;
    this.#context.counters.increment(`invalid.${reason}`);
    this.#context.untrustedPeerLog.writeLimited(
      'warn',
      `${this.#socket.remoteAddress} ${reason}`,
      { code: error.code, peer: this.remote, reason, error: error.message },
      'closed a connection after a protocol violation',
    );
    this.#abort(error.message, error);
  }

  #limitTlsRecords(): void {
    try {
      this.#socket.setMaxSendFragment?.(bulkRecordBytesMax);
    } catch {
      // This runtime does not implement the limit. Large records hurt only very slow links.
    }
  }

  #receiveHandshake(bytes: Uint8Array): void {
    if (this.#hasReceivedHandshake)
      throw new WireViolation('early', 'the peer sent data before its handshake was accepted');
    const result = this.#helloReader.push(bytes);
    if (result === undefined) return;
    this.#hasReceivedHandshake = true;
    this.owner.onHandshake(this, result.handshake);
    if (result.rest.length > 0 && !this.#closed) {
      if (this.#splitter === undefined) throw new WireViolation('early', 'peer sent data too soon');
      this.#receiveFrames(this.#splitter, result.rest);
    }
  }

  #receiveFrames(splitter: FrameSplitter, bytes: Uint8Array): void {
    this.#pacer?.onReceived(bytes.length);
    splitter.push(bytes);
  }

  #onReceiveError(error: unknown): void {
    if (isRslError(error, 'RSL_FRAME_INVALID')) {
      this.reportViolation(error);
      return;
    }
    // Any other error is a local bug. Close anyway, because the exception interrupted the splitter,
    // which no longer knows where the next frame starts.
    this.#abort(`frame handler threw ${String(error)}`, new Error(String(error), { cause: error }));
    throw error;
  }

  #abort(reason: string, error?: Error): void {
    if (this.#closed) return;
    this.close();
    this.owner.onClose(this, reason, error);
  }

  #sendPing(number: number | undefined): void {
    this.#pendingPing = number ?? this.#pendingPing;
    this.#scheduleFlush();
  }

  #sendPong(number: number): void {
    // Only the latest ping is answered, so a flood of pings uses no memory.
    this.#pendingPong = number;
    this.#scheduleFlush();
  }

  #scheduleWrite(): void {
    const { nextWrite, waitingBytes } = this.#scheduler;
    const isLarge = nextWrite.bytes + waitingBytes >= flushBytes;
    if (isLarge && this.#writing === undefined && !this.#closed) this.#write();
    else this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#flushScheduled || this.#writing !== undefined) return;
    this.#flushScheduled = true;
    this.#context.flusher.add(this);
  }

  /** Called by `context.flusher` to send this event loop iteration's data in a single write. */
  flush(): void {
    this.#flushScheduled = false;
    if (this.#closed) return;
    if (this.#writing === undefined) this.#write();
    this.#scheduler.emitDrains();
  }

  #write(): void {
    const batch = this.#nextBatch();
    if (batch === undefined) return;
    this.#writing = batch;
    this.#writesStarted += 1;
    this.#ticksSinceWrite = 0;
    this.#wroteAtMs = this.#context.time.nowMs;
    this.#context.counters.bytesOut += batch.bytes;
    this.#context.counters.writes += 1;
    this.#allowedBytes -= batch.bytes;
    if (this.#pacer === undefined) this.#writeChunks(batch.chunks, this.#onWritten);
    else this.#pacer.write(batch.chunks, batch.bytes, this.#onWritten);
    // An empty socket buffer means that the kernel accepted the whole batch synchronously.
    if (this.#socket.writableLength === 0 && !this.#pacer?.isWaitingForWindow)
      this.#completeWrite();
    if (this.#writing === undefined && this.#scheduler.hasPending) this.#scheduleFlush();
  }

  #nextBatch(): WriteBatch | undefined {
    const batch = this.#scheduler.startWrite(this.#pendingPong, this.#pendingPing);
    this.#pendingPong = this.#pendingPing = undefined;
    return batch;
  }

  #writeChunks(chunks: readonly Pick<Chunk, 'bytes'>[], done?: () => void): void {
    const last = chunks.length - 1;
    if (last > 0) this.#socket.cork();
    for (let i = 0; i <= last; i += 1)
      this.#socket.write((chunks[i] as Chunk).bytes, i === last ? done : undefined);
    if (last > 0) this.#socket.uncork();
  }

  readonly #onWritten = (): void => {
    this.#writesFinished += 1;
    // Ignore the callback of a write that `#write` has already completed synchronously.
    if (this.#closed || this.#writesFinished !== this.#writesStarted || this.#writing === undefined)
      return;
    // The kernel's buffer was full and has drained, so the peer must be reading.
    if (this.#wasWriteBlocked) this.recordActivity();
    this.#completeWrite();
    this.#write();
    if (!this.#closed) this.#scheduler.emitDrains();
  };

  #completeWrite(): void {
    const batch = this.#writing;
    this.#writing = undefined;
    if (batch !== undefined && !this.#closed) this.#scheduler.completeWrite(batch);
  }
}
