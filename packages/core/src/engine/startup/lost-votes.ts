/** Checks whether a group's only voter has *lost votes*: votes that are unreadable in its log. */
import { CorruptionError } from '../../errors/errors.ts';
import { compareBallots } from '../../paxos/ballot.ts';
import { isVoter, type Membership, type StoreId, votersOf } from '../../paxos/membership.ts';
import type { RestoredState } from '../../paxos/protocol.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { OpenContext } from '../../ports/factory.ts';

/**
 * Reports RSL_LOG_CORRUPT if this replica is the only voter and has a lost vote, which prevents it
 * from becoming leader. The error is thrown if the replica is the only member. Otherwise it is only
 * logged, because a non-voting member may have the decided values.
 */
export function checkLostVotes(
  membership: Membership,
  { lost, votes }: RestoredState,
  store: StoreId,
  { self, logger }: Pick<OpenContext, 'logger' | 'self'>,
): void {
  if (votersOf(membership).length !== 1 || !isVoter(membership, { self, store })) return;
  const slots: Slot[] = [];
  for (const [slot, ballot] of lost) {
    const vote = votes.get(slot);
    const isReplaced = vote !== undefined && compareBallots(vote.ballot, ballot) >= 0;
    if (ballot.configuration === membership.number && !isReplaced) slots.push(slot);
  }
  if (slots.length === 0) return;
  const first = slots.reduce((a, b) => Math.min(a, b));
  const problem =
    `lost the votes in ${slots.length} slots, starting at slot ${first}; they may hold ` +
    'acknowledged commands, and the group has no other voter to repair them';
  const advice =
    'keep the files and check the disk; to continue without the commands from that slot on, ' +
    'follow the procedure for a lost majority (`rsl recover`, or `rsl-server recover` for ' +
    'the Redis server). If that finds a corrupt value, run `replay --to BACKUP` with ' +
    `\`--through ${first - 1}\`, and restore that backup`;
  const unknownOffset = 0;
  const error = new CorruptionError('log', unknownOffset, problem, advice);
  if (membership.members.length === 1) throw error;
  logger.error({ code: error.code, err: error }, error.message);
}
