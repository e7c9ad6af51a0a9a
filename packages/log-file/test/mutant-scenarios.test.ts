/** Small, fast scenarios that each catch a specific mutant of the log. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Membership } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { endMarkerFiles } from '../src/format/end-marker.ts';
import {
  runTask,
  zeroFillStepBytes,
  createFileSystem,
  type FileTask,
} from '../src/format/file-system.ts';
import type { IoCallback, Writer } from '../src/write/writer.ts';
import {
  append,
  KiB,
  openAndRecover,
  openFileLog,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from './fixture.ts';

/** Writes immediately, but can hold back the completion callbacks until the test releases them. */
class HeldWriter implements Writer {
  readonly #files = createFileSystem('none');
  readonly #memory: Uint8Array[] = [];
  readonly held: IoCallback[] = [];
  isHolding = false;
  writes = 0;

  setTarget(): void {}

  progress() {
    return { steps: this.writes, isPending: this.held.length > 0 };
  }

  setBuffer(buffer: 0 | 1, memory: SharedArrayBuffer): void {
    this.#memory[buffer] = new Uint8Array(memory);
  }

  write(buffer: 0 | 1, length: number, fd: number, position: number, done: IoCallback): void {
    this.writes += 1;
    const bytes = this.#memory[buffer]?.subarray(0, length) ?? new Uint8Array(0);
    this.#files.write(fd, bytes, position);
    if (this.isHolding) this.held.push(done);
    else queueMicrotask(() => done());
  }

  run(task: FileTask, done: IoCallback): void {
    runTask(this.#files, task);
    queueMicrotask(() => done());
  }

  release(error?: NodeJS.ErrnoException): void {
    for (const done of this.held.splice(0)) done(error);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function openWithHeldWriter() {
  const writer = new HeldWriter();
  const options = { ...smallOptions, syncMarkerDelayMs: 60_000 };
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory, options, undefined, undefined, writer);
  const completed: string[] = [];
  const submit = (name: string, records: readonly LogRecord[]): void =>
    log.append(records, (error) =>
      completed.push(error === undefined ? name : `${name} ${error.code}`),
    );
  writer.isHolding = true;
  return { submit, log, completed, writer };
}

test('yields to the event loop between chunks while creating a store', async () => {
  const real = createFileSystem('none');
  let writes = 0;
  const write: typeof real.write = (...args) => {
    writes += 1;
    real.write(...args);
  };
  const writesPerTurn: number[] = [];
  const options = { ...smallOptions, segmentBytes: 4_096 * KiB };
  const opening = openFileLog(createTempDirectory(), options, { ...real, write });
  let isOpen = false;
  void opening.then(() => (isOpen = true));
  for (let before = 0; !isOpen; before = writes) {
    await nextTurn();
    writesPerTurn.push(writes - before);
  }
  expect(writes).toBeGreaterThan((4_096 * KiB) / zeroFillStepBytes);
  // The end markers, segment header and identity may be written in the same turn as a chunk.
  expect(Math.max(...writesPerTurn)).toBeLessThan(6);
  await (await opening).close();
});

describe('an append', () => {
  test('completes only after its write has completed (P2)', async () => {
    const { submit, completed, writer } = await openWithHeldWriter();
    submit('vote', [vote(1)]);
    await nextTurn();
    expect([writer.writes, completed]).toEqual([1, []]);
    writer.release();
    await nextTurn();
    expect(completed).toEqual(['vote']);
  });

  test('without records completes in a new log', async () => {
    const { log } = await openAndRecover(createTempDirectory(), smallOptions);
    await append(log, []);
    await log.close();
  });

  test('without records waits for the preceding write (P2)', async () => {
    const { submit, completed, writer } = await openWithHeldWriter();
    submit('vote', [vote(1)]);
    await nextTurn();
    submit('barrier', []);
    await nextTurn();
    expect(completed).toEqual([]);
    writer.release();
    await nextTurn();
    expect(completed).toEqual(['vote', 'barrier']);
  });

  test('completes in call order when it shares a write with others (P2)', async () => {
    const { submit, completed, writer } = await openWithHeldWriter();
    for (const slot of range(1, 4)) submit(`${slot}`, [vote(slot)]);
    await nextTurn();
    writer.release();
    await nextTurn();
    expect(completed).toEqual(['1', '2', '3', '4']);
  });

  test('fails without being written after an earlier failure (S4)', async () => {
    // It may depend on the failed append, and the kernel reports a sync error only once.
    const { submit, completed, writer } = await openWithHeldWriter();
    submit('first', [vote(1)]);
    await nextTurn();
    writer.release(Object.assign(new Error('injected failure'), { code: 'EIO' }));
    await nextTurn();
    writer.isHolding = false;
    submit('second', [vote(2)]);
    await nextTurn();
    expect(completed).toEqual(['first RSL_STORAGE_FAILED', 'second RSL_STORAGE_FAILED']);
    expect(writer.writes).toBe(1);
  });
});

const membership: Membership = {
  group: 'aaaaaaaaaaaaaaaa',
  number: 3,
  firstSlot: 1,
  members: [],
  previous: [],
};
const retainedRecords: readonly LogRecord[] = [
  { kind: 'promise', ballot: { configuration: 1, round: 9, proposer: 3 } },
  { kind: 'configuration', membership },
  { kind: 'creation', membership },
  { kind: 'start', count: 4, nonce: 5 },
  { kind: 'decided-through', slot: 7 },
];

test('retains the non-slot records when their segment is reclaimed (P11)', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, retainedRecords);
  const listSegments = (): string[] =>
    fs.readdirSync(directory).filter((name) => name.endsWith('log'));
  const [first] = listSegments();
  expect(first).toBeDefined();
  for (const slot of range(8, 20)) await append(log, [vote(slot, 1, 20 * KiB)]);
  log.truncate(20);
  for (const slot of range(21, 24)) await append(log, [vote(slot, 1, 20 * KiB)]);
  expect(listSegments()).not.toContain(first);
  await log.close();
  const reopened = await openAndRecover(directory);
  const recovered = formatRecords(reopened.records);
  expect(recovered).toEqual(expect.arrayContaining(formatRecords(retainedRecords)));
  await reopened.log.close();
});

