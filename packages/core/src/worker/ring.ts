/**
 * A single-producer, single-consumer ring of records in shared memory.
 *
 * The memory holds the integers listed in `wordIndex`, then a buffer whose size is a power of two.
 * A record is a length, a kind, and a payload padded to a multiple of eight bytes. Records never
 * wrap, so they can be read in place; large ones are split into fragments.
 *
 * `head` and `tail` count bytes modulo 2^32, and are updated atomically. The writer advances `tail`
 * after writing a record, and the reader advances `head` after reading it. A record is therefore
 * never read or overwritten too early.
 */
import { ensures, requires } from '@rsl/contracts';

const wordIndex = { head: 0, tail: 1, wantsWakeup: 2 } as const;
const controlBytes = 16;
const headerBytes = 8;
/** Marks a record that only pads the end of the buffer, where the next record did not fit. */
const paddingKind = 0;
/** A flag in the kind word: more fragments follow. */
const moreFragmentsFlag = 0x1_00;

const ringBytesMin = 4_096;

/**
 * Allocates a ring whose capacity is `bytesMax` rounded down to a power of two, and at least
 * `ringBytesMin`.
 */
export function allocateRing(bytesMax: number): SharedArrayBuffer {
  const bytes = 2 ** Math.floor(Math.log2(Math.max(ringBytesMin, bytesMax)));
  return new SharedArrayBuffer(controlBytes + bytes);
}

const alignTo8 = (bytes: number): number => (bytes + 7) & ~7;

class Ring {
  protected readonly control: Int32Array;
  protected readonly bytes: Uint8Array;
  protected readonly view: DataView;

  constructor(memory: SharedArrayBuffer) {
    this.control = new Int32Array(memory, 0, controlBytes / 4);
    this.bytes = new Uint8Array(memory, controlBytes);
    this.view = new DataView(memory, controlBytes);
  }

  get capacity(): number {
    return this.bytes.length;
  }

  /** Bytes written and not yet read, headers and padding included. */
  get usedBytes(): number {
    const used = (Atomics.load(this.control, wordIndex.tail) - this.loadHead()) >>> 0;
    ensures(() => used <= this.capacity, 'ring-1: unread records are never overwritten');
    return used;
  }

  protected loadHead(): number {
    return Atomics.load(this.control, wordIndex.head);
  }

  protected offsetOf(position: number): number {
    return position & (this.bytes.length - 1);
  }
}

export class RingWriter extends Ring {
  readonly #wake: () => void;
  readonly #fragmentBytesMax: number;
  /** A large record that is only partly written. */
  #partial: { readonly kind: number; readonly bytes: Uint8Array; offset: number } | undefined;

  /** `wake` is called after a write if the reader has requested a wakeup. */
  constructor(memory: SharedArrayBuffer, wake: () => void) {
    super(memory);
    this.#wake = wake;
    // A record of half the capacity always fits in an empty ring, wherever the tail is.
    this.#fragmentBytesMax = this.capacity / 2 - headerBytes;
  }

  /**
   * Writes a record, or returns false if the ring is full. A record larger than half the ring is
   * accepted and copied, and `flush` writes it in fragments as space allows. No other record is
   * accepted until the last fragment is written.
   */
  tryWrite(kind: number, parts: readonly Uint8Array[]): boolean {
    requires(
      () => kind > paddingKind && kind < moreFragmentsFlag,
      'ring-2: record kinds are 1 to 255',
    );
    if (!this.flush()) return false;
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    if (length <= this.#fragmentBytesMax) return this.#write(kind, length, parts);
    this.#partial = { kind, bytes: Buffer.concat(parts), offset: 0 };
    this.flush();
    return true;
  }

  /** Continues a fragmented record. Returns true if nothing remains to be written. */
  flush(): boolean {
    for (let partial = this.#partial; partial !== undefined; partial = this.#partial) {
      const end = Math.min(partial.bytes.length, partial.offset + this.#fragmentBytesMax);
      const isLast = end === partial.bytes.length;
      const fragment = partial.bytes.subarray(partial.offset, end);
      const kind = isLast ? partial.kind : partial.kind | moreFragmentsFlag;
      if (!this.#write(kind, fragment.length, [fragment])) return false;
      partial.offset = end;
      if (isLast) this.#partial = undefined;
    }
    return true;
  }

  #write(kind: number, length: number, parts: readonly Uint8Array[]): boolean {
    const recordBytes = headerBytes + alignTo8(length);
    const tail = Atomics.load(this.control, wordIndex.tail);
    let offset = this.offsetOf(tail);
    const bytesToEnd = this.capacity - offset;
    const paddingBytes = recordBytes > bytesToEnd ? bytesToEnd : 0;
    if (this.usedBytes + paddingBytes + recordBytes > this.capacity) return false;
    if (paddingBytes > 0) {
      this.#writeHeader(offset, paddingBytes - headerBytes, paddingKind);
      offset = 0;
    }
    this.#writeHeader(offset, length, kind);
    let cursor = offset + headerBytes;
    for (const part of parts) {
      this.bytes.set(part, cursor);
      cursor += part.length;
    }
    Atomics.store(this.control, wordIndex.tail, tail + paddingBytes + recordBytes);
    // Check the flag only after storing the tail, or a wakeup could be lost; see `requestWakeup`.
    if (Atomics.exchange(this.control, wordIndex.wantsWakeup, 0) === 1) this.#wake();
    return true;
  }

  #writeHeader(offset: number, length: number, kind: number): void {
    this.view.setUint32(offset, length, true);
    this.view.setUint32(offset + 4, kind, true);
  }
}

export class RingReader extends Ring {
  #fragments: Uint8Array[] = [];

  /**
   * Passes the next record to `visit`, which must not retain the bytes. Returns false if there is
   * no complete record.
   */
  read(visit: (kind: number, bytes: Uint8Array) => void): boolean {
    for (;;) {
      const head = this.loadHead();
      if (head === Atomics.load(this.control, wordIndex.tail)) return false;
      const offset = this.offsetOf(head);
      const length = this.view.getUint32(offset, true);
      const kind = this.view.getUint32(offset + 4, true);
      const start = offset + headerBytes;
      const nextHead = head + headerBytes + alignTo8(length);
      if (kind === paddingKind) {
        Atomics.store(this.control, wordIndex.head, nextHead);
        continue;
      }
      const bytes = this.bytes.subarray(start, start + length);
      if (kind >= moreFragmentsFlag) this.#fragments.push(bytes.slice());
      else if (this.#fragments.length > 0) {
        const whole = Buffer.concat([...this.#fragments, bytes]);
        this.#fragments = [];
        visit(kind, new Uint8Array(whole.buffer, whole.byteOffset, whole.length));
      } else visit(kind, bytes);
      Atomics.store(this.control, wordIndex.head, nextHead);
      if (kind < moreFragmentsFlag) return true;
    }
  }

  /** Requests a wakeup on the next write. Returns false if a record is already available. */
  requestWakeup(): boolean {
    Atomics.store(this.control, wordIndex.wantsWakeup, 1);
    // The flag is set first, so either a concurrent writer sees it or this check sees the new tail.
    if (this.loadHead() === Atomics.load(this.control, wordIndex.tail)) return true;
    Atomics.store(this.control, wordIndex.wantsWakeup, 0);
    return false;
  }
}
