/**
 * Checks that a membership change would not make a running replica stop because it is incompatible
 * with the group. Compares the replicas' extensions (layers), `membersMax` limits, supported
 * versions and releases.
 */
import type { GroupSettings, Member, Membership } from '@rsl/core';
import type { Capabilities, LayerContext } from '@rsl/core/protocol';
import { changeLayerName } from '../messages.ts';
import type { Refusal } from './change-rules.ts';

export type CompatibilityContext = Pick<LayerContext, 'capabilitiesOf' | 'groupSettings'>;

/**
 * Returns a refusal if a current or new member is incompatible with the change. Members that are
 * down are not checked, so that an operator can shut down an incompatible member and remove it.
 */
export function checkCompatibility(
  current: Membership,
  target: Membership,
  { capabilitiesOf, groupSettings }: CompatibilityContext,
): Refusal | undefined {
  const knownCapabilities = current.members.flatMap(({ id }) => capabilitiesOf(id) ?? []);
  const sharedLayers = (knownCapabilities[0]?.layers ?? []).filter((name) =>
    knownCapabilities.every(({ layers }) => layers.includes(name)),
  );
  for (const { id } of [...current.members, ...target.members]) {
    const capabilities = capabilitiesOf(id);
    if (capabilities === undefined) continue;
    const isNew = !current.members.some((member) => member.id === id);
    const problem =
      layerProblemOf(capabilities, [changeLayerName, ...sharedLayers]) ??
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

function layerProblemOf({ layers }: Capabilities, required: readonly string[]): string | undefined {
  const missing = required.find((name) => !layers.includes(name));
  return missing && `lacks the ${missing} layer; restart it with that layer`;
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