test('retains a segment until its last slot is truncated (P11)', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  for (const slot of range(1, 20)) await append(log, [vote(slot, 1, 20 * KiB)]);
  for (const first of range(2, 20)) {
    log.truncate(first);
    await append(log, [vote(20 + first)]);
    await append(log, []);
    await nextTurn();
    expect(await log.read(first, first, KiB)).toHaveLength(1);
  }
  await log.close();
});

test('allows only one open log per directory (S7)', async () => {
  const directory = createTempDirectory();
  const log = await openFileLog(directory);
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await log.close();
  await (await openFileLog(directory)).close();
});

test('treats a store without its identity file as corrupt, not as new (S6)', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, [vote(1)]);
  await log.close();
  fs.rmSync(path.join(directory, 'identity'));
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  // Without the end markers, only the segment shows that the store holds data.
  for (const file of endMarkerFiles(directory)) fs.rmSync(file);
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(fs.readdirSync(directory)).toContain('0000000001.log');
});

test('never returns a value that was corrupted while the log is open (P12)', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  const record = vote(1);
  await append(log, [record]);
  const file = path.join(directory, '0000000001.log');
  const stored = fs.readFileSync(file);
  const bytes = record.kind === 'vote' ? record.vote.value.bytes : new Uint8Array(0);
  const offset = stored.indexOf(bytes);
  const fd = fs.openSync(file, 'r+');
  fs.writeSync(fd, Uint8Array.of((stored[offset] ?? 0) ^ 1), 0, 1, offset);
  fs.closeSync(fd);
  await expect(log.read(1, 1, KiB)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  await log.close();
});
