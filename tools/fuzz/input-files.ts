/** Saves the input that is running, and the inputs of findings. */
import { hash } from 'node:crypto';
import { openSync, readFileSync, writeFileSync, writevSync } from 'node:fs';
import { join } from 'node:path';

/** Returns a function that overwrites `file` with a length and an input, in one system call. */
export function lastInputWriter(file: string): (input: Uint8Array) => void {
  const length = Buffer.alloc(4);
  let descriptor: number | undefined;
  return (input) => {
    descriptor ??= openSync(file, 'w');
    length.writeUInt32LE(input.length);
    writevSync(descriptor, [length, input], /* position */ 0);
  };
}

export function readLastInput(file: string): Uint8Array {
  const bytes = readFileSync(file);
  return bytes.subarray(4, 4 + bytes.readUInt32LE());
}

/** Returns the path of the new file. */
export function saveFinding(folder: string, input: Uint8Array): string {
  const file = join(folder, `finding-${hash('sha256', Buffer.from(input)).slice(0, 12)}`);
  writeFileSync(file, input);
  return file;
}
