/**
 * On the leader, combines pending commands into batches; on a follower, forwards them to the
 * leader. A batch is built from the queued commands when a slot is free, and
 * `WindowSpacer` allows it. A batch consists of *sub-batches*, which are encoded lists of commands.
 * Most sub-batches can share a batch, but an *exclusive* sub-batch must be alone in its batch.
 *
 * Client sessions expire by *leader time*, a clock that runs only while a leader can propose. Each
 * batch carries the leader time that has elapsed since the previous batch.
 */
import { RunningClock } from '@rsl/scheduling';
import { sealBatch } from '../codec/batch.ts';
import { createValueAllocator } from '../codec/checksum.ts';
import { quotasProtocolVersion } from '../codec/due-quotas.ts';
import { ScratchBuffer } from '../codec/scratch-buffer.ts';
import type { ForwardMessage, ForwardAck } from '../codec/engine-codec.ts';
import { encodeSubBatch, placementOf } from '../codec/sub-batch.ts';
import type { Limits } from '../limits.ts';
import { type Ballot, type LeaderView, sameBallot, zeroBallot } from '../paxos/ballot.ts';
import type { LinkView } from '../paxos/links/link-view.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import { type Control, encodeControl } from '../sessions/control.ts';
import { QuotaPlanner } from './execution/quota-planner.ts';
import { Forwarder, ForwardQueue, type SendEngineMessage } from './forwarding.ts';
import type { ClockMonitor } from './members/clock-monitor.ts';
import type { Compatibility } from './members/compatibility.ts';
import type { ReleaseMonitor } from './members/release-monitor.ts';
import type { StatusPoller } from './members/status-poller.ts';
import type { CommandSource, ExecutionProgress } from '../boundary.ts';
import type { Inbox } from './inbox.ts';
import { WindowSpacer } from './window-spacer.ts';

export interface BatcherOptions {
  readonly clocks: Pick<ClockMonitor, 'estimateTimeMs' | 'isTimeDisputed' | 'takeTimestampMs'>;
  readonly compatibility: Pick<Compatibility, 'hasUnknownLimits' | 'targetSettings'>;
  readonly poller: Pick<StatusPoller, 'hasStatusOf'>;
  readonly releases: Pick<ReleaseMonitor, 'nextSwitch'>;
  readonly limits: Limits;
  readonly clock: Clock;
  readonly inbox: Pick<Inbox, 'scheduleTurn'>;
  readonly execution: ExecutionProgress;
  readonly proposals: CommandSource;
  readonly send: SendEngineMessage;
  readonly links?: LinkView;
}

/**
 * Proposes `value`, and returns the protocol's new view. `isLast` is true if the leader must
 * propose nothing after `value` in its ballot.
 */
type Propose = (value: Value, isLast: boolean) => ReplicaView;

/**
 * Holds local sub-batches until the same call copies them into a batch. All replicas of a thread
 * share it, so that each of many groups does not keep the room of its largest batch.
 */
const scratch = new ScratchBuffer();

/** One tick adds at most this much leader time, so that a stall does not expire sessions. */
const leaderTimeStepMsMax = 500;
/** A batch stores its sub-batch count in 16 bits. */
const subBatchesMax = 65_535;
/** How long the first batch of a new group waits for the versions and limits of all members. */
const firstBatchWaitMsMax = 1_000;

export class Batcher {
  readonly #valueAllocator = createValueAllocator();
  readonly #options: BatcherOptions;
  readonly #forwarder: Forwarder;
  readonly #forwardedToUs: ForwardQueue;
  readonly #quotaPlanner = new QuotaPlanner();
  readonly #spacer: WindowSpacer;
  /** Batches, each a list of sub-batches, that are waiting to be proposed in `#lastBallot`. */
  #deferred: Uint8Array[][] = [];
  /** The ballot of the last batch created by this replica. */
  #lastBallot: Ballot = zeroBallot;
  /** True if local commands left no room for forwarded ones, which then get the next batch. */
  #preferForwarded = false;
  #leaderTimeMs = 0; // The leader time accumulated since the last batch.
  readonly #runningClock = new RunningClock(leaderTimeStepMsMax, /* startMs */ 0);
  #lastBatchAtMs = -Infinity;
  /**
   * The last proposed slot that may contain a settings change. No further change is proposed until
   * that slot has executed.
   */
  #lastSettingsChangeSlot: Slot = 0;
  /** The same for switches of releases, but within one ballot: an outdated switch does no harm. */
  #lastSwitchSlot: Slot = 0;
  #firstBatchDueAtMs: number | undefined;

