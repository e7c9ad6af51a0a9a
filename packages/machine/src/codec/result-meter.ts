/**
 * Bounds the memory and the encoding time of a slot's results. Every replica flattens each result
 * into tokens before its transaction commits, whether or not the replica needs the result. So all
 * replicas undo the same calls, and no call takes effect only to lose its result.
 */
import { slotResultBytesMaxOf, smallResultBytes } from '@rsl/core/internal';
import type { Handler } from '../definition/handler-table.ts';
import { type ErrorFields, reasonOf, resultKinds, withoutErrorData } from './machine-codec.ts';
import { mixToken } from '../state/checksum.ts';
import { UnsupportedValueError } from '../state/view.ts';
import { isObject } from '../values/contents.ts';
import { utf8BytesOf } from '../values/tokens.ts';
import { tokensOf, type ValueName, ValueTooLargeError } from '../values/value-codec.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

/** What a token counts as, besides the length of its text or its bytes. */
const tokenBytes = 8;
/** One result may take a quarter of `memoryBytesMax`, because its tokens are on the heap. */
const resultBytesMin = 4 * 1024 * 1024;
/** Encoding takes far longer for a token than for 8 bytes of text, so bytes do not bound time. */
const slotTokensMax = 1024 * 1024;
/** An error's message may differ between runtimes, so it is shortened instead of counted. */
export const errorTextLengthMax = 4_096;
/** Once a slot's messages have this length together, further ones are cut short. */
const slotMessagesLengthMax = 1024 * 1024;
const shortTextLength = 64;

/** `tokenBytes` nearly covers the encoding of a short string, which is not worth measuring. */
const bytesOfText = (text: string): number => (text.length <= 4 ? text.length : utf8BytesOf(text));

/** Unwinds a transaction whose result has no room. Never reaches a caller. */
export const slotFull = new Error('the results of the slot are too large');

export class ResultMeter {
  #memoryBytesMax = 0;
  #resultBytesMax = 0;
  #freeBytes = 0;
  #freeTokens = 0;
  #checksum = 0;
  #messagesLength = 0;
  /** The handlers whose results had no room in this slot. Measuring more would take long. */
  readonly #refused = new Set<Handler>();
  /** The last result as its kind and its tokens, or undefined if it is a small primitive. */
  tokens: unknown[] | undefined;
  /** The size of `tokens`. */
  bytes = 0;

  beginSlot(memoryBytesMax: number): void {
    this.#memoryBytesMax = memoryBytesMax;
    this.#freeBytes = slotResultBytesMaxOf(memoryBytesMax);
    this.#freeTokens = slotTokensMax;
    this.#messagesLength = 0;
    const share = Math.max(resultBytesMin, Math.floor(memoryBytesMax / 4));
    this.#resultBytesMax = Math.min(share, this.#freeBytes);
    if (this.#refused.size > 0) this.#refused.clear();
  }

  endSlot(): void {
    this.tokens = undefined;
  }

  get #isFull(): boolean {
    return this.#freeBytes <= 0 || this.#freeTokens <= 0;
  }

  isRefused(handler: Handler): boolean {
    return this.#refused.size > 0 && this.#refused.has(handler);
  }

  /** Returns a primitive for the checksum. Throws `slotFull`, or RSL_UNSUPPORTED_VALUE. */
  addResult(handler: Handler, result: unknown): unknown {
    this.tokens = undefined;
    if (typeof result === 'number' || typeof result === 'boolean' || result === undefined)
      return result;
    if (typeof result === 'string' && result.length <= smallResultBytes - 2 * tokenBytes) {
      this.#freeBytes -= 3 * result.length; // The most that UTF-8 can take.
      return result;
    }
    const isFull = this.#isFull;
    try {
      this.tokens = this.#tokenize(handler, result, 'result');
    } catch (error) {
      throwIfLimit(error);
      if (error instanceof ValueTooLargeError) throw isFull ? slotFull : this.#tooLargeError();
      this.tokens = tokensOf(resultKinds.unsupportedResult, reasonOf(error), 'error');
      return undefined;
    }
    return this.#checksum;
  }

  /** Returns the fields of an ApplicationError, without its data if that is too large. */
  addError(handler: Handler, { code, data, message }: ErrorFields): ErrorFields {
    const shorten = (text: string, hasRoom: boolean): string =>
      text.slice(0, hasRoom ? errorTextLengthMax : shortTextLength);
    const fields = {
      code: shorten(code, this.#freeBytes > 0),
      message: shorten(message, this.#messagesLength < slotMessagesLengthMax),
      data,
    };
    // Replicas compare codes, so a code is the same on all of them.
    this.#freeBytes -= bytesOfText(fields.code);
    this.#messagesLength += fields.message.length;
    try {
      if (data !== undefined) this.#tokenize(handler, data, 'error.data');
      return fields;
    } catch (error) {
      throwIfLimit(error);
      return withoutErrorData(fields, reasonOf(error));
    }
  }

  #tokenize(handler: Handler, value: unknown, name: ValueName): unknown[] {
    const isFull = this.#isFull;
    const bytesMax = isFull ? smallResultBytes : this.#resultBytesMax;
    try {
      const tokens = tokensOf(resultKinds.value, value, name, bytesMax);
      let bytes = tokenBytes * tokens.length;
      let checksum = 0;
      for (let i = 0; i < tokens.length; i += 1) {
        const token = tokens[i];
        if (typeof token === 'string') bytes += bytesOfText(token);
        else if (isObject(token)) bytes += (token as Uint8Array).length;
        if (bytes > bytesMax) throw new ValueTooLargeError(name, bytesMax);
        checksum = mixToken(checksum, token);
      }
      this.bytes = bytes;
      this.#checksum = checksum;
      this.#freeBytes -= bytes;
      this.#freeTokens -= tokens.length;
      return tokens;
    } catch (error) {
      if (!(error instanceof ValueTooLargeError)) throw error;
      this.#freeBytes -= bytesMax;
      this.#freeTokens -= bytesMax / tokenBytes;
      if (isFull) this.#refused.add(handler);
      throw error;
    }
  }

  #tooLargeError(): Error {
    return new UnsupportedValueError(
      `the result takes more than ${this.#resultBytesMax} bytes, the limit for memoryBytesMax = ` +
        `${this.#memoryBytesMax}, so the command was undone; return less, or use a query`,
    );
  }
}
