/**
 * Reads the MessagePack arrays, whole numbers, strings and bytes that make up a membership. The
 * caller says what must come next. A general decoder would first build whatever the input asks for,
 * which can take far more memory than the input.
 */
import { frameError } from '../errors/errors.ts';
import { ByteReader } from './bytes.ts';

/** The first bytes of one MessagePack type, which are followed by a length or a number. */
interface Format {
  readonly name: string;
  /** A first byte in this range holds the length or number itself. */
  readonly fixed?: { readonly from: number; readonly through: number };
  /** The first bytes that announce a big-endian field of 1, 2 and 4 bytes. */
  readonly sized: readonly (number | undefined)[];
}

const formats = {
  array: { name: 'a list', fixed: { from: 0x90, through: 0x9f }, sized: [undefined, 0xdc, 0xdd] },
  integer: { name: 'an integer', fixed: { from: 0, through: 0x7f }, sized: [0xcc, 0xcd, 0xce] },
  string: { name: 'a string', fixed: { from: 0xa0, through: 0xbf }, sized: [0xd9, 0xda, 0xdb] },
  binary: { name: 'bytes', sized: [0xc4, 0xc5, 0xc6] },
} satisfies Record<string, Format>;

/** The encoder writes a number of more than 32 bits as a 64-bit float. */
const float64 = 0xcb;

/** Every method throws RSL_FRAME_INVALID if the input has something else. */
export class RowReader {
  readonly #bytes: Buffer;
  readonly #reader: ByteReader;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#reader = new ByteReader(bytes);
  }

  /** Reads the start of an array, and returns its length. The caller then reads the items. */
  row(lengthMin: number, lengthMax = lengthMin): number {
    const length = this.#header(formats.array);
    if (length >= lengthMin && length <= lengthMax) return length;
    throw frameError(`expected a list of ${lengthMin} to ${lengthMax} items, got ${length}`);
  }

  list<T>(lengthMax: number, readItem: () => T): T[] {
    return this.#reader.list(this.row(0, lengthMax), readItem);
  }

  integer(min: number, max: number): number {
    const value =
      this.#bytes[this.#reader.offset] === float64
        ? this.#bytes.readDoubleBE(this.#reader.skip(9) + 1)
        : this.#header(formats.integer);
    if (Number.isSafeInteger(value) && value >= min && value <= max) return Math.abs(value);
    throw frameError(`expected an integer from ${min} to ${max}, got ${value}`);
  }

  text(): string {
    return this.#decode(formats.string, 'utf8');
  }

  /** Reads a string, or bytes that hold UTF-16 code units. */
  textOrCodeUnits(): string {
    const isBinary = formats.binary.sized.includes(this.#bytes[this.#reader.offset] ?? 0);
    return isBinary ? this.#decode(formats.binary, 'utf16le') : this.text();
  }

  end(): void {
    this.#reader.end();
  }

  #decode(format: Format, encoding: BufferEncoding): string {
    const start = this.#reader.skip(this.#header(format));
    return this.#bytes.toString(encoding, start, this.#reader.offset);
  }

  #header({ fixed, name, sized }: Format): number {
    const first = this.#reader.u8();
    if (fixed && first >= fixed.from && first <= fixed.through) return first - fixed.from;
    if (!sized.includes(first)) throw frameError(`expected ${name}`);
    const size = 2 ** sized.indexOf(first);
    return this.#bytes.readUIntBE(this.#reader.skip(size), size);
  }
}
