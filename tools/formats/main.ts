/**
 * `npm run fixtures -- VERSION`: adds the fixtures of a release, as this code writes them. See
 * docs/reference/compatibility.md.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readFiles, writeArchive } from './archive.ts';
import { writeHostFixture, writeLocalNodeFixture, writeNodeFixture } from './node-fixtures.ts';
import { fixtureFile, releasesFolder } from './releases.ts';
import { formatSamples, interfaceSamples } from './samples/index.ts';
import { writeServerFixture } from './server-fixtures.ts';

const writers: Record<string, (folder: string, scratch: string) => Promise<void>> = {
  'node-file': (folder, scratch) => writeNodeFixture(folder, scratch, 'file'),
  'node-nvm': (folder, scratch) => writeNodeFixture(folder, scratch, 'nvm'),
  'local-node': writeLocalNodeFixture,
  host: writeHostFixture,
  'server-file': (folder, scratch) => writeServerFixture(folder, scratch, 'file'),
  'server-nvm': (folder, scratch) => writeServerFixture(folder, scratch, 'nvm'),
};

async function addRelease(release: string): Promise<void> {
  const temp = fs.mkdtempSync(join(tmpdir(), 'rsl-fixtures-'));
  try {
    const archives = new Map<string, object>();
    archives.set('samples', { ...formatSamples(), ...interfaceSamples() });
    for (const [name, write] of Object.entries(writers)) {
      console.log(`Writing ${name}`);
      const folder = join(temp, name);
      fs.mkdirSync(folder);
      await write(folder, join(temp, `${name}-scratch`));
      archives.set(name, readFiles(folder));
    }
    fs.mkdirSync(join(releasesFolder, release));
    for (const [name, content] of archives) writeArchive(fixtureFile(release, name), content);
  } finally {
    fs.rmSync(temp, { recursive: true, force: true });
  }
}

const [release = ''] = process.argv.slice(2);
if (!/^\d+\.\d+\.\d+$/.test(release)) {
  console.error('usage: npm run fixtures -- VERSION, with the next version');
  process.exitCode = 2;
} else if (fs.existsSync(join(releasesFolder, release))) {
  console.error(`${release} already has fixtures, which must never change; pass a later version`);
  process.exitCode = 1;
} else await addRelease(release);
