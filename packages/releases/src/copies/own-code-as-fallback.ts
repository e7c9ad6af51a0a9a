/** Lets an offline tool execute a log with other code than the releases that the log names. */
import { silentLogger } from '@rsl/core';
import type { Machine } from '@rsl/machine';
import { ownReleaseOf, withCopies } from '@rsl/machine/internal';
import { openCopies } from './release-copies.ts';

/**
 * Returns a machine that runs its own code in place of each release of which `dataDir` has no copy.
 * Without `dataDir`, that is every release. A replay of it needs `forbidsMigrations: true`.
 */
export async function withOwnCodeAsFallback(machine: Machine, dataDir?: string): Promise<Machine> {
  const stored = await openCopies(machine, dataDir, silentLogger);
  const own = stored?.load(stored.own) ?? ownReleaseOf(machine);
  const load = (id: string) => stored?.load(id) ?? own;
  const copies = { own: 'own', ids: ['own'], load, storesNothing: true };
  return withCopies(machine, { ...copies, async store() {} });
}
