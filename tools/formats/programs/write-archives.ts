/** Runs the writers of fixtures, and stores the files of each as one archive. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readFiles, writeArchive } from '../archive.ts';

/** Fills `folder`, which is empty. `scratch` is an unused path for anything else. */
type Writer = (folder: string, scratch: string) => Promise<void>;

export async function writeArchives(target: string, writers: Record<string, Writer>) {
  const temp = fs.mkdtempSync(join(tmpdir(), 'rsl-fixtures-'));
  try {
    for (const [name, write] of Object.entries(writers)) {
      console.log(`Writing ${name}`);
      const folder = join(temp, name);
      fs.mkdirSync(folder);
      await write(folder, join(temp, `${name}-scratch`));
      writeArchive(join(target, `${name}.json.gz`), readFiles(folder));
    }
  } finally {
    fs.rmSync(temp, { recursive: true, force: true });
  }
}
