/** Builds a log file under a temporary name, so that a crash cannot leave an incomplete log. */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { type FileId, statFileId } from '@rsl/storage';
import { removeFileSync, syncDirectorySync } from '@rsl/platform';
import { metadataBytesMax } from './metadata-area.ts';
import { layout } from './layout.ts';
import type { NativeLog } from './native-log.ts';

const chunkBytes = 4 * 1024 * 1024;
const tempSuffix = /^\.[0-9a-f-]{36}\.new$/;

/** Returns the new log, open and locked. `finish` must format `temp` and move it to `file`. */
export async function createViaTempFile(
  file: string,
  ringBytes: number,
  openNative: (path: string) => NativeLog,
  finish: (log: NativeLog, temp: string) => void,
): Promise<NativeLog> {
  const temp = `${file}.${randomUUID()}.new`;
  try {
    // The file holds the headers, two metadata areas and the ring of records.
    const headersBytes = layout.retainedAt; // The offset of the first metadata area.
    await writeZeros(temp, headersBytes + 2 * metadataBytesMax + ringBytes);
    const log = openNative(temp);
    try {
      finish(log, temp);
      return log;
    } catch (error) {
      log.close();
      throw error;
    }
  } finally {
    removeFileSync(temp);
    if (fs.existsSync(file)) syncDirectorySync(path.dirname(file));
  }
}

/** Creates a zero-filled file, so that a commit never waits for blocks to be allocated. */
async function writeZeros(file: string, bytes: number): Promise<void> {
  const handle = await open(file, 'wx', 0o600);
  try {
    const zeros = new Uint8Array(Math.min(chunkBytes, bytes));
    for (let offset = 0; offset < bytes;) {
      const { bytesWritten } = await handle.write(
        zeros,
        0,
        Math.min(zeros.length, bytes - offset),
        offset,
      );
      offset += bytesWritten;
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Deletes the temporary files left by crashes. The caller must hold the log's lock. */
export function removeTempFiles(file: string): void {
  const [directory, name] = [path.dirname(file), path.basename(file)];
  for (const entry of fs.readdirSync(directory)) {
    if (!entry.startsWith(name) || !tempSuffix.test(entry.slice(name.length))) continue;
    removeFileSync(path.join(directory, entry));
  }
}

export function fileIdOfPath(file: string): FileId {
  const fd = fs.openSync(file, 'r');
  try {
    return statFileId(fd);
  } finally {
    fs.closeSync(fd);
  }
}
