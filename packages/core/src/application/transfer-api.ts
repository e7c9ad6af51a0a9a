/** Implements `transferLeadership` and `campaign`: checks arguments and builds errors. */
import { unreachable } from '@rsl/contracts';
import type { CallOptions } from '../api/api.ts';
import type { Engine, TransferCall } from '../boundary.ts';
import { abortedError, TransferError, type TransferErrorReason } from '../errors/errors.ts';
import { checkInteger } from '../options/check-integer.ts';
import { checkCallOptions } from '../options/options.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { timeoutOf } from '../proposals/proposal-api.ts';
import type { LocalApplication } from './local-application.ts';

export class TransferApi {
  readonly #application: LocalApplication;
  readonly #engine: Engine;
  #lastCallId = 0;

  constructor(application: LocalApplication, engine: Engine) {
    this.#application = application;
    this.#engine = engine;
  }

  async run(
    goal: TransferCall['goal'],
    to: ReplicaId | undefined,
    options: CallOptions,
  ): Promise<ReplicaId> {
    if (to !== undefined) checkInteger('to', to, 1, 65_535);
    checkCallOptions(options);
    const { signal } = options;
    const timeoutMs = timeoutOf(options.timeoutMs);
    this.#application.scheduler.refusals.throwIfClosed();
    if (signal?.aborted) throw abortedError(signal.reason);
    const id = (this.#lastCallId += 1);
    // Cancelling fails only if the engine has stopped, which also ends the transfer.
    const cancel = (): void => void this.#engine.call('cancelTransfer', id).catch(() => {});
    signal?.addEventListener('abort', cancel, { once: true });
    try {
      const outcome = await this.#engine.call('transfer', { id, goal, to, timeoutMs });
      if ('leader' in outcome) return outcome.leader;
      if (signal?.aborted) throw abortedError(signal.reason);
      const target = to === undefined ? 'another member' : `member ${to}`;
      const problem = this.#explain(outcome.failure, to === undefined);
      throw new TransferError(outcome.failure, `cannot make ${target} the leader: ${problem}`);
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  #explain(reason: TransferErrorReason, targetsAnyVoter: boolean): string {
    switch (reason) {
      case 'not-a-member':
        return `the group has no such member; its members are ${this.#memberIds}`;
      case 'not-a-voter':
        return 'it is an observer; promote it to a voter first';
      case 'no-other-voter':
        return 'the leader is the only voter; add a voter first';
      case 'caller-not-a-member':
        return `this replica is not a member; make the call on one of ${this.#memberIds}`;
      case 'disconnected':
        return targetsAnyVoter
          ? 'no other voter responds to the leader; check that they are up'
          : 'it does not respond to the leader; check that it is up and able to vote';
      case 'unwilling': {
        const causes =
          'is vetoed by canLead or has a full disk, or the leader refuses to vote for it';
        return `${targetsAnyVoter ? 'every other reachable voter' : 'it'} ${causes}`;
      }
      case 'behind':
        return targetsAnyVoter
          ? 'no voter caught up in time; retry later'
          : 'it did not catch up in time; retry later';
      case 'timeout': {
        const advice = 'the transfer timed out but may still happen; check the leader and retry';
        return `${advice}. ${this.#engine.describeConnections()}`;
      }
      default:
        return unreachable(reason);
    }
  }

  get #memberIds(): string {
    const { members } = this.#engine.status();
    return members.map(({ id }) => id).join(', ');
  }
}
