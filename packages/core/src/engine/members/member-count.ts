/** Checks a configuration against the local `membersMax`, which may differ between members. */
import { RslError } from '../../errors/errors.ts';
import type { Limits } from '../../limits.ts';
import type { Membership } from '../../paxos/membership.ts';

/** Throws RSL_INCOMPATIBLE if the configuration has too many members for this replica. */
export function checkMemberCount({ members, number }: Membership, { membersMax }: Limits): void {
  if (members.length <= membersMax) return;
  const problem = `configuration ${number} of the group has ${members.length} members`;
  throw new RslError(
    'RSL_INCOMPATIBLE',
    `${problem}, but membersMax is ${membersMax} here; raise it`,
  );
}
