/**
 * Keeps a replica that has restarted on another runtime from outvoting results that were
 * acknowledged before its restart, and that it had not yet recorded. On *probation*, it votes and
 * executes, but records no outcomes, saves no snapshot, and counts toward no confirmation and no
 * verdict on a divergence.
 *
 * Probation ends once the replica has the same checksums as each member, through the last slot that
 * the member had started at their first contact. That slot bounds what the member has answered in
 * the belief that this replica shared its runtime. Members that do not vote answer callers too.
 */
import { newestRecordedRange, noOutcomes } from '../../codec/recorded-outcomes.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import { isSameRuntime, partsOnlyIn } from '../../system/runtime-text.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { Confirmations } from './confirmations.ts';

/** How long a member that is absent, or too far behind to be compared, can prolong a probation. */
const graceMs = 5_000;

/** What `Agreement` knows about the other members. */
export interface ProbationInputs {
  readonly confirmations: Pick<Confirmations, 'compareWith' | 'request'>;
  readonly mixedThrough: Slot;
  readonly poller: Pick<StatusPoller, 'contactWith'>;
}

export class Probation {
  readonly #deps: EngineContext;
  /** The runtime of the newest outcome record, unless that is the present one. */
  readonly previousRuntime: string | undefined;
  /** The slots up to here were executed before the runtime may have changed, or by a peer. */
  #trustedThrough: Slot;
  /** For each member, the slot through which to compare, or 0 once that is done. */
  readonly #targets = new Map<ReplicaId, Slot>();
  /** When the grace period of each member began: at the first quorum, or at the last difference. */
  readonly #graceFromMs = new Map<ReplicaId, number>();
  /** The members that differ in a slot which they may have answered. */
  differing: readonly ReplicaId[] = [];
  isActive: boolean;

  constructor(deps: EngineContext) {
    this.#deps = deps;
    const { info, outcomes = noOutcomes, startCount } = deps.recovered;
    const newest = newestRecordedRange(outcomes);
    const hasChanged = newest && !isSameRuntime(newest.jsRuntime, deps.installed.runtime);
    this.previousRuntime = hasChanged ? newest.jsRuntime : undefined;
    this.#trustedThrough = Math.max(newest?.through ?? 0, info.firstSlot - 1);
    this.isActive = startCount > 0 && (newest === undefined || hasChanged === true);
  }

  /** True during a probation that follows a known change of the runtime. */
  get hasChangedRuntime(): boolean {
    return this.isActive && this.previousRuntime !== undefined;
  }

  /** A state that is ahead of the records may have been committed during an earlier probation. */
  onStateRestored(through: Slot): void {
    if (through > this.#trustedThrough && this.#deps.recovered.startCount > 0) this.isActive = true;
  }

  onSnapshotInstalled(slot: Slot): void {
    this.#trustedThrough = Math.max(this.#trustedThrough, slot);
  }

  onMemberReply(from: ReplicaId, { agreement, executedThrough }: StatusReply): void {
    if (this.isActive && !this.#targets.has(from))
      this.#targets.set(from, agreement?.startedThrough ?? executedThrough);
  }

  /** What an operator should do about `differing`, if there are any. */
  get advice(): string | undefined {
    if (this.differing.length === 0 || this.previousRuntime === undefined) return undefined;
    const previous = partsOnlyIn(this.previousRuntime, this.#deps.installed.runtime);
    return (
      `This replica has changed its runtime, and does not reproduce results that member ` +
      `${this.differing.join(', ')} may have acknowledged. Start it again with ${previous}`
    );
  }

  /** Ends the probation if it can. Call in every turn while a quorum of voters has replied. */
  advance(inputs: ProbationInputs): void {
    const { application, logger, peers, self, tracker } = this.#deps;
    const others = tracker.membership.members.flatMap(({ id }) => (id === self ? [] : id));
    // Without a record of another runtime, only the voters can tell whether there has been one.
    const isNeedless =
      this.previousRuntime === undefined && inputs.mixedThrough <= this.#trustedThrough;
    const isAwaited = (id: ReplicaId): boolean =>
      peers.authorized.has(id) && peers.isMember(id) && inputs.poller.contactWith(id) === undefined;
    const open = others.filter((id) =>
      isNeedless ? isAwaited(id) && !this.#pollGraceEnd(id) : !this.#tryFinish(id, inputs),
    );
    this.differing = open.filter((id) => inputs.confirmations.compareWith(id).differs);
    if (open.length > 0) return;
    this.isActive = false;
    application.endProbation();
    const members = isNeedless ? [] : others.filter((id) => this.#targets.get(id) !== 0);
    if (members.length === 0) return;
    logger.warn(
      { event: 'probation-incomplete', members },
      'the runtime has changed, and some members could not be compared with this replica; if ' +
        'they acknowledged a result that depends on the runtime just before, it may have changed',
    );
  }

  /** Returns true if member `id` need not be waited for any longer. */
  #tryFinish(id: ReplicaId, inputs: ProbationInputs): boolean {
    const { application, clock } = this.#deps;
    const target = this.#targets.get(id);
    if (target === 0) return true;
    if (target === undefined || inputs.poller.contactWith(id) === undefined)
      return this.#pollGraceEnd(id);
    const { differs, equalThrough } = inputs.confirmations.compareWith(id);
    if (equalThrough >= target || target <= this.#trustedThrough) {
      this.#targets.set(id, 0);
      return true;
    }
    inputs.confirmations.request(id, target);
    if (differs || application.progress.checksums.through < target)
      this.#graceFromMs.set(id, clock.nowMs());
    return this.#pollGraceEnd(id);
  }

  #pollGraceEnd(id: ReplicaId): boolean {
    const nowMs = this.#deps.clock.nowMs();
    if (!this.#graceFromMs.has(id)) this.#graceFromMs.set(id, nowMs);
    return nowMs - (this.#graceFromMs.get(id) as number) >= graceMs;
  }
}
