import { createHash } from 'node:crypto';
import { FrameError } from '../errors/errors.ts';
import { batchByte, noOpByte, stopByte, type Value } from '../paxos/value.ts';
import { crc32 } from './crc32.ts';

export { crc32 };

/** Seals bytes as a value: they are never written again (P12). */
export const sealValue = (bytes: Uint8Array): Value => ({ bytes, checksum: crc32(bytes) });

/** A value from outside: its kind and checksum are checked before anybody believes it. */
export function verifyValue(bytes: Uint8Array, checksum: number): Value {
  const first = bytes[0];
  if (first !== batchByte && first !== stopByte && first !== noOpByte) {
    throw new FrameError('a value of no known kind');
  }
  if (crc32(bytes) !== checksum) throw new FrameError('a value whose checksum does not fit');
  return { bytes, checksum };
}

/** The first 8 bytes of a SHA-256, as 16 hexadecimal digits. */
export const digest64 = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 16);
