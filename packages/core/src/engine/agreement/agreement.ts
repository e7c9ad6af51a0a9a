/**
 * Decides when the results of a slot may leave this replica. They leave at once while a quorum of
 * voters shares this replica's *runtime* (the version of Node, the time zone and so on), and no
 * connected voter has another. Otherwise they are held until the slot is *confirmed*, which means
 * that a quorum has durably recorded the same outcomes. See docs/decisions/agreed-results.md.
 */
import type { AgreementStatus, ConfirmReply } from '../../codec/agreement-codec.ts';
import { noOutcomes } from '../../codec/recorded-outcomes.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import { isSameRuntime } from '../../system/runtime-text.ts';
import type { Component } from '../component.ts';
import type { DivergenceMonitor } from '../divergence/divergence-monitor.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { Confirmations } from './confirmations.ts';
import type { Probation } from './probation.ts';
import { runtimeAlarmsOf, runtimeOf } from './runtime-alarms.ts';

interface AgreementDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith'>;
  readonly confirmations: Confirmations;
  readonly probation: Probation;
  readonly divergence: Pick<DivergenceMonitor, 'hasUnresolvedDifference'>;
  readonly executionLimit: Pick<ExecutionLimit, 'admittedThrough'>;
}

export class Agreement implements Component {
  readonly #deps: AgreementDeps;
  /** False while answers leave at once. `onTurnEnd` need not be called then. */
  isHolding = true;
  /** True while a voter that has replied on its current connection has another runtime. */
  runtimesDiffer = false;
  /**
   * The last slot that members may have executed on different runtimes. It must be confirmed before
   * answers leave at once again. Voters pass it on, because a replica that was away would otherwise
   * execute such a slot among equal runtimes, and trust the result.
   */
  mixedThrough: Slot;
  #confirmedThrough: Slot = 0;
  #hasQuorumContact = false;
  /** True if a peer of the same runtime answers at once, which serves where links are missing. */
  #isVouchedFor = false;

  constructor(deps: AgreementDeps) {
    this.#deps = deps;
    const { runtimeRanges } = deps.recovered.outcomes ?? noOutcomes;
    this.mixedThrough = runtimeRanges
      .filter(({ jsRuntime }) => !isSameRuntime(jsRuntime, deps.installed.runtime))
      .reduce((last, { through }) => Math.max(last, through), 0);
    deps.application.holdsAnswers = true;
  }

  get isIdle(): boolean {
    return !this.#deps.probation.isActive && this.#wantedThrough <= this.#confirmedThrough;
  }

  get status(): AgreementStatus {
    const { divergence, installed, probation } = this.#deps;
    let answerMode: AgreementStatus['answerMode'] = 'holding';
    if (divergence.hasUnresolvedDifference) answerMode = 'disputed';
    if (probation.isActive) answerMode = 'probation';
    if (answerMode === 'holding' && !this.isHolding && this.#hasQuorumContact)
      answerMode = 'answering';
    const { mixedThrough } = this;
    const startedThrough = this.#startedThrough;
    return { runtime: installed.runtime, answerMode, startedThrough, mixedThrough };
  }

  get #startedThrough(): Slot {
    const { application, executionLimit } = this.#deps;
    return Math.max(executionLimit.admittedThrough, application.progress.executedThrough);
  }

  /** True if the checksums in `reply` must not count toward a verdict on a divergence. */
  distrusts({ agreement }: StatusReply): boolean {
    return agreement?.answerMode === 'probation' && this.mixedThrough > 0;
  }

  /** True if replica `id` is a member with the log that the group lists for it. */
  readonly isListed = (id: ReplicaId): boolean => {
    const { peers, self } = this.#deps;
    return id === self ? !peers.needsRenewal(self) : peers.isMember(id);
  };

  readonly #statusOf = (id: ReplicaId): StatusReply | undefined =>
    this.isListed(id) ? this.#deps.poller.contactWith(id)?.reply : undefined;

  // ---- events

  onMembership(): void {
    this.#review();
  }

  onPeer({ id }: PeerIdentity): void {
    this.#deps.confirmations.forget(id);
    this.#review();
  }

  onSnapshotInstalled(slot: Slot): void {
    this.#deps.probation.onSnapshotInstalled(slot);
    if (!this.isHolding) this.#deps.application.releaseAnswers(slot);
  }

  onStatusReply(from: ReplicaId, reply: StatusReply): void {
    const { confirmations, probation, tracker } = this.#deps;
    const { agreement, checksums } = reply;
    // An earlier RSL version cannot say what it has recorded, so what it has executed must do.
    if (checksums !== undefined)
      confirmations.record(from, { checksums, recordedThrough: agreement ? 0 : checksums.through });
    if (tracker.quorum.voters.includes(from) && this.isListed(from))
      this.mixedThrough = Math.max(this.mixedThrough, agreement?.mixedThrough ?? 0);
    if (tracker.hasMemberId(from)) probation.onMemberReply(from, reply);
    this.#review();
  }

