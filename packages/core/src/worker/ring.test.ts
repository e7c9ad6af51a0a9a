/** Tests the shared-memory ring on a single thread. */
import { expect, test } from 'vitest';
import { RingReader, allocateRing, RingWriter } from './ring.ts';

function createFixture(bytes = 4_096) {
  const memory = allocateRing(bytes);
  const wakes = { count: 0 };
  const writer = new RingWriter(memory, () => void (wakes.count += 1));
  const reader = new RingReader(memory);
  const next = (): string | undefined => {
    let text: string | undefined;
    reader.read((kind, bytes) => {
      text = `${kind}:${Buffer.from(bytes).toString('latin1')}`;
    });
    return text;
  };
  return { writer, reader, wakes, next };
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

test('delivers records in order, joining their parts', () => {
  const { writer, next } = createFixture();
  writer.tryWrite(1, [bytes('one')]);
  writer.tryWrite(2, [bytes('t'), bytes(''), bytes('wo')]);
  writer.tryWrite(3, []);
  expect([next(), next(), next(), next()]).toEqual(['1:one', '2:two', '3:', undefined]);
  expect(writer.usedBytes).toBe(0);
});

test('refuses a record while full and accepts it after a read', () => {
  const { writer, next } = createFixture();
  const record = new Uint8Array(1_016);
  const accepted = Array.from({ length: 5 }, () => writer.tryWrite(1, [record]));
  expect(accepted).toEqual([true, true, true, true, false]);
  next();
  expect(writer.tryWrite(1, [record])).toBe(true);
});

test('fragments and reassembles a record larger than the ring', () => {
  const { writer, reader } = createFixture();
  const large = Uint8Array.from({ length: 100_000 }, (_, i) => i % 251);
  expect(writer.tryWrite(7, [large.subarray(0, 10), large.subarray(10)])).toBe(true);
  // No other record may overtake it.
  expect(writer.tryWrite(8, [bytes('next')])).toBe(false);
  let reassembled: Uint8Array | undefined;
  for (let turns = 0; reassembled === undefined && turns < 1_000; turns += 1) {
    reader.read((kind, record) => {
      expect(kind).toBe(7);
      reassembled = record.slice();
    });
    writer.flush();
  }
  expect(reassembled).toEqual(large);
  expect(writer.tryWrite(8, [bytes('next')])).toBe(true);
});

test('wakes the reader once, and only after it requests a wakeup', () => {
  const { writer, reader, wakes, next } = createFixture();
  writer.tryWrite(1, [bytes('a')]);
  expect(wakes.count).toBe(0);
  expect(reader.requestWakeup()).toBe(false);
  next();
  expect(reader.requestWakeup()).toBe(true);
  writer.tryWrite(1, [bytes('b')]);
  writer.tryWrite(1, [bytes('c')]);
  expect(wakes.count).toBe(1);
});
