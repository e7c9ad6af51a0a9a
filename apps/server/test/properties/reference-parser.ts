/** A naive parser of Redis requests that sees all input at once. It is the model for the tests. */

export interface ParserLimits {
  readonly commandBytesMax: number;
  readonly argumentsMax: number;
}

/**
 * How parsing ended. With `unspecified`, the real parser may accept or reject the rest. A command
 * over a limit is an `error`.
 */
export type EndState = 'done' | 'incomplete' | 'error' | 'unspecified';

export interface ParseResult {
  readonly commands: readonly (readonly string[])[];
  readonly end: EndState;
}

/** The next command and the offset after it, or the reason that there is none. */
type Step =
  | { readonly words: readonly string[]; readonly next: number }
  | Exclude<EndState, 'done'>;

export function parse(text: string, limits: ParserLimits): ParseResult {
  const commands: (readonly string[])[] = [];
  let offset = 0;
  while (offset < text.length) {
    const step =
      text[offset] === '*' ? parseArray(text, offset, limits) : parseInline(text, offset, limits);
    if (typeof step === 'string') return { commands, end: step };
    if (step.words.length > limits.argumentsMax) return { commands, end: 'error' };
    if (step.words.length > 0) commands.push(step.words);
    offset = step.next;
  }
  return { commands, end: 'done' };
}

/** Parses `*3\r\n` or `$3\r\n`. The number must be in canonical form. */
function parseHeader(
  text: string,
  offset: number,
): { value: number; next: number } | 'incomplete' | 'non-canonical' {
  const end = text.indexOf('\r\n', offset);
  if (end < 0) {
    return /^[*$]-?[0-9]{0,9}\r?$/.test(text.slice(offset)) ? 'incomplete' : 'non-canonical';
  }
  const digits = text.slice(offset + 1, end);
  if (!/^(0|-?[1-9][0-9]{0,8})$/.test(digits)) return 'non-canonical';
  return { value: Number(digits), next: end + 2 };
}

function parseArray(text: string, offset: number, limits: ParserLimits): Step {
  const items = parseHeader(text, offset);
  if (items === 'incomplete') return 'incomplete';
  if (items === 'non-canonical') return 'unspecified';
  const words: string[] = [];
  let { next } = items;
  for (let i = 0; i < items.value; i += 1) {
    if (next >= text.length) return 'incomplete';
    if (text[next] !== '$') return 'error';
    const bulk = parseHeader(text, next);
    if (bulk === 'incomplete') return 'incomplete';
    if (bulk === 'non-canonical') return 'unspecified';
    if (bulk.value < 0 || bulk.value > limits.commandBytesMax) return 'error';
    if (i > 0 && items.value > limits.argumentsMax) return 'error';
    const end = bulk.next + bulk.value;
    // It is unspecified whether headers count towards the size limit of a command.
    if (end + 2 - offset > limits.commandBytesMax) return 'unspecified';
    if (text.length < end + 2) {
      return '\r\n'.startsWith(text.slice(end, end + 2)) ? 'incomplete' : 'unspecified';
    }
    if (text.slice(end, end + 2) !== '\r\n') return 'error';
    words.push(text.slice(bulk.next, end));
    next = end + 2;
  }
  return { words, next };
}

function parseInline(text: string, offset: number, limits: ParserLimits): Step {
  const end = text.indexOf('\n', offset);
  const line = text.slice(offset, end < 0 ? text.length : end);
  if (line.length > limits.commandBytesMax + 1) return 'error';
  if (line.length >= limits.commandBytesMax) return 'unspecified';
  if (end < 0) return 'incomplete';
  if (/["']/.test(line)) return parseQuoted(line, end + 1);
  return { words: line.split(/[ \t\r\v\f]+/).filter((word) => word !== ''), next: end + 1 };
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/** Handles fully quoted words. The meaning of a quote inside a word is unspecified. */
function parseQuoted(line: string, next: number): Step {
  const words: string[] = [];
  let rest = line;
  for (;;) {
    rest = rest.replace(/^[ \t\r\v\f]+/, '');
    if (rest === '') return { words, next };
    const double = /^"((?:[^"\\]|\\[^])*)"(?=$|[ \t\r\v\f])/.exec(rest);
    // As in Redis, a backslash in single quotes escapes a quote, but not another backslash.
    const single = /^'((?:[^'\\]|\\'|\\(?!'))*)'(?=$|[ \t\r\v\f])/.exec(rest);
    const plain = /^[^ \t\r\v\f"']+(?=$|[ \t\r\v\f])/.exec(rest);
    const match = double ?? single ?? plain;
    if (match === null) return 'unspecified';
    const inner = match[1] ?? match[0];
    if (double !== null) words.push(unescapeWord(inner));
    else words.push(single !== null ? inner.replaceAll("\\'", "'") : inner);
    rest = rest.slice(match[0].length);
  }
}

const unescapeWord = (text: string): string =>
  text.replace(/\\x([0-9a-fA-F]{2})|\\([^])/g, (_, hex: string | undefined, char: string) =>
    hex === undefined ? (escapes[char] ?? char) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
