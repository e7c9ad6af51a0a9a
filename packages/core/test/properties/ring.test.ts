/** Compares the shared-memory ring with an array. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RingReader, allocateRing, RingWriter } from '../../src/worker/ring.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

type Action =
  | { readonly kind: 'write'; readonly lengths: readonly number[] }
  | { readonly kind: 'read' }
  | { readonly kind: 'flush' }
  | { readonly kind: 'sleep' };

const length = fc.oneof(fc.nat({ max: 40 }), fc.nat({ max: 1_500 }), fc.nat({ max: 9_000 }));
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    {
      weight: 5,
      arbitrary: fc.record({
        kind: fc.constant('write' as const),
        lengths: fc.array(length, { maxLength: 3 }),
      }),
    },
    { weight: 5, arbitrary: fc.record({ kind: fc.constant('read' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('flush' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('sleep' as const) }) },
  ),
  { maxLength: 200, size: 'max' },
);

/** Initial positions, including just below 2^31 and 2^32, where the 32-bit counters wrap. */
const startPositions = fc.constantFrom(0, 2 ** 31 - 4_096, 2 ** 32 - 4_096);

test(
  'the ring is a lossless FIFO queue that wakes a sleeping reader',
  async () => {
    await fc.assert(
      fc.property(actions, startPositions, (sequence, startPosition) => {
        const memory = allocateRing(4_096);
        new Int32Array(memory).fill(startPosition, 0, 2);
        let wakeups = 0;
        const writer = new RingWriter(memory, () => void (wakeups += 1));
        const reader = new RingReader(memory);
        const model: { kind: number; bytes: Uint8Array }[] = [];
        let writeCount = 0;
        let expectedWakeups = 0;
        let isSleeping = false;
        const read = (): boolean =>
          reader.read((kind, bytes) => {
            const expected = model.shift();
            if (kind !== expected?.kind || Buffer.compare(bytes, expected.bytes) !== 0)
              throw new Error(`a record of kind ${kind} does not match the next expected record`);
          });
        for (const action of sequence) {
          if (action.kind === 'read') {
            // A large record is not readable until the writer has flushed all of it.
            if (!read() && model.length > 0) writer.flush();
            isSleeping = false;
          } else if (action.kind === 'flush') writer.flush();
          else if (action.kind === 'sleep') {
            expectedWakeups = wakeups + 1;
            isSleeping = reader.requestWakeup();
          } else {
            writeCount += 1;
            const parts = action.lengths.map((bytes, i) =>
              new Uint8Array(bytes).fill(writeCount + i),
            );
            const kind = 1 + (writeCount % 255);
            if (writer.tryWrite(kind, parts))
              model.push({ kind, bytes: new Uint8Array(Buffer.concat(parts)) });
            if (isSleeping && writer.usedBytes > 0 && wakeups !== expectedWakeups)
              throw new Error(`expected ${expectedWakeups} wakeups, got ${wakeups}`);
          }
          if (writer.usedBytes > writer.capacity) throw new Error('usedBytes exceeds capacity');
        }
        for (let turns = 0; model.length > 0 && turns < 1_000; turns += 1) {
          writer.flush();
          read();
        }
        expect(model).toEqual([]);
        expect(writer.flush()).toBe(true);
      }),
      propertyRuns(31, 300),
    );
  },
  propertyTimeoutMs,
);
