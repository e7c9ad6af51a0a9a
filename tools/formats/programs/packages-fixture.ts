/** Writes `data`: a local node whose log can be replayed only with the packages of its release. */
import fs from 'node:fs';
import { join } from 'node:path';
import { silentLogger, startNode } from '@rsl/node';
import { fileLogOptions, patiently } from '../node-fixtures.ts';
import { packagesMachine } from './packages-machine.ts';

export async function writePackagesFixture(folder: string): Promise<void> {
  const dataDir = join(folder, 'data');
  const options = { dataDir, log: fileLogOptions, logger: silentLogger };
  const node = await startNode({ ...options, machine: packagesMachine });
  for (const text of ['{ item: tea, count: 2, extra: 1 }', 'item: 3', 'item: jam\ncount: 0x10'])
    await node.commands.order(text, patiently);
  await node.close();
  fs.rmSync(join(dataDir, 'snapshots'), { recursive: true, force: true });
}
