/** Describes the software that a member runs. */
import type { MemberOverview } from './data.ts';
import { currentReport } from './membership.ts';

const mainPackage = '@rsl/core';

/**
 * Lists the known versions of the program, of RSL, of each other RSL package in which `members`
 * differ, and of the runtime.
 */
export function describeVersions(
  member: MemberOverview,
  members: readonly MemberOverview[],
): readonly string[] {
  const { version, versions } = currentReport(member) ?? {};
  const { [mainPackage]: rsl, ...others } = versions?.packages ?? {};
  const mixed = Object.entries(others).filter(([name, own]) =>
    members.some((other) => (currentReport(other)?.versions?.packages[name] ?? own) !== own),
  );
  const packages = mixed.map((entry) => entry.join(' '));
  return [version, rsl && `RSL ${rsl}`, ...packages, versions?.runtime].filter(
    (text) => text !== undefined,
  );
}
