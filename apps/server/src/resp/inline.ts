/** Parses inline commands: the space-separated form of a request that is typed into telnet. */
import { ProtocolError } from './protocol-error.ts';

const [doubleQuote, singleQuote, backslash, letterX] = [0x22, 0x27, 0x5c, 0x78];
const escapes = new Map(
  Object.entries({ n: 10, r: 13, t: 9, b: 8, a: 7 }).map(([name, byte]) => [
    name.charCodeAt(0),
    byte,
  ]),
);

/**
 * Splits a line at whitespace, copies its words to `output`, and calls `onWord` with the range of
 * each. `output` must be as long as `line`. Double quotes support backslash escapes, and single
 * quotes support only \'. A closing quote must be followed by whitespace or the end of the line.
 */
export function splitInline(
  line: Buffer,
  output: Buffer,
  onWord: (start: number, end: number) => void,
): void {
  let length = 0;
  for (let i = 0; i < line.length; i++) {
    if (isWordEnd(line, i)) continue;
    const start = length;
    let quote: number | undefined;
    for (; quote !== undefined || !isWordEnd(line, i); i++) {
      const byte = line[i];
      if (byte === undefined) throw unbalancedQuotes();
      if (byte === quote) {
        if (!isWordEnd(line, i + 1)) throw unbalancedQuotes();
        quote = undefined;
      } else if (quote === undefined && (byte === doubleQuote || byte === singleQuote))
        quote = byte;
      else if (quote !== undefined && byte === backslash)
        i += copyEscape(line, i, quote, output, length++);
      else output[length++] = byte;
    }
    onWord(start, length);
  }
}

/** Decodes the backslash at `index` into `output[at]`. Returns how many more bytes it has read. */
function copyEscape(
  line: Buffer,
  index: number,
  quote: number,
  output: Buffer,
  at: number,
): number {
  const next = line[index + 1];
  if (next === undefined || (quote === singleQuote && next !== singleQuote)) {
    output[at] = backslash;
    return 0;
  }
  const digits = next === letterX ? line.toString('latin1', index + 2, index + 4) : '';
  const isHexadecimal = /^[\da-f]{2}$/i.test(digits);
  output[at] = isHexadecimal ? Number.parseInt(digits, 16) : (escapes.get(next) ?? next);
  return isHexadecimal ? 3 : 1;
}

const isWordEnd = (line: Buffer, index: number): boolean =>
  index >= line.length || isWhitespace(line[index] as number);

/** True for a space, and for the codes of \t, \n, \v, \f and \r. */
export const isWhitespace = (code: number): boolean => code === 32 || (code >= 9 && code <= 13);

const unbalancedQuotes = (): ProtocolError => new ProtocolError('unbalanced quotes in request');
