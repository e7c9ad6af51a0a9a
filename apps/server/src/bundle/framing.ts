/** Decodes a bundle (a list of encoded Redis commands). `BundleWriter` describes the layout. */
import type { Args } from '../args.ts';
import type { Cursor } from '../encoding.ts';

export const execCommandId = 1; // The ID of Redis' EXEC command, which runs a transaction.

/** Narrows the cursor to the arguments of the next command, and returns the command's ID. */
export function narrowToNextCommand(cursor: Cursor): number {
  const length = cursor.readVarint();
  const start = cursor.skip(length); // Skip only to check that the whole command is there.
  cursor.offset = start;
  cursor.end = start + length;
  return cursor.readByte();
}

/** Skips the watched keys at the start of a transaction, and returns their number. */
export function skipWatchedKeys(cursor: Cursor): number {
  const count = cursor.readVarint();
  for (let i = 0; i < count; i++) {
    cursor.skip(cursor.readVarint()); // The key.
    cursor.readVarint(); // Its version.
  }
  return count;
}

/** Reads the current command's arguments into `args`. Call `narrowToNextCommand` first. */
export function readArguments(cursor: Cursor, args: Args): void {
  args.resetTo(cursor.bytes);
  while (cursor.offset < cursor.end) {
    const length = cursor.readVarint();
    const start = cursor.skip(length);
    args.add(start, start + length);
  }
}
