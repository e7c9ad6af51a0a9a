/** An incremental parser for requests in RESP, the Redis protocol. */
import { Args } from '../args.ts';
import { isWhitespace, splitInline } from './inline.ts';
import { ProtocolError, RequestTooLargeError } from './protocol-error.ts';

export interface RequestLimits {
  /** Limits the encoded size of a command, and therefore of each argument. */
  readonly commandBytesMax: number;
  readonly argumentsMax: number;
}

/** Enough for `*` or `$`, any 64-bit number, and CRLF. */
const headerBytesMax = 32;
/** Enough to recognize the name of any command. */
const nameBytesMax = 32;
const [cr, lf, star, dollar, minus, zero] = [0x0d, 0x0a, 0x2a, 0x24, 0x2d, 0x30];
const noBytes = Buffer.alloc(0);

/**
 * Call `push` with each chunk, then `next` until it returns false. Complete commands are parsed in
 * place, and a partial command is copied into a buffer that grows by doubling. Parsing takes linear
 * time. A partial command is rejected as soon as it is known to exceed a limit, and the rest of it
 * is then skipped without being kept.
 */
export class RequestParser {
  readonly args = new Args();
  nameStart = 0; // The command name is at this offset of `args.bytes`, up to `nameEnd`.
  nameEnd = 0;
  /** May be replaced between two commands. */
  limits: RequestLimits;

  #bytes: Buffer = noBytes;
  /** True if `#bytes` is the parser's own buffer, not a socket chunk, and so can be appended to. */
  #ownsBuffer = false;
  /** The offset in `#bytes` at which the received data ends. */
  #end = 0;
  /** The offset in `#bytes` at which the current command starts. */
  #commandStart = 0;
  /** The offset in `#bytes` of the next byte to parse. */
  #offset = 0;
  /** The number of array elements still to read, including the command name. 0 between commands. */
  #remainingArgs = 0;
  #hasCommandName = false;
  /** The length of the current argument, or −1 until its header has been read. */
  #bulkBytes = -1;
  /** Where to resume searching for the end of an inline command. */
  #searchOffset = 0;
  /** The syntax of the rejected command that is being skipped, if any. */
  #skipping: 'array' | 'inline' | undefined;

  constructor(limits: RequestLimits) {
    this.limits = limits;
  }

  /** The size of the partial command, plus any commands that `next` has not returned yet. */
  get bufferedBytes(): number {
    return this.#end - this.#commandStart;
  }

  /** The estimated memory of the input buffer and argument offsets, including unused capacity. */
  get memoryBytes(): number {
    // 16 bytes per argument: two 4-byte offsets, in an array that may be half empty.
    return this.#bytes.length + 16 * this.args.count;
  }

  get hasPartialCommand(): boolean {
    return this.#end > this.#commandStart || this.#skipping !== undefined;
  }

