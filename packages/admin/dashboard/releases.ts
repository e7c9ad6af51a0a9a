/** Describes the releases of the machine's code, and the progress of a deploy. */
import type { GroupOverview, MemberOverview } from './data.ts';

type Overview = Pick<GroupOverview, 'release'>;

/** Names the release that a member was started with, and says whether the group runs it. */
export function describeRelease(
  { release: id }: Pick<MemberOverview, 'release'>,
  { release }: Overview,
): string | undefined {
  if (id === undefined) return undefined;
  if (id === release?.active) return `release ${id} (active)`;
  return `release ${id} (${id === release?.failed ? 'failed' : 'not active'})`;
}

/** Returns the deploy that is in progress, if any, as a task. */
export function listDeploys({ release }: Overview) {
  if (release?.next === undefined) return [];
  const { next, waitsFor } = release;
  const members = `${waitsFor.length === 1 ? 'member' : 'members'} ${waitsFor.join(', ')}`;
  const detail =
    waitsFor.length === 0
      ? 'Waiting for the leader to switch'
      : `Waiting for ${members} to start with it`;
  return [{ title: `Deploying release ${next}`, detail, fraction: undefined }];
}
