/** Writes many JSON lines to stdout, in few system calls, and no faster than they are read. */
import { once } from 'node:events';
import { inspect } from 'node:util';
import { toTaggedJson } from '@rsl/node/internal';

const bufferedLengthMax = 64 * 1024;
const checkedDepthMax = 8;

/** True if `toTaggedJson` would only copy `value`. May be false for such a value too. */
function isPlainJson(value: unknown, depth: number): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value === 'number')
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (typeof value !== 'object' || depth > checkedDepthMax) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i += 1) if (!isPlainJson(value[i], depth + 1)) return false;
    return true;
  }
  if (Reflect.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value)
    if (key.startsWith('$') || !isPlainJson((value as Record<string, unknown>)[key], depth + 1))
      return false;
  return true;
}

/** Returns what `JSON.stringify` can write. A value with a cycle becomes `{ $text }`. */
export function toJson(value: unknown): unknown {
  if (value === undefined || isPlainJson(value, 0)) return value;
  try {
    return toTaggedJson(value);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { $text: inspect(value, { depth: 64, breakLength: Infinity, maxArrayLength: null }) };
  }
}

export class JsonLines {
  readonly #ended = new AbortController();
  /** Is aborted once nothing more can be written. Its reason is the error of stdout. */
  readonly signal: AbortSignal = this.#ended.signal;
  #text = '';
  #pendingFlush: NodeJS.Immediate | undefined;
  readonly #onError = (error: Error): void => this.#ended.abort(error);

  constructor() {
    process.stdout.on('error', this.#onError);
  }

  add(line: object): void {
    this.#text += `${JSON.stringify(line)}\n`;
    if (this.#text.length >= bufferedLengthMax) this.flush();
    else this.#pendingFlush ??= setImmediate(() => this.flush());
  }

  flush(): void {
    clearImmediate(this.#pendingFlush);
    if (this.#text !== '' && !this.signal.aborted) process.stdout.write(this.#text);
    [this.#text, this.#pendingFlush] = ['', undefined];
  }

  /** If true, await `drain` before adding more. */
  get mustWait(): boolean {
    return process.stdout.writableNeedDrain || process.stdout.errored !== null;
  }

  async drain(): Promise<void> {
    const { signal } = this;
    await once(process.stdout, 'drain', { signal }).catch(() => {});
  }

  /** Rejects if a write has failed, unless the reader of the pipe has left, as `head` does. */
  async end(): Promise<void> {
    this.flush();
    if (this.mustWait) await this.drain();
    await new Promise(setImmediate); // A failed write reports its error a moment later.
    const error = this.signal.reason as NodeJS.ErrnoException | undefined;
    if (error === undefined) process.stdout.off('error', this.#onError);
    else if (error.code !== 'EPIPE') throw error;
  }
}
