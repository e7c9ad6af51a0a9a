/**
 * The handshake between two processes: the dialer sends a hello, and the listener replies with a
 * welcome or a refusal. All three share one layout, whose first 12 bytes have the same format in
 * every version (see docs/reference/wire-format.md).
 */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { frameError, type Lane } from '@rsl/core/protocol';
import { requires } from '@rsl/contracts';
import { ForeignProtocolError } from './dial-failure.ts';

/** A decoded hello, welcome or refusal. */
export interface Handshake {
  readonly kind: HandshakeKind;
  /** The supported protocol versions. In a welcome, both fields hold the chosen version. */
  readonly versionMin: number;
  readonly versionMax: number;
  /**
   * Whether this connection carries votes or bulk data. One connection of each kind forms a *link*.
   */
  readonly lane: Lane;
  /**
   * Feature flags. The receiver must refuse a handshake with an unknown flag in bits 16 to 31, but
   * may ignore unknown flags in bits 0 to 15.
   */
  readonly flags: number;
  readonly frameBytesMax: number; // The largest frame that the sender accepts.
  /** The link's number, assigned by the dialer. It is the same on both connections. */
  readonly link: number;
  /** In a refusal, a code from `refusalReasons`. Otherwise 0. */
  readonly reason: number;
  /**
   * In a welcome or refusal, the sender's ID: 16 hex digits that change when its transport restarts
   * (not the OS PID). In a hello, the secret from which `processIdOf` computes that ID.
   */
  readonly processId: string;
}

export type HandshakeKind = 'hello' | 'welcome' | 'refusal';

export const protocolVersion = 1;
export const requiredFlagsMask = 0xffff_0000;

/** The reasons for refusing a hello, or a join (a Paxos group's request to use an open link). */
export const refusalReasons = {
  version: { code: 1, description: 'no protocol version in common' },
  'no-such-group': { code: 2, description: 'this process does not serve that group' },
  'wrong-id': { code: 3, description: 'the replica at this address has a different ID' },
  'own-id': { code: 4, description: 'both replicas have the same ID' },
  'duplicate-id': { code: 5, description: 'another live replica is already using that ID' },
  'too-many-connections': { code: 6, description: 'connectionsMax has been reached' },
  connected: { code: 7, description: 'already connected' },
  busy: { code: 8, description: 'another join with that ID is pending' },
  'no-such-link': { code: 9, description: 'the bulk lane has no matching votes lane' },
  flags: { code: 10, description: 'a required flag is not supported' },
  'own-process': { code: 11, description: 'the process dialed its own address' },
  'group-already-joined': { code: 12, description: 'another replica of the group uses this link' },
  'client-port': { code: 13, description: 'this port accepts only clients' },
  'other-account': {
    code: 14,
    description:
      'without TLS or a login, the port admits only its own account and root; ' +
      'run as that account, or start its node with tls or allowPlaintext',
  },
  'tls-required': { code: 32, description: 'the port accepts only TLS; set the tls option' },
  'tls-version': { code: 33, description: 'peers must use TLS 1.3' },
  'no-certificate': { code: 34, description: 'a TLS certificate is required; set tls.cert' },
  'certificate-expired': {
    code: 35,
    description: 'the TLS certificate or its CA has expired, or is not valid yet',
  },
  'certificate-untrusted': {
    code: 36,
    description: 'the TLS certificate is neither signed by a trusted CA nor pinned',
  },
  'wrong-certificate': {
    code: 37,
    description: 'the TLS certificate belongs to another member, client or group',
  },
  'not-authorized': { code: 38, description: 'the authorize hook refused the TLS certificate' },
  'authorize-failed': { code: 39, description: 'the authorize hook failed' },
  'certificate-unusable': {
    code: 40,
    description:
      'the TLS certificate has a trusted CA, but breaks a rule such as its key usage ' +
      '(dialing needs clientAuth, and accepting serverAuth); reissue it',
  },
} as const;

export type RefusalReason = keyof typeof refusalReasons;

export function refusalReasonOf(code: number): RefusalReason | undefined {
  return (Object.keys(refusalReasons) as RefusalReason[]).find(
    (name) => refusalReasons[name].code === code,
  );
}

const magic = Buffer.from('RSLT');
const prefixBytes = 12;
const fixedBytes = 40;
const crcBytes = 4;
export const handshakeBytesMax = 512;
const kinds: readonly HandshakeKind[] = ['hello', 'welcome', 'refusal'];
const lanes: readonly Lane[] = ['votes', 'bulk'];
const processIdPattern = /^[0-9a-f]{16}$/;