  push(chunk: Buffer): void {
    if (this.#commandStart === this.#end) {
      this.#bytes = chunk;
      this.#ownsBuffer = false;
      this.#commandStart = this.#offset = this.#searchOffset = 0;
      this.#end = chunk.length;
      return;
    }
    if (!this.#ownsBuffer || this.#end + chunk.length > this.#bytes.length) {
      this.#grow(chunk.length);
    }
    chunk.copy(this.#bytes, this.#end);
    this.#end += chunk.length;
  }

  /**
   * Returns true if a command was parsed, or false if more input is needed. The result is in
   * `args`, `nameStart` and `nameEnd`, and is valid until the next call. Throws ProtocolError, or
   * RequestTooLargeError, after which parsing may continue.
   */
  next(): boolean {
    while (true) {
      const isStillSkipping = this.#skipping !== undefined && !this.#skip();
      if (isStillSkipping || (this.#remainingArgs === 0 && !this.#startCommand())) {
        if (this.#commandStart === this.#end) this.#releaseBuffer();
        return false;
      }
      while (this.#remainingArgs > 0) if (!this.#readArgument()) return false;
      this.#commandStart = this.#offset;
      // An empty array or a blank line has no command name, and is skipped.
      if (this.#hasCommandName) {
        this.#hasCommandName = false;
        return true;
      }
    }
  }

  /** Frees the buffered input of a connection that will not be parsed any further. */
  discard(): void {
    this.#releaseBuffer();
  }

  /** Reads an array header or a whole inline command. Returns false if more input is needed. */
  #startCommand(): boolean {
    this.#skipBlankLines();
    if (this.#offset >= this.#end) return false;
    if (this.#bytes[this.#offset] !== star) return this.#readInline();
    const count = this.#readHeader('invalid multibulk length');
    if (count === undefined) return false;
    this.args.resetTo(this.#bytes);
    this.#remainingArgs = Math.max(0, count);
    this.#bulkBytes = -1;
    return true;
  }

  /** A blank line can be a single byte, so it must cost much less than an inline command. */
  #skipBlankLines(): void {
    if (this.#searchOffset > this.#offset) return; // The start of this line was examined before.
    for (let i = this.#offset; i < this.#end && isWhitespace(this.#bytes[i] as number); i++) {
      if (i - this.#offset >= this.limits.commandBytesMax) return;
      if (this.#bytes[i] === lf) this.#commandStart = this.#offset = i + 1;
    }
  }

  #readArgument(): boolean {
    if (this.#bulkBytes < 0) {
      if (!this.#readBulkLength()) return false;
      this.#checkLimits();
    }
    const start = this.#offset;
    const end = start + this.#bulkBytes;
    if (!this.#endArgument(end)) return false;
    if (this.#hasCommandName) this.args.add(start, end);
    else {
      this.#hasCommandName = true;
      this.args.resetTo(this.#bytes);
      this.nameStart = start;
      this.nameEnd = end;
    }
    return true;
  }

  /** Moves past the argument whose bytes end at `end`. Returns false if more input is needed. */
  #endArgument(end: number): boolean {
    if (end + 2 > this.#end) return false;
    if (this.#bytes[end] !== cr || this.#bytes[end + 1] !== lf) {
      throw new ProtocolError('expected the end of a line after a bulk string');
    }
    this.#offset = end + 2;
    this.#bulkBytes = -1;
    this.#remainingArgs--;
    return true;
  }

  #readBulkLength(): boolean {
    if (this.#offset >= this.#end) return false;
    const first = this.#bytes[this.#offset] as number;
    if (first !== dollar) {
      throw new ProtocolError(`expected '$', got '${formatByte(first)}'`);
    }
    const length = this.#readHeader('invalid bulk length');
    if (length === undefined) return false;
    if (length < 0) throw new ProtocolError('invalid bulk length');
    this.#bulkBytes = length;
    return true;
  }

  /** Called after the header of each argument. Counts the arguments once the name is known. */
  #checkLimits(): void {
    const { argumentsMax, commandBytesMax } = this.limits;
    const isTooLong = this.#offset - this.#commandStart + this.#bulkBytes + 2 > commandBytesMax;
    const hasTooMany =
      this.#hasCommandName && this.args.count + this.#remainingArgs >= argumentsMax;
    if (!isTooLong && !hasTooMany) return;
    this.#skipping = 'array';
    this.#reject(isTooLong, this.#bytes, this.nameStart, this.#hasCommandName ? this.nameEnd : 0);
  }

  /** The command's first word is in the given range of `bytes`. */
  #reject(isTooLong: boolean, bytes: Buffer, start: number, end: number): never {
    const { argumentsMax, commandBytesMax } = this.limits;
    const text = bytes.toString('latin1', start, Math.min(end, start + nameBytesMax));
    this.#hasCommandName = false;
    this.#commandStart = this.#offset;
    this.args.resetTo(noBytes);
    const limit = isTooLong ? `${commandBytesMax} bytes` : `${argumentsMax} arguments`;
    const name = /\S+/.exec(text)?.[0] ?? '';
    throw new RequestTooLargeError(`a command may have at most ${limit}`, name.toLowerCase());
  }

  /** Drops the rest of a rejected command. Returns false if more input is needed. */
  #skip(): boolean {
    if (this.#skipping === 'inline') {
      const lineEnd = this.#bytes.subarray(0, this.#end).indexOf(lf, this.#offset);
      this.#commandStart = this.#offset = lineEnd < 0 ? this.#end : lineEnd + 1;
      if (lineEnd < 0) return false;
    }
    while (this.#remainingArgs > 0) {
      if (this.#bulkBytes < 0 && !this.#readBulkLength()) return false;
      const droppedBytes = Math.min(this.#bulkBytes, this.#end - this.#offset);
      this.#bulkBytes -= droppedBytes;
      this.#commandStart = this.#offset += droppedBytes;
      if (!this.#endArgument(this.#offset + this.#bulkBytes)) return false;
      this.#commandStart = this.#offset;
    }
    this.#skipping = undefined;
    return true;
  }

  /** Reads the number in a line such as `*3`. Returns undefined if the line is incomplete. */
  #readHeader(errorMessage: string): number | undefined {
    const bytes = this.#bytes;
    const limit = Math.min(this.#end, this.#offset + headerBytesMax);
    let offset = this.#offset + 1;
    const negative = offset < limit && bytes[offset] === minus;
    if (negative) offset++;
    const digitsStart = offset;
    let number = 0;
    for (; offset < limit; offset++) {
      const digit = (bytes[offset] as number) - zero;
      if (digit < 0 || digit > 9) break;
      number = number * 10 + digit;
    }
    if (offset - this.#offset >= headerBytesMax) throw new ProtocolError(errorMessage);
    if (offset === this.#end || (offset + 1 === this.#end && bytes[offset] === cr)) {
      return undefined;
    }
    if (offset === digitsStart || bytes[offset] !== cr || bytes[offset + 1] !== lf) {
      throw new ProtocolError(errorMessage);
    }
    this.#offset = offset + 2;
    return negative ? -number : number;
  }

  #readInline(): boolean {
    const to = Math.min(this.#end, this.#offset + this.limits.commandBytesMax);
    let lineEnd = Math.max(this.#offset, this.#searchOffset);
    while (lineEnd < to && this.#bytes[lineEnd] !== lf) lineEnd++;
    if (lineEnd >= to) {
      this.#searchOffset = to;
      if (to === this.#end) return false;
      this.#skipping = 'inline';
      this.#reject(/* isTooLong */ true, this.#bytes, this.#offset, to);
    }
    const line = this.#bytes.subarray(this.#offset, lineEnd);
    this.#offset = lineEnd + 1;
    this.args.resetTo(Buffer.allocUnsafe(line.length));
    splitInline(line, this.args.bytes, this.#addWord);
    if (this.args.count >= this.limits.argumentsMax)
      this.#reject(/* isTooLong */ false, this.args.bytes, this.nameStart, this.nameEnd);
    return true;
  }

  /** Records the range in `args.bytes` of the command's name or of its next argument. */
  readonly #addWord = (start: number, end: number): void => {
    if (this.#hasCommandName) return this.args.add(start, end);
    this.#hasCommandName = true;
    this.nameStart = start;
    this.nameEnd = end;
  };

  /** Drops the input buffer, so that an idle connection does not retain it. */
  #releaseBuffer(): void {
    this.#commandStart = this.#offset = this.#end = this.#searchOffset = 0;
    this.#bytes = noBytes;
    this.args.resetTo(noBytes);
  }

  /** Moves the buffered bytes to a new buffer with space for at least `extra` more. */
  #grow(extra: number): void {
    const bytes = Buffer.allocUnsafeSlow(2 * (this.bufferedBytes + extra));
    this.#bytes.copy(bytes, 0, this.#commandStart, this.#end);
    const shift = this.#commandStart;
    this.args.rebase(bytes, shift);
    this.nameStart -= shift;
    this.nameEnd -= shift;
    this.#searchOffset = Math.max(0, this.#searchOffset - shift);
    this.#offset -= shift;
    this.#end -= shift;
    this.#commandStart = 0;
    this.#bytes = bytes;
    this.#ownsBuffer = true;
  }
}

const formatByte = (byte: number): string =>
  byte >= 0x20 && byte < 0x7f
    ? String.fromCharCode(byte)
    : `\\x${byte.toString(16).padStart(2, '0')}`;
