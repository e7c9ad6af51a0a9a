/** Tests the limit on bytes in flight, over a modeled link with an unbounded queue. */
import { expect, test } from 'vitest';
import { Pacer } from '../src/connection/pacer.ts';

const KiB = 1024;
const MiB = KiB * KiB;
const data = new Uint8Array(MiB);

interface LinkModel {
  readonly bytesPerMs: number;
  readonly roundTripMs?: number;
  /** The bytes that pass at once at the start, as in a token bucket. */
  readonly burstBytes?: number;
  /** The receiver reads only this often, because its process is busy. */
  readonly readEveryMs?: number;
}

/** Keeps a link busy for `forMs`, in steps of a millisecond. */
function run(link: LinkModel, forMs: number) {
  const { bytesPerMs, roundTripMs = 1, burstBytes = 0, readEveryMs = 1 } = link;
  let [nowMs, sent, passed, read, marks, queueMsMax] = [0, 0, 0, 0, 0, 0];
  const answers = new Map<number, number>();
  const receiver = new Pacer({
    nowMs: () => nowMs,
    write() {},
    sendFlowControl: (_, offset) => answers.set(nowMs + roundTripMs, offset),
  });
  const sender = new Pacer({
    nowMs: () => nowMs,
    write(chunks) {
      for (const { bytes } of chunks) sent += bytes.length;
    },
    sendFlowControl(_, offset) {
      marks += 1;
      receiver.onMark(offset);
    },
  });
  for (; nowMs < forMs; nowMs += 1) {
    const answer = answers.get(nowMs);
    if (answer !== undefined) {
      if (readEveryMs > 1) sender.onPeerStalled(readEveryMs);
      sender.onReached(answer);
    }
    while (!sender.isWaitingForWindow) sender.write([{ bytes: data }], data.length, () => {});
    passed = Math.min(sent, Math.max(burstBytes, passed + bytesPerMs));
    queueMsMax = Math.max(queueMsMax, (sent - passed) / bytesPerMs);
    if (nowMs % readEveryMs !== 0) continue;
    receiver.onReceived(passed - read);
    read = passed;
  }
  return { utilization: read / bytesPerMs / forMs, queueMsMax, marks, read };
}

test.each([0, 32 * KiB])('2 Mbit/s with a burst of %i bytes gets a short queue', (burstBytes) => {
  const { queueMsMax, utilization } = run({ bytesPerMs: 250, burstBytes }, 20_000);
  expect(queueMsMax).toBeLessThan(300);
  expect(utilization).toBeGreaterThan(0.99);
});

test.each([50, 300])('1 Gbit/s with a round trip of %i ms is filled', (roundTripMs) => {
  // More than 2^32 bytes, so that the offsets wrap around.
  const { utilization, read } = run({ bytesPerMs: 125_000, roundTripMs }, 50_000);
  expect(read).toBeGreaterThan(2 ** 32);
  expect(utilization).toBeGreaterThan(0.85);
});

test('a fast link carries less than one mark per MiB', () => {
  const { marks, read, utilization } = run({ bytesPerMs: MiB }, 2_000);
  expect(utilization).toBeGreaterThan(0.99);
  expect(marks).toBeLessThan(read / MiB);
});

test.each([100, 200, 1_000])(
  'a receiver that reads every %i ms gets the full rate within 25 reads',
  (readEveryMs) => {
    const link = { bytesPerMs: 50_000, readEveryMs };
    const laterBytes = run(link, 35 * readEveryMs).read - run(link, 25 * readEveryMs).read;
    expect(laterBytes).toBeGreaterThan(0.95 * link.bytesPerMs * 10 * readEveryMs);
  },
);

test('a busy receiver keeps the queue of a slow link within four of its stalls', () => {
  const { queueMsMax, utilization } = run({ bytesPerMs: 250, readEveryMs: 200 }, 60_000);
  expect(queueMsMax).toBeLessThan(4 * 200);
  expect(utilization).toBeGreaterThan(0.95);
});

test('a held write is sent in order and completes once, also when the connection closes', () => {
  const bytes = Uint8Array.from({ length: 100 * KiB }, (_, i) => i % 251);
  const [written, marks]: [Uint8Array[], number[]] = [[], []];
  let doneCount = 0;
  const pacer = new Pacer({
    nowMs: () => 0,
    write(chunks, done) {
      written.push(...chunks.map((chunk) => chunk.bytes));
      done?.();
    },
    sendFlowControl: (_, offset) => marks.push(offset),
  });
  const chunks = [{ bytes: bytes.subarray(0, 10) }, { bytes: bytes.subarray(10) }];
  pacer.write(chunks, bytes.length, () => (doneCount += 1));
  expect([pacer.onReached(1), pacer.onReached(marks[0] ?? 0), doneCount]).toEqual([false, true, 0]);
  pacer.flushIgnoringWindow();
  expect([Buffer.concat(written).equals(bytes), doneCount]).toEqual([true, 1]);
});

test('two lanes that share a slow link keep its queue short, despite large segments', () => {
  let [nowMs, idleAtMs, queueMsMax] = [0, 0, 0];
  const answers: { atMs: number; pacer: Pacer; offset: number }[] = [];
  const pacers = [0, 1].map(() => {
    const pacer: Pacer = new Pacer({
      nowMs: () => nowMs,
      write(chunks) {
        for (const { bytes } of chunks) idleAtMs = Math.max(idleAtMs, nowMs) + bytes.length / 250;
      },
      // All that is written at once also arrives at once.
      sendFlowControl: (_, offset) => answers.push({ atMs: idleAtMs + 1, pacer, offset }),
    });
    return pacer;
  });
  while (nowMs < 60_000) {
    for (const pacer of pacers)
      while (!pacer.isWaitingForWindow) pacer.write([{ bytes: data }], MiB, () => {});
    queueMsMax = Math.max(queueMsMax, idleAtMs - nowMs);
    const answer = answers.shift() as (typeof answers)[number];
    nowMs = answer.atMs;
    answer.pacer.onReached(answer.offset);
  }
  expect(queueMsMax).toBeLessThan(500);
});
