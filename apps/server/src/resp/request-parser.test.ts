/** Tests RequestParser with valid, invalid and arbitrarily split input. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ProtocolError, RequestTooLargeError } from './protocol-error.ts';
import { RequestParser } from './request-parser.ts';

const limits = { commandBytesMax: 4_096, argumentsMax: 64 };

const encode = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** Returns the parsed commands, and the protocol error that ended parsing, if any. */
function parse(chunks: readonly Buffer[]): { commands: string[][]; error: string | undefined } {
  const parser = new RequestParser(limits);
  const commands: string[][] = [];
  try {
    for (const chunk of chunks) {
      parser.push(chunk);
      for (let words = next(parser); words !== undefined; words = next(parser))
        commands.push(words);
    }
    return { commands, error: undefined };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return { commands, error: error.message };
  }
}

/** Returns the words of the next command. A rejected command is its name and its error. */
function next(parser: RequestParser): string[] | undefined {
  try {
    if (!parser.next()) return undefined;
  } catch (error) {
    if (error instanceof RequestTooLargeError) return [error.commandName, error.message];
    throw error;
  }
  const { args, nameStart, nameEnd } = parser;
  return [args.bytes.toString('latin1', nameStart, nameEnd), ...args.texts(0)];
}

function split(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  const chunks: Buffer[] = [];
  let start = 0;
  for (const size of sizes) {
    chunks.push(bytes.subarray(start, start + size));
    start += size;
  }
  return [...chunks, bytes.subarray(start)].filter((chunk) => chunk.length > 0);
}

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const word = fc.string({
  unit: fc.integer({ min: 0, max: 255 }).map((b) => String.fromCharCode(b)),
});
const sizes = fc.array(fc.integer({ min: 1, max: 20 }), { size: 'max', maxLength: 200 });

test('round-trips commands however the input is split', async () => {
  const command = fc.array(word, { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(fc.array(command, { maxLength: 20 }), sizes, (commands, chunkSizes) => {
      const bytes = bytesOf(commands.map(encode).join(''));
      expect(parse(split(bytes, chunkSizes))).toEqual({ commands, error: undefined });
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('parses arbitrary bytes to the same commands and error however they are split', async () => {
  const fragment = fc.oneof(
    word,
    fc.constantFrom('*1\r\n', '*2\r\n$3\r\n', '$4\r\nPING\r\n', '\r\n', '*-1\r\n', '"a\\x41', "'"),
    fc.array(word, { minLength: 1, maxLength: 4 }).map(encode),
  );
  await fc.assert(
    fc.property(fc.array(fragment, { maxLength: 12 }), sizes, (fragments, chunkSizes) => {
      const bytes = bytesOf(fragments.join(''));
      expect(parse(split(bytes, chunkSizes))).toEqual(parse([bytes]));
    }),
    { seed: 2, numRuns: 1_000 },
  );
});

test('parses inline commands', () => {
  const typed = 'PING\r\n\r\nset a "x \\x41\\n\\"" \n  get \'it\\\'s\'\r\n';
  expect(parse([bytesOf(typed)]).commands).toEqual([
    ['PING'],
    ['set', 'a', 'x A\n"'],
    ['get', "it's"],
  ]);
});

test('ignores empty and null arrays', () => {
  expect(parse([bytesOf(`*0\r\n*-1\r\n${encode(['PING'])}`)]).commands).toEqual([['PING']]);
});

test('accepts an empty command name', () => {
  expect(parse([bytesOf(encode(['', 'x']))]).commands).toEqual([['', 'x']]);
});

test.each([
  ['*x\r\n', 'invalid multibulk length'],
  ['*99999999999999999999999999999999999', 'invalid multibulk length'],
  ['*1\r\nPING\r\n', "expected '$', got 'P'"],
  ['*1\r\n\0', "expected '$', got '\\x00'"],
  ['*1\r\n$x\r\n', 'invalid bulk length'],
  ['*1\r\n$-1\r\n', 'invalid bulk length'],
  ['*1\r\n$4\nPING', 'invalid bulk length'],
  ['*1\r\n$4\r\nPINGS\r\n', 'expected the end of a line after a bulk string'],
  ['*2\r\n$4000\r\n', ''],
  [`*1\r\n$4097\r\n${'x'.repeat(4_099)}`, 'expected the end of a line after a bulk string'],
  ['get "a\r\n', 'unbalanced quotes in request'],
  ['get "a"b\r\n', 'unbalanced quotes in request'],
])('%j is answered with %j', (bytes, error) => {
  const expected = error === '' ? undefined : `ERR Protocol error: ${error}`;
  expect(parse([bytesOf(bytes)]).error).toBe(expected);
});

const words = (count: number, text: string): string[] => new Array<string>(count).fill(text);

test.each([
  ['a long argument', encode(['SET', 'a', 'x\r\n'.repeat(2_000), 'NX']), 'set', '4096 bytes'],
  ['long arguments', encode(['MSET', ...words(6, 'x'.repeat(1_000))]), 'mset', '4096 bytes'],
  ['a long name', encode(['x'.repeat(5_000), 'a']), '', '4096 bytes'],
  ['many arguments', encode(['WATCH', ...words(64, 'a')]), 'watch', '64 arguments'],
  ['a long line', `SET a ${'x'.repeat(5_000)}\r\n`, 'set', '4096 bytes'],
  ['many words', `WATCH${' a'.repeat(64)}\r\n`, 'watch', '64 arguments'],
])('skips a command with %s, however the input is split', (_, input, name, limit) => {
  const bytes = bytesOf(`${input}PING\r\n`);
  const commands = [[name, `a command may have at most ${limit}`], ['PING']];
  for (const size of [1, 7, 1_000, bytes.length]) {
    const chunks = split(bytes, new Array<number>(Math.floor(bytes.length / size)).fill(size));
    expect(parse(chunks)).toEqual({ commands, error: undefined });
  }
});

test('keeps nothing of a command that it skips', () => {
  const parser = new RequestParser(limits);
  parser.push(bytesOf('*2\r\n$4\r\nECHO\r\n$99999999999\r\n'));
  expect(() => parser.next()).toThrow(RequestTooLargeError);
  parser.push(Buffer.alloc(100_000));
  expect([parser.next(), parser.memoryBytes, parser.hasPartialCommand]).toEqual([false, 0, true]);
});

test('copies a bounded amount when a large command arrives in small chunks', () => {
  // Reallocating the buffer for every chunk would take quadratic time.
  const parser = new RequestParser({ ...limits, commandBytesMax: 1024 * 1024 });
  const bytes = bytesOf(encode(['SET', 'a', 'x'.repeat(512 * 1024)]));
  let copied = 0;
  let capacity = 0;
  for (const chunk of split(bytes, new Array<number>(1_023).fill(512))) {
    parser.push(chunk);
    if (parser.args.bytes.length !== capacity) copied += parser.bufferedBytes;
    capacity = parser.args.bytes.length;
    if (parser.next()) expect(parser.args.length(1)).toBe(512 * 1024);
  }
  expect(copied).toBeGreaterThan(0);
  expect(copied).toBeLessThan(3 * bytes.length);
});

test('releases its buffer once all commands are consumed', () => {
  const parser = new RequestParser(limits);
  parser.push(bytesOf(encode(['SET', 'a', 'x'.repeat(2_000)])));
  expect(parser.next()).toBe(true);
  expect(parser.next()).toBe(false);
  expect(parser.bufferedBytes).toBe(0);
  expect(parser.hasPartialCommand).toBe(false);
  expect(parser.args.bytes.length).toBe(0);
});
