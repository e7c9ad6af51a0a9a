/**
 * Checks that a membership change would not make a running replica stop because it is incompatible
 * with the group. Compares the replicas' optional parts, `membersMax` limits, supported
 * versions and releases.
 */
import type { GroupSettings, Member, Membership } from '@rsl/core';
import type { Capabilities, WrapperContext } from '@rsl/core/protocol';
import type { Refusal } from './change-rules.ts';

export type CompatibilityContext = Pick<WrapperContext, 'capabilitiesOf' | 'groupSettings'>;

/**
 * Returns a refusal if a current or new member is incompatible with the change. Members that are
 * down are not checked, so that an operator can shut down an incompatible member and remove it.
 */
export function checkCompatibility(
  current: Membership,
  target: Membership,
  { capabilitiesOf, groupSettings }: CompatibilityContext,
): Refusal | undefined {
  const known = current.members.flatMap(({ id }) => capabilitiesOf(id) ?? []);
  const needsSnapshots = known.length > 0 && known.every(({ hasSnapshots }) => hasSnapshots);
  for (const { id } of [...current.members, ...target.members]) {
    const capabilities = capabilitiesOf(id);
    if (capabilities === undefined) continue;
    const isNew = !current.members.some((member) => member.id === id);
    const problem =
      optionProblemOf(capabilities, needsSnapshots) ??
      sizeProblemOf(capabilities, target) ??
      (isNew ? versionProblemOf(capabilities.supported, groupSettings()) : undefined);
    if (problem !== undefined)
      return { rule: 'members-compatible', reason: `replica ${id} ${problem}` };
  }
  const release = groupSettings().release?.id;
  const mayHaveRelease = (id: number): boolean =>
    current.members.some((member) => member.id === id)
      ? capabilitiesOf(id)?.missingRelease === undefined
      : (capabilitiesOf(id)?.release ?? release) === release;
  const mayLead = ({ id, role }: Member): boolean => role === 'voter' && mayHaveRelease(id);
  if (release === undefined || target.members.some(mayLead)) return undefined;
  const reason = `no voter would have the group's release ${release}; finish the deploy first`;
  return { rule: 'members-compatible', reason };
}

function optionProblemOf(capabilities: Capabilities, needsSnapshots: boolean): string | undefined {
  const describe = (option: string): string => `lacks the ${option} option; add the option`;
  if (!capabilities.hasConfigChange) return describe('configChange');
  return needsSnapshots && !capabilities.hasSnapshots ? describe('snapshots') : undefined;
}

function sizeProblemOf({ membersMax }: Capabilities, { members }: Membership): string | undefined {
  if (members.length <= membersMax) return undefined;
  const problem = `has membersMax ${membersMax}, but there would be ${members.length} members`;
  return `${problem}; restart it with a higher limit`;
}

function versionProblemOf(supported: GroupSettings, group: GroupSettings): string | undefined {
  const describe = (what: string, own: number, required: number): string =>
    `supports only ${what} version ${own}, but the group runs version ${required}; upgrade it`;
  if (supported.protocolVersion < group.protocolVersion) {
    return describe('protocol', supported.protocolVersion, group.protocolVersion);
  }
  if (supported.applicationVersion >= group.applicationVersion || group.release) return undefined;
  const problem = describe('application', supported.applicationVersion, group.applicationVersion);
  return `${problem}, or raise its groupVersionMax`;
}