  constructor(options: BatcherOptions) {
    this.#options = options;
    const { limits, proposals, send } = options;
    this.#forwarder = new Forwarder(
      limits,
      {
        runId: proposals.runId,
        takeSubBatches: (ballot, commandsMax, bytesMax) =>
          proposals.takeSubBatches(ballot, commandsMax, Math.min(bytesMax, this.#batchBytesMax())),
      },
      send,
      options.links,
    );
    this.#forwardedToUs = new ForwardQueue(limits);
    this.#spacer = new WindowSpacer(options.clock, () => options.inbox.scheduleTurn());
  }

  close(): void {
    this.#spacer.cancelRetry();
  }

  /** Accumulates leader time, so that sessions age only while their clients can use them. */
  advanceLeaderTime(protocol: Protocol | undefined, acceptsCommands: boolean, nowMs: number): void {
    const canPropose = acceptsCommands && protocol !== undefined && protocol.view.freeSlots > 0;
    const stepMs = this.#runningClock.advance(nowMs);
    if (canPropose) this.#leaderTimeMs += stepMs;
  }

  /** Proposes or forwards as many commands as possible. Called once per pass of the event loop. */
  proposeOrForward(view: ReplicaView, propose: Propose): void {
    const { clock, execution, poller, proposals } = this.#options;
    const { leader, role, ballot } = view; // The role 'phase2' means that this replica leads.
    // A batch is skipped if a batch from a higher ballot has already executed. Commands that are
    // still pending in a lower ballot can therefore never execute, so resend them.
    proposals.abandonOlderBallots(execution.highestBatchBallot);
    // Drop the deferred sub-batches when their ballot ends. The replicas that submitted the
    // commands will resend them, so proposing these copies could execute a command twice.
    if (this.#deferred.length > 0 && (role !== 'phase2' || !sameBallot(ballot, this.#lastBallot)))
      this.#deferred = [];
    if (role !== 'phase2') {
      this.#leaderTimeMs = 0;
      this.#forwardedToUs.setBallot(undefined);
      if (leader === undefined || !poller.hasStatusOf(leader.id)) return;
      if (!proposals.hasQueued && this.#forwarder.isIdle) this.#forwarder.setBallot(leader.ballot);
      else this.#forward(leader, clock.nowMs());
      return;
    }
    this.#forwardedToUs.setBallot(ballot);
    this.#forwarder.setBallot(ballot);
    const nowMs = clock.nowMs();
    this.#spacer.onDecided(view.dispatchedThrough, nowMs);
    if (view.freeSlots === 0 || !this.#mayNeedBatch(view)) return;
    const roundTripMs = this.#spacer.decisionMs;
    const inFlightMax = this.#options.limits.slotsInFlightMax;
    const inFlight = inFlightMax - view.freeSlots;
    if (!this.#spacer.tryAdmit({ inFlight, inFlightMax, roundTripMs }, nowMs)) return;
    let current = view;
    for (;;) {
      const batch = this.#createBatch(current, nowMs);
      if (batch === undefined) return;
      const { isLast, value } = batch;
      current = propose(value, isLast);
      this.#spacer.onProposed(current.proposedThrough, nowMs);
      if (current.freeSlots === 0 || !this.#mayNeedBatch(current)) return;
    }
  }

  #forward(leader: LeaderView, nowMs: number): void {
    const { hasQueued } = this.#options.proposals;
    const onlyResends = hasQueued && !this.#spacer.tryAdmit(this.#forwarder.usage, nowMs);
    this.#forwarder.sendFrames(leader, nowMs, { onlyResends });
  }

  /** False if `#createBatch` would find nothing to propose, whatever the batch's timestamp. */
  #mayNeedBatch(view: ReplicaView): boolean {
    const { compatibility, execution, proposals, releases } = this.#options;
    if (proposals.hasQueued || !this.#forwardedToUs.isEmpty) return true;
    if (this.#deferred.length > 0 || !sameBallot(view.ballot, this.#lastBallot)) return true;
    const { settings } = execution;
    if (compatibility.targetSettings(settings) !== settings) return true;
    return releases.nextSwitch() !== undefined || this.#isTimerDue(view, Number.MAX_VALUE);
  }

  /**
   * Handles forwarded commands or their acknowledgement. Throws RSL_FRAME_INVALID if the commands
   * are malformed or did not originate on `from`.
   */
  onMessage(from: ReplicaId, message: ForwardMessage | ForwardAck): void {
    if (message.kind === 'forward') this.#forwardedToUs.onForward(from, message);
    else this.#forwarder.onAck(message, this.#options.clock.nowMs());
  }

  /** True if no forwarded commands are queued or unacknowledged. */
  get isIdle(): boolean {
    return this.#forwardedToUs.isEmpty && this.#forwarder.isIdle && this.#deferred.length === 0;
  }

  /**
   * Milliseconds until an empty batch is needed to age the sessions or fire a state machine timer.
   * Zero or negative if it is overdue, and undefined if nothing is scheduled.
   */
  get emptyBatchDueInMs(): number | undefined {
    const dueInMs = this.#emptyBatchDueInMsAt(this.#options.clocks.estimateTimeMs());
    return dueInMs === Infinity ? undefined : dueInMs;
  }

  /** `timestampMs` is the timestamp that a batch would get now. */
  #emptyBatchDueInMsAt(timestampMs: number): number {
    const { clock, execution } = this.#options;
    const { timeMs, timerBackoffMs, wakeAtMs = Infinity } = execution;
    const { batchDueInMs = Infinity } = execution.sessions;
    // Replicated time may be ahead of the clocks. A timer that it has reached is due all the same.
    const timerDueInMs =
      wakeAtMs <= timeMs
        ? this.#lastBatchAtMs + timerBackoffMs - clock.nowMs()
        : wakeAtMs - timestampMs;
    return Math.min(batchDueInMs - Math.floor(this.#leaderTimeMs), timerDueInMs);
  }

  /** Acknowledges the forwarded commands received since the last call. */
  sendAcks(): void {
    this.#forwardedToUs.sendAcks(this.#options.send);
  }

  /** Returns the next batch, which the caller must propose, or undefined if no batch is ready. */
  #createBatch(view: ReplicaView, nowMs: number): { value: Value; isLast: boolean } | undefined {
    const { ballot } = view;
    const { clocks, compatibility, execution } = this.#options;
    const timestampMs = clocks.takeTimestampMs();
    if (timestampMs === undefined || this.#pollMemberWait()) return undefined;
    // Commands wait until a lower memory limit has executed. To propose it ahead of them is not
    // enough, because the next leader may find their slot but not that of the limit.
    const { memoryBytesMax } = compatibility.targetSettings(execution.settings);
    const isLimitFalling = memoryBytesMax < execution.settings.memoryBytesMax;
    const subBatches = isLimitFalling ? [] : this.#nextSubBatches(ballot);
    // Replicas resend their pending commands only after a batch of the new ballot has executed, so
    // always propose a first batch, even if it is empty.
    const isFirst = !sameBallot(ballot, this.#lastBallot);
    // Suppose that an earlier leader proposed lowering the size limit from 8 to 1 MiB, to suit a
    // member that this leader has not heard from. A settings change built now would restore 8 MiB,
    // so wait until the earlier leaders' slots have executed.
    if (isFirst)
      this.#lastSettingsChangeSlot = compatibility.hasUnknownLimits ? view.proposedThrough : 0;
    // A group's first switch waits for no voter. If an earlier slot holds another one, no member
    // might have both releases.
    const hasRelease = execution.settings.release?.id !== undefined;
    if (isFirst) this.#lastSwitchSlot = hasRelease ? 0 : view.proposedThrough;
    this.#addSettingsChange(view, subBatches);
    if (subBatches.length === 0 && !isFirst && !this.#isTimerDue(view, timestampMs))
      return undefined;
    this.#lastBallot = ballot;
    this.#lastBatchAtMs = nowMs;
    const leaderTimeMs = isFirst ? 0 : Math.floor(this.#leaderTimeMs);
    this.#leaderTimeMs = isFirst ? 0 : this.#leaderTimeMs - leaderTimeMs;
    const { isTimeDisputed } = clocks;
    if (isFirst) this.#quotaPlanner.reset();
    const hasQuotas = execution.settings.protocolVersion >= quotasProtocolVersion;
    const quotas = hasQuotas ? this.#planQuotas(view, timestampMs, nowMs) : undefined;
    const value = sealBatch(
      timestampMs,
      ballot,
      subBatches,
      leaderTimeMs,
      isTimeDisputed,
      this.#valueAllocator,
      quotas,
    );
    return { value, isLast: subBatches[0] !== undefined && placementOf(subBatches[0]) === 'last' };
  }

  #planQuotas(view: ReplicaView, timestampMs: number, nowMs: number): Uint8Array | undefined {
    const { dueCosts, executedThrough, timeMs, wakeAtMs = Infinity } = this.#options.execution;
    if (dueCosts === undefined) return undefined;
    const slots = { executedThrough, proposedThrough: view.proposedThrough };
    const isTimerDue = wakeAtMs <= Math.max(timeMs, timestampMs);
    return this.#quotaPlanner.planSlot(dueCosts, slots, isTimerDue, nowMs);
  }

  /** Returns the next batch's sub-batches: shared ones, or one exclusive one. Defers the rest. */
  #nextSubBatches(ballot: Ballot): Uint8Array[] {
    if (this.#deferred.length === 0) {
      const subBatches = this.#takeSubBatches(ballot);
      if (subBatches.every(isShared)) return subBatches;
      this.#deferred = splitAtExclusive(subBatches);
    }
    return this.#deferred.shift() ?? [];
  }

  /**
   * True while a new group delays its first batch until all members have reported their versions
   * and limits. The delay lets even the first command run with the settings that they support.
   */
  #pollMemberWait(): boolean {
    const { clock, compatibility, execution } = this.#options;
    if (!compatibility.hasUnknownLimits || !sameBallot(this.#lastBallot, zeroBallot)) return false;
    if (!sameBallot(execution.highestBatchBallot, zeroBallot)) return false;
    this.#firstBatchDueAtMs ??= clock.nowMs() + firstBatchWaitMsMax;
    return clock.nowMs() < this.#firstBatchDueAtMs;
  }

  /** Prepends a switch of releases and a change of settings, if needed and none is in flight. */
  #addSettingsChange(view: ReplicaView, subBatches: Uint8Array[]): void {
    const { compatibility, execution, releases } = this.#options;
    const { executedThrough, settings: current } = execution;
    const mayChange = executedThrough >= this.#lastSettingsChangeSlot;
    const settings = mayChange ? compatibility.targetSettings(current) : current;
    const next = executedThrough >= this.#lastSwitchSlot ? releases.nextSwitch() : undefined;
    if ((next === undefined && settings === current) || subBatches.length >= subBatchesMax) return;
    const controls: Control[] = next === undefined ? [] : [next];
    if (settings !== current) controls.push({ kind: 'settings', settings });
    // An exclusive sub-batch cannot share the batch. Nor does a switch, so that skipping its slot
    // costs no command.
    const isAlone = next !== undefined || !subBatches.every(isShared);
    if (isAlone && subBatches.length > 0)
      this.#deferred.unshift(subBatches.splice(0).map((subBatch) => new Uint8Array(subBatch)));
    if (settings !== current) this.#lastSettingsChangeSlot = view.proposedThrough + 1;
    if (next !== undefined) this.#lastSwitchSlot = view.proposedThrough + 1;
    // Use `origin` 0, which is not a replica ID, because no caller waits for the result.
    const header = { origin: 0, runId: 0, firstSequence: 0, isControl: true };
    subBatches.unshift(encodeSubBatch(header, controls.map(encodeControl)));
  }

  #batchBytesMax(): number {
    const { compatibility, execution, limits } = this.#options;
    return Math.min(
      limits.batchBytesMax,
      compatibility.targetSettings(execution.settings).payloadBytesMax,
    );
  }

  /** Divides the batch's capacity between local and forwarded commands, so neither starves. */
  #takeSubBatches(ballot: Ballot): Uint8Array[] {
    const { batchCommandsMax } = this.#options.limits;
    const batchBytesMax = this.#batchBytesMax();
    if (this.#preferForwarded && !this.#forwardedToUs.isEmpty) {
      this.#preferForwarded = false;
      return this.#forwardedToUs.take(batchCommandsMax, batchBytesMax);
    }
    const sourceCount = this.#forwardedToUs.isEmpty ? 1 : 2;
    scratch.clear();
    const local = this.#options.proposals.takeSubBatches(
      ballot,
      Math.max(1, Math.floor(batchCommandsMax / sourceCount)),
      Math.floor(batchBytesMax / sourceCount),
      scratch,
    );
    if (this.#forwardedToUs.isEmpty) return local;
    if (local.length === 0) return this.#forwardedToUs.take(batchCommandsMax, batchBytesMax);
    const bytesLeft = batchBytesMax - local.reduce((sum, { length }) => sum + length, 0);
    this.#preferForwarded = batchCommandsMax === 1 || bytesLeft <= 0;
    if (this.#preferForwarded) return local;
    return [
      ...local,
      ...this.#forwardedToUs.take(Math.floor(batchCommandsMax / sourceCount), bytesLeft),
    ];
  }

  /** True if the sessions or a timer need a batch, and none is in flight. */
  #isTimerDue(view: ReplicaView, timestampMs: number): boolean {
    if (view.proposedThrough > view.executedThrough) return false;
    return this.#emptyBatchDueInMsAt(timestampMs) <= 0;
  }
}

const isShared = (subBatch: Uint8Array): boolean => placementOf(subBatch) === 'shared';

/** Groups sub-batches into batches. Copies them, as they may be views into the scratch buffer. */
function splitAtExclusive(subBatches: readonly Uint8Array[]): Uint8Array[][] {
  const batches: Uint8Array[][] = [];
  let currentBatch: Uint8Array[] | undefined;
  for (const subBatch of subBatches) {
    if (currentBatch === undefined || !isShared(subBatch)) batches.push((currentBatch = []));
    currentBatch.push(new Uint8Array(subBatch));
    if (!isShared(subBatch)) currentBatch = undefined;
  }
  return batches;
}
