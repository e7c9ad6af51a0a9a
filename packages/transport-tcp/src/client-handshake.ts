/**
 * The hello message that opens a client connection. The client sends one, and the replica replies
 * with its own. A hello is 16 bytes, little-endian: 'RSLC', version u8, 3 zero bytes, frameBytesMax
 * u32, and a CRC-32 of those bytes. Length-prefixed frames follow, as they do between replicas.
 */
import { crc32 } from 'node:zlib';
import { FrameError } from '@rsl/core';
import type { HelloReader } from '@rsl/peering';

export interface ClientHello {
  /** The largest frame that the sender accepts. */
  readonly frameBytesMax: number;
}

const magic = Buffer.from('RSLC');
const version = 1;
export const clientHelloBytes = 16;
const crcOffset = 12;

export function encodeClientHello({ frameBytesMax }: ClientHello): Uint8Array {
  const bytes = Buffer.alloc(clientHelloBytes);
  magic.copy(bytes);
  bytes[4] = version;
  bytes.writeUInt32LE(frameBytesMax, 8);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, crcOffset)), crcOffset);
  return bytes;
}

function decodeClientHello(bytes: Buffer): ClientHello {
  if (crc32(bytes.subarray(0, crcOffset)) !== bytes.readUInt32LE(crcOffset)) {
    throw new FrameError('handshake: invalid checksum');
  }
  if (bytes[4] !== version || bytes.readUIntLE(5, 3) !== 0) {
    throw new FrameError(`handshake: unsupported version ${bytes[4]}, expected ${version}`);
  }
  const frameBytesMax = bytes.readUInt32LE(8);
  if (frameBytesMax === 0) throw new FrameError('handshake: frameBytesMax is 0');
  return { frameBytesMax };
}

/** Buffers one hello. Throws FrameError as soon as a byte differs from the magic string. */
export class ClientHelloReader implements HelloReader<ClientHello> {
  readonly #bytes = Buffer.alloc(clientHelloBytes);
  #length = 0;

  push(chunk: Uint8Array): { handshake: ClientHello; rest: Uint8Array } | undefined {
    const consumed = Math.min(chunk.length, clientHelloBytes - this.#length);
    this.#bytes.set(chunk.subarray(0, consumed), this.#length);
    this.#length += consumed;
    const count = Math.min(this.#length, magic.length);
    if (this.#bytes.compare(magic, 0, count, 0, count) !== 0) {
      throw new FrameError('handshake: the peer does not speak the RSL client protocol');
    }
    if (this.#length < clientHelloBytes) return undefined;
    return { handshake: decodeClientHello(this.#bytes), rest: chunk.subarray(consumed) };
  }
}
