/** Identifies a member to its state on disk, so that the state of any other member is refused. */
import { RslError } from '../errors/errors.ts';
import type { Membership, StoreId } from '../paxos/membership.ts';
import type { StateOwner } from '../ports/state-machine.ts';

export interface OwnerFacts {
  /** The group's name. */
  readonly group: string;
  readonly self: number;
  /** The log's random ID. Is undefined for a log in memory, which gets a new one at each start. */
  readonly store: StoreId | undefined;
  readonly membership: Membership | undefined;
}

/**
 * Unrelated groups often have the same name and member IDs, so an owner's ID also has random IDs,
 * of which one must match. The log's own ID is not enough, because a log that was copied or rolled
 * back gets a new one. The member list then still has the old ID, and the group's ID stays.
 */
export function createStateOwner({ group, membership, self, store }: OwnerFacts): StateOwner {
  const listedStore = membership?.members.find(({ id }) => id === self)?.store;
  const logIds = [...new Set([store ?? 'memory', listedStore, membership?.group])].filter(Boolean);
  return {
    id: JSON.stringify([group, self, ...logIds]),
    check(storedId, location) {
      const [storedGroup, member, ...storedLogIds] = JSON.parse(storedId) as unknown[];
      const isNamedAlike = storedGroup === group && member === self;
      if (isNamedAlike && logIds.some((id) => storedLogIds.includes(id))) return;
      const owner = `member ${String(member)} of the group "${String(storedGroup)}"`;
      const problem = isNamedAlike
        ? `was written with another log of ${owner}: that of another group with this name, or ` +
          'one that has since been lost or restored from a backup'
        : `belongs to ${owner}, not to member ${self} of "${group}"`;
      const advice =
        'Check the data directory, and give each member a path of its own for its state. If no ' +
        'other member needs these files, move them away, and keep them until the data is back: ' +
        'this member then builds its state from its snapshots, its log and its peers';
      throw new RslError('RSL_WRONG_STATE', `${location} ${problem}. ${advice}`);
    },
  };
}
