/** This code reads the sample archive of each released commit that has one, and its own. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openArchive } from '@rsl/snapshot/archive';
import { expect, onTestFinished, test } from 'vitest';
import { readArchive } from '../archive.ts';
import { archiveSamples, sampleSlots } from '../samples/archives.ts';
import { fixtureFile, releasedCommits } from '../versions.ts';

const prefix = 'archive file: ';
const filesOf = (samples: Readonly<Record<string, string>>) =>
  Object.entries(samples).filter(([name]) => name.startsWith(prefix));
const released = releasedCommits.map(
  (commit) => [commit, filesOf(readArchive<string>(fixtureFile(commit, 'samples')))] as const,
);
const archives = [['this code', filesOf(archiveSamples())] as const, ...released];

test.each(archives.filter(([, files]) => files.length > 0))(
  'the archive of %s is read',
  async (_, files) => {
    const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-formats-'));
    onTestFinished(() => fs.rmSync(directory, { recursive: true }));
    fs.mkdirSync(join(directory, 'log'));
    for (const [name, hex] of files)
      fs.writeFileSync(join(directory, 'log', name.slice(prefix.length)), hex, 'hex');
    const archive = await openArchive(directory);
    const records: unknown[] = [];
    const reading = archive.read(1, 5, (slot, value, record) => {
      records.push({ ...record, slot, value });
    });
    await expect(reading).rejects.toThrow('gap from slot 4 to 5');
    expect(records).toEqual(sampleSlots);
    expect(archive.snapshots).toEqual([5]);
  },
);