  onConfirmReply(from: ReplicaId, reply: ConfirmReply): void {
    const { confirmations, inbox, poller } = this.#deps;
    if (poller.contactWith(from) !== undefined) confirmations.onReply(from, reply);
    inbox.scheduleTurn();
  }

  /** Looks at the voters' runtimes, and starts to hold answers before another slot can execute. */
  #review(): void {
    const { application, inbox, installed, self, tracker } = this.#deps;
    const { size, voters } = tracker.quorum;
    this.#extendMixedSlots();
    const replies = voters.flatMap((id) => this.#statusOf(id) ?? []);
    const others = replies.filter((reply) => !isSameRuntime(runtimeOf(reply), installed.runtime));
    this.runtimesDiffer = others.length > 0;
    for (const { agreement, executedThrough } of others) {
      const startedThrough = agreement?.startedThrough ?? executedThrough;
      this.mixedThrough = Math.max(this.mixedThrough, startedThrough);
    }
    this.#extendMixedSlots();
    const isVoter = voters.includes(self) && this.isListed(self);
    this.#hasQuorumContact = replies.length + Number(isVoter) >= size;
    const { members, previous } = tracker.membership;
    this.#isVouchedFor = [...members, ...previous].some(({ id }) => this.#vouches(id));
    if (!this.#mayAnswerAtOnce) this.isHolding = application.holdsAnswers = true;
    if (this.isHolding) inbox.scheduleTurn();
    this.#deps.alarms.set(this, runtimeAlarmsOf(this.#deps, this.#statusOf));
  }

  #vouches(id: ReplicaId): boolean {
    const { installed, poller } = this.#deps;
    const reply = poller.contactWith(id)?.reply;
    if (reply === undefined || !isSameRuntime(runtimeOf(reply), installed.runtime)) return false;
    return reply.agreement === undefined || reply.agreement.answerMode === 'answering';
  }

  /**
   * Without links to a quorum, nothing can be confirmed here. What a peer has computed too, and has
   * been free to answer, may leave this replica as well.
   */
  get #vouchedThrough(): Slot {
    if (this.#hasQuorumContact || this.runtimesDiffer) return 0;
    const { confirmations, poller, tracker } = this.#deps;
    const slots = tracker.membership.members.map(({ id }) => {
      const status = this.#vouches(id) ? poller.contactWith(id)?.reply.agreement : undefined;
      return Math.min(status?.startedThrough ?? 0, confirmations.compareWith(id).equalThrough);
    });
    return Math.max(0, ...slots);
  }

  #extendMixedSlots(): void {
    if (this.runtimesDiffer || this.#deps.probation.hasChangedRuntime)
      this.mixedThrough = Math.max(this.mixedThrough, this.#startedThrough);
  }

  get #mayAnswerAtOnce(): boolean {
    if (this.runtimesDiffer || this.#deps.probation.isActive) return false;
    const hasContact = this.#hasQuorumContact || this.#isVouchedFor;
    return hasContact && this.#confirmedThrough >= this.mixedThrough;
  }

  /** The slot that should be confirmed now. Nothing is asked of the peers unless that is needed. */
  get #wantedThrough(): Slot {
    if (!this.isHolding || this.mixedThrough <= this.#confirmedThrough) return 0;
    const { awaitedSlot } = this.#deps.application;
    return this.runtimesDiffer ? awaitedSlot : Math.max(awaitedSlot, this.mixedThrough);
  }

  /** Releases the confirmed answers, and asks for the other confirmations. */
  onTurnEnd(): void {
    const { application, confirmations, poller, probation, tracker } = this.#deps;
    const { voters } = tracker.quorum;
    this.#extendMixedSlots();
    if (probation.isActive && (this.#hasQuorumContact || this.#isVouchedFor)) {
      const { mixedThrough } = this;
      probation.advance({ confirmations, mixedThrough, poller });
    }
    if (this.mixedThrough > this.#confirmedThrough) {
      const recordedThrough = confirmations.confirmedThrough(voters, this.isListed);
      const through = Math.max(recordedThrough, this.#vouchedThrough);
      if (through > this.#confirmedThrough)
        application.releaseAnswers((this.#confirmedThrough = through));
    }
    if (this.#mayAnswerAtOnce) {
      this.isHolding = application.holdsAnswers = false;
      return application.releaseAnswers(this.#startedThrough);
    }
    const wanted = this.#wantedThrough;
    if (wanted <= this.#confirmedThrough) return;
    for (const id of voters) if (this.isListed(id)) confirmations.request(id, wanted);
  }
}
