/** The fixtures of a released commit never change. If a test fails, restore them from git. */
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { digestOf, releasedCommits, releasedDigests, versionsFolder } from '../versions.ts';

test('each released commit has a folder, and there is no other', () => {
  expect(fs.readdirSync(versionsFolder).sort()).toEqual(releasedCommits.toSorted());
});

test.each([...releasedDigests])('no file of %s is changed, added or missing', (commit, digest) => {
  const advice = `restore tools/formats/versions/${commit} from git`;
  expect(digestOf(join(versionsFolder, commit)), advice).toBe(digest);
});
