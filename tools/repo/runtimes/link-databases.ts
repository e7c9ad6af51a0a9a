/** Installs the databases that `npm run bench` measures, and links them into the given folder. */
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describeMissingMicromamba, installFromCondaForge } from './install.ts';

const versions = { postgresql: '18.6', etcd: '3.4.16' };

const missing = describeMissingMicromamba();
if (missing !== undefined) {
  console.error(`error: ${missing}`);
  process.exit(2);
}
const folder = process.argv[2] as string;
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
for (const [name, version] of Object.entries(versions))
  symlinkSync(installFromCondaForge(name, version), join(folder, name));
