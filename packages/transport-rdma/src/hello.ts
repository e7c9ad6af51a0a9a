import { createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';
import { FrameError } from '@rsl/core';

/**
 * What two processes say while their queue pairs are connected: 28 bytes from either,
 * little-endian: 'RSLR', version u8, flags u8, credits u16, slotBytes u32, and 16 random bytes.
 * With a shared key the answer carries a proof of it, over what both have said, and the first
 * message of who dialed is another one. No byte goes up before it.
 */
export interface RdmaHello {
  /** Messages that its sender has slots for, and their size. */
  readonly credits: number;
  readonly slotBytes: number;
  readonly security: SecurityMode;
  readonly bytes: Uint8Array;
}

/** What both sides have to agree on. */
export type SecurityMode = 'none' | 'authenticated' | 'sealed';

const magic = Buffer.from('RSLR');
const version = 1;
export const helloBytes = 28;
export const proofBytes = 32;
const securities: readonly SecurityMode[] = ['none', 'authenticated', 'sealed'];

export function createHello(credits: number, slotBytes: number, security: SecurityMode): RdmaHello {
  const bytes = Buffer.concat([magic, Buffer.alloc(8), randomBytes(16)]);
  bytes[4] = version;
  bytes[5] = securities.indexOf(security);
  bytes.writeUInt16LE(credits, 6);
  bytes.writeUInt32LE(slotBytes, 8);
  return { credits, slotBytes, security, bytes };
}

/**
 * Throws FrameError. What follows the hello is not looked at: it always arrives with more bytes.
 */
export function decodeHello(from: Buffer): RdmaHello {
  if (from.length < helloBytes || from.compare(magic, 0, 4, 0, 4) !== 0) {
    throw new FrameError('handshake: not of an RSL transport');
  }
  if (from[4] !== version) {
    throw new FrameError(`handshake: version ${from[4]} of the other side, ${version} of ours`);
  }
  const security = securities[from[5] ?? 0];
  const credits = from.readUInt16LE(6);
  const slotBytes = from.readUInt32LE(8);
  if (security === undefined || credits === 0 || slotBytes < slotBytesMin) {
    throw new FrameError('handshake: out of range');
  }
  return { credits, slotBytes, security, bytes: Uint8Array.from(from.subarray(0, helloBytes)) };
}

/** A proof is one message, and a message is one slot. */
export const slotBytesMin = 256;

/** One side's proof that it has the key; `dialed` and `answered` are both hellos, in that order. */
export function computeProof(
  key: string,
  side: 'dialed' | 'answered',
  hellos: readonly [dialed: RdmaHello, answered: RdmaHello],
): Buffer {
  const mac = createHmac('sha256', key).update(`rsl rdma ${side}`);
  for (const { bytes } of hellos) mac.update(bytes);
  return mac.digest();
}

/** Throws FrameError. */
export function verifyProof(given: Uint8Array, expected: Buffer): void {
  if (given.length !== proofBytes || !timingSafeEqual(given, expected)) {
    throw new FrameError('handshake: the other side has another key (sharedKey)');
  }
}

/** The key of what one side sends, of this connection alone. */
export function deriveSealKey(
  key: string,
  side: 'dialed' | 'answered',
  hellos: readonly [dialed: RdmaHello, answered: RdmaHello],
): Buffer {
  const salt = Buffer.concat(hellos.map(({ bytes }) => bytes));
  return Buffer.from(hkdfSync('sha256', key, salt, `rsl rdma seal ${side}`, 32));
}
