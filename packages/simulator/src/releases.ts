/** The releases (versions of a machine's code) that the simulated operator deploys. */
import type { Machine } from '@rsl/machine';
import {
  type AnyDefinition,
  definitionOf,
  type LoadedRelease,
  ownReleaseOf,
  versionOf,
  withCopies,
} from '@rsl/machine/internal';

/** Two releases of a machine from `defineMachine`. */
export interface ReleasePair {
  readonly previous: Machine;
  readonly next: Machine;
}

/** A release's name is also its ID. `failing` is `next` with one more migration, which throws. */
export type ReleaseName = keyof ReleasePair | 'failing';

export const hasNewMigration = ({ next, previous }: ReleasePair): boolean =>
  versionOf(definitionOf(next)) > versionOf(definitionOf(previous));

function withFailingMigration(definition: AnyDefinition): AnyDefinition {
  const fail = (): never => {
    throw new Error('the simulator has made this migration fail');
  };
  return { ...definition, migrate: { ...definition.migrate, [versionOf(definition) + 1]: fail } };
}

/** A new process has none of the data that handlers have left in the module's objects. */
function reload(machine: Machine): LoadedRelease {
  const release = ownReleaseOf(machine);
  return release.reload?.() ?? release;
}

/** Returns the machine of a node that starts, in a group that has no other release. */
export function withNewEvaluation(machine: Machine): Machine {
  const release = reload(machine);
  if (release.kind === 'imported') return machine;
  return withCopies(machine, { own: 'next', ids: ['next'], load: () => release, async store() {} });
}

/** Returns the machine of a node that starts with `own`. `copies` are the releases on its disk. */
export function withReleases(pair: ReleasePair, own: ReleaseName, copies: Set<string>): Machine {
  const next = reload(pair.next);
  const failing = { ...next, definition: withFailingMigration(next.definition) };
  const all = { previous: reload(pair.previous), next, failing };
  const loaded = new Map(Object.entries(all).filter(([id]) => id === own || copies.has(id)));
  return withCopies(own === 'previous' ? pair.previous : pair.next, {
    own,
    ids: [...loaded.keys()],
    load: (id) => loaded.get(id),
    store: async () => void copies.add(own),
  });
}
