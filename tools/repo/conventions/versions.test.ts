/** An `internal` entry point may change in any release, so the packages must not mix versions. */
import { expect, test } from 'vitest';
import { listPackages } from '../release/workspace.ts';
import { read, root } from './source-files.ts';

const manifests = listPackages(root).map(({ manifest }) => manifest);
const names = manifests.map(({ name }) => name);

test('the published packages have one version, and are released together', () => {
  expect(new Set(manifests.map(({ version }) => version)).size).toBe(1);
  const { fixed } = JSON.parse(read('.changeset/config.json')) as { fixed: string[][] };
  expect(fixed).toEqual([names.toSorted()]);
});

test.each(manifests)('$name pins the other packages', ({ dependencies, peerDependencies }) => {
  for (const name of names) {
    // When it packs a package, pnpm replaces `workspace:*` with the exact version.
    expect(dependencies?.[name] ?? 'workspace:*', name).toBe('workspace:*');
    // npm cannot upgrade packages whose peers are pinned.
    expect(peerDependencies?.[name], name).toBeUndefined();
  }
});
