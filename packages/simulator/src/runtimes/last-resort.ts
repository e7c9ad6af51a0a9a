/**
 * Handles a difference that no restart can settle, because no quorum of voters can have the same
 * records any more. It takes three dialects at once, or two and a voter that has lost its disk or
 * been outvoted. The guide then has the operator restore one member's backup, so some backup must
 * have every answer.
 */
import { checkLoadable } from '@rsl/node/internal';
import { check } from '../checkers/check.ts';
import { snapshotDirectory } from '../nodes/data-directory.ts';
import { defineLedger, type Entry } from './ledger-machine.ts';
import type { RuntimeGroup } from './runtime-group.ts';
import type { RuntimeMember } from './runtime-member.ts';

/** True if voters have recorded a slot in several dialects, and no quorum of them in the same. */
export function hasIrreconcilableRecords(voters: readonly RuntimeMember[]): boolean {
  const slots = voters.flatMap(({ recorded }) => [...recorded.dialects.keys()]);
  const listed = voters.filter((voter) => !voter.needsRenewal);
  const withState = listed.filter((voter) => !voter.hasLostState);
  return slots.some((slot) => {
    const dialectsOf = (members: readonly RuntimeMember[]): number[] =>
      members.flatMap(({ recorded }) => recorded.dialects.get(slot) ?? []);
    const usable = dialectsOf(withState);
    const hasQuorum = (dialect: number): boolean =>
      2 * usable.filter((other) => other === dialect).length > voters.length;
    return new Set(dialectsOf(listed)).size > 1 && !usable.some(hasQuorum);
  });
}

export async function checkBackups(group: RuntimeGroup): Promise<void> {
  group.count('restores from a backup');
  const losses: (string | undefined)[] = [];
  for (const member of group.members) {
    const entries = await group.finish('a backup to load', readBackupOf(member));
    losses.push(group.answers.findMissingFrom(entries));
  }
  check(losses.includes(undefined), () => `an answer changed: no backup has the ${losses[0]}`);
}

async function readBackupOf({ host, runtime }: RuntimeMember): Promise<readonly Entry[]> {
  const backup = `${snapshotDirectory}/diverged`;
  const instance = defineLedger(runtime, () => {}).create();
  if (host.disk.find(backup) === undefined) return [];
  await host.spawn().call(() => checkLoadable({ backup }, instance));
  return instance.state.entries;
}
