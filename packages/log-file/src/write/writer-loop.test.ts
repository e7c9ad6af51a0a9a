/** Tests how the writer thread divides its time between appends and preallocation. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { zeroFillStepBytes } from '../format/file-system.ts';
import { WriterLoop } from './writer-loop.ts';
import { controlBytes, controlIndex } from './writer-messages.ts';

test.each([
  { stepMs: 1, steps: 8 },
  { stepMs: 1_000, steps: 1 },
])('an append waits for $steps preallocation steps of $stepMs ms', ({ stepMs, steps }) => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-writer-'));
  const fd = fs.openSync(path.join(directory, 'segment'), 'w');
  const { port1, port2 } = new MessageChannel();
  const memory = new SharedArrayBuffer(controlBytes);
  const control = new Int32Array(memory);
  const loop = new WriterLoop({ control: memory, durability: 'none', port: port2 });
  onTestFinished(() => {
    vi.restoreAllMocks();
    port1.postMessage({ kind: 'end' });
    loop.step(false);
    fs.closeSync(fd);
    fs.rmSync(directory, { recursive: true });
  });
  // Time passes with each step, and the next append is requested during the first.
  vi.spyOn(performance, 'now').mockImplementation(() => {
    const doneSteps = control[controlIndex.steps] ?? 0;
    if (doneSteps > 0) control[controlIndex.writes] = 2;
    return doneSteps * stepMs;
  });
  const length = 4 * zeroFillStepBytes;
  const [temp, file] = [path.join(directory, 'temp'), path.join(directory, 'spare')];
  const task = { kind: 'preallocate', temp, file, bytes: 4 * length };
  port1.postMessage({ kind: 'set-buffer', buffer: 0, memory: new SharedArrayBuffer(length) });
  port1.postMessage({ kind: 'task', task });
  control[controlIndex.length] = length;
  control[controlIndex.fd] = fd;
  control[controlIndex.writes] = 1;
  loop.step(false);
  expect(fs.statSync(temp).size).toBe(steps * zeroFillStepBytes);
  expect(control[controlIndex.steps]).toBe(1 + steps);
});
