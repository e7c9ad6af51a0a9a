/** Performs the protocol's effects that report a change of leader, or the outcome of a transfer. */
import { unreachable } from '@rsl/contracts';
import type { Effect } from '../../paxos/effect.ts';
import type { EngineComponents } from '../components.ts';

export function performLeadershipEffect(
  effect: Effect & { kind: 'leading' | 'recovered' | 'following' | 'transfer-reply' | 'stalled' },
  { application, counters, election, metrics, tracker, transferCalls }: EngineComponents,
): void {
  switch (effect.kind) {
    case 'leading':
      counters.increment('leading');
      return application.leadership.begin(
        effect.ballot,
        tracker.membership.initialState?.slot ?? 0,
      );
    case 'recovered':
      counters.increment('recovered');
      return application.leadership.markRecovered(effect.ballot);
    case 'following':
      application.leadership.end();
      metrics.onLeadershipLost();
      return application.emit('following', { leader: effect.leader, cookie: effect.cookie });
    case 'transfer-reply':
      return transferCalls.onReply(effect);
    case 'stalled':
      return election.onSlotStalled(effect.slot);
    default:
      return unreachable(effect);
  }
}
