/**
 * Holds a replica's election settings, and polls the `canLead` and `acceptLeader` hooks. The
 * engine, which runs Paxos, receives only the resulting policy, so it never waits for user code.
 */
import type { LeaseOptions } from '../api/replica-options.ts';
import type { Engine } from '../boundary.ts';
import type { ElectionControls, ElectionOptions, LeaderCandidate } from '../api/election-api.ts';
import {
  checkElectionTimeout,
  checkPriority,
  checkWithholdVotesFrom,
} from '../options/election-options.ts';
import type { Timings } from '../limits.ts';
import { checkBoolean } from '../options/options.ts';
import type { ElectionPolicy } from '../paxos/election/policy.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { PolledHook } from './polled-hook.ts';

export interface ElectionSettingsOptions extends Pick<ElectionOptions, 'acceptLeader' | 'canLead'> {
  readonly self: ReplicaId;
  /** The election policy that the engine was started with. */
  readonly policy: ElectionPolicy;
  readonly timings: Timings;
  readonly lease?: LeaseOptions | undefined;
  readonly engine: Pick<Engine, 'call' | 'status'>;
  readonly throwIfClosed: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ElectionSettings implements ElectionControls {
  readonly #options: ElectionSettingsOptions;
  readonly #canLeadHook: PolledHook<boolean> | undefined;
  /** Polls `acceptLeader`, and holds the IDs of the members that it refuses. */
  readonly #acceptLeaderHook: PolledHook<readonly ReplicaId[]> | undefined;
  readonly #stopPolling: (() => void) | undefined;
  /** The configured policy, before the hooks' answers are applied to it. */
  #configuredPolicy: ElectionPolicy;
  #lastSentJson: string;

  constructor(options: ElectionSettingsOptions) {
    const { acceptLeader, canLead, clock, logger, policy, timings } = options;
    this.#options = options;
    this.#configuredPolicy = { ...policy, canLead: canLead !== false };
    const common = { clock, logger, onAnswer: () => this.#sendIfChanged() };
    if (typeof canLead === 'function') {
      const call = async (): Promise<boolean> => checkBoolean('canLead()', await canLead());
      this.#canLeadHook = new PolledHook({ ...common, name: 'canLead', initial: false, call });
      this.#pollOnTakeoverRequests(this.#canLeadHook).catch(ignoreStoppedError);
    }
    if (acceptLeader !== undefined) {
      const call = (): Promise<readonly ReplicaId[]> => this.#findRefused(acceptLeader);
      const name = 'acceptLeader';
      this.#acceptLeaderHook = new PolledHook<readonly ReplicaId[]>({
        ...common,
        name,
        initial: [],
        call,
      });
    }
    this.#lastSentJson = JSON.stringify(this.#effectivePolicy());
    if (this.#canLeadHook === undefined && this.#acceptLeaderHook === undefined) return;
    this.#stopPolling = clock.everyMs(timings.heartbeatMs, () => {
      void this.#canLeadHook?.poll();
      void this.#acceptLeaderHook?.poll();
    });
  }

  async setPriority(priority: number): Promise<void> {
    return this.#change({ priority: checkPriority(priority) });
  }

  async setCanLead(canLead: boolean): Promise<void> {
    return this.#change({ canLead: checkBoolean('canLead', canLead) });
  }

  async withholdVotes(from: readonly ReplicaId[] | 'all'): Promise<void> {
    return this.#change({ withholdsVotesFrom: checkWithholdVotesFrom(from) });
  }

  async setElectionTimeout(timeoutMs: number): Promise<void> {
    checkElectionTimeout(timeoutMs, this.#options.timings, this.#options.lease);
    return this.#change({ electionTimeoutMsMin: timeoutMs });
  }

  close(): void {
    this.#stopPolling?.();
  }

  #change(changes: Partial<ElectionPolicy>): Promise<void> {
    this.#options.throwIfClosed();
    this.#configuredPolicy = { ...this.#configuredPolicy, ...changes };
    return this.#send(this.#effectivePolicy());
  }

  #effectivePolicy(): ElectionPolicy {
    const { canLead, withholdsVotesFrom: listed } = this.#configuredPolicy;
    const refused = this.#acceptLeaderHook?.answer ?? [];
    const isAllowed = (this.#canLeadHook?.answer ?? true) && !refused.includes(this.#options.self);
    const withholdsVotesFrom = listed === 'all' ? listed : [...new Set([...listed, ...refused])];
    return { ...this.#configuredPolicy, canLead: canLead && isAllowed, withholdsVotesFrom };
  }

  /** Sends the policy only if it has changed, because every call wakes up an idle engine. */
  #sendIfChanged(): void {
    const policy = this.#effectivePolicy();
    if (JSON.stringify(policy) !== this.#lastSentJson) this.#send(policy).catch(ignoreStoppedError);
  }

  #send(policy: ElectionPolicy): Promise<void> {
    this.#lastSentJson = JSON.stringify(policy);
    return this.#options.engine.call('setElectionPolicy', policy);
  }

  /**
   * Polls `canLead` whenever a leader asks this replica to take over, because the hook's last
   * answer may be out of date.
   */
  async #pollOnTakeoverRequests(hook: PolledHook<boolean>): Promise<void> {
    for (;;) {
      await this.#options.engine.call('awaitTakeoverRequest');
      await hook.poll();
    }
  }

  async #findRefused(accept: NonNullable<ElectionOptions['acceptLeader']>): Promise<ReplicaId[]> {
    const { leader, leaderCookie, members } = this.#options.engine.status();
    // The hook needs each candidate's cookie, so skip followers that have not reported a status.
    const candidates = members.flatMap(({ election, id, role }): LeaderCandidate[] => {
      if (id === leader) return [{ id, cookie: leaderCookie }];
      return role === 'voter' && election ? [{ id, cookie: election.leaderCookie }] : [];
    });
    const answers = await Promise.all(
      candidates.map(async (candidate) => checkBoolean('acceptLeader()', await accept(candidate))),
    );
    return candidates.filter((_, i) => answers[i] === false).map(({ id }) => id);
  }
}

/** Ignores a failed engine call. It means that the replica stopped, which is reported elsewhere. */
function ignoreStoppedError(): void {}
