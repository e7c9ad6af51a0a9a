import { createCipheriv, createDecipheriv } from 'node:crypto';
import { FrameError } from '@rsl/core';

const algorithm = 'aes-256-gcm';
const nonceBytes = 12;
/** What sealing adds to each message. */
export const authTagBytes = 16;

/** Counts the messages of one direction: the number is the nonce, so none passes twice. */
class Nonce {
  readonly #bytes = Buffer.alloc(nonceBytes);
  #count = 0n;

  next(): Buffer {
    this.#count += 1n;
    this.#bytes.writeBigUInt64LE(this.#count, 0);
    return this.#bytes;
  }
}

/** Encrypts what one side sends, message by message. */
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

/** Decrypts what the other side sends: changed, repeated, missing or reordered is an error. */
export class Opener {
  readonly #key: Buffer;
  readonly #nonce = new Nonce();

  constructor(key: Buffer) {
    this.#key = key;
  }

  /** Throws FrameError. */
  open(sealed: Uint8Array): Uint8Array {
    const end = sealed.length - authTagBytes;
    if (end <= 0) throw new FrameError('a sealed message is too short');
    const decipher = createDecipheriv(algorithm, this.#key, this.#nonce.next());
    decipher.setAuthTag(sealed.subarray(end));
    try {
      const opened = Buffer.concat([decipher.update(sealed.subarray(0, end)), decipher.final()]);
      return new Uint8Array(opened.buffer, opened.byteOffset, opened.length);
    } catch {
      throw new FrameError('a sealed message was changed, repeated or lost on its way');
    }
  }
}
