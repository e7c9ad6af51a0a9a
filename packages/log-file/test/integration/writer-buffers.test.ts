/** Tests values that need a larger write buffer. */
import fs from 'node:fs';
import path from 'node:path';
import { setEnvironmentData } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { ThreadWriter } from '../../src/write/writer.ts';
import { gate } from '../gate.ts';
import {
  append,
  createTempDirectory,
  eventually,
  formatRecords,
  KiB,
  MiB,
  openAndRecover,
  smallOptions,
  vote,
  writers,
} from '../fixture.ts';

test('writes from the newest buffer even if the thread has just polled for requests', async () => {
  const control = new Int32Array(new SharedArrayBuffer(8));
  setEnvironmentData('gate', control.buffer);
  const writer = new ThreadWriter('none', new URL('../pausable-thread.ts', import.meta.url));
  const fd = fs.openSync(path.join(createTempDirectory(), 'file'), 'w+');
  writer.setBuffer(0, new SharedArrayBuffer(4));
  Atomics.store(control, gate.state, gate.closed);
  writer.setBuffer(1, new SharedArrayBuffer(4));
  await eventually(() => Atomics.load(control, gate.arrivals) > 0);
  // An oversized value needs a larger buffer, and its write is requested immediately afterwards.
  const larger = new SharedArrayBuffer(8);
  new Uint8Array(larger).fill(7);
  writer.setBuffer(0, larger);
  const written = new Promise((resolve) => writer.write(0, 8, fd, 0, resolve));
  Atomics.store(control, gate.state, gate.open);
  Atomics.notify(control, gate.state);
  expect(await written).toBeUndefined();
  const stored = Buffer.alloc(9);
  expect(fs.readSync(fd, stored, 0, 9, 0)).toBe(8);
  expect([...stored.subarray(0, 8)]).toEqual(new Array(8).fill(7));
  fs.closeSync(fd);
  await writer.close();
});

test.each(['thread', 'inline'] as const)(
  'the %s writer stores values larger than a write and larger than a segment',
  async (kind) => {
    const directory = createTempDirectory();
    const options = { ...smallOptions, segmentBytes: 256 * KiB, ...writers[kind] };
    const { log } = await openAndRecover(directory, options);
    const votes = [vote(1, 1, 100 * KiB + 1), vote(2, 1, MiB + 1), vote(3)];
    for (const record of votes) await append(log, [record]);
    await log.close();
    const reopened = await openAndRecover(directory, options);
    expect(formatRecords(reopened.records)).toEqual(formatRecords(votes));
    await reopened.log.close();
  },
);
