/** Describes the software that a member runs, and how it differs from that of the others. */
import type { GroupOverview, MemberOverview } from './data.ts';
import { currentReport } from './membership.ts';
import { describeRelease } from './releases.ts';

const mainPackage = '@rsl/core';

type Overview = Pick<GroupOverview, 'members' | 'release'>;

export interface VersionPart {
  readonly text: string;
  /** True if members differ in this part, and this member is not one of a majority that agrees. */
  readonly isOutlier: boolean;
}

/**
 * Lists the known versions of the program, of RSL, of the runtime and of the machine's code. Those
 * in which the members differ come first. The other RSL packages are listed only if they differ.
 */
export function describeVersions(
  member: MemberOverview,
  overview: Overview,
): readonly VersionPart[] {
  const all = overview.members.map((other) => listVersions(other, overview));
  const mixed: VersionPart[] = [];
  const uniform: VersionPart[] = [];
  for (const [name, text] of Object.entries(listVersions(member, overview))) {
    if (text === undefined) continue;
    const known = all.flatMap((versions) => versions[name] ?? []);
    const sameCount = known.filter((other) => other === text).length;
    if (sameCount < known.length) mixed.push({ text, isOutlier: sameCount <= known.length / 2 });
    else if (!name.startsWith('@')) uniform.push({ text, isOutlier: false });
  }
  return [...mixed, ...uniform];
}

function listVersions(
  member: MemberOverview,
  overview: Overview,
): Record<string, string | undefined> {
  const { applicationVersion } = member;
  const { version, versions } = currentReport(member) ?? {};
  const { [mainPackage]: rsl, ...packages } = versions?.packages ?? {};
  return {
    program: version,
    rsl: rsl && `RSL ${rsl}`,
    release: describeRelease(member, overview),
    runtime: versions?.runtime,
    application: applicationVersion === undefined ? undefined : `application ${applicationVersion}`,
    ...Object.fromEntries(Object.entries(packages).map((entry) => [entry[0], entry.join(' ')])),
  };
}
