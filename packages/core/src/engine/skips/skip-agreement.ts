/**
 * Holds back the slots that this replica must not execute yet, and takes part in agreeing to skip
 * them. A slot is *held* while its skip is pending, or while the replica is *stuck* before it,
 * which it is after two of its processes have ended in that slot. `skip-rules.ts` has the rules.
 *
 * No replica may execute a skipped slot unknowingly. So the values for a catch-up name their skips,
 * and a peer gets no other Paxos message until it has learned the skips from a status reply.
 */
import { unreachable } from '@rsl/contracts';
import type { SkipProgress } from '../../api/skips.ts';
import type { SkipReport, StatusReply } from '../../codec/status-codec.ts';
import { InvalidOptionError } from '../../errors/errors.ts';
import { skippedSlotsMax } from '../../options/options.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { RollbackDetector } from '../startup/rollback-detector.ts';
import { checkSkipCount } from './skip-plan.ts';
import { findFinisher, type GroupReports, type MemberReport, nextSkipStep } from './skip-rules.ts';
import { describeStuckSlot } from './stuck-slot.ts';

interface SkipAgreementDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith' | 'requestIfDue'>;
  readonly executionLimit: Pick<ExecutionLimit, 'lastSlot' | 'proofFor'>;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
}

interface PendingSkip {
  /** A phase that ends in -ing lasts until a write to the log is durable. */
  phase: 'requested' | 'recording' | 'recorded' | 'committing' | 'withdrawing';
  without: ReadonlySet<ReplicaId>;
  /** When the skip is forgotten, if it is still only requested then. */
  untilMs: number;
}

/** An operator who has given up must not leave a slot held. */
const requestMs = 10_000;

const ascending = (slots: Iterable<Slot>): Slot[] => [...slots].sort((a, b) => a - b);

export class SkipAgreement implements Component {
  readonly #deps: SkipAgreementDeps;
  readonly #pending = new Map<Slot, PendingSkip>();
  #stuckSlot: Slot | undefined;
  /** The connected peers that know the agreed skips which they have yet to pass. */
  readonly #informed = new Set<ReplicaId>();
  #alarms: readonly Alarm[] = [];
  /** In ascending order. */
  agreedSlots: readonly Slot[];

  constructor(deps: SkipAgreementDeps) {
    this.#deps = deps;
    const { recovered, skipPlan } = deps;
    const request = { without: skipPlan.options.without, untilMs: Infinity };
    for (const slot of recovered.pendingSkips ?? [])
      this.#pending.set(slot, { ...request, phase: 'recorded' });
    for (const slot of skipPlan.requested)
      this.#pending.set(slot, { ...request, phase: 'requested' });
    this.#stuckSlot = skipPlan.stuckSlot;
    this.agreedSlots = recovered.skippedSlots;
    if (this.agreedSlots.length > 0) this.#informPeers();
  }

