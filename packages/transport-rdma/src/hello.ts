/**
 * The handshake message (*hello*) that each side sends as the private data of its RDMA connect or
 * accept. It is 28 bytes, little-endian: 'RSLR', version u8, security mode u8, credits u16,
 * slotBytes u32, 16-byte nonce.
 *
 * If a shared key is configured, each side sends a *proof* that it has the key: an HMAC over both
 * hellos. The listener appends its proof to its hello; the dialer sends its proof as its first
 * message.
 */
import { createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';
import { frameError } from '@rsl/core/protocol';

export interface RdmaHello {
  /** The number of receive buffers that the sender has. */
  readonly credits: number;
  /** The size of each receive buffer. */
  readonly slotBytes: number;
  readonly security: SecurityMode;
  readonly bytes: Uint8Array;
}

/** `sealed` is `authenticated` plus encryption. Both sides must use the same mode. */
export type SecurityMode = 'none' | 'authenticated' | 'sealed';

const magic = Buffer.from('RSLR');
const version = 1;
export const helloBytes = 28;
export const proofBytes = 32;
const securityModes: readonly SecurityMode[] = ['none', 'authenticated', 'sealed'];

export function createHello(credits: number, slotBytes: number, security: SecurityMode): RdmaHello {
  const bytes = Buffer.concat([magic, Buffer.alloc(8), randomBytes(16)]);
  bytes[4] = version;
  bytes[5] = securityModes.indexOf(security);
  bytes.writeUInt16LE(credits, 6);
  bytes.writeUInt32LE(slotBytes, 8);
  return { credits, slotBytes, security, bytes };
}

/**
 * Decodes a hello, or throws RSL_FRAME_INVALID. Ignores trailing bytes, as RDMA pads private data.
 */
export function decodeHello(data: Buffer): RdmaHello {
  if (data.length < helloBytes || data.compare(magic, 0, 4, 0, 4) !== 0) {
    throw frameError('handshake: the peer is not an RSL transport');
  }
  if (data[4] !== version) {
    throw frameError(`handshake: unsupported version ${data[4]}, expected ${version}`);
  }
  const security = securityModes[data[5] ?? 0];
  const credits = data.readUInt16LE(6);
  const slotBytes = data.readUInt32LE(8);
  if (security === undefined || credits === 0 || slotBytes < slotBytesMin) {
    throw frameError('handshake: invalid security mode, credits or slotBytes');
  }
  return { credits, slotBytes, security, bytes: Uint8Array.from(data.subarray(0, helloBytes)) };
}

/** The minimum size of a receive buffer. A proof must fit in one buffer. */
const slotBytesMin = 256;

/** Computes the proof that one side sends: 'dialed' is the dialer, 'answered' the listener. */
export function computeProof(
  key: string,
  side: 'dialed' | 'answered',
  hellos: readonly [dialed: RdmaHello, answered: RdmaHello],
): Buffer {
  const mac = createHmac('sha256', key).update(`rsl rdma ${side}`);
  for (const { bytes } of hellos) mac.update(bytes);
  return mac.digest();
}

/** Throws RSL_FRAME_INVALID unless the peer's proof equals `expected`. */
export function verifyProof(proof: Uint8Array, expected: Buffer): void {
  if (proof.length !== proofBytes || !timingSafeEqual(proof, expected)) {
    throw frameError('handshake: the peer has a different sharedKey');
  }
}

/** Derives the encryption key for the messages that `side` sends on this connection. */
export function deriveSealKey(
  key: string,
  side: 'dialed' | 'answered',
  hellos: readonly [dialed: RdmaHello, answered: RdmaHello],
): Buffer {
  const salt = Buffer.concat(hellos.map(({ bytes }) => bytes));
  return Buffer.from(hkdfSync('sha256', key, salt, `rsl rdma seal ${side}`, 32));
}
