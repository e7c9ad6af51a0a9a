/**
 * The alarm of a member whose log is not the one that the configuration lists. To *renew* a member
 * is to list its current log instead, which lets it vote again.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { PeerIdentity } from '../../ports/transport.ts';

export function renewalAlarm(
  { id, store }: PeerIdentity,
  { hasConfigChange }: { readonly hasConfigChange: boolean },
): Alarm {
  const problem =
    `member ${id} does not vote yet, because the group does not list its log (store ${store}), ` +
    'which is new, outdated or a copy. Do not stop another member unless canStop allows it';
  const renewal = hasConfigChange
    ? `Unless the group renews this member by itself, run \`rsl members renew ${id}\`, or call ` +
      `members.renew(${id}) or change({ renew: [${id}] }) on another member. That needs a ` +
      'majority of the voters; if the group has none'
    : 'To renew this member, give all members the option `configChange`. If the group cannot ' +
      'spare another member for that restart';
  const fallback =
    'restart this member with the original data directory and log that it last voted with. If a ' +
    'majority has lost those, keep the copies, and use `rsl recover`';
  return { kind: 'needs-renewal', member: id, message: `${problem}. ${renewal}, ${fallback}` };
}
