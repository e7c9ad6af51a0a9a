/**
 * Limits the bandwidth between the replicas of a `MemoryNetwork`, and counts the bytes sent. A
 * replica has two ordered streams (lanes) to each peer. Each is modelled as a *flow* that behaves
 * like a TCP connection: it transmits one frame after another, and shares the bandwidth equally
 * with the other busy flows.
 */
import type { ReplicaId } from '@rsl/core';
import { wireCodes } from '@rsl/core/internal';
import type { Lane } from '@rsl/core/protocol';

/** The time source of `SimulatedLinks`, such as a `SimulatedClock`. */
export interface LinkClock {
  /** Returns the simulated time in milliseconds. */
  nowMs(): number;
  /** Calls `run` once after this much simulated time. */
  schedule(delayMs: number, run: () => void): void;
}

/** Selects frames for `SimulatedLinks.sentBytes`. An omitted field matches every frame. */
export interface TrafficFilter {
  readonly from?: ReplicaId;
  readonly to?: ReplicaId;
  /** A core message kind, such as `2a` or `forward`, or the wire code of an extension's message. */
  readonly kind?: keyof typeof wireCodes | readonly [channel: number, kind: number];
}

/** A frame on its way through a flow. */
export interface Transmission {
  readonly bytes: number;
  /** Called once, when the frame no longer occupies the sender's queue. */
  readonly onDequeued: () => void;
  /** Called when the last byte has crossed the link, unless the connection broke before. */
  readonly onTransmitted: () => void;
}

interface Flow {
  readonly to: ReplicaId;
  readonly lane: Lane;
  /** Never empty. The first frame is being transmitted. */
  readonly frames: Transmission[];
  firstFrameBytesLeft: number;
  bytesPerMs: number;
}

interface Sender {
  bytesPerSecond: number;
  readonly bytesPerSecondByPeer: Map<ReplicaId, number>;
  flows: Flow[];
  updatedAtMs: number;
  /** Identifies the latest timer. Earlier timers do nothing. */
  timerNumber: number;
  /** The bytes sent, by receiver and type of message. The keys come from `trafficKeyOf`. */
  readonly sentBytes: Map<number, number>;
}

const trafficKeyOf = (receiver: ReplicaId, channel: number, kind: number): number =>
  receiver * 65_536 + channel * 256 + kind;
const receiverOf = (trafficKey: number): ReplicaId => trafficKey >>> 16;

/** Absorbs floating-point rounding, which could otherwise leave a frame unfinished forever. */
const roundingBytes = 1e-3;

/**
 * Links with finite bandwidth. Every rate is in bytes per second, is `Infinity` until it is set,
 * and may change at any time. A frame that waits for the link counts toward the send queue's byte
 * limit, and is lost if the connection breaks.
 *
 * ```ts
 * network.links = new SimulatedLinks(clock);
 * network.links.setSenderRate(1, 2_500_000); // 20 Mbit/s
 * ```
 */
export class SimulatedLinks {
  readonly #clock: LinkClock;
  readonly #senders = new Map<ReplicaId, Sender>();
  /** The delay between a frame's transmission and its arrival, on links with a finite rate. */
  latencyMs = 0;

  constructor(clock: LinkClock) {
    this.#clock = clock;
  }

  /** Limits a replica's total send rate to all peers, as a network card does. */
  setSenderRate(from: ReplicaId, bytesPerSecond: number): void {
    this.#update(from, (sender) => (sender.bytesPerSecond = bytesPerSecond));
  }

  /** Limits a replica's send rate to one peer, summed over both lanes. */
  setLinkRate(from: ReplicaId, to: ReplicaId, bytesPerSecond: number): void {
    this.#update(from, (sender) => sender.bytesPerSecondByPeer.set(to, bytesPerSecond));
  }

  /** Returns the total size of the matching frames that the transports have accepted. */
  sentBytes({ from, to, kind }: TrafficFilter = {}): number {
    const code = typeof kind === 'string' ? wireCodes[kind] : kind;
    let total = 0;
    for (const [id, { sentBytes }] of this.#senders) {
      if (from !== undefined && id !== from) continue;
      for (const [key, bytes] of sentBytes) {
        const receiver = receiverOf(key);
        if (to !== undefined && receiver !== to) continue;
        if (code === undefined || key === trafficKeyOf(receiver, code[0], code[1])) total += bytes;
      }
    }
    return total;
  }