  get isIdle(): boolean {
    if (this.#pending.size > 0 || this.#stuckSlot !== undefined) return false;
    const { outbound, peers } = this.#deps;
    return outbound.skips === undefined || this.#informed.size >= peers.authorized.size;
  }

  holds(slot: Slot): boolean {
    return slot === this.#stuckSlot || (this.#pending.size > 0 && this.#pending.has(slot));
  }

  /** A replica that starts with a held slot ahead of it stays out of its group. */
  get mayJoin(): boolean {
    const { executedThrough } = this.#deps.application.progress;
    return [this.#stuckSlot ?? 0, ...this.#pending.keys()].every((slot) => slot <= executedThrough);
  }

  /** What this replica reports to its peers. */
  get reports(): SkipReport[] {
    return [
      ...this.agreedSlots.map((slot): SkipReport => ({ slot, state: 'agreed' })),
      ...Array.from(this.#pending, ([slot, skip]) => ({ slot, state: this.#stateOf(slot, skip) })),
    ];
  }

  #stateOf(slot: Slot, { phase }: PendingSkip): SkipReport['state'] {
    const { executionLimit, rollbackDetector, skipPlan } = this.#deps;
    // An older copy of the log would not know of the slot.
    if (!rollbackDetector.isCheckComplete) return 'checking';
    if (phase === 'recorded') return 'recorded';
    if (phase === 'committing' || phase === 'withdrawing') return 'checking';
    const { acceptMismatchAt = Infinity } = skipPlan.options;
    const isGivenUp = slot >= acceptMismatchAt && skipPlan.requested.includes(acceptMismatchAt);
    return isGivenUp ? 'unexecuted' : executionLimit.proofFor(slot);
  }

  /** See `Replica.skipSlot`. */
  request(slot: Slot, without: ReadonlySet<ReplicaId>): SkipProgress {
    if (this.agreedSlots.includes(slot)) return { isAgreed: true, objections: [] };
    const { clock, log, tracker } = this.#deps;
    const { size, voters } = tracker.quorum;
    if (voters.length === 0)
      throw new InvalidOptionError('skip', 'this replica has no group yet; ask the members');
    if (voters.filter((id) => !without.has(id)).length < size) {
      const problem = `must leave ${size} of the voters ${voters.join(', ')}`;
      throw new InvalidOptionError(
        'without',
        `${problem}; start more members, or restore a backup`,
      );
    }
    const untilMs = clock.nowMs() + requestMs;
    const skip = this.#pending.get(slot) ?? { phase: 'requested', without, untilMs };
    const isNew = !this.#pending.has(slot);
    const { firstSlot } = log.info();
    if (isNew) checkSkipCount(this.reports.filter((one) => one.slot >= firstSlot).length, 1);
    // Judge before the slot is held. A replica that has passed it then counts as having finished.
    const step = nextSkipStep(this.#group, { slot, without });
    if (step.kind === 'refuse' && skip.phase !== 'committing')
      throw new InvalidOptionError('skip', step.reason);
    Object.assign(skip, { without, untilMs: Math.max(untilMs, skip.untilMs) });
    this.#pending.set(slot, skip);
    return { isAgreed: false, objections: step.kind === 'wait' && !isNew ? step.objections : [] };
  }

  onPeer({ id }: PeerIdentity): void {
    this.#informed.delete(id);
  }

  /** Takes note of skips that a peer reports as agreed. */
  learn(slots: readonly Slot[]): void {
    const { application, lifecycle, log, rollbackDetector } = this.#deps;
    // An earlier write would advance the log's position, and could hide a rollback.
    if (lifecycle.protocol === undefined && !rollbackDetector.isCheckComplete) return;
    for (const slot of slots.filter((one) => !this.agreedSlots.includes(one))) {
      // A replica that has executed the slot has diverged, and must not hide that from its replay.
      const isAhead = slot > application.progress.executedThrough;
      const fitsAsTruncated = slot < log.info().firstSlot && this.reports.length < skippedSlotsMax;
      if (isAhead || fitsAsTruncated || this.#pending.has(slot)) this.#commit(slot);
    }
  }

  onReply(from: ReplicaId, { executedThrough, skips }: StatusReply): void {
    const { log, outbound } = this.#deps;
    if (skips.length === 0 && outbound.skips === undefined) return;
    const agreed = skips.filter(({ state }) => state === 'agreed').map(({ slot }) => slot);
    this.learn(agreed);
    const { firstSlot } = log.info();
    const isKnown = (slot: Slot): boolean =>
      slot < firstSlot || slot <= executedThrough || agreed.includes(slot);
    if (this.agreedSlots.every(isKnown)) this.#informed.add(from);
  }

  onTick(nowMs: number): void {
    const { log, outbound, poller, timings } = this.#deps;
    const lastAgreed = this.agreedSlots.at(-1) ?? 0;
    if (outbound.skips && lastAgreed < log.info().firstSlot) outbound.skips = undefined;
    if (this.isIdle) return this.#setAlarms([]);
    poller.requestIfDue(nowMs, () => timings.heartbeatMs);
    const group = this.#group;
    const alarms = [...this.#pending].flatMap(([slot, skip]) =>
      this.#advance(slot, skip, group, nowMs),
    );
    this.#setAlarms([...this.#pollStuckSlot(group), ...alarms]);
  }

  /** Goes on if a member has finished the slot, which then needs only more memory or time here. */
  #pollStuckSlot(group: GroupReports): Alarm[] {
    const { logger, self: member, skipPlan } = this.#deps;
    const [slot, { unfinished }] = [this.#stuckSlot, skipPlan.options];
    if (slot === undefined || unfinished === undefined) return [];
    const finisher = findFinisher(group, slot);
    if (finisher === undefined) {
      if (skipPlan.requested.includes(slot) && this.#pending.has(slot)) return [];
      const message = describeStuckSlot(member, unfinished);
      return [{ kind: 'slot-stuck', member, slot, handler: unfinished.handler, message }];
    }
    logger.warn({ slot, finisher }, 'another member has finished the slot; trying it again');
    this.#stuckSlot = undefined;
    return [];
  }

  /** Takes the next step that the members' reports allow. Returns the alarms if it waits. */
  #advance(slot: Slot, skip: PendingSkip, group: GroupReports, nowMs: number): Alarm[] {
    const { logger, rollbackDetector } = this.#deps;
    const { phase, untilMs, without } = skip;
    // Another thread may have been executing the slot when the request came.
    const hasPassed = slot <= this.#deps.application.progress.executedThrough;
    if (phase === 'requested' && (nowMs >= untilMs || hasPassed)) this.#release(slot);
    if (!this.#pending.has(slot) || (phase !== 'requested' && phase !== 'recorded')) return [];
    const step = nextSkipStep(group, { slot, without });
    if (step.kind !== 'wait' && !rollbackDetector.isCheckComplete) return [];
    switch (step.kind) {
      case 'wait':
        return step.objections.map(({ member, message }) => ({
          kind: 'skip-unconfirmed',
          member,
          slot,
          message: `slot ${slot} is not skipped yet: ${message}`,
        }));
      case 'record':
        skip.phase = 'recording';
        this.#write(() => skip.phase === 'recording' && (skip.phase = 'recorded'));
        return [];
      case 'commit':
        this.#commit(slot);
        return [];
      case 'refuse':
        logger.error({ slot }, `refusing to skip the slot: ${step.reason}`);
        // Hold the slot until no restart can report the record, which would then be untrue.
        skip.phase = 'withdrawing';
        this.#write(() => skip.phase === 'withdrawing' && this.#release(slot));
        return [];
      default:
        return unreachable(step);
    }
  }

  /** Holds the slot until its skip is durable, because a restart must skip it too. */
  #commit(slot: Slot): void {
    const { application, logger } = this.#deps;
    const skip = this.#pending.get(slot) ?? { phase: 'requested', without: new Set(), untilMs: 0 };
    if (skip.phase === 'committing') return;
    skip.phase = 'committing';
    this.#pending.set(slot, skip);
    this.#write(() => {
      this.agreedSlots = this.#listAgreed([slot]);
      this.#informPeers();
      application.onSkipAgreed(slot);
      logger.warn({ slot }, 'the members have agreed to skip the slot');
      if (slot === this.#stuckSlot) this.#stuckSlot = undefined;
      this.#release(slot);
    });
  }

  #informPeers(): void {
    this.#informed.clear();
    this.#deps.outbound.skips = { slots: this.agreedSlots, knownTo: this.#informed };
  }

  #release(slot: Slot): void {
    this.#pending.delete(slot);
    this.#deps.quiescence.wake();
  }

  /** If the list is full, drops the oldest skips, whose slots the log has truncated. */
  #listAgreed(added: readonly Slot[]): Slot[] {
    const { firstSlot } = this.#deps.log.info();
    const slots = ascending([...this.agreedSlots, ...added]);
    return slots.filter((slot, i) => slot >= firstSlot || i >= slots.length - skippedSlotsMax);
  }

