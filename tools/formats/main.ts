/**
 * `npm run fixtures`: adds the fixtures of the next release, as this code writes them. See
 * docs/reference/compatibility.md.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readFiles, writeArchive } from './archive.ts';
import { writeHostFixture, writeLocalNodeFixture, writeNodeFixture } from './node-fixtures.ts';
import { fixtureFile, listReleases, releasesFolder } from './releases.ts';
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

parseArgs({}); // Refuses any argument, so that `--help` does not add a release.
fs.mkdirSync(releasesFolder, { recursive: true });
await addRelease(String(Number(listReleases().at(-1) ?? 0) + 1));
