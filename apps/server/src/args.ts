/** Zero-copy access to the arguments of a command. */

const noBytes = Buffer.alloc(0);
const initialCapacity = 64; // The number of arguments that `#spans` initially has space for.
const retainedCapacityMax = 8 * initialCapacity;

/** The heap that an argument takes as a string in an array, besides its characters. */
export const stringOverheadBytes = 32;

/**
 * The arguments after a command's name, as ranges of a borrowed buffer. Nothing is copied until a
 * string is requested. Strings are latin1 (one character per byte), so binary data round-trips.
 */
export class Args {
  bytes: Buffer = noBytes;
  count = 0;
  /** The start and end offset of each argument, in pairs. */
  #spans = new Int32Array(2 * initialCapacity);

  /** Encodes `words` as latin1. */
  static of(words: readonly string[]): Args {
    const args = new Args();
    args.resetTo(Buffer.from(words.join(''), 'latin1'));
    let start = 0;
    for (const { length } of words) args.add(start, (start += length));
    return args;
  }

  /** Removes all arguments. Arguments added afterwards are ranges of `bytes`. */
  resetTo(bytes: Buffer): void {
    this.bytes = bytes;
    this.count = 0;
    // Free the memory that a command with many arguments has left behind.
    if (this.#spans.length > 2 * retainedCapacityMax)
      this.#spans = new Int32Array(2 * initialCapacity);
  }

  add(start: number, end: number): void {
    const index = 2 * this.count++;
    if (index === this.#spans.length) this.#grow();
    this.#spans[index] = start;
    this.#spans[index + 1] = end;
  }

  start(i: number): number {
    return this.#spans[2 * i] as number;
  }

  end(i: number): number {
    return this.#spans[2 * i + 1] as number;
  }

  length(i: number): number {
    return this.end(i) - this.start(i);
  }

  text(i: number): string {
    return this.bytes.toString('latin1', this.start(i), this.end(i));
  }

  texts(firstIndex: number): string[] {
    const texts: string[] = [];
    for (let i = firstIndex; i < this.count; i++) texts.push(this.text(i));
    return texts;
  }

  /** Whether argument `i` equals `word`, ignoring case. `word` must be in upper case. */
  is(i: number, word: string): boolean {
    return i < this.count && equalsIgnoreCase(this.bytes, this.start(i), this.end(i), word);
  }

  /** Switches to a buffer in which the same data starts `shift` bytes earlier. */
  rebase(bytes: Buffer, shift: number): void {
    this.bytes = bytes;
    for (let i = 0; i < 2 * this.count; i++) this.#spans[i] = (this.#spans[i] as number) - shift;
  }

  #grow(): void {
    const larger = new Int32Array(2 * this.#spans.length);
    larger.set(this.#spans);
    this.#spans = larger;
  }
}

/** Whether the byte range equals `word`, ignoring case. `word` must be upper-case ASCII. */
export function equalsIgnoreCase(
  bytes: Uint8Array,
  start: number,
  end: number,
  word: string,
): boolean {
  if (end - start !== word.length) return false;
  for (let i = 0; i < word.length; i++) {
    const byte = bytes[start + i] as number;
    const isLowerCase = byte >= 0x61 && byte <= 0x7a;
    if ((isLowerCase ? byte - 0x20 : byte) !== word.charCodeAt(i)) return false;
  }
  return true;
}
