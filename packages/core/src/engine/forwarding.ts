/**
 * Forwards commands from a follower to the leader in numbered frames, resent until acknowledged. A
 * frame holds sub-batches (encoded lists of commands). The leader accepts each frame once and in
 * order, despite loss, duplication and reordering. On a new ballot, the follower drops its
 * unacknowledged frames and restarts the numbering; `ProposalQueue` decides what to send again.
 *
 * Each acknowledgment grants the follower *room*: the number of additional bytes that it may send.
 * Without this flow control, the leader would drop frames when its queue is full, and the follower
 * would waste bandwidth resending them.
 */
import { ensures, invariant } from '@rsl/contracts';
import {
  checkSubBatches,
  countFitting,
  iterateCommands,
  type SubBatchHeader,
} from '../codec/sub-batch.ts';
import type { ForwardMessage, ForwardAck, EngineMessage } from '../codec/engine-codec.ts';
import { frameError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import { type Ballot, sameBallot, zeroBallot, type LeaderView } from '../paxos/ballot.ts';
import { zeroDelayLinks } from '../paxos/links/link-view.ts';
import { SendWindow } from '../paxos/links/send-window.ts';
import { TransferTimer } from '../paxos/links/transfer-timer.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { decodeControl } from '../sessions/control.ts';
import type { CommandSource } from '../boundary.ts';
import type { WindowUsage } from './window-spacer.ts';

export type SendEngineMessage = (to: ReplicaId, message: EngineMessage) => void;

type ForwardedCommands = Pick<CommandSource, 'runId' | 'takeSubBatches'>;

/**
 * Returns the size of the largest sub-batch that may join a batch. A batch must fit in one frame,
 * and the sub-batches already in the batch may fill up to half of that frame.
 */
const subBatchBytesMaxOf = (frameBytesMax: number): number => frameBytesMax / 2;

const resendDelayMsMin = 200;
/** The room before the first acknowledgment. Small, as the leader's limits may be very low. */
const initialRoomBytes = 1_024;
/** A follower that was given no room sends one frame anyway after this long. */
const roomWaitMsMax = 1_000;

/** The follower's side of forwarding. */
export class Forwarder {
  readonly #limits: Limits;
  readonly #proposals: ForwardedCommands;
  readonly #send: SendEngineMessage;
  #ballot: Ballot = zeroBallot;
  #lastFrameNumber = 0;
  #unacknowledged: ForwardMessage[] = [];
  /** The number and total size of the frames in flight. A timeout resets both, causing a resend. */
  #sentCount = 0;
  #sentBytes = 0;
  /** The room granted by the leader's latest acknowledgment, and when it arrived. */
  #roomBytes = initialRoomBytes;
  #roomAtMs = 0;
  /** A second limit on the bytes in flight, based on what the network can carry. */
  #window: SendWindow;
  readonly #resendTimer: TransferTimer;
  /** The number of resends since the last acknowledgment. */
  #resendCount = 0;
  #lastSentAtMs = 0;

  constructor(
    limits: Limits,
    proposals: ForwardedCommands,
    send: SendEngineMessage,
    links = zeroDelayLinks, // Tells the resend timer whether data is still in transit.
  ) {
    this.#limits = limits;
    this.#proposals = proposals;
    this.#send = send;
    this.#window = this.#createWindow();
    this.#resendTimer = new TransferTimer(links, 'outbound');
  }

  get usage(): WindowUsage {
    const inFlightMax = this.#limits.forwardsInFlightMax;
    const { roundTripMs } = this.#window;
    return { inFlight: this.#unacknowledged.length, inFlightMax, roundTripMs };
  }

  /** Resends overdue frames, then sends new ones, as far as the room and the send window allow. */
  sendFrames(leader: LeaderView, nowMs: number, { onlyResends = false } = {}): void {
    this.setBallot(leader.ballot);
    if (this.#sentCount > 0 && this.#pollResendTimer(leader.id, nowMs)) {
      this.#resendCount += 1;
      this.#window.onResend(nowMs);
      this.#sentCount = this.#sentBytes = 0;
    }
    // The acknowledgment that granted more room may have been lost. After a long wait, assume one
    // byte of room, which lets the loop below send one frame.
    if (this.#roomBytes === 0 && nowMs - this.#roomAtMs >= roomWaitMsMax) this.#roomBytes = 1;
    while (this.#sentBytes < this.#roomBytes) {
      let forward = this.#unacknowledged[this.#sentCount];
      if (!onlyResends) forward ??= this.#createFrame(nowMs);
      if (forward === undefined) return;
      if (this.#sentCount === 0) this.#resendTimer.start(nowMs);
      this.#lastSentAtMs = nowMs;
      this.#sentCount += 1;
      this.#sentBytes += forward.subBatches.length;
      this.#send(leader.id, forward);
    }
  }

  #createFrame(nowMs: number): ForwardMessage | undefined {
    const { batchBytesMax, batchCommandsMax, forwardsInFlightMax } = this.#limits;
    // The congestion window is full if not even the header of an empty frame fits.
    const isWindowFull = !this.#window.hasRoomFor(0);
    if (this.#unacknowledged.length >= forwardsInFlightMax || isWindowFull) return undefined;
    const ballot = this.#ballot;
    const bytesMax = Math.min(batchBytesMax, this.#roomBytes - this.#sentBytes);
    const taken = this.#proposals.takeSubBatches(ballot, batchCommandsMax, bytesMax);
    if (taken.length === 0) return undefined;
    this.#lastFrameNumber += 1;
    const subBatches = concatSubBatches(taken);
    const forward: ForwardMessage = {
      kind: 'forward',
      ballot,
      number: this.#lastFrameNumber,
      subBatches,
    };
    this.#window.add(subBatches.length, nowMs);
    this.#unacknowledged.push(forward);
    invariant(
      () =>
        this.#unacknowledged.every(
          (frame, i) =>
            frame.number === this.#lastFrameNumber - this.#unacknowledged.length + 1 + i,
        ),
      'forward-1: unacknowledged frames are numbered consecutively',
    );
    return forward;
  }

  #pollResendTimer(leader: ReplicaId, nowMs: number): boolean {
    const timeoutMs = this.#window.resendTimeoutMs(resendDelayMsMin, this.#resendCount);
    return this.#resendTimer.pollExpiry(leader, timeoutMs, nowMs);
  }

  /**
   * Creates a window of half the send queue. The remainder is headroom for the last frame, whose
   * size is not known until it is built.
   */
  #createWindow(): SendWindow {
    return new SendWindow(this.#limits.sendQueueBytesMax / 2);
  }

  get isIdle(): boolean {
    return this.#unacknowledged.length === 0;
  }

  onAck({ ballot, runId, received, roomBytes }: ForwardAck, nowMs: number): void {
    if (!sameBallot(ballot, this.#ballot) || runId !== this.#proposals.runId) return;
    const countBefore = this.#unacknowledged.length;
    const lastAcknowledged = this.#lastFrameNumber - countBefore;
    if (received < lastAcknowledged) return;
    this.#roomBytes = roomBytes;
    this.#roomAtMs = nowMs;
    for (const { number, subBatches } of this.#unacknowledged) {
      if (number > received || this.#sentCount === 0) break;
      this.#sentCount -= 1;
      this.#sentBytes -= subBatches.length;
    }
    this.#unacknowledged = this.#unacknowledged.filter((frame) => frame.number > received);
    if (this.#unacknowledged.length === countBefore) return;
    this.#window.acknowledge(countBefore - this.#unacknowledged.length, nowMs);
    this.#resendCount = 0;
    this.#resendTimer.start(nowMs, this.#lastSentAtMs);
  }

  /** Sets the current leader's ballot. A change drops the frames for the previous leader. */
  setBallot(ballot: Ballot): void {
    if (sameBallot(ballot, this.#ballot)) return;
    this.#ballot = ballot;
    this.#lastFrameNumber = 0;
    this.#unacknowledged = [];
    this.#sentCount = this.#sentBytes = 0;
    this.#roomBytes = initialRoomBytes;
    this.#window = this.#createWindow();
    this.#resendCount = 0;
  }
}

/** A replica that forwards commands. A restart gives it a new `runId`, and so a new `Source`. */
interface Source {
  readonly id: ReplicaId;
  readonly runId: number;
  received: number; // The number of the last frame accepted.
  needsAck: boolean;
  roomBytes: number; // The room in the last acknowledgment.
}

const sourcesMax = 65_536;

/** The leader's side of forwarding: holds forwarded commands until they are put in a batch. */
export class ForwardQueue {
  readonly #limits: Limits;
  #ballot: Ballot | undefined;
  readonly #sources = new Map<string, Source>();
  readonly #sourceIds = new Set<ReplicaId>();
  #subBatches: Uint8Array[] = [];
  #bytes = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  get isEmpty(): boolean {
    return this.#subBatches.length === 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Sets the ballot in which this replica is leader, if any. A change empties the queue. */
  setBallot(ballot: Ballot | undefined): void {
    if (ballot === this.#ballot) return;
    if (ballot !== undefined && this.#ballot !== undefined && sameBallot(ballot, this.#ballot))
      return;
    this.#ballot = ballot;
    this.#sourceIds.clear();
    this.#sources.clear();
    this.#subBatches = [];
    this.#bytes = 0;
  }

  /**
   * Queues a frame's sub-batches. Throws RSL_FRAME_INVALID if one is malformed or not the sender's
   * own.
   */
  onForward(from: ReplicaId, { ballot, number, subBatches }: ForwardMessage): void {
    if (this.#ballot === undefined || !sameBallot(ballot, this.#ballot)) return;
    const headers = checkSubBatches(subBatches);
    const [first] = headers;
    if (first === undefined || !headers.every((header) => isFrom(header, from, first.runId))) {
      throw frameError(
        `replica ${from} forwarded an empty list of commands, or commands that are not its own`,
      );
    }
    checkControlCommands(subBatches, headers);
    const source = this.#getOrAddSource(from, first.runId);
    if (source === undefined) return;
    source.needsAck = true;
    // Drop a duplicate or out-of-order frame. The sender resends all unacknowledged frames.
    if (number !== source.received + 1) return;
    const { forwardedBytesMax, frameBytesMax } = this.#limits;
    // Drop a frame with a sub-batch that is too large to propose, but count the frame as received.
    // Otherwise it would block all later frames forever.
    const bytesMax = subBatchBytesMaxOf(frameBytesMax);
    const isOversized = headers.some(({ bytes }) => bytes > bytesMax);
    // A full queue drops the frame. An empty queue accepts even a frame above `forwardedBytesMax`,
    // which could otherwise never be accepted.
    const isFull = this.#bytes > 0 && this.#bytes + subBatches.length > forwardedBytesMax;
    if (!isOversized && isFull) return;
    source.received = number;
    if (isOversized) return;
    let offset = 0;
    for (const { bytes } of headers) {
      this.#subBatches.push(subBatches.subarray(offset, offset + bytes));
      offset += bytes;
    }
    this.#bytes += subBatches.length;
    ensures(
      () => this.#bytes <= Math.max(forwardedBytesMax, subBatches.length),
      'forward-2: the queue is bounded',
    );
  }

  /** Dequeues sub-batches up to the given limits, but always at least one if any are queued. */
  take(commandsMax: number, bytesMax: number): Uint8Array[] {
    const count = countFitting(this.#subBatches, (bytes) => bytes, commandsMax, bytesMax);
    const taken = this.#subBatches.splice(0, count);
    for (const subBatch of taken) this.#bytes -= subBatch.length;
    invariant(
      () => this.#bytes === this.#subBatches.reduce((sum, { length }) => sum + length, 0),
      'forward-3: the byte count matches the queued sub-batches',
    );
    return taken;
  }

  /**
   * Sends an ack to each source that has sent a frame since the last call, or whose room has more
   * than doubled since its last ack.
   */
  sendAcks(send: SendEngineMessage): void {
    const ballot = this.#ballot;
    if (ballot === undefined || this.#sources.size === 0) return;
    // Divide only half of the queue among the senders, because a sender can exceed its room: a
    // frame always holds at least one whole command.
    const freeBytes = Math.max(0, this.#limits.forwardedBytesMax / 2 - this.#bytes);
    const roomBytes = Math.ceil(freeBytes / this.#sourceIds.size);
    for (const source of this.#sources.values()) {
      if (!source.needsAck && roomBytes <= 2 * source.roomBytes) continue;
      source.needsAck = false;
      source.roomBytes = roomBytes;
      const { id, runId, received } = source;
      send(id, { kind: 'forward-ack', ballot, runId, received, roomBytes });
    }
  }

  #getOrAddSource(id: ReplicaId, runId: number): Source | undefined {
    const key = `${id}:${runId}`;
    const existing = this.#sources.get(key);
    if (existing !== undefined || this.#sources.size >= sourcesMax) return existing;
    const source: Source = { id, runId, received: 0, needsAck: false, roomBytes: 0 };
    this.#sourceIds.add(id);
    this.#sources.set(key, source);
    return source;
  }
}

const isFrom = (header: SubBatchHeader, from: ReplicaId, runId: number): boolean =>
  header.origin === from && header.runId === runId && header.count > 0;

/**
 * Throws if a control command (one that the library itself executes) is malformed. If such a
 * command were decided, it would crash every replica.
 */
function checkControlCommands(subBatches: Uint8Array, headers: readonly SubBatchHeader[]): void {
  let offset = 0;
  for (const header of headers) {
    if (header.isControl) {
      const subBatch = subBatches.subarray(offset, offset + header.bytes);
      for (const command of iterateCommands(subBatch, header)) decodeControl(command);
    }
    offset += header.bytes;
  }
}

function concatSubBatches(subBatches: readonly Uint8Array[]): Uint8Array {
  const [only] = subBatches;
  if (only !== undefined && subBatches.length === 1) return only;
  const bytes = new Uint8Array(subBatches.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const subBatch of subBatches) {
    bytes.set(subBatch, offset);
    offset += subBatch.length;
  }
  return bytes;
}
