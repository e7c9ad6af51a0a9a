import fs from 'node:fs';
import path from 'node:path';
import { setEnvironmentData } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { ThreadWriter } from '../src/write/writer.ts';
import { gate } from './gate.ts';
import { eventually, createTempDirectory } from './fixture.ts';

test('a write comes from the memory that was lent last, whatever the thread does', async () => {
  const words = new Int32Array(new SharedArrayBuffer(8));
  setEnvironmentData('gate', words.buffer);
  const writer = new ThreadWriter('none', new URL('./pausable-thread.ts', import.meta.url));
  const fd = fs.openSync(path.join(createTempDirectory(), 'file'), 'w+');
  writer.setBuffer(0, new SharedArrayBuffer(4));
  Atomics.store(words, gate.state, gate.shut);
  writer.setBuffer(1, new SharedArrayBuffer(4));
  await eventually(() => Atomics.load(words, gate.writes) > 0);
  // A value that is larger than any write so far needs more memory, and is written from it at once.
  const larger = new SharedArrayBuffer(8);
  new Uint8Array(larger).fill(7);
  writer.setBuffer(0, larger);
  const written = new Promise((resolve) => writer.write(0, 8, fd, 0, resolve));
  Atomics.store(words, gate.state, gate.open);
  Atomics.notify(words, gate.state);
  expect(await written).toBeUndefined();
  const stored = Buffer.alloc(9);
  expect(fs.readSync(fd, stored, 0, 9, 0)).toBe(8);
  expect([...stored.subarray(0, 8)]).toEqual(new Array(8).fill(7));
  fs.closeSync(fd);
  await writer.close();
});
