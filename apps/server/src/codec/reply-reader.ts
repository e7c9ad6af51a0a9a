/** Decodes a RESP2 reply into JavaScript values. */
import { ApplicationError, RslError } from '@rsl/core';
import { frameError } from '@rsl/core/protocol';

/** Whether bulk strings are decoded as UTF-8 or returned as bytes. */
export type BulkFormat = 'text' | 'bytes';

/**
 * A decoded reply. Integers beyond 2^53 − 1 are bigints. Errors occur only inside arrays, such as
 * the reply to a transaction.
 */
export type Reply =
  string | Uint8Array | number | bigint | null | ApplicationError | readonly Reply[];

/**
 * Decodes a reply, and throws it if it is an error. Also throws if `result` is empty, which is how
 * the server reports that the reply was too large.
 */
export function decodeReply(result: Uint8Array, bulkFormat: BulkFormat): Reply {
  if (result.length === 0) {
    const message = 'the command was executed, but its reply exceeded 64 MiB';
    throw new RslError('RSL_RESULT_GONE', message);
  }
  const reader = new ReplyReader(result, bulkFormat);
  const reply = reader.next(/* depth */ 0);
  reader.end();
  if (reply instanceof ApplicationError) throw reply;
  return reply;
}

/** Above the 128 levels that a script may return, and far below the size of the stack. */
const depthMax = 256;
/** Matches 64-bit integers, and little more. Converting long numbers would take quadratic time. */
const integerPattern = /^-?\d{1,19}$/;

class ReplyReader {
  readonly #bytes: Buffer;
  readonly #bulkFormat: BulkFormat;
  #offset = 0;

  constructor(bytes: Uint8Array, bulkFormat: BulkFormat) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#bulkFormat = bulkFormat;
  }

  next(depth: number): Reply {
    const kind = this.#bytes[this.#offset];
    const line = this.#readLine();
    switch (kind) {
      case 0x2b: // +
        return line;
      case 0x2d: // -
        return parseError(line, depth);
      case 0x3a: // :
        return parseInteger(line);
      case 0x24: // $
        return this.#readBulk(Number(parseInteger(line)));
      case 0x2a: // *
        return this.#readArray(Number(parseInteger(line)), depth);
      default:
        throw malformed();
    }
  }

  end(): void {
    if (this.#offset !== this.#bytes.length) throw malformed();
  }

  #readLine(): string {
    const end = this.#bytes.indexOf('\r\n', this.#offset);
    if (end < 0) throw malformed();
    const line = this.#bytes.toString('utf8', this.#offset + 1, end);
    this.#offset = end + 2;
    return line;
  }

  #readBulk(length: number): Reply {
    if (length === -1) return null;
    const start = this.#offset;
    const end = start + length;
    if (length < 0 || end + 2 > this.#bytes.length) throw malformed();
    this.#offset = end + 2;
    // Copy the bytes, so that the value does not keep the whole network message in memory.
    if (this.#bulkFormat === 'bytes') return Buffer.from(this.#bytes.subarray(start, end));
    return this.#bytes.toString('utf8', start, end);
  }

  #readArray(count: number, depth: number): Reply {
    if (count === -1) return null;
    if (count < 0 || count > this.#bytes.length - this.#offset || depth === depthMax)
      throw malformed();
    const items: Reply[] = [];
    for (let i = 0; i < count; i += 1) items.push(this.next(depth + 1));
    return items;
  }
}

function parseInteger(line: string): number | bigint {
  if (!integerPattern.test(line)) throw malformed();
  return Number.isSafeInteger(Number(line)) ? Number(line) : BigInt(line);
}

/** An error inside an array gets no stack trace, which would be far larger than its encoding. */
function parseError(line: string, depth: number): ApplicationError {
  const [code = ''] = line.split(' ', 1);
  const { stackTraceLimit } = Error;
  if (depth > 0) Error.stackTraceLimit = 0;
  const error = new ApplicationError(code, line.slice(code.length + 1));
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

const malformed = (): RslError => frameError('the result is not a valid RESP2 reply');
