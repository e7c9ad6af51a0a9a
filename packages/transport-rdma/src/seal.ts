/** Seals (encrypts and authenticates) each message on a connection with AES-256-GCM. */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { frameError } from '@rsl/core/protocol';

const algorithm = 'aes-256-gcm';
const nonceBytes = 12;
export const authTagBytes = 16;

/** The nonce is a message counter, one per direction, so it never repeats under a key. */
class Nonce {
  readonly #bytes = Buffer.alloc(nonceBytes);
  #count = 0n;

  next(): Buffer {
    this.#count += 1n;
    this.#bytes.writeBigUInt64LE(this.#count, 0);
    return this.#bytes;
  }
}

export class Sealer {
  readonly #key: Buffer;
  readonly #nonce = new Nonce();

  constructor(key: Buffer) {
    this.#key = key;
  }

  seal(bytes: Uint8Array): Uint8Array {
    const cipher = createCipheriv(algorithm, this.#key, this.#nonce.next());
    return Buffer.concat([cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
  }
}

/** Decrypts messages. Detects messages that were modified, replayed, reordered or dropped. */
export class Unsealer {
  readonly #key: Buffer;
  readonly #nonce = new Nonce();

  constructor(key: Buffer) {
    this.#key = key;
  }

  /**
   * Decrypts the next message. Throws RSL_FRAME_INVALID if it is too short or fails authentication.
   */
  unseal(sealed: Uint8Array): Uint8Array {
    const end = sealed.length - authTagBytes;
    if (end <= 0) throw frameError(`sealed message is too short (${sealed.length} bytes)`);
    const decipher = createDecipheriv(algorithm, this.#key, this.#nonce.next());
    decipher.setAuthTag(sealed.subarray(end));
    try {
      const plain = Buffer.concat([decipher.update(sealed.subarray(0, end)), decipher.final()]);
      return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
    } catch (cause) {
      const reason = 'sealed message failed authentication: modified, replayed or reordered';
      throw frameError(reason, { cause });
    }
  }
}
