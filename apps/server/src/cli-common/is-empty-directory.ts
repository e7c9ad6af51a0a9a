/** The check that keeps `restore` and `recover` from overwriting existing data. */
import { readdir } from 'node:fs/promises';

/** A missing directory counts as empty. */
export async function isEmptyDirectory(directory: string): Promise<boolean> {
  try {
    return (await readdir(directory)).length === 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return true;
    throw error;
  }
}
