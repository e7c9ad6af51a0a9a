/**
 * Decides how a replica that starts with a recorded divergence gets a state that a quorum shares.
 * See docs/decisions/member-status.md.
 */
import { recordedRuntimeOf } from '../../codec/recorded-outcomes.ts';
import type { ChecksumHistory } from '../../codec/checksum-history.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Repair } from '../../ports/optional-parts.ts';
import { isSameRuntime } from '../../system/runtime-text.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { RecoveredState } from '../recovery.ts';
import type { DivergenceDetector } from './divergence-detector.ts';

type Log = Pick<RecoveredState, 'membership' | 'outcomes' | 'recordedDivergence'>;

/** After this long, an older snapshot will do, because the peers may be unable to save. */
const freshSnapshotWaitMs = 30_000;

/** Returns undefined if the replica starts from its own state. */
export function chooseRepair(log: Log, self: ReplicaId, runtime: string): Repair | undefined {
  const { membership, outcomes, recordedDivergence: divergence } = log;
  // A snapshot would only hide a wrong value in the log.
  if (divergence === undefined || divergence.subject === 'values') return undefined;
  const others = new Set(membership?.members.flatMap(({ id }) => (id === self ? [] : id)));
  if (membership === undefined || others.size === 0) return undefined;
  if (divergence.isOutvoted === true) return 'replace';
  const original = outcomes === undefined ? '' : recordedRuntimeOf(outcomes, divergence.slot);
  if (original === '') return 'rebuild';
  // A caller may have received the recorded outcome, so only a quorum of others may overrule it.
  const canBeOverruled = new Quorum(membership).isMetBy(others);
  return !isSameRuntime(original, runtime) && canBeOverruled ? 'replace-if-agreed' : undefined;
}

interface RepairMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly checksumDetector: DivergenceDetector<ChecksumHistory>;
}

/** Says which snapshots of the peers can replace this replica's state. */
export class RepairMonitor {
  readonly #deps: RepairMonitorDeps;
  readonly #repair: Repair | undefined;
  /** How far each member had executed at its first reply. Any of those slots may differ too. */
  readonly #firstReported = new Map<ReplicaId, Slot>();
  #waitingSinceMs: number | undefined;
  #hasQuorumAgreed = false;

  constructor(deps: RepairMonitorDeps) {
    this.#deps = deps;
    this.#repair = chooseRepair(deps.recovered, deps.self, deps.installed.runtime);
  }

  get #isWaiting(): boolean {
    const replaces = this.#repair === 'replace' || this.#repair === 'replace-if-agreed';
    return replaces && this.#deps.application.progress.executedThrough === 0;
  }

  get #differingSlot(): Slot {
    return this.#deps.recovered.recordedDivergence?.slot ?? 0;
  }

  onMemberReply(from: ReplicaId, { executedThrough }: StatusReply): void {
    if (!this.#isWaiting) return;
    if (!this.#firstReported.has(from)) this.#firstReported.set(from, executedThrough);
    this.#hasQuorumAgreed ||= this.#repair === 'replace' || this.#doOthersAgree();
    if (this.#hasQuorumAgreed) this.#waitingSinceMs ??= this.#deps.clock.nowMs();
  }

  /** True if a quorum without this replica has equal checksums through the differing slot. */
  #doOthersAgree(): boolean {
    const { checksumDetector, tracker } = this.#deps;
    const { quorum } = tracker;
    const agree = (a: ReplicaId, b: ReplicaId): boolean => {
      const [one, other] = [checksumDetector.historyOf(a), checksumDetector.historyOf(b)];
      const found = other && one?.compare(other);
      return found !== undefined && !found.difference && found.equalThrough >= this.#differingSlot;
    };
    return quorum.voters.some((a) =>
      quorum.isMetBy(new Set(quorum.voters.filter((b) => agree(a, b)))),
    );
  }

  /** Raises `slot` to the first that repairs this replica. Undefined while that is unknown. */
  firstUsableSnapshotSlot(slot: Slot | undefined): Slot | undefined {
    if (slot === undefined || !this.#isWaiting) return slot;
    if (this.#waitingSinceMs === undefined) return undefined;
    const wantsFresh = this.#deps.clock.nowMs() - this.#waitingSinceMs < freshSnapshotWaitMs;
    return Math.max(slot, this.#differingSlot, ...(wantsFresh ? this.#firstReported.values() : []));
  }

  /** See `WrapperContext.arePeersInDoubt`. */
  get arePeersInDoubt(): boolean {
    const { poller, tracker } = this.#deps;
    return tracker.quorum.voters.some((id) => {
      const evidence = poller.contactWith(id)?.reply.evidence;
      return evidence?.refusesCalls === true && evidence.alarms.includes('diverged');
    });
  }
}
