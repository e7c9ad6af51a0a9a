/** Lets an offline tool execute a log with other code than the releases that the log names. */
import type { Machine } from '@rsl/machine';
import { ownReleaseOf, withCopies } from '@rsl/machine/internal';
import { withReadOnlyCopies } from './release-copies.ts';

/**
 * Returns a machine that runs its own code in place of every release. A replay of it needs the
 * options `verifies: false` and `forbidsMigrations: true`.
 */
export async function withOwnCodeOnly(machine: Machine): Promise<Machine> {
  const release = ownReleaseOf(await withReadOnlyCopies(machine));
  const copies = { own: 'own', ids: ['own'], load: () => release, storesNothing: true };
  return withCopies(machine, { ...copies, async store() {} });
}
