/**
 * Sample log records, and the repair of checksums, for the targets that read from a disk. The
 * encodings of the records are stored in tools/formats, so never change one.
 */
import { crc32 } from 'node:zlib';
import type { LogRecord } from '@rsl/core/src/protocol.ts';
import { membershipWithInitialState } from '@rsl/fixtures/core/frame-samples.ts';

export const membership = membershipWithInitialState;
export const store = 'ab'.repeat(8);
export const ballot = { configuration: 1, round: 2, proposer: 1 };
export const successor = { slot: 9, digest: 'cd'.repeat(32), where: 'elsewhere' };

const valueFor = (slot: number) => {
  const bytes = Uint8Array.of(1, 2, slot);
  return { bytes, checksum: crc32(bytes) };
};

export const vote = (slot: number): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot, value: valueFor(slot) },
});

export const decided = (slot: number): LogRecord => ({
  kind: 'decided',
  slot,
  value: valueFor(slot),
});

export const outcomes: LogRecord = { kind: 'outcomes', slot: 2, bytes: Uint8Array.of(4, 5, 6) };

/** One record of each kind that holds neither a vote nor a decided value. */
export const metadataRecords: readonly LogRecord[] = [
  { kind: 'promise', ballot },
  { kind: 'configuration', membership },
  { kind: 'creation', membership },
  { kind: 'decided-through', slot: 1 },
  { kind: 'start', count: 2, nonce: 2 ** 40, limit: { slot: 4, isPaused: true } },
  { kind: 'store-versions', storeVersions: [{ store, count: 1, nonce: 2, position: 3 }] },
  { kind: 'lease', leaseMs: 500 },
  { kind: 'skipped-slots', slots: [2, 5], pending: [3] },
  { kind: 'divergence', difference: { suspectAfter: 1, slot: 2, subject: 'state' } },
  outcomes,
];

/** A checksum with this value is not repaired, so that an input can also describe damage. */
export const damagedChecksum = 0xffff_ffff;

/** Stores the right checksum at offset `at`, since a fuzzer could never guess it. */
export function repairChecksum(bytes: Buffer, at: number, checksum: number): void {
  if (bytes.readUInt32LE(at) !== damagedChecksum) bytes.writeUInt32LE(checksum, at);
}

export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** Unlike a length prefix, a separator stays valid when the fuzzer inserts or removes bytes. */
const separator = Buffer.from('\n--\n');

export const joinParts = (parts: readonly Uint8Array[]): Buffer =>
  Buffer.concat(parts.flatMap((part) => [separator, part]).slice(1));

export function splitParts(input: Uint8Array): Buffer[] {
  const parts = bufferOf(input).toString('latin1').split(separator.toString());
  return parts.map((part) => Buffer.from(part, 'latin1'));
}

/** Returns a copy of `bytes` that is cut, or padded with zeros, to `length`. */
export const resized = (bytes: Uint8Array, length: number): Buffer =>
  Buffer.concat([bytes], length);