/**
 * Derives a process's ID from its secret. Anyone can learn the ID by connecting to the process. A
 * hello must carry the secret, so the ID alone is not enough to impersonate the process.
 */
export function processIdOf(secret: string): string {
  return createHash('sha256').update(secret, 'hex').digest('hex').slice(0, 16);
}

/** Encodes a handshake, including its checksum. */
export function encodeHandshake(handshake: Handshake): Buffer {
  requires(
    () => processIdPattern.test(handshake.processId),
    'peering-7: a process ID is well formed',
  );
  const length = fixedBytes + crcBytes;
  const bytes = Buffer.alloc(length);
  magic.copy(bytes);
  bytes[4] = kinds.indexOf(handshake.kind) + 1;
  bytes[5] = handshake.versionMin;
  bytes[6] = handshake.versionMax;
  bytes[7] = lanes.indexOf(handshake.lane) + 1;
  bytes.writeUInt32LE(length, 8);
  bytes.writeUInt32LE(handshake.flags, 12);
  bytes.writeUInt32LE(handshake.frameBytesMax, 16);
  bytes.writeUInt32LE(handshake.link, 20);
  bytes.writeUInt16LE(handshake.reason, 24);
  bytes.write(handshake.processId, 32, 'hex');
  bytes.writeUInt32LE(crc32(bytes.subarray(0, length - crcBytes)), length - crcBytes);
  return bytes;
}

/**
 * Decodes a handshake, ignoring any fields added by a later version. Throws RSL_FRAME_INVALID if
 * `bytes` is malformed.
 */
export function decodeHandshake(bytes: Buffer): Handshake {
  const length = checkPrefix(bytes);
  checkField(length === bytes.length, 'length');
  const crcOffset = length - crcBytes;
  checkField(crc32(bytes.subarray(0, crcOffset)) === bytes.readUInt32LE(crcOffset), 'checksum');
  const kind = kinds[bytes.readUInt8(4) - 1];
  const lane = lanes[bytes.readUInt8(7) - 1];
  checkField(kind !== undefined, 'kind');
  checkField(lane !== undefined, 'lane');
  return {
    kind,
    lane,
    versionMin: bytes.readUInt8(5),
    versionMax: bytes.readUInt8(6),
    flags: bytes.readUInt32LE(12),
    frameBytesMax: bytes.readUInt32LE(16),
    link: bytes.readUInt32LE(20),
    reason: bytes.readUInt16LE(24),
    processId: bytes.toString('hex', 32, 40),
  };
}

/** Buffers one handshake, holding at most `handshakeBytesMax` bytes. */
export class HandshakeReader {
  readonly #bytes = Buffer.alloc(handshakeBytesMax);
  #length = 0;
  /** The length of the whole handshake, once its prefix has arrived. */
  #declaredLength: number | undefined;

  /**
   * Once the handshake is complete, returns it and any bytes after it. Throws RSL_FRAME_INVALID.
   */
  push(chunk: Uint8Array): { handshake: Handshake; rest: Uint8Array } | undefined {
    const previousLength = this.#length;
    const room = handshakeBytesMax - previousLength;
    this.#bytes.set(chunk.length > room ? chunk.subarray(0, room) : chunk, previousLength);
    this.#length = Math.min(handshakeBytesMax, previousLength + chunk.length);
    // Compare the magic as it arrives, to reject another protocol at the first byte that differs.
    for (let i = previousLength; i < Math.min(magic.length, this.#length); i += 1) {
      if (this.#bytes[i] !== magic[i])
        throw new ForeignProtocolError(this.#bytes.subarray(0, this.#length));
    }
    if (this.#length < prefixBytes) return undefined;
    const length = (this.#declaredLength ??= checkPrefix(this.#bytes));
    if (this.#length < length) return undefined;
    return {
      handshake: decodeHandshake(this.#bytes.subarray(0, length)),
      rest: chunk.subarray(length - previousLength),
    };
  }
}

/** Validates the fixed prefix and returns the declared length. */
function checkPrefix(bytes: Buffer): number {
  checkField(bytes.length >= prefixBytes, 'length');
  checkField(bytes.readUInt32LE(0) === magic.readUInt32LE(0), 'magic');
  const length = bytes.readUInt32LE(8);
  checkField(length >= fixedBytes + crcBytes && length <= handshakeBytesMax, 'length');
  return length;
}

function checkField(isValid: boolean, field: string): asserts isValid {
  if (!isValid) throw frameError(`handshake: invalid ${field}`);
}
