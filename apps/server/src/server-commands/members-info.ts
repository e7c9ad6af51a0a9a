import type { MembersState } from '../members/members-admin.ts';
import { formatReplicaAddress } from '../cli/replica-transport.ts';
import type { InfoFields } from './snapshot-info.ts';

/** What INFO says of the members: see `rsl-server members list`. */
export function membersInfoFields(state: MembersState | undefined): InfoFields {
  if (state === undefined) return { rsl_members: 0 };
  const { waitingFor, change, cookie, firstSlot, members, number, changeWaitingFor } = state;
  const list = (ids: readonly number[]): string => (ids.length === 0 ? 'none' : ids.join(','));
  return {
    rsl_members: members.filter(({ role }) => role !== 'non-member').length,
    rsl_members_configuration: number,
    rsl_members_first_slot: firstSlot,
    rsl_members_cookie_bytes: Buffer.byteLength(cookie ?? ''),
    rsl_members_waiting_for: list(waitingFor),
    rsl_members_change: list(change?.members ?? []),
    rsl_members_change_waiting_for: list(changeWaitingFor.map(({ id }) => id)),
    ...Object.fromEntries(
      members.map(({ addresses, lagSlots, id, role, silentMs }) => [
        `rsl_members_${id}`,
        `role=${role},address=${formatReplicaAddress(addresses)},lag_slots=${lagSlots},` +
          `last_contact_ms=${silentMs ?? -1}`,
      ]),
    ),
  };
}
