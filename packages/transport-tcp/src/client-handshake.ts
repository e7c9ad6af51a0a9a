/**
 * The hello message that opens a client connection. The client sends a hello, and the replica
 * replies with one. Length-prefixed frames follow.
 *
 * A hello is 16 bytes, little-endian: 'RSLC', version u8, CR LF, refusal code u8, frameBytesMax
 * u32, and a CRC-32 of those bytes. If a client dials a text-based server such as Redis by mistake,
 * the CR LF makes that server answer instead of waiting.
 */
import { crc32 } from 'node:zlib';
import { frameError } from '@rsl/core/protocol';
import { ForeignProtocolError, type DialFailure, type HelloReader } from '@rsl/peering';
import { clientHelloBytes, type Refusal } from './protocol-detector.ts';
import { codedTlsRefusalReasons, describeTlsRefusal } from './tls/refusals.ts';

export interface ClientHello {
  /** The largest frame that the sender accepts. It is 0 in a refusal. */
  readonly frameBytesMax: number;
  /** Set in the reply of a replica that refuses the connection. */
  readonly refusal?: ClientRefusalReason;
  /** The sender's version of this handshake, if it is not ours. No other field is then read. */
  readonly otherVersion?: number;
}

/** A refusal's code is its index in this list plus 1. */
export const codedRefusalReasons = [
  'peer-port',
  'not-serving',
  'too-many-connections',
  ...codedTlsRefusalReasons,
] as const;

/**
 * Reasons without a code of their own. Each is sent with the code of `sentAs`, and with its index
 * plus 1 in place of `frameBytesMax`. A client that does not know that number ignores it.
 */
const refinedReasons = [
  { reason: 'other-account', sentAs: 'tls-required' },
  { reason: 'certificate-unusable', sentAs: 'certificate-untrusted' },
] as const;

export type ClientRefusalReason =
  (typeof codedRefusalReasons)[number] | (typeof refinedReasons)[number]['reason'];

const refusalDescriptions = {
  'peer-port': "an RSL peer-only port answered; use the replica's client address",
  'not-serving':
    'the replica is not serving clients; it is starting or stopping, or never called serveClients',
  'too-many-connections':
    'the replica has reached its connectionsMax for clients, or its limit on open files',
  'other-account':
    'without TLS or a login, the node admits only its own account and root; ' +
    'run as that account, or start the node with users, tls or allowPlaintext',
};

const isPlainRefusal = (reason: string): reason is keyof typeof refusalDescriptions =>
  Object.hasOwn(refusalDescriptions, reason);

export function describeClientRefusal(reason: ClientRefusalReason): DialFailure {
  if (isPlainRefusal(reason)) return { reason, description: refusalDescriptions[reason] };
  const description = `refused this client: ${describeTlsRefusal(reason)}`;
  // An error in the replica's `tls.authorize` callback may be temporary. Report it as 'closed', so
  // that the client retries.
  return { reason: reason === 'authorize-failed' ? 'closed' : 'tls', description };
}

const magic = Buffer.from('RSLC');
const version = 1;
const lineBreak = 0x0a0d; // CR LF, as a little-endian u16.
const crcOffset = 12;

export function encodeClientHello(hello: ClientHello): Uint8Array {
  const { frameBytesMax, otherVersion, refusal } = hello;
  const bytes = Buffer.alloc(clientHelloBytes);
  magic.copy(bytes);
  bytes[4] = otherVersion ?? version;
  bytes.writeUInt16LE(lineBreak, 5);
  const refinement = refinedReasons.findIndex(({ reason }) => reason === refusal);
  const coded = refinedReasons[refinement]?.sentAs ?? refusal;
  bytes[7] = codedRefusalReasons.findIndex((reason) => reason === coded) + 1;
  bytes.writeUInt32LE(refinement < 0 ? frameBytesMax : refinement + 1, 8);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, crcOffset)), crcOffset);
  return bytes;
}

/** Explains to a client why it cannot use a replica with another version of this handshake. */
export function describeOtherVersion(replicaVersion: number): DialFailure {
  const older = replicaVersion < version ? 'the members' : 'the client';
  const description =
    `the replica has handshake version ${replicaVersion}, but this client has ${version}; ` +
    `upgrade RSL on ${older}`;
  return { reason: 'incompatible', description };
}

export function createClientRefusal(reason: ClientRefusalReason): Refusal {
  return { reason, reply: encodeClientHello({ frameBytesMax: 0, refusal: reason }) };
}

function decodeClientHello(bytes: Buffer): ClientHello {
  if (crc32(bytes.subarray(0, crcOffset)) !== bytes.readUInt32LE(crcOffset)) {
    throw frameError('handshake: invalid checksum');
  }
  if (bytes[4] !== version) return { frameBytesMax: 0, otherVersion: bytes.readUInt8(4) };
  if (bytes.readUInt16LE(5) !== lineBreak) throw frameError('handshake: no line break');
  const code = bytes.readUInt8(7);
  if (code !== 0) {
    const refusal = codedRefusalReasons[code - 1];
    if (refusal === undefined) throw frameError(`handshake: unknown refusal code ${code}`);
    const refined = refinedReasons[bytes.readUInt32LE(8) - 1];
    return { frameBytesMax: 0, refusal: refined?.sentAs === refusal ? refined.reason : refusal };
  }
  const frameBytesMax = bytes.readUInt32LE(8);
  if (frameBytesMax === 0) throw frameError('handshake: frameBytesMax is 0');
  return { frameBytesMax };
}

/** Buffers one hello. Throws RSL_FRAME_INVALID as soon as a byte differs from the magic string. */
export class ClientHelloReader implements HelloReader<ClientHello> {
  readonly #bytes = Buffer.alloc(clientHelloBytes);
  #length = 0;

  push(chunk: Uint8Array): { handshake: ClientHello; rest: Uint8Array } | undefined {
    const consumed = Math.min(chunk.length, clientHelloBytes - this.#length);
    this.#bytes.set(chunk.subarray(0, consumed), this.#length);
    this.#length += consumed;
    const count = Math.min(this.#length, magic.length);
    if (this.#bytes.compare(magic, 0, count, 0, count) !== 0) {
      const earlier = this.#bytes.subarray(0, this.#length - consumed);
      throw new ForeignProtocolError(Buffer.concat([earlier, chunk]));
    }
    if (this.#length < clientHelloBytes) return undefined;
    return { handshake: decodeClientHello(this.#bytes), rest: chunk.subarray(consumed) };
  }
}
