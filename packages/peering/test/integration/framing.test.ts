/** Tests the envelope format, the frame splitter and the chunk queue. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Counters } from '../../src/connection/counters.ts';
import {
  envelopeBytes,
  envelopeTypes,
  FrameSplitter,
  WireViolation,
  writeEnvelope,
} from '../../src/connection/framing.ts';
import { channelQuantumBytes, WriteScheduler } from '../../src/connection/write-scheduler.ts';
import {
  smallSlabBytes,
  zeroCopyBytesMin,
  ChunkQueue,
  SlabPool,
  slabBytes,
} from '../../src/connection/chunk-queue.ts';

const readFixture = (name: string): Buffer =>
  Buffer.from(
    readFileSync(new URL(`../fixtures/${name}.hex`, import.meta.url), 'utf8').replace(
      /#.*|\s/g,
      '',
    ),
    'hex',
  );

/** Returns the bytes that a queue would write after `fill`. */
function encodeWith(fill: (queue: ChunkQueue) => void): Buffer {
  const queue = new ChunkQueue(new SlabPool());
  fill(queue);
  const { bytes: queuedBytes } = queue;
  const wire = Buffer.concat(queue.takeAll().map(({ bytes }) => Uint8Array.from(bytes)));
  expect(wire.length).toBe(queuedBytes);
  expect(queue.bytes).toBe(0);
  return wire;
}

interface RecordingSplitter {
  readonly frames: Buffer[];
  readonly splitter: FrameSplitter;
}

function createSplitter(
  frameBytesMax: number,
  events: string[] = [],
  channels: 'one' | 'many' = 'many',
): RecordingSplitter {
  const frames: Buffer[] = [];
  const splitter = new FrameSplitter(frameBytesMax, {
    frame: (bytes) => frames.push(Buffer.from(Uint8Array.from(bytes))),
    ping: (number) => events.push(`ping ${number}`),
    pong: (number) => events.push(`pong ${number}`),
    ...(channels === 'one'
      ? {}
      : { control: (type, channel) => events.push(`${type} ${channel}`) }),
  });
  return { frames, splitter };
}

const violationOf = (action: () => void): string | undefined => {
  try {
    action();
  } catch (error) {
    if (error instanceof WireViolation) return error.reason;
    throw error;
  }
  return undefined;
};

const envelope = (type: number, length: number, channel = 1): Uint8Array => {
  const bytes = new Uint8Array(envelopeBytes);
  writeEnvelope(bytes, 0, type, channel, length);
  return bytes;
};

test('encodes and decodes envelopes as in the golden fixture', () => {
  // Changing the fixture changes the wire format and requires a new protocol version.
  const wire = encodeWith((queue) => {
    queue.pushFrame(0x030201, [Buffer.from('ab'), Buffer.from('c')], 3);
    queue.pushNumericControl('ping', 0x01020304);
    queue.pushNumericControl('pong', 0xfffefdfc);
  });
  expect(wire.toString('hex')).toBe(readFixture('envelope').toString('hex'));

  const events: string[] = [];
  const { frames, splitter } = createSplitter(10, events);
  splitter.push(readFixture('envelope'));
  expect(frames.map(String)).toEqual(['abc']);
  expect(events).toEqual([`ping ${0x01020304}`, `pong ${0xfffefdfc}`]);
});

test('skips a rejected large frame without buffering it, however the stream is split', () => {
  const wire = encodeWith((queue) => {
    for (const [channel, length] of [
      [1, 5_000],
      [1, 10],
      [2, 5_000],
      [1, 6_000],
      [2, 4_096],
    ] as const) {
      queue.pushFrame(channel, [new Uint8Array(length)], length);
    }
  });
  for (const chunkBytes of [1, 7, 1_000, 5_008, 5_011, wire.length]) {
    const received: string[] = [];
    const splitter = new FrameSplitter(10_000, {
      frame: ({ length }, channel) => void received.push(`${channel}: ${length}`),
      ping() {},
      pong() {},
      control() {},
      acceptsLargeFrame: (channel) => channel === 2,
    });
    for (let offset = 0; offset < wire.length; offset += chunkBytes) {
      splitter.push(wire.subarray(offset, offset + chunkBytes));
      if (received.length === 0 && splitter.bufferedBytes > 18) expect.unreachable();
    }
    expect(received).toEqual(['1: 10', '2: 5000', '2: 4096']);
  }
});

