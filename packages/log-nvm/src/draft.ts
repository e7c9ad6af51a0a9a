/**
 * A log is made under another name, and gets its own when everything is in place: a crash before
 * that leaves nothing but a draft.
 */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { statOrigin } from '@rsl/storage';
import { retainedBytesMax } from './retained-area.ts';
import { layout } from './layout.ts';
import type { NativeLog } from './native-log.ts';

const pieceBytes = 4 * 1024 * 1024;
const draftEnding = /^\.[0-9a-f-]{36}\.new$/;

/** `finish` makes a log of the draft, and names it. It is open and locked then. */
export async function createViaDraft(
  file: string,
  ringBytes: number,
  openNative: (path: string) => NativeLog,
  finish: (log: NativeLog, draft: string) => void,
): Promise<NativeLog> {
  const draft = `${file}.${randomUUID()}.new`;
  try {
    await writeZeros(draft, layout.retainedAt + 2 * retainedBytesMax + ringBytes);
    const log = openNative(draft);
    try {
      finish(log, draft);
      return log;
    } catch (error) {
      log.close();
      throw error;
    }
  } finally {
    fs.rmSync(draft, { force: true });
    if (fs.existsSync(file)) syncFolder(file);
  }
}

/** Blocks that are there already: nobody waits for the file system when the log is written. */
async function writeZeros(file: string, bytes: number): Promise<void> {
  const handle = await open(file, 'wx', 0o600);
  try {
    const zeros = new Uint8Array(Math.min(pieceBytes, bytes));
    for (let at = 0; at < bytes; ) {
      const { bytesWritten } = await handle.write(zeros, 0, Math.min(zeros.length, bytes - at), at);
      at += bytesWritten;
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** What crashes have left of logs that were never finished. Called by whoever has the lock. */
export function removeDrafts(file: string): void {
  const [folder, name] = [path.dirname(file), path.basename(file)];
  for (const other of fs.readdirSync(folder)) {
    if (!other.startsWith(name) || !draftEnding.test(other.slice(name.length))) continue;
    fs.rmSync(path.join(folder, other), { force: true });
  }
}

export function statFileOrigin(file: string): ReturnType<typeof statOrigin> {
  const fd = fs.openSync(file, 'r');
  try {
    return statOrigin(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function syncFolder(file: string): void {
  const fd = fs.openSync(path.dirname(file), 'r');
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}
