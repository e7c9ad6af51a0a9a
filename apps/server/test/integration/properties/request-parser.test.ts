/** Property tests that compare `RequestParser` with the reference parser. */
import assert from 'node:assert/strict';
import { type EndState, parse, type ParseResult } from '@rsl/fixtures/server/reference-parser.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ProtocolError, RequestTooLargeError } from '../../../src/resp/protocol-error.ts';
import { RequestParser } from '../../../src/resp/request-parser.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/run-parameters.ts';

const limits = { commandBytesMax: 300, argumentsMax: 8 };
/** How much of an overlong header the parser may buffer before it rejects the header. */
const headerBytesMax = 64;

const byte = fc.integer({ min: 0, max: 255 }).map((b) => String.fromCharCode(b));
const word = fc.oneof(
  { weight: 6, arbitrary: fc.string({ unit: byte, maxLength: 12 }) },
  { weight: 1, arbitrary: fc.string({ unit: byte, minLength: 90, maxLength: 200 }) },
);
const encodeCommand = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`;

const command = fc.array(word, { minLength: 1, maxLength: 6 }).map(encodeCommand);
const inlineCommand = fc
  .array(
    fc.constantFrom('get', 'a', ' ', '\t', '"x y"', "'it\\'s'", '"\\x41\\n"', '"', 'é', '\\'),
    {
      maxLength: 8,
    },
  )
  .map((parts) => `${parts.join('')}\r\n`);
const malformed = fc.constantFrom(
  '*0\r\n',
  '*-1\r\n',
  '*9\r\n',
  '*1\r\n$301\r\n',
  '*1\r\nx',
  '$1\r\n',
  '\r\n',
);
const stream = fc
  .array(
    fc.oneof(
      { weight: 8, arbitrary: command },
      { weight: 3, arbitrary: inlineCommand },
      { weight: 1, arbitrary: malformed },
      { weight: 1, arbitrary: fc.string({ unit: byte, maxLength: 20 }) },
    ),
    { maxLength: 10 },
  )
  .map((parts) => parts.join(''));
const mutation = fc.record({
  position: fc.nat({ max: 10_000 }),
  replacement: fc.oneof(byte, fc.constantFrom('*', '$', '\r', '\n', '1', '9', '-', '', '\r\n')),
});
const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { size: 'max', maxLength: 60 });

function mutate(
  text: string,
  mutations: readonly { position: number; replacement: string }[],
): string {
  return mutations.reduce((current, { position, replacement }) => {
    const index = position % Math.max(1, current.length);
    return current.slice(0, index) + replacement + current.slice(index + 1);
  }, text);
}

/** Feeds `text` to the parser in chunks of the given sizes, and checks its memory bounds. */
function parseInChunks(text: string, chunkSizes: readonly number[]): ParseResult {
  const parser = new RequestParser(limits);
  const bytes = Buffer.from(text, 'latin1');
  const commands: string[][] = [];
  let offset = 0;
  try {
    for (const size of [...chunkSizes, bytes.length]) {
      const chunk = bytes.subarray(offset, offset + size);
      offset += chunk.length;
      if (chunk.length === 0) continue;
      // Copy the chunk, so that the parser cannot read beyond it into the rest of the input.
      parser.push(Buffer.from(chunk));
      while (parser.next()) commands.push(wordsOf(parser));
      const bufferedBytesMax = limits.commandBytesMax + headerBytesMax;
      expect(parser.bufferedBytes).toBeLessThanOrEqual(bufferedBytesMax);
      expect(parser.args.bytes.length).toBeLessThanOrEqual(2 * (bufferedBytesMax + chunk.length));
    }
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof RequestTooLargeError)) throw error;
    return { commands, end: 'error' };
  }
  return {
    commands,
    end: parser.hasPartialCommand || parser.bufferedBytes > 0 ? 'incomplete' : 'done',
  };
}

function wordsOf({ args, nameStart, nameEnd }: RequestParser): string[] {
  return [args.bytes.toString('latin1', nameStart, nameEnd), ...args.texts(0)];
}

test(
  'agrees with the reference parser, however the input is split or mutated',
  async () => {
    const ends: Record<EndState, number> = { done: 0, incomplete: 0, error: 0, unspecified: 0 };
    const mutationList = fc.oneof(fc.constant([]), fc.array(mutation, { maxLength: 3 }));
    await fc.assert(
      fc.property(
        stream,
        mutationList,
        sizes,
        fc.nat({ max: 30 }),
        (input, mutations, chunkSizes, cut) => {
          const text = mutate(input, mutations).slice(0, cut < 10 ? -cut : undefined);
          const expected = parse(text, limits);
          const actual = parseInChunks(text, chunkSizes);
          ends[expected.end] += 1;
          assert.deepEqual(actual.commands.slice(0, expected.commands.length), expected.commands);
          if (expected.end !== 'unspecified') {
            assert.deepEqual(actual, expected);
          }
          assert.deepEqual(parseInChunks(text, []), actual);
        },
      ),
      runParameters(601, 4_000),
    );
    for (const [end, count] of Object.entries(ends)) {
      expect(count, `${end}: ${JSON.stringify(ends)}`).toBeGreaterThan(100);
    }
  },
  propertyTimeoutMs,
);

test(
  'parses arbitrary bytes into commands or a protocol error, in bounded memory',
  async () => {
    const bytes = fc.string({ unit: byte, maxLength: 2_000, size: 'max' });
    const digits = fc.string({ unit: fc.constantFrom('*', '$', '1', '\r', '\n', '-', '0') });
    await fc.assert(
      fc.property(fc.oneof(bytes, digits), sizes, (text, chunkSizes) => {
        assert.deepEqual(parseInChunks(text, []), parseInChunks(text, chunkSizes));
      }),
      runParameters(602, 1_500),
    );
  },
  propertyTimeoutMs,
);
