/** Tells an operator which members have another runtime, and that answers wait because of it. */
import type { StatusReply } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Alarm } from '../../ports/alarm.ts';
import { localeIn } from '../../system/js-runtime.ts';
import { isSameRuntime, partsOnlyIn } from '../../system/runtime-text.ts';
import type { EngineContext } from '../engine-context.ts';

/** Returns the fullest description of its runtime that a peer has sent. */
export const runtimeOf = ({ agreement, jsRuntime }: StatusReply): string =>
  agreement?.runtime ?? jsRuntime;

export function runtimeAlarmsOf(
  { installed, tracker }: Pick<EngineContext, 'installed' | 'tracker'>,
  statusOf: (id: ReplicaId) => StatusReply | undefined,
): Alarm[] {
  const own = installed.runtime;
  return tracker.membership.members.flatMap(({ id: member, role }): Alarm[] => {
    const reply = statusOf(member);
    if (reply === undefined || isSameRuntime(runtimeOf(reply), own)) return [];
    const other = runtimeOf(reply);
    const message =
      `member ${member} has ${partsOnlyIn(other, own)}, but this replica has ` +
      `${partsOnlyIn(own, other)}. ${role === 'voter' ? 'Answers' : "That observer's answers"} ` +
      'wait until a quorum has recorded the same results, which is slower. Finish the upgrade, ' +
      'or restart the member that is the exception with the versions, TZ and LC_ALL of the others';
    const isSameLocale = localeIn(reply.jsRuntime) === localeIn(installed.jsRuntime);
    return [{ kind: isSameLocale ? 'runtimes-differ' : 'locales-differ', member, message }];
  });
}