  /** Returns the bytes that a replica has yet to transmit. */
  backlogBytes(from: ReplicaId): number {
    let total = 0;
    for (const { frames } of this.#sender(from).flows)
      for (const { bytes } of frames) total += bytes;
    return total;
  }

  /**
   * Adds a frame to `sentBytes`. Returns true if the caller must pass the frame to `transmit`,
   * because the rate is limited or earlier frames are still queued.
   */
  onSend(from: ReplicaId, to: ReplicaId, frame: Uint8Array): boolean {
    const { sentBytes, bytesPerSecond, bytesPerSecondByPeer, flows } = this.#sender(from);
    // Bytes 2 and 3 of a frame hold its wire code: the channel and the kind.
    const key = trafficKeyOf(to, frame[2] ?? 0, frame[3] ?? 0);
    sentBytes.set(key, (sentBytes.get(key) ?? 0) + frame.length);
    const rate = Math.min(bytesPerSecond, bytesPerSecondByPeer.get(to) ?? Infinity);
    return rate < Infinity || flows.length > 0;
  }

  /** Queues a frame behind the earlier ones of its flow. Never calls back synchronously. */
  transmit(from: ReplicaId, to: ReplicaId, lane: Lane, frame: Transmission): void {
    this.#update(from, ({ flows }) => {
      const flow = flows.find((other) => other.to === to && other.lane === lane);
      if (flow !== undefined) {
        flow.frames.push(frame);
        return;
      }
      flows.push({ to, lane, frames: [frame], firstFrameBytesLeft: frame.bytes, bytesPerMs: 0 });
    });
  }

  /** Discards the frames of a broken connection, in one direction. */
  discard(from: ReplicaId, to: ReplicaId): void {
    const broken = this.#sender(from).flows.filter((flow) => flow.to === to);
    if (broken.length === 0) return;
    this.#update(from, (sender) => (sender.flows = sender.flows.filter((flow) => flow.to !== to)));
    for (const { frames } of broken) for (const frame of frames) frame.onDequeued();
  }

  #sender(id: ReplicaId): Sender {
    let sender = this.#senders.get(id);
    if (sender !== undefined) return sender;
    const rates = { bytesPerSecond: Infinity, bytesPerSecondByPeer: new Map<ReplicaId, number>() };
    sender = { ...rates, flows: [], updatedAtMs: 0, timerNumber: 0, sentBytes: new Map() };
    this.#senders.set(id, sender);
    return sender;
  }

  /** Accounts for the progress at the old rates, applies `change`, and sets the next timer. */
  #update(id: ReplicaId, change: (sender: Sender) => void): void {
    const sender = this.#sender(id);
    const nowMs = this.#clock.nowMs();
    for (const flow of sender.flows) {
      if (flow.bytesPerMs === Infinity) flow.firstFrameBytesLeft = 0;
      else flow.firstFrameBytesLeft -= (nowMs - sender.updatedAtMs) * flow.bytesPerMs;
    }
    sender.updatedAtMs = nowMs;
    change(sender);
    shareBandwidth(sender);
    let delayMs = Infinity;
    for (const flow of sender.flows) {
      const isDue = flow.firstFrameBytesLeft < roundingBytes;
      delayMs = Math.min(delayMs, isDue ? 0 : flow.firstFrameBytesLeft / flow.bytesPerMs);
    }
    const timerNumber = (sender.timerNumber += 1);
    if (delayMs === Infinity) return;
    this.#clock.schedule(delayMs, () => sender.timerNumber === timerNumber && this.#onTimer(id));
  }

  #onTimer(id: ReplicaId): void {
    // The callbacks may send further frames, so they run once the flows are up to date.
    const callbacks: (() => void)[] = [];
    this.#update(id, (sender) => {
      for (const flow of sender.flows) {
        if (flow.firstFrameBytesLeft < roundingBytes) this.#finishFirstFrame(flow, callbacks);
      }
      sender.flows = sender.flows.filter(({ frames }) => frames.length > 0);
    });
    for (const callback of callbacks) callback();
  }

  #finishFirstFrame(flow: Flow, callbacks: (() => void)[]): void {
    const { onDequeued, onTransmitted } = flow.frames.shift() as Transmission;
    flow.firstFrameBytesLeft = flow.frames[0]?.bytes ?? 0;
    if (this.latencyMs === 0) callbacks.push(onTransmitted);
    else this.#clock.schedule(this.latencyMs, onTransmitted);
    callbacks.push(onDequeued);
  }
}

/**
 * Divides bandwidth equally among flows. A flow on a slow link leaves its unused share to the other
 * flows.
 */
function shareBandwidth({ flows, bytesPerSecond, bytesPerSecondByPeer }: Sender): void {
  for (const flow of flows) {
    const lanes = flows.some((other) => other !== flow && other.to === flow.to) ? 2 : 1;
    flow.bytesPerMs = (bytesPerSecondByPeer.get(flow.to) ?? Infinity) / 1_000 / lanes;
  }
  if (bytesPerSecond === Infinity) return;
  let bytesPerMsLeft = bytesPerSecond / 1_000;
  let flowsLeft = flows.length;
  // `|| 0` is needed because Infinity - Infinity is NaN.
  const slowestFirst = flows.toSorted((a, b) => Math.sign(a.bytesPerMs - b.bytesPerMs) || 0);
  for (const flow of slowestFirst) {
    flow.bytesPerMs = Math.min(flow.bytesPerMs, bytesPerMsLeft / flowsLeft);
    bytesPerMsLeft -= flow.bytesPerMs;
    flowsLeft -= 1;
  }
}