test('round-trips frames regardless of how they are split into parts and chunks', async () => {
  const part = fc.oneof(
    { weight: 8, arbitrary: fc.uint8Array({ maxLength: 200 }) },
    { weight: 1, arbitrary: fc.nat(3 * zeroCopyBytesMin).map((n) => new Uint8Array(n).fill(n)) },
  );
  const frame = fc
    .array(part, { minLength: 1, maxLength: 4 })
    .filter((parts) => parts.some(({ length }) => length > 0));
  const sizes = fc.iterator(
    fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 100_000 })),
    { minLength: Infinity },
  );
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 20 }), sizes, (sent, chunkSizes) => {
      const wire = encodeWith((queue) => {
        for (const parts of sent) queue.pushFrame(1, parts, Buffer.concat(parts).length);
      });
      const { frames, splitter } = createSplitter(4 * 3 * zeroCopyBytesMin);
      // Overwrite each chunk after use, as a reused receive buffer would be.
      let offset = 0;
      for (const size of chunkSizes) {
        if (offset >= wire.length) break;
        const chunk = Uint8Array.from(wire.subarray(offset, offset + size));
        splitter.push(chunk);
        chunk.fill(0xee);
        offset += size;
      }
      expect(frames.map(({ length }) => length)).toEqual(sent.map((p) => Buffer.concat(p).length));
      expect(Buffer.concat(frames).equals(Buffer.concat(sent.flat()))).toBe(true);
      expect(splitter.bufferedBytes).toBe(0);
    }),
    { numRuns: 200 },
  );
});

test('validates the length, type and channel of every envelope', () => {
  const { frame, ping, join, opened, stalled } = envelopeTypes;
  const cases: [string | undefined, 'one' | 'many', Uint8Array][] = [
    [undefined, 'many', envelope(frame, 100)],
    ['length', 'many', envelope(frame, 101)],
    ['length', 'many', envelope(frame, 0xffff_ffff)],
    ['length', 'many', envelope(frame, 0)],
    ['length', 'many', envelope(ping, 5, 0)],
    ['type', 'many', envelope(0, 4)],
    ['type', 'many', envelope(14, 4)],
    [undefined, 'many', envelope(stalled, 4, 0)],
    ['length', 'many', envelope(stalled, 8, 0)],
    ['type', 'one', envelope(stalled, 4, 0)],
    ['channel', 'many', envelope(frame, 1, 0)],
    ['channel', 'many', envelope(ping, 4, 1)],
    ['channel', 'many', envelope(opened, 0, 0)],
    ['length', 'many', envelope(opened, 1)],
    ['length', 'many', envelope(join, 20)],
    ['length', 'many', envelope(join, 149)],
    [undefined, 'many', envelope(join, 148)],
    [undefined, 'one', envelope(frame, 100, 0)],
    ['channel', 'one', envelope(frame, 100, 1)],
    ['type', 'one', envelope(opened, 0)],
    ['type', 'one', envelope(join, 21)],
  ];
  for (const [reason, channels, bytes] of cases) {
    // First as one chunk, then byte by byte.
    expect(violationOf(() => createSplitter(100, [], channels).splitter.push(bytes))).toBe(reason);
    const { splitter } = createSplitter(100, [], channels);
    const pushBytewise = (): void => {
      for (const byte of bytes) splitter.push(Uint8Array.of(byte));
      splitter.push(Uint8Array.of(0));
    };
    expect(violationOf(pushBytewise)).toBe(reason);
  }
});

test('does not allocate the length that a header declares', () => {
  const { splitter } = createSplitter(1 << 30);
  const before = process.memoryUsage().arrayBuffers;
  splitter.push(envelope(envelopeTypes.frame, 1 << 30));
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1 << 20);
});

test('assembles a large frame from small chunks in linear time', () => {
  // Concatenating after every 4 KiB chunk would copy 512 GiB for this 64 MiB frame.
  const bytes = 64 << 20;
  let frames = 0;
  const splitter = new FrameSplitter(bytes, {
    frame: ({ length }) => (frames += length === bytes ? 1 : 0),
    ping: () => {},
    pong: () => {},
  });
  splitter.push(envelope(envelopeTypes.frame, bytes, 0));
  const chunk = new Uint8Array(4096);
  for (let sent = 0; sent < bytes; sent += chunk.length) splitter.push(chunk);
  expect(frames).toBe(1);
});

test('delivers no more frames after stop() in the middle of a chunk', () => {
  let delivered = 0;
  const splitter = new FrameSplitter(10, {
    frame: () => {
      delivered += 1;
      splitter.stop();
    },
    ping: () => {},
    pong: () => {},
  });
  splitter.push(
    Buffer.concat([envelope(1, 1, 0), Buffer.from('a'), envelope(1, 1, 0), Buffer.from('b')]),
  );
  expect(delivered).toBe(1);
});

