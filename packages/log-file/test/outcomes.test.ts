/** Tests the corruption, compaction and reclamation of `outcomes` records. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord, LogStore, OutcomesRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { inspectLog, openDecidedLog } from '../src/inspect/index.ts';
import { append, createTempDirectory, eventually, KiB, openFileLog } from './fixture.ts';
import { range, recoverRecords, resetEndMarker, vote } from './fixture.ts';
import { createSharedLog, openGroup } from './shared/fixture.ts';

const outcomes = (slot: number, text: string): OutcomesRecord => ({
  kind: 'outcomes',
  slot,
  bytes: new TextEncoder().encode(text),
});
const [first, second] = [outcomes(1, 'the first record'), outcomes(1, 'the second record')];

const segmentsIn = (directory: string): string[] =>
  fs
    .readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .map((name) => path.join(directory, name));

/** Corrupts every copy of the record. With `isLastWrite`, also erases the later blocks. */
function corrupt(directory: string, { bytes }: OutcomesRecord, isLastWrite = false): void {
  const files = segmentsIn(directory).filter((file) =>
    fs.readFileSync(file).includes(Buffer.from(bytes)),
  );
  expect(files).not.toEqual([]);
  for (const file of files) {
    const contents = fs.readFileSync(file);
    const at = contents.indexOf(bytes);
    contents[at] = 0;
    if (isLastWrite) contents.fill(0, Math.ceil(at / (4 * KiB)) * 4 * KiB);
    fs.writeFileSync(file, contents, { flag: 'r+' });
  }
}

async function recoverAndClose(log: LogStore): Promise<LogRecord[]> {
  const records = await recoverRecords(log);
  expect(log.info()).toMatchObject({ damaged: new Map(), lostTail: undefined });
  await log.close();
  return records;
}

describe.each([
  ['a single log', (directory: string) => openFileLog(directory)],
  ['a shared log', (directory: string) => openGroup(createSharedLog(directory), 'test')],
])('%s', (_, open) => {
  test.each([
    ['synced', false],
    ['not known to be synced', true],
  ])('drops only the corrupt record of a write group that is %s', async (_, isLastWrite) => {
    const directory = createTempDirectory();
    const log = await open(directory);
    await append(log, [first, vote(1), second]);
    await log.close();
    corrupt(directory, first, isLastWrite);
    if (isLastWrite) resetEndMarker(directory);
    expect((await inspectLog(directory)).damage).toEqual([]);
    expect((await openDecidedLog(directory)).outcomes).toEqual([second]);
    expect(await recoverAndClose(await open(directory))).toEqual([vote(1), second]);
  });

  test('frees the space of truncated records', async () => {
    const directory = createTempDirectory();
    const log = await open(directory);
    for (const slot of range(1, 40)) await append(log, [outcomes(slot, 'x'.repeat(4 * KiB))]);
    const [oldest = ''] = segmentsIn(directory);
    log.truncate(40);
    await append(log, [outcomes(1, 'already truncated')]);
    await eventually(() => !fs.existsSync(oldest));
    await log.close();
    expect((await openDecidedLog(directory)).outcomes).toMatchObject([{ slot: 40 }]);
  });
});

describe('compaction', () => {
  /** Appends to another group until all the current segments are removed. */
  async function compact(directory: string): Promise<void> {
    const busy = await openGroup(createSharedLog(directory), 'busy');
    const newest = segmentsIn(directory).at(-1) ?? '';
    for (let slot = busy.info().firstSlot + 1; fs.existsSync(newest); slot += 1) {
      await append(busy, [vote(slot, 1, 9 * KiB)]);
      busy.truncate(slot);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await busy.close();
  }

  const openIdle = (directory: string) => openGroup(createSharedLog(directory), 'idle');

  async function createIdleGroup(): Promise<string> {
    const directory = createTempDirectory();
    const log = await openIdle(directory);
    await append(log, [first, second]);
    await log.changeStoreId();
    await log.close();
    return directory;
  }

  test("moves an idle group's records repeatedly, without changing its position", async () => {
    const directory = await createIdleGroup();
    const before = await openIdle(directory);
    const { bytesUsed, position } = before.info();
    await before.close();
    await compact(directory);
    await compact(directory);
    const log = await openIdle(directory);
    expect(log.info()).toMatchObject({ bytesUsed, position, lastSlot: 0 });
    expect(await recoverAndClose(log)).toEqual([first, second]);
    expect((await openDecidedLog(directory, { group: 'idle' })).outcomes).toEqual([first, second]);
  });

  test('drops a moved record that is corrupt, and then frees its segment', async () => {
    const directory = await createIdleGroup();
    await compact(directory);
    corrupt(directory, first);
    expect(await recoverAndClose(await openIdle(directory))).toEqual([second]);
    await compact(directory);
    expect(await recoverAndClose(await openIdle(directory))).toEqual([second]);
  });
});
