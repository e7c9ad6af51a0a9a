/**
 * Packs many lists of tokens into one array, without repeating the tokens that consecutive lists
 * share. A token is one primitive value of an encoded call or result. Calls of the same command
 * differ in few tokens, so the command name and object keys are packed and decoded only once.
 *
 * Each list starts with an integer:
 * - A negative integer -n is followed by all n tokens of the list.
 * - Any other integer is a bit mask of the positions that differ from the previous list. Only the
 *   tokens at those positions follow.
 */

/** The longest list that can be stored with a mask. A 30-bit mask fits in a V8 small integer. */
const maskedTokensMax = 30;

export class TokenListWriter {
  readonly tokens: unknown[];
  #previous: readonly unknown[] = [];

  /** The output starts with `header`. */
  constructor(header: unknown) {
    this.tokens = [header];
  }

  /** Appends `list`, which must not be empty and must not be changed afterwards. */
  add(list: readonly unknown[]): void {
    const { tokens } = this;
    const previous = this.#previous;
    this.#previous = list;
    if (list.length !== previous.length || list.length > maskedTokensMax) {
      tokens.push(-list.length);
      for (const token of list) tokens.push(token);
      return;
    }
    const maskPosition = tokens.push(0) - 1;
    let mask = 0;
    for (let i = 0; i < list.length; i += 1) {
      if (list[i] === previous[i]) continue;
      mask |= 1 << i;
      tokens.push(list[i]);
    }
    tokens[maskPosition] = mask;
  }
}

/**
 * Calls `read` with each list after the header, and returns the results. `read` must not keep its
 * argument, because the array is reused.
 */
export function readTokenLists<T>(tokens: readonly unknown[], read: (list: unknown[]) => T): T[] {
  const values: T[] = [];
  let list: unknown[] = [];
  for (let position = 1; position < tokens.length; ) {
    const prefix = tokens[position];
    position += 1;
    if (typeof prefix !== 'number' || (prefix | 0) !== prefix) throw malformed();
    if (prefix < 0) {
      const length = -prefix;
      list = tokens.slice(position, position + length);
      position += length;
    } else {
      if (list.length > maskedTokensMax || prefix >>> list.length !== 0) throw malformed();
      for (let i = 0, mask = prefix; mask !== 0; i += 1, mask >>>= 1) {
        if ((mask & 1) === 0) continue;
        list[i] = tokens[position];
        position += 1;
      }
    }
    if (position > tokens.length) throw malformed();
    values.push(read(list));
  }
  return values;
}

const malformed = (): Error => new Error('the bundle of calls is malformed');
