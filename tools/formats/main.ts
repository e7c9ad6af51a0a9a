/**
 * `npm run fixtures`: adds the fixtures of the next RSL version, as this code writes them. See
 * docs/reference/compatibility.md.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readFiles, writeArchive } from './archive.ts';
import { writeHostFixture, writeLocalNodeFixture, writeNodeFixture } from './node-fixtures.ts';
import { fixtureFile, listVersions, versionsFolder } from './versions.ts';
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

async function addVersion(version: string): Promise<void> {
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
    fs.mkdirSync(join(versionsFolder, version));
    for (const [name, content] of archives) writeArchive(fixtureFile(version, name), content);
  } finally {
    fs.rmSync(temp, { recursive: true, force: true });
  }
}

parseArgs({}); // Refuses any argument, so that `--help` does not add a version.
fs.mkdirSync(versionsFolder, { recursive: true });
await addVersion(String(Number(listVersions().at(-1) ?? 0) + 1));
