/** Adds text within the lines of a file, and keeps the file's source map right. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { loadDependency } from '../dependencies.ts';

export interface Insertion {
  readonly offset: number;
  /** Has no line break. */
  readonly text: string;
}

const mapUrl = /(?<=\n\/\/# sourceMappingURL=)\S+\s*$/;

/** `insertions` must be ordered by offset. */
export function insertText(file: string, code: string, insertions: readonly Insertion[]): string {
  const parts = insertions.map(
    ({ offset, text }, i) => code.slice(insertions[i - 1]?.offset ?? 0, offset) + text,
  );
  const rest = code.slice(insertions.at(-1)?.offset ?? 0).replace(mapUrl, (url) => {
    try {
      const json = shiftColumns(readMap(file, url.trim()), code, insertions);
      return `data:application/json;base64,${Buffer.from(json).toString('base64')}`;
    } catch {
      return url; // A deploy often leaves the maps out.
    }
  });
  return parts.join('') + rest;
}

const readMap = (file: string, url: string): string =>
  url.startsWith('data:')
    ? String(Buffer.from(url.slice(url.indexOf(',') + 1), 'base64'))
    : fs.readFileSync(join(dirname(file), decodeURI(url)), 'utf8');

/** Inserted text takes the position of the code that follows it. */
function shiftColumns(json: string, code: string, insertions: readonly Insertion[]): string {
  const { TraceMap, decodedMap, encodedMap } = loadDependency('@jridgewell/trace-mapping');
  const map = decodedMap(new TraceMap(json));
  let lineStart = 0;
  let next = 0;
  const lengthBefore = (offset: number): number => {
    let length = 0;
    for (; (insertions[next]?.offset ?? Infinity) < offset; next += 1)
      length += insertions[next]?.text.length ?? 0;
    return length;
  };
  for (const segments of map.mappings) {
    lengthBefore(lineStart);
    let shift = 0;
    for (const segment of segments) {
      shift += lengthBefore(lineStart + segment[0]);
      segment[0] += shift;
    }
    lineStart = code.indexOf('\n', lineStart) + 1;
  }
  return JSON.stringify(encodedMap(new TraceMap({ ...map, mappings: [...map.mappings] })));
}
