/** Answers the peers' requests for this replica's status. */
import type { Evidence, StatusRequest } from '../../codec/status-codec.ts';
import type { ElectionStatus } from '../../paxos/election/policy.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Agreement } from '../agreement/agreement.ts';
import type { Probation } from '../agreement/probation.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import { electionStatusOf } from '../leadership/election-report.ts';
import type { SkipAgreement } from '../skips/skip-agreement.ts';
import type { Compatibility } from './compatibility.ts';
import { readWallMs } from './quorum-clock.ts';
import type { ReleaseMonitor } from './release-monitor.ts';
import type { StatusPoller } from './status-poller.ts';

interface StatusResponderDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly agreement: Pick<Agreement, 'status'>;
  readonly probation: Pick<Probation, 'hasChangedRuntime'>;
  readonly compatibility: Compatibility;
  readonly releases: ReleaseMonitor;
  readonly executionLimit: Pick<ExecutionLimit, 'lastSlot'>;
  readonly skipAgreement: Pick<SkipAgreement, 'reports'>;
}

export class StatusResponder {
  readonly #deps: StatusResponderDeps;

  constructor(deps: StatusResponderDeps) {
    this.#deps = deps;
  }

  get ownElectionStatus(): ElectionStatus {
    const { electionState, releases, self: id, tracker, userData } = this.#deps;
    const self = { id, leaderCookie: userData.leaderCookie };
    const status = electionStatusOf(electionState.policy, self, tracker.membership);
    return releases.mayLead ? status : { ...status, canLead: false };
  }

  /** A member's election settings, as of its last reply. */
  electionStatusOf(id: ReplicaId): ElectionStatus | undefined {
    const { poller, self } = this.#deps;
    return id === self ? this.ownElectionStatus : poller.lastReplyOf(id)?.election;
  }

  reply(to: ReplicaId, { id, checksumsThrough }: StatusRequest, evidence: Evidence): void {
    const { application, clock, compatibility, disk, log, releases, runId } = this.#deps;
    const { executionLimit, send, skipAgreement, installed, tracker, userData } = this.#deps;
    const { checksums, executedThrough, settings } = application.progress;
    // An earlier RSL version would count the checksums of a replica on probation toward a verdict.
    const isWithheld = this.#deps.probation.hasChangedRuntime;
    send(to, {
      kind: 'status-reply',
      ...compatibility.local,
      missingRelease: releases.missing,
      requestId: id,
      runId,
      wallMs: readWallMs(clock),
      settings,
      firstSlot: log.info().firstSlot,
      executedThrough,
      isLogFull: disk.isLow,
      votePayload: userData.votePayload,
      election: tracker.hasMemberId(to) ? this.ownElectionStatus : undefined,
      checksums: isWithheld || checksums.through === checksumsThrough ? undefined : checksums,
      evidence,
      jsRuntime: installed.jsRuntime,
      lastSlot: executionLimit.lastSlot,
      skips: skipAgreement.reports,
      agreement: this.#deps.agreement.status,
    });
  }
}
