/**
 * Stores a directory as one small file: gzipped JSON that maps the path of each file to its size and
 * its bytes in hex. Trailing zeros are omitted, because log files are preallocated.
 */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

export interface ArchivedFile {
  readonly size: number;
  readonly hex: string;
}

export function withoutTrailingZeros(bytes: Buffer): Buffer {
  const zeros = Buffer.alloc(64 * 1024);
  let end = bytes.length;
  while (end >= zeros.length && bytes.subarray(end - zeros.length, end).equals(zeros))
    end -= zeros.length;
  while (end > 0 && bytes[end - 1] === 0) end -= 1;
  return bytes.subarray(0, end);
}

/** Returns the relative paths of everything in `directory`, in order. */
export const listPaths = (directory: string): string[] =>
  fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();

/** Reads the files of `directory`. Omits spares, which hold no data, and the sockets of locks. */
export function readFiles(directory: string): Record<string, ArchivedFile> {
  const paths = listPaths(directory).filter(
    (path) => fs.statSync(join(directory, path)).isFile() && !/\bspare-\d+$/.test(path),
  );
  return Object.fromEntries(
    paths.map((path) => {
      const bytes = fs.readFileSync(join(directory, path));
      return [path, { size: bytes.length, hex: withoutTrailingZeros(bytes).toString('hex') }];
    }),
  );
}

export const writeArchive = (file: string, content: object): void =>
  fs.writeFileSync(file, gzipSync(JSON.stringify(content, undefined, 1), { level: 9 }));

export const readArchive = <T>(file: string): Record<string, T> =>
  JSON.parse(gunzipSync(fs.readFileSync(file)).toString()) as Record<string, T>;

export function extractArchive(file: string, directory: string): void {
  for (const [path, { hex, size }] of Object.entries(readArchive<ArchivedFile>(file))) {
    const target = join(directory, path);
    fs.mkdirSync(dirname(target), { recursive: true });
    fs.writeFileSync(target, Buffer.from(hex, 'hex'));
    fs.truncateSync(target, size);
  }
}