  #write(then: () => void): void {
    const slotsIn = (...phases: PendingSkip['phase'][]): Slot[] =>
      [...this.#pending].filter(([, { phase }]) => phases.includes(phase)).map(([slot]) => slot);
    const slots = this.#listAgreed(slotsIn('committing'));
    const pending = ascending(slotsIn('recording', 'recorded'));
    const record = { kind: 'skipped-slots', slots } as const;
    this.#deps.persist(pending.length === 0 ? record : { ...record, pending }, then);
  }

  get #group(): GroupReports {
    const { application, executionLimit, identity, peers, poller, self, tracker } = this.#deps;
    const { membership, quorum } = tracker;
    const reports = new Map<ReplicaId, MemberReport>();
    for (const { id, store } of membership.members) {
      const reply = poller.contactWith(id)?.reply;
      if (id === self && store === identity.store) {
        const { executedThrough } = application.progress;
        const own = { executedThrough, lastSlot: executionLimit.lastSlot, skips: this.reports };
        reports.set(id, { ...own, configuration: membership.number });
      } else if (reply?.evidence !== undefined && store === peers.storeOf(id))
        reports.set(id, { ...reply, configuration: reply.evidence.configuration });
    }
    return { self, membership, quorumSize: quorum.size, reports };
  }

  #setAlarms(alarms: readonly Alarm[]): void {
    const previous = this.#alarms;
    if (alarms.length + previous.length === 0) return;
    const isOld = ({ message }: Alarm): boolean => previous.some((old) => old.message === message);
    if (alarms.length === previous.length && alarms.every(isOld)) return;
    this.#alarms = alarms;
    // End an alarm whose reason has changed, so that the new reason is logged.
    this.#deps.alarms.set(this, alarms.filter(isOld));
    this.#deps.alarms.set(this, alarms);
  }
}
