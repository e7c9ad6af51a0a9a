/** Tests a log whose writer thread stalls or exits. */
import fs from 'node:fs';
import { setEnvironmentData } from 'node:worker_threads';
import { describe, expect, test } from 'vitest';
import type { FileLogStore } from '../../src/file-log-store.ts';
import { ThreadWriter } from '../../src/write/writer.ts';
import { gate } from '../gate.ts';
import {
  append,
  eventually,
  KiB,
  openAndRecover,
  range,
  formatRecords,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const options = { sync: 'thread', segmentBytes: 256 * KiB, syncMarkerDelayMs: 60_000 } as const;
const failed = { code: 'RSL_STORAGE_FAILED' };

interface GatedLog {
  readonly log: FileLogStore;
  readonly directory: string;
  setGate(this: void, state: 'open' | 'closed' | 'exit'): void;
  /** Resolves once a write has reached the gate since the last `setGate`. */
  waitForWrite(this: void): Promise<void>;
}

async function openGatedLog(): Promise<GatedLog> {
  const control = new Int32Array(new SharedArrayBuffer(8));
  setEnvironmentData('gate', control.buffer);
  const writer = new ThreadWriter('durable', new URL('../gated-thread.ts', import.meta.url));
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory, options, undefined, undefined, writer);
  // Wait for the spare segment, so that all further writes are write groups.
  await append(log, [vote(1)]);
  await eventually(() => fs.readdirSync(directory).some((name) => name.startsWith('spare')));
  let arrivalsBefore = 0;
  return {
    log,
    directory,
    setGate(state) {
      arrivalsBefore = Atomics.load(control, gate.arrivals);
      Atomics.store(control, gate.state, gate[state]);
      Atomics.notify(control, gate.state);
    },
    async waitForWrite() {
      await eventually(() => Atomics.load(control, gate.arrivals) > arrivalsBefore);
    },
  };
}

describe('a stalled write', () => {
  test('does not block the event loop or reorder pending appends', async () => {
    const { log, directory, setGate, waitForWrite } = await openGatedLog();
    setGate('closed');
    const order: number[] = [];
    const appends = range(2, 5).map((slot) =>
      append(log, [vote(slot)]).then(() => order.push(slot)),
    );
    const barrier = append(log, []).then(() => order.push(0));
    await waitForWrite();
    // The event loop keeps running and reads succeed while the write is stalled.
    for (const _ of range(1, 300)) await new Promise((resolve) => setImmediate(resolve));
    expect(await log.read(1, 9, 1e6)).toHaveLength(1);
    expect(log.info().lastSlot).toBe(1);
    expect(order).toEqual([]);
    setGate('open');
    await Promise.all([...appends, barrier]);
    expect(order).toEqual([2, 3, 4, 5, 0]);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(formatRecords(reopened.records)).toEqual(
      formatRecords(range(1, 5).map((slot) => vote(slot))),
    );
    await reopened.log.close();
  });

  test('delays close until it completes', async () => {
    const { log, directory, setGate, waitForWrite } = await openGatedLog();
    setGate('closed');
    const written = append(log, [vote(2)]);
    await waitForWrite();
    let isClosed = false;
    const closing = log.close().then(() => (isClosed = true));
    await expect(append(log, [vote(3)])).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    for (const _ of range(1, 100)) await new Promise((resolve) => setImmediate(resolve));
    expect(isClosed).toBe(false);
    // The lock must be held as long as a write is in flight.
    await expect(openAndRecover(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    setGate('open');
    await Promise.all([written, closing]);
    const reopened = await openAndRecover(directory);
    expect(reopened.records).toHaveLength(2);
    await reopened.log.close();
  });
});

describe('a writer thread that exits', () => {
  test('during a write fails all pending appends with the same error', async () => {
    const { log, setGate, waitForWrite, directory } = await openGatedLog();
    setGate('closed');
    const pending = [append(log, [vote(2)]), append(log, [vote(3)]), append(log, [])];
    const settled = Promise.allSettled(pending);
    await waitForWrite();
    setGate('exit');
    const results = await settled;
    const [first] = results;
    expect(first).toMatchObject({ status: 'rejected', reason: failed });
    const error: unknown = first?.status === 'rejected' ? first.reason : undefined;
    for (const result of results) expect(result).toEqual({ status: 'rejected', reason: error });
    await expect(append(log, [vote(4)])).rejects.toBe(error);
    await expect(log.changeStoreId()).rejects.toBe(error);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.records).toHaveLength(1);
    await reopened.log.close();
  });

  test('while idle fails the next append', async () => {
    const writer = new ThreadWriter('durable');
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, undefined, undefined, writer);
    await append(log, [vote(1)]);
    await writer.terminate();
    await expect(append(log, [vote(2)])).rejects.toMatchObject(failed);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.records).toHaveLength(1);
    await reopened.log.close();
  });

  test('fails the append if the writer exits during a segment rotation', async () => {
    const { log, setGate, waitForWrite } = await openGatedLog();
    await append(log, [vote(2, 1, 200_000)]);
    // The next append does not fit, so the spare must become the active segment.
    setGate('closed');
    const next = append(log, [vote(3, 1, 200_000)]);
    const settled = Promise.allSettled([next]);
    await waitForWrite();
    setGate('exit');
    expect(await settled).toMatchObject([{ status: 'rejected', reason: failed }]);
    await log.close();
  });

  test('with an exception at startup fails the first append', async () => {
    const writer = new ThreadWriter('durable', new URL('data:text/javascript,throw 1'));
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, undefined, undefined, writer);
    await expect(append(log, [vote(1)])).rejects.toMatchObject(failed);
    await log.close();
  });
});
