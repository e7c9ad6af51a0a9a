/** Writes the samples, and the data of nodes, hosts and servers, to the folder in its argument. */
import { join } from 'node:path';
import { writeArchive } from './archive.ts';
import { writeHostFixture, writeLocalNodeFixture, writeNodeFixture } from './node-fixtures.ts';
import { writeArchives } from './programs/write-archives.ts';
import { formatSamples, interfaceSamples } from './samples/index.ts';
import { writeServerFixture } from './server-fixtures.ts';

const target = process.argv[2] as string;
writeArchive(join(target, 'samples.json.gz'), { ...formatSamples(), ...interfaceSamples() });
await writeArchives(target, {
  'node-file': (folder, scratch) => writeNodeFixture(folder, scratch, 'file'),
  'node-nvm': (folder, scratch) => writeNodeFixture(folder, scratch, 'nvm'),
  'local-node': writeLocalNodeFixture,
  host: writeHostFixture,
  'server-file': (folder, scratch) => writeServerFixture(folder, scratch, 'file'),
  'server-nvm': (folder, scratch) => writeServerFixture(folder, scratch, 'nvm'),
});
