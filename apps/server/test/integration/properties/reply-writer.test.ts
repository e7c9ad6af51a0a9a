/** Property tests of `ReplyWriter`. */
import assert from 'node:assert/strict';
import { type RespValue, RespError, RespReader } from '@rsl/fixtures/server/resp-reader.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ReplySink } from '../../../src/resp/reply-sink.ts';
import { ReplyWriter } from '../../../src/resp/reply-writer.ts';
import { Slab } from '../../../src/resp/slab.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/run-parameters.ts';

const bytesMax = 400;
const numberBytesMax = 32;

/** A call to a `ReplySink`, and its expected encoding in each RESP version. */
interface Part {
  readonly call: (reply: ReplySink) => void;
  readonly wire: readonly [resp2: string, resp3: string];
}

const byte = fc.integer({ min: 0, max: 255 }).map((b) => String.fromCharCode(b));
const line = fc.string({ unit: byte, maxLength: 40 }).map((s) => s.replace(/[\r\n]/g, '.'));
const bulk = fc.oneof(
  { weight: 5, arbitrary: fc.string({ unit: byte, maxLength: 60 }) },
  { weight: 1, arbitrary: fc.string({ unit: byte, minLength: 100, maxLength: 700, size: 'max' }) },
);
const inBothVersions = (text: string): readonly [string, string] => [text, text];
const counts = fc.oneof(fc.nat({ max: 12 }), fc.nat({ max: 2 ** 32 }));

const part: fc.Arbitrary<Part> = fc.oneof(
  line.map((t): Part => ({ call: (r) => r.simple(t), wire: inBothVersions(`+${t}\r\n`) })),
  fc.string({ unit: byte, maxLength: 40 }).map(
    (t): Part => ({
      call: (r) => r.error(t),
      wire: inBothVersions(`-${t.replace(/[\r\n]/g, ' ')}\r\n`),
    }),
  ),
  fc
    .maxSafeInteger()
    .map((n): Part => ({ call: (r) => r.integer(n), wire: inBothVersions(`:${n}\r\n`) })),
  fc
    .bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
    .map(
      (n): Part => ({ call: (r) => r.integerString(`${n}`), wire: inBothVersions(`:${n}\r\n`) }),
    ),
  bulk.map(
    (t): Part => ({ call: (r) => r.bulk(t), wire: inBothVersions(`$${t.length}\r\n${t}\r\n`) }),
  ),
  bulk.map((t): Part => ({ call: (r) => r.verbatim(t), wire: verbatimOf(t) })),
  fc.constant<Part>({ call: (r) => r.null(), wire: ['$-1\r\n', '_\r\n'] }),
  fc.constant<Part>({ call: (r) => r.nullArray(), wire: ['*-1\r\n', '_\r\n'] }),
  counts.map((n): Part => ({ call: (r) => r.array(n), wire: inBothVersions(`*${n}\r\n`) })),
  counts.map((n): Part => ({ call: (r) => r.map(n), wire: [`*${2 * n}\r\n`, `%${n}\r\n`] })),
  counts.map((n): Part => ({ call: (r) => r.set(n), wire: [`*${n}\r\n`, `~${n}\r\n`] })),
);

const verbatimOf = (text: string): readonly [string, string] => [
  `$${text.length}\r\n${text}\r\n`,
  `=${text.length + 4}\r\ntxt:${text}\r\n`,
];

/** A writer, and the text that it should have written since the last `take` or `clear`. */
class CheckedWriter {
  readonly writer: ReplyWriter;
  readonly taken: { readonly bytes: Buffer; readonly text: string }[] = [];
  #text = '';
  #tooLong = false;

  constructor(slab: Slab) {
    this.writer = new ReplyWriter(slab, bytesMax);
  }

  add({ call, wire }: Part, version: 2 | 3): void {
    this.writer.version = version;
    call(this.writer);
    const text = wire[version - 2] as string;
    // The writer reserves the maximum size of a number, so it may overflow just below the limit.
    const length = this.#text.length + text.length;
    const isNearLimit = length > bytesMax - numberBytesMax && length <= bytesMax;
    this.#tooLong ||= isNearLimit ? this.writer.overflowed : length > bytesMax;
    if (!this.#tooLong) this.#text += text;
    assert.equal(this.writer.overflowed, this.#tooLong);
    if (!this.#tooLong) assert.equal(this.writer.length, this.#text.length);
    expect(this.writer.length).toBeLessThanOrEqual(bytesMax);
  }

  /** Clears the writer instead if it overflowed, as a connection would. */
  take(): void {
    if (this.#tooLong) {
      this.writer.clear();
      assert.equal(this.writer.overflowed, false);
    } else {
      this.taken.push({ bytes: this.writer.take(), text: this.#text });
    }
    assert.equal(this.writer.length, 0);
    this.#text = '';
    this.#tooLong = false;
  }
}

test(
  'replies are encoded correctly, and are never overwritten once taken',
  async () => {
    const step = fc.record({
      writer: fc.nat({ max: 2 }),
      part: fc.option(part, { freq: 8, nil: undefined }),
      version: fc.constantFrom(2 as const, 3 as const),
    });
    const outcomes = { checked: 0 };
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const slab = new Slab();
        const writers = [new CheckedWriter(slab), new CheckedWriter(slab), new CheckedWriter(slab)];
        for (const { writer, part: nextPart, version } of steps) {
          const checked = writers[writer] as CheckedWriter;
          if (nextPart === undefined) checked.take();
          else checked.add(nextPart, version);
        }
        for (const checked of writers) {
          checked.take();
          for (const { bytes, text } of checked.taken) {
            outcomes.checked += 1;
            assert.equal(bytes.toString('latin1'), text);
          }
        }
      }),
      runParameters(611, 600),
    );
    expect(outcomes.checked).toBeGreaterThan(1_000);
  },
  propertyTimeoutMs,
);

const value: fc.Arbitrary<RespValue> = fc.letrec<{ value: RespValue }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.string({ unit: byte, maxLength: 30 }),
    fc.maxSafeInteger(),
    fc.constant(null),
    line.map((text) => new RespError(text)),
    fc.array(tie('value'), { maxLength: 4 }),
  ),
})).value;

function write(sink: ReplySink, reply: RespValue): void {
  if (typeof reply === 'string') sink.bulk(reply);
  else if (typeof reply === 'number') sink.integer(reply);
  else if (reply instanceof RespError) sink.error(reply.text);
  else if (Array.isArray(reply)) {
    sink.array(reply.length);
    for (const item of reply) write(sink, item as RespValue);
  } else sink.null();
}

test(
  'any reply round-trips through a client, in both RESP versions',
  async () => {
    await fc.assert(
      fc.property(
        fc.array(value, { maxLength: 5 }),
        fc.constantFrom(2 as const, 3 as const),
        (replies, version) => {
          const writer = new ReplyWriter(new Slab(), 1e6);
          writer.version = version;
          for (const reply of replies) write(writer, reply);
          const reader = new RespReader();
          reader.push(writer.take());
          for (const reply of replies) assert.deepEqual(reader.next(), reply);
          assert.equal(reader.hasUnreadBytes, false);
        },
      ),
      runParameters(612, 800),
    );
  },
  propertyTimeoutMs,
);

test('the output never exceeds the size limit', () => {
  // The writer checks the limit only when it grows, so it must never reserve past the limit.
  const writer = new ReplyWriter(new Slab(), bytesMax);
  writer.bulk('x'.repeat(250));
  while (!writer.overflowed) {
    writer.integer(7);
    expect(writer.length).toBeLessThanOrEqual(bytesMax);
  }
});
