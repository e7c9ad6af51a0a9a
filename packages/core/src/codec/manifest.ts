/**
 * A *manifest* lists what a state machine's code defines. Members send theirs to each other, and
 * the group has one in its replicated settings. Only the state machine interprets the entries.
 */
import { isUtf8 } from 'node:buffer';
import { crc32 } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import { type ByteReader, ByteWriter } from './bytes.ts';

/** What a state machine's code defines, or what a group has adopted. */
export interface Manifest {
  /** What callers may use, such as `command add`. A group has those that all voters define. */
  readonly features: readonly string[];
  /**
   * What runs without a call or shapes the state, such as `migration 2`. A group changes its
   * requirements, and its version, only when all voters have the same ones.
   */
  readonly requirements: readonly string[];
}

/** An encoded manifest fits in a command that every replica accepts, whatever its limits. */
export const manifestBytesMax = 30 * 1024;

export function writeManifest(manifest: Manifest | undefined, out: ByteWriter): void {
  out.u8(manifest === undefined ? 0 : 1);
  if (manifest === undefined) return;
  for (const entries of [manifest.features, manifest.requirements]) {
    out.u16(entries.length);
    for (const entry of entries) {
      const bytes = Buffer.from(entry);
      out.u16(bytes.length);
      out.raw(bytes);
    }
  }
}

/** Throws RSL_FRAME_INVALID if the manifest is malformed or too large. */
export function readManifest(reader: ByteReader): Manifest | undefined {
  const remainingMin = reader.remaining - manifestBytesMax;
  if (reader.u8() === 0) return undefined;
  const readLength = (): number => {
    const length = reader.u16();
    // An entry of a list takes at least one byte, so this check also holds for a count.
    if (reader.remaining - length < remainingMin) throw frameError('a manifest is too large');
    return length;
  };
  const readEntry = (): string => {
    const bytes = reader.raw(readLength());
    if (!isUtf8(bytes)) throw frameError('an entry of a manifest is not UTF-8');
    return Buffer.from(bytes).toString();
  };
  const features = reader.list(readLength(), readEntry);
  return { features, requirements: reader.list(readLength(), readEntry) };
}

export function encodeManifest(manifest: Manifest | undefined): Uint8Array {
  const out = new ByteWriter();
  writeManifest(manifest, out);
  return out.peek();
}

export const checksumOfManifest = (manifest: Manifest | undefined): number =>
  manifest === undefined ? 0 : crc32(encodeManifest(manifest));
