/**
 * Keeps a replica that has a new slot to skip out of its group, until the members agree on the
 * skip. A majority is not enough, because a single member can have acknowledged the slot's calls.
 *
 * This is a two-phase commit. Once every member reports that it has never executed the slot, each
 * records that it never will. Once every member reports that record, the skip is *agreed*. See
 * docs/decisions/0017-skipped-slots.md.
 */
import type { SkipReport } from '../../codec/status-codec.ts';
import { overrideOf } from '../../errors/replay-mismatch.ts';
import type { Member, ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { RollbackDetector } from './rollback-detector.ts';
import { skipRecordOf } from './skipped-slots.ts';

interface SkipAgreementDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith'>;
  readonly executionLimit: Pick<ExecutionLimit, 'executedThroughMax'>;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
}

interface MemberView {
  readonly member: ReplicaId;
  /** Undefined unless the member has replied, with the log that the group knows. */
  readonly states: ReadonlyMap<Slot, SkipReport['state']> | undefined;
  readonly executedThrough: Slot;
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
  /** The slots whose skip is not agreed yet, in ascending order. */
  #pending: readonly Slot[];
  #phase: 'confirming' | 'recording' | 'recorded' | 'committing';
  #objections: readonly Objection[] = [];

  constructor(deps: SkipAgreementDeps) {
    this.#deps = deps;
    this.#pending = deps.skipPlan.pending;
    this.#phase = deps.skipPlan.isRecorded ? 'recorded' : 'confirming';
  }

  get isComplete(): boolean {
    return this.#pending.length === 0;
  }

  /** A replica that has started without a group must join one before it can ask the members. */
  get mayJoin(): boolean {
    return this.isComplete || this.#deps.recovered.membership === undefined;
  }

  get agreedSlots(): readonly Slot[] {
    return this.#deps.skipPlan.slots.filter((slot) => !this.#pending.includes(slot));
  }

  /** What this replica reports to the members. */
  get reports(): SkipReport[] {
    return this.#deps.skipPlan.slots.map((slot) => ({ slot, state: this.#stateOf(slot) }));
  }

  #stateOf(slot: Slot): SkipReport['state'] {
    const { executionLimit, rollbackDetector, skipPlan } = this.#deps;
    if (!this.#pending.includes(slot)) return 'agreed';
    // An older copy of the log would not know of the slot.
    if (!rollbackDetector.isCheckComplete) return 'starting';
    if (this.#phase === 'recorded' || this.#phase === 'committing') return 'recorded';
    const { acceptMismatchAt = Infinity } = skipPlan.options;
    const isGivenUp = slot >= acceptMismatchAt && this.#pending.includes(acceptMismatchAt);
    return isGivenUp || slot > executionLimit.executedThroughMax ? 'unexecuted' : 'uncertain';
  }

  /** Takes the next step if the members' reports allow it. Calls `onComplete` after the last. */
  poll(onComplete: () => void): void {
    if (this.isComplete || this.#phase === 'recording' || this.#phase === 'committing') return;
    const { persist, rollbackDetector, skipPlan, tracker } = this.#deps;
    const members = tracker.membership.members.map((member) => this.#viewOf(member));
    const isAgreed = (slot: Slot) => members.some(({ states }) => states?.get(slot) === 'agreed');
    const open = this.#pending.filter((slot) => !isAgreed(slot));
    const awaited = members.filter(({ member }) => !skipPlan.options.without.has(member));
    this.#setAlarms(awaited.flatMap((view) => objectionOf(view, open) ?? []));
    const accepted = this.#phase === 'recorded' ? ['recorded'] : ['unexecuted', 'recorded'];
    const isReady = ({ states }: MemberView): boolean =>
      open.every((slot) => accepted.includes(states?.get(slot) ?? ''));
    if (members.length === 0 || !rollbackDetector.isCheckComplete || !awaited.every(isReady))
      return;
    if (this.#phase === 'confirming') {
      this.#phase = 'recording';
      return persist(skipRecordOf(skipPlan.slots, this.#pending), () => (this.#phase = 'recorded'));
    }
    this.#phase = 'committing';
    persist(skipRecordOf(skipPlan.slots, /* pending */ []), () => {
      this.#pending = [];
      onComplete();
    });
  }

  #viewOf({ id: member, store }: Member): MemberView {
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
    const toAlarm = (objection: Objection): Alarm => alarmOf(objection, this.#phase === 'recorded');
    alarms.set(this, objections.filter(isOld).map(toAlarm));
    alarms.set(this, objections.map(toAlarm));
    this.#objections = objections;
  }
}

/** Returns why the member holds up one of `slots`, unless that is about to pass by itself. */
function objectionOf(view: MemberView, slots: readonly Slot[]): Objection | undefined {
  const { executedThrough, member, states } = view;
  const slot = slots.find((one) => (states?.get(one) ?? 'uncertain') === 'uncertain');
  if (slot === undefined) return undefined;
  if (states === undefined) return { member, slot, obstacle: 'unreachable' };
  if (executedThrough >= slot) return { member, slot, obstacle: 'executed' };
  return { member, slot, obstacle: states.has(slot) ? 'uncertain' : 'not-listed' };
}

function alarmOf({ member, obstacle, slot }: Objection, isRecorded: boolean): Alarm {
  const override =
    `add ${member} to skipWithout (--skip-without ${member}) on every member, which gives up ` +
    `any results that it has returned from slot ${slot} on`;
  const withdraw = isRecorded
    ? `start this replica with unskip: [${slot}] and ${overrideOf(slot)} in place of the skip`
    : 'start every member without the skip';
  const repair = `give those that failed in the slot the memory and runtime of member ${member}`;
  const problem = {
    unreachable:
      'has not answered, or has lost its log. Start it with the skip too. If it refuses the ' +
      `skip, ${withdraw}, and ${repair}. Only if it is gone for good, ${override}`,
    executed: `has executed it, so a skip would undo calls. Instead, ${withdraw}, and ${repair}`,
    'not-listed': 'runs without that skip. Restart it with the skip',
    uncertain:
      `cannot tell whether it has executed it, as after a kill. To find out, ${withdraw}. If ` +
      `that member gets past the slot, do not skip it. Only if it fails there too, ${override}`,
  }[obstacle];
  const message = `slot ${slot} is not skipped until every member confirms it; member ${member}`;
  return { kind: 'skip-unconfirmed', member, message: `${message} ${problem}` };
}