test('copies small frames into one slab and does not copy large parts', () => {
  const queue = new ChunkQueue(new SlabPool());
  const large = new Uint8Array(zeroCopyBytesMin);
  for (let i = 0; i < 100; i++) queue.pushFrame(1, [Buffer.from('small')], 5);
  queue.pushFrame(1, [Buffer.from('header'), large], 6 + large.length);
  queue.pushFrame(1, [Buffer.from('small')], 5);
  expect(queue.bytes).toBe(101 * 13 + 14 + large.length);
  const chunks = queue.takeAll();
  expect(chunks.length).toBe(3);
  expect(chunks[1]?.bytes).toBe(large);
});

test('takeFrames returns whole frames of about the requested size', async () => {
  // With a partial frame, another channel's data could be written into the middle of it.
  const sizes = [1, 100, 5_000, 15_000, zeroCopyBytesMin, 40_000, 200_000];
  const frame = fc.array(fc.constantFrom(...sizes), { minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 40 }), fc.nat(100_000), (sent, targetBytes) => {
      const queue = new ChunkQueue(new SlabPool());
      for (const parts of sent) {
        const filled = parts.map((size) => new Uint8Array(size).fill(size));
        queue.pushFrame(1, filled, Buffer.concat(filled).length);
      }
      const largest = Math.max(0, ...sent.map((parts) => parts.reduce((a, b) => a + b, 8)));
      let frames = 0;
      while (queue.bytes > 0) {
        const chunks = queue.takeFrames(targetBytes);
        const bytes = Buffer.concat(chunks.map((chunk) => Uint8Array.from(chunk.bytes)));
        expect(bytes.length).toBeLessThan(targetBytes + largest + slabBytes);
        expect(chunks.reduce((sum, { frameBytes }) => sum + frameBytes, 0)).toBe(bytes.length);
        const receiver = createSplitter(1 << 24);
        receiver.splitter.push(bytes);
        expect(receiver.splitter.bufferedBytes).toBe(0);
        frames += receiver.frames.length;
      }
      expect(frames).toBe(sent.length);
    }),
    { numRuns: 100 },
  );
});

test('reuses a slab only after it has been written', () => {
  const slabs = new SlabPool();
  const scheduler = new WriteScheduler(
    { frameBytesMax: 100, sendQueueBytesMax: 1_000 },
    { slabs, counters: new Counters() },
    () => {},
  );
  const queue = scheduler.createQueue(1, () => {});
  queue.send([Buffer.from('first')]);
  const first = scheduler.startWrite(undefined, undefined);
  queue.send([Buffer.from('second')]);
  if (first !== undefined) scheduler.completeWrite(first);
  const slab = first?.chunks[0]?.slab;
  expect(slab).toBeDefined();
  const second = scheduler.startWrite(undefined, undefined);
  expect(second?.chunks[0]?.slab).not.toBe(slab);
  expect(slabs.acquire(smallSlabBytes)).toBe(slab);
});

test('repeated small writes to 1,000 connections allocate no new slabs', () => {
  const shared = { slabs: new SlabPool(), counters: new Counters() };
  const connections = Array.from({ length: 1_000 }, () => {
    const limits = { frameBytesMax: 100, sendQueueBytesMax: 1_000 };
    const scheduler = new WriteScheduler(limits, shared, () => {});
    return { scheduler, queue: scheduler.createQueue(1, () => {}) };
  });
  const usedSlabs = new Set<Buffer | undefined>();
  for (let round = 0; round < 3; round += 1) {
    for (const { queue } of connections) queue.send([Buffer.from('result')]);
    for (const { scheduler } of connections) {
      const batch = scheduler.startWrite(undefined, undefined) ?? expect.unreachable();
      usedSlabs.add(batch.chunks[0]?.slab);
      scheduler.completeWrite(batch);
    }
  }
  expect(usedSlabs.size).toBe(connections.length);
});

test('a frame waits for one turn of another channel, not for its whole backlog', () => {
  const scheduler = new WriteScheduler(
    { frameBytesMax: channelQuantumBytes, sendQueueBytesMax: 10 * channelQuantumBytes },
    { slabs: new SlabPool(), counters: new Counters() },
    () => {},
  );
  const startWrite = () => scheduler.startWrite(undefined, undefined) ?? expect.unreachable();
  const busy = scheduler.createQueue(1, () => {});
  const filler = new Uint8Array(channelQuantumBytes);
  busy.send([filler]);
  const first = startWrite();
  for (let i = 0; i < 4; i += 1) expect(busy.send([filler])).toBe(true);
  scheduler.createQueue(2, () => {}).send([Buffer.from('quick')]);
  scheduler.completeWrite(first);
  const written = Buffer.concat(startWrite().chunks.map(({ bytes }) => bytes));
  expect(written.indexOf('quick')).toBe(filler.length + 2 * envelopeBytes);
});
