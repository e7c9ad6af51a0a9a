/**
 * Keeps a replica that was started with a new slot in `skip` out of its group, until every member
 * has confirmed that it skips the slot too and has never executed it. A majority is not enough,
 * because a single member can have acknowledged the slot's calls. See
 * docs/decisions/0017-skipped-slots.md.
 */
import type { SkipReport } from '../../codec/status-codec.ts';
import type { Member, ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import type { StatusPoller } from '../members/status-poller.ts';

interface SkipAgreementDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith'>;
  readonly executionLimit: Pick<ExecutionLimit, 'executedThroughMax'>;
}

/** Why a member's confirmation is missing. */
type Obstacle = 'unreachable' | 'executed' | 'not-listed' | 'uncertain';

interface Objection {
  readonly member: ReplicaId;
  readonly slot: Slot;
  readonly obstacle: Obstacle;
}

export class SkipAgreement {
  readonly #deps: SkipAgreementDeps;
  /** The slots whose skip is not durable yet, in ascending order. */
  #proposed: readonly Slot[];
  #isRecording = false;
  #objections: readonly Objection[] = [];

  constructor(deps: SkipAgreementDeps) {
    this.#deps = deps;
    this.#proposed = deps.skipPlan.proposed;
  }

  get isComplete(): boolean {
    return this.#proposed.length === 0;
  }

  /** The slots whose skip the log records. */
  get recordedSlots(): readonly Slot[] {
    return this.#deps.skipPlan.slots.filter((slot) => !this.#proposed.includes(slot));
  }

  /** What this replica reports to the members. */
  get reports(): SkipReport[] {
    const { executionLimit, skipPlan } = this.#deps;
    // A replica that has not got past one slot has executed no later one either.
    const stuckAt = this.#proposed.find((slot) => skipPlan.exempt.has(slot)) ?? Infinity;
    const firstUnexecuted = Math.min(stuckAt, executionLimit.executedThroughMax + 1);
    return skipPlan.slots.map((slot) => {
      if (!this.#proposed.includes(slot)) return { slot, state: 'agreed' };
      return { slot, state: slot >= firstUnexecuted ? 'unexecuted' : 'uncertain' };
    });
  }

  /** Records the skips once the members agree and `mayWrite` is true. Then calls `onComplete`. */
  poll(mayWrite: boolean, onComplete: () => void): void {
    if (this.isComplete || this.#isRecording) return;
    const { persist, skipPlan, tracker } = this.#deps;
    if (tracker.membership.members.length === 0) return;
    const objections = this.#findObjections();
    this.#setAlarms(objections);
    if (objections.length > 0 || !mayWrite) return;
    this.#isRecording = true;
    persist({ kind: 'skipped-slots', slots: skipPlan.slots }, () => {
      this.#proposed = [];
      onComplete();
    });
  }

  /** Returns at most one objection for each member. */
  #findObjections(): Objection[] {
    const { skipPlan, tracker } = this.#deps;
    const members = tracker.membership.members.map((member) => this.#viewOf(member));
    // A member that has recorded a skip has seen all confirmations.
    const open = this.#proposed.filter(
      (slot) => !members.some(({ states }) => states?.get(slot) === 'agreed'),
    );
    return members.flatMap(({ executedThrough, member, states }): Objection[] => {
      const slot = open.find((candidate) => states?.get(candidate) !== 'unexecuted');
      if (slot === undefined || skipPlan.without.has(member)) return [];
      if (states === undefined) return [{ member, slot, obstacle: 'unreachable' }];
      if (executedThrough >= slot) return [{ member, slot, obstacle: 'executed' }];
      return [{ member, slot, obstacle: states.has(slot) ? 'uncertain' : 'not-listed' }];
    });
  }

  /** `states` is undefined unless the member has replied, with the log that the group knows. */
  #viewOf({ id: member, store }: Member) {
    const { identity, peers, poller } = this.#deps;
    const isSelf = member === identity.id;
    const reply = isSelf
      ? { skips: this.reports, executedThrough: 0 }
      : poller.contactWith(member)?.reply;
    const hasSameLog = store === (isSelf ? identity.store : peers.storeOf(member));
    const reports = hasSameLog ? reply?.skips : undefined;
    const states = reports && new Map(reports.map(({ slot, state }) => [slot, state]));
    return { member, states, executedThrough: reply?.executedThrough ?? 0 };
  }

  #setAlarms(objections: readonly Objection[]): void {
    const { alarms } = this.#deps;
    const isOld = ({ member, obstacle }: Objection): boolean =>
      this.#objections.some((old) => old.member === member && old.obstacle === obstacle);
    if (objections.length === this.#objections.length && objections.every(isOld)) return;
    // End an alarm whose reason has changed, so that the new reason is logged.
    alarms.set(this, objections.filter(isOld).map(alarmOf));
    alarms.set(this, objections.map(alarmOf));
    this.#objections = objections;
  }
}

function alarmOf({ member, obstacle, slot }: Objection): Alarm {
  const override =
    `to give up any results that it has returned from slot ${slot} on, add ${member} to ` +
    `skipWithout (--skip-without ${member})`;
  const withdraw =
    'start every member without the skip, and give those that failed in the slot the memory ' +
    `and runtime of member ${member}`;
  const problem = {
    unreachable:
      'has not answered, or has lost its log. Start it with the skip too. If it refuses the ' +
      `skip, ${withdraw}. Only if it is gone for good, and ${override}`,
    executed: `has executed it, so a skip would undo acknowledged calls. Instead, ${withdraw}`,
    'not-listed': 'runs without that skip. Restart it with the skip',
    uncertain:
      'was killed at a time when it may have executed that slot. Start every member without ' +
      `the skip, and see whether that member fails in the slot too. Otherwise, ${override}`,
  }[obstacle];
  const message = `slot ${slot} is not skipped until every member confirms it; member ${member}`;
  return { kind: 'skip-unconfirmed', member, message: `${message} ${problem}` };
}
