/** If this test fails, see "How a format changes" in docs/reference/compatibility.md. */
import { expect, test } from 'vitest';
import { readArchive } from '../../archive.ts';
import { findUnnumberedChanges } from '../../format-rules.ts';
import { fieldSamples } from '../../programs/field-samples.ts';
import { fixtureFile } from '../../versions.ts';

test('releases, work and client messages keep their fields under an old number', async () => {
  const storedIn = (commit: string) => readArchive<string>(fixtureFile(commit, 'fields'));
  expect(findUnnumberedChanges(await fieldSamples(), storedIn)).toEqual([]);
});
