import type { Member, Membership } from '@rsl/core/protocol';

export function formatMembership({ firstSlot, initialState, members, number }: Membership): string {
  const text = `${number} from slot ${firstSlot}: ${members.map(memberText).join('; ')}`;
  if (initialState === undefined) return text;
  const of = initialState.from === undefined ? 'another group' : `group ${initialState.from}`;
  return `${text}; it began with the state of ${of} after slot ${initialState.slot}`;
}

function memberText({ addresses, id, role, store }: Member): string {
  const where = Object.entries(addresses).map(([kind, at]) => ` ${kind} ${JSON.stringify(at)}`);
  return `replica ${id} (${role}), store ${store}${where.join(',')}`;
}
