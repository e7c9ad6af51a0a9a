/**
 * On the leader, combines pending commands into batches; on a follower, forwards them to the
 * leader. A batch takes whatever is queued when a slot becomes free; there is no batching delay.
 *
 * Client sessions expire by *leader time*, a clock that runs only while a leader can propose. Each
 * batch carries the leader time that has elapsed since the previous batch.
 */
import { sealBatch } from '../codec/batch.ts';
import { ScratchBuffer } from '../codec/scratch-buffer.ts';
import type { ForwardMessage, ForwardAck } from '../codec/engine-codec.ts';
import type { Limits } from '../limits.ts';
import { type Ballot, sameBallot, zeroBallot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import { Forwarder, ForwardQueue, type SendEngineMessage } from './forwarding.ts';
import type { CommandSource, ExecutionProgress } from '../boundary.ts';

export interface BatcherOptions {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly execution: ExecutionProgress;
  readonly proposals: CommandSource;
  readonly send: SendEngineMessage;
}

/** One tick adds at most this much leader time, so that a stall does not expire sessions. */
const leaderTimeStepMsMax = 500;

export class Batcher {
  readonly #options: BatcherOptions;
  readonly #forwarder: Forwarder;
  readonly #forwarded: ForwardQueue;
  /** Holds segments (encoded lists of commands) until they are copied into a batch. */
  readonly #scratch = new ScratchBuffer();
  /** The ballot of the last batch created by this replica. */
  #lastBallot: Ballot = zeroBallot;
  /** Alternates, so that local and forwarded commands take turns if `batchCommandsMax` is 1. */
  #preferForwarded = false;
  #leaderTimeMs = 0; // The leader time accumulated since the last batch.
  #lastTickMs = 0;

  constructor(options: BatcherOptions) {
    this.#options = options;
    const { limits, proposals, send } = options;
    this.#forwarder = new Forwarder(limits, proposals, send);
    this.#forwarded = new ForwardQueue(limits);
  }

  /** Accumulates leader time, so that sessions age only while their clients can use them. */
  onTick(protocol: Protocol | undefined, acceptsCommands: boolean, nowMs: number): void {
    const canPropose = acceptsCommands && protocol !== undefined && protocol.view.freeSlots > 0;
    if (canPropose) this.#leaderTimeMs += Math.min(leaderTimeStepMsMax, nowMs - this.#lastTickMs);
    this.#lastTickMs = nowMs;
  }

  /** Proposes or forwards as many commands as possible. Called once per pass of the event loop. */
  proposeOrForward(protocol: Protocol, propose: (value: Value) => void): void {
    const { clock, execution, proposals } = this.#options;
    const { leader, role, ballot } = protocol.view;
    // After a batch executes, commands sent in lower ballots can never execute, so resend them.
    proposals.requeueFromOlderBallots(execution.highestBatchBallot);
    if (role !== 'phase2') {
      this.#leaderTimeMs = 0;
      this.#forwarded.setBallot(undefined);
      if (leader !== undefined) this.#forwarder.sendFrames(leader, clock.nowMs());
      return;
    }
    this.#forwarded.setBallot(ballot);
    for (let { view } = protocol; view.freeSlots > 0; view = protocol.view) {
      const value = this.#nextBatch(view);
      if (value === undefined) return;
      propose(value);
    }
  }

  /** Throws FrameError if forwarded commands are malformed or did not originate on `from`. */
  onMessage(from: ReplicaId, message: ForwardMessage | ForwardAck): void {
    if (message.kind === 'forward') this.#forwarded.onForward(from, message);
    else this.#forwarder.onAck(message, this.#options.clock.nowMs());
  }

  /** True if no forwarded commands are queued or unacknowledged. */
  get isIdle(): boolean {
    return this.#forwarded.isEmpty && this.#forwarder.isIdle;
  }

  /**
   * Milliseconds until an empty batch is needed to expire a session or fire a state machine timer.
   * Zero or negative if it is overdue, and undefined if nothing is scheduled.
   */
  get emptyBatchDueInMs(): number | undefined {
    const { clock, execution } = this.#options;
    const { timeMs, wakeAtMs } = execution;
    const { nextExpiryInMs } = execution.sessions;
    const dueInMs = Math.min(
      nextExpiryInMs === undefined ? Infinity : nextExpiryInMs - Math.floor(this.#leaderTimeMs),
      wakeAtMs === undefined || wakeAtMs <= timeMs ? Infinity : wakeAtMs - clock.wallMs(),
    );
    return dueInMs === Infinity ? undefined : dueInMs;
  }

  /** Acknowledges the forwarded commands received since the last call. */
  sendAcks(): void {
    this.#forwarded.sendAcks(this.#options.send);
  }

  #nextBatch(view: ReplicaView): Value | undefined {
    const { clock, execution } = this.#options;
    const { ballot } = view;
    const segments = this.#takeSegments(ballot);
    const timestampMs = Math.max(execution.timeMs, Math.floor(clock.wallMs()));
    // Replicas resend their pending commands only after a batch of the new ballot has executed, so
    // always propose a first batch, even if it is empty.
    const isFirst = !sameBallot(ballot, this.#lastBallot);
    if (segments.length === 0 && !isFirst && !this.#isTimerDue(view, timestampMs)) return undefined;
    this.#lastBallot = ballot;
    const leaderTimeMs = isFirst ? 0 : Math.floor(this.#leaderTimeMs);
    this.#leaderTimeMs = isFirst ? 0 : this.#leaderTimeMs - leaderTimeMs;
    return sealBatch(timestampMs, ballot, segments, leaderTimeMs);
  }

  /** Divides the batch's capacity between local and forwarded commands, so neither starves. */
  #takeSegments(ballot: Ballot): Uint8Array[] {
    const { batchBytesMax, batchCommandsMax } = this.#options.limits;
    this.#preferForwarded = !this.#preferForwarded;
    if (batchCommandsMax === 1 && this.#preferForwarded && !this.#forwarded.isEmpty) {
      return this.#forwarded.take(1, batchBytesMax);
    }
    const sources = this.#forwarded.isEmpty ? 1 : 2;
    this.#scratch.clear();
    const local = this.#options.proposals.takeSegments(
      ballot,
      Math.max(1, Math.floor(batchCommandsMax / sources)),
      Math.floor(batchBytesMax / sources),
      this.#scratch,
    );
    if (local.length === 0) return this.#forwarded.take(batchCommandsMax, batchBytesMax);
    const bytesLeft = batchBytesMax - local.reduce((sum, { length }) => sum + length, 0);
    if (batchCommandsMax === 1 || bytesLeft <= 0) return local;
    return [...local, ...this.#forwarded.take(Math.floor(batchCommandsMax / sources), bytesLeft)];
  }

  /** True if an expiry or timer is due, unless a batch in flight may already trigger it. */
  #isTimerDue(view: ReplicaView, timestampMs: number): boolean {
    const { execution } = this.#options;
    if (view.proposedThrough > view.executedThrough) return false;
    const { wakeAtMs } = execution;
    const { nextExpiryInMs } = execution.sessions;
    if (nextExpiryInMs !== undefined && Math.floor(this.#leaderTimeMs) >= nextExpiryInMs)
      return true;
    return wakeAtMs !== undefined && wakeAtMs <= timestampMs && execution.timeMs < wakeAtMs;
  }
}
