/** Parses inline commands: the space-separated form of a request that is typed into telnet. */
import { ProtocolError } from './protocol-error.ts';

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  a: '\x07',
};

/**
 * Splits a line at whitespace. Double quotes support backslash escapes, and single quotes support
 * only \'. A closing quote must be followed by whitespace or the end of the line.
 */
export function splitInline(line: string): string[] {
  const words: string[] = [];
  let index = 0;
  while (true) {
    while (index < line.length && isWhitespace(line.charCodeAt(index))) index++;
    if (index >= line.length) return words;
    const word = readWord(line, index);
    words.push(word.text);
    index = word.end;
  }
}

function readWord(line: string, start: number): { text: string; end: number } {
  let text = '';
  let index = start;
  while (index < line.length && !isWhitespace(line.charCodeAt(index))) {
    const char = line[index] as string;
    if (char !== '"' && char !== "'") {
      text += char;
      index++;
      continue;
    }
    const quoted = readQuoted(line, index + 1, char);
    text += quoted.text;
    index = quoted.end;
    if (index < line.length && !isWhitespace(line.charCodeAt(index))) throw unbalancedQuotes();
  }
  return { text, end: index };
}

function readQuoted(line: string, start: number, quote: string): { text: string; end: number } {
  let text = '';
  let index = start;
  while (index < line.length) {
    const char = line[index] as string;
    if (char === quote) return { text, end: index + 1 };
    const escaped = char === '\\' ? readEscape(line, index, quote) : undefined;
    text += escaped?.text ?? char;
    index += escaped?.length ?? 1;
  }
  throw unbalancedQuotes();
}

function readEscape(
  line: string,
  index: number,
  quote: string,
): { text: string; length: number } | undefined {
  const next = line[index + 1];
  if (next === undefined) return undefined;
  if (quote === "'") return next === "'" ? { text: "'", length: 2 } : undefined;
  const hexadecimal = /^x([0-9a-fA-F]{2})/.exec(line.slice(index + 1, index + 4))?.[1];
  if (hexadecimal !== undefined) {
    return { text: String.fromCharCode(Number.parseInt(hexadecimal, 16)), length: 4 };
  }
  return { text: escapes[next] ?? next, length: 2 };
}

/** True for a space, and for the codes of \t, \n, \v, \f and \r. */
export const isWhitespace = (code: number): boolean => code === 32 || (code >= 9 && code <= 13);

const unbalancedQuotes = (): ProtocolError => new ProtocolError('unbalanced quotes in request');
