/**
 * The format of small files: one line of JSON, with a version in the key `format`, and a checksum
 * in the last key. The checksum is the CRC-32 of the JSON text without that key.
 */
import { crc32 } from 'node:zlib';
import { newerFormatError } from '../errors/newer-format.ts';

/** Returns `fields` as one line of JSON that ends with its CRC-32, for `parseCheckedJson`. */
export function encodeCheckedJson<T extends { readonly format: number }>(fields: T): string {
  return `${JSON.stringify({ ...fields, checksum: crc32(JSON.stringify(fields)) })}\n`;
}

/**
 * Returns the fields, or undefined if `text` is damaged. Throws RSL_INCOMPATIBLE if it is intact,
 * but newer than `version`. `file` and `formatName` appear in that error.
 */
export function parseCheckedJson(
  text: string,
  { file, formatName = 'format', version }: { file: string; formatName?: string; version: number },
): Record<string, unknown> | undefined {
  const ending = /,"checksum":(\d+)\}\s*$/.exec(text);
  if (ending === null) return undefined;
  const json = `${text.slice(0, ending.index)}}`;
  // Every version computes the checksum in this way, so a flipped bit is not taken for a version.
  if (ending[1] !== String(crc32(json))) return undefined;
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(json) as Record<string, unknown>;
  } catch {
    return undefined;
  }
  const format = fields['format'] as number;
  if (Number.isSafeInteger(format) && format > version)
    throw newerFormatError(file, formatName, format, version);
  return format === version ? fields : undefined;
}
