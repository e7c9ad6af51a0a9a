/** Tests how an NVM log handles corrupt values, record headers and metadata. */
import { silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { expect, test, vi } from 'vitest';
import { layout } from '../src/layout.ts';
import { openNativeLog } from '../src/native-log.ts';
import { NvmLogStore } from '../src/nvm-log-store.ts';
import { resolveOptions } from '../src/options.ts';
import {
  append,
  createContext,
  flipBit,
  MiB,
  openLog,
  recoverRecords,
  ringAt,
  createTempFilePath,
  testOptions,
  vote,
} from './fixture.ts';

/** A 20-byte vote takes two cache lines: one for its header and one for its value. */
const voteBytes = 2 * layout.lineBytes;

async function createClosedLog(slots: number): Promise<string> {
  const file = createTempFilePath();
  const log = await openLog(file);
  for (let slot = 1; slot <= slots; slot += 1) await append(log, [vote(slot, 3)]);
  await log.close();
  return file;
}

test('reports the slot and ballot of a lost value until it is repaired (S3)', async () => {
  const file = await createClosedLog(3);
  flipBit(file, ringAt + voteBytes + layout.lineBytes + 7);
  const log = await openLog(file);
  const ballot = { configuration: 1, round: 3, proposer: 2 };
  expect(log.info().damaged).toEqual(new Map([[2, ballot]]));
  expect(await recoverRecords(log)).toEqual([vote(1, 3), vote(3, 3)]);
  await expect(log.read(1, 3, MiB)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(await log.read(3, 3, MiB)).toHaveLength(1);

  // An older vote does not replace the lost one, but the same vote does.
  await append(log, [vote(2, 2)]);
  expect(log.info().damaged.size).toBe(1);
  await append(log, [vote(2, 3)]);
  expect(log.info().damaged.size).toBe(0);
  expect(await log.read(1, 3, MiB)).toHaveLength(3);
  await log.close();
  const reopened = await openLog(file);
  expect(reopened.info().damaged.size).toBe(0);
  await reopened.close();
});

test.each([0, 1])('reports a slot if its last intact copy (%i) rots after open', async (nth) => {
  const file = await createClosedLog(1);
  const first = await openLog(file);
  await append(first, [vote(1, 3)]);
  await first.close();
  flipBit(file, ringAt + (1 - nth) * voteBytes + layout.lineBytes);
  const log = await openLog(file);
  expect(log.info().damaged.size).toBe(0);
  flipBit(file, ringAt + nth * voteBytes + layout.lineBytes);
  expect([...(await log.recover(() => {})).damaged.keys()]).toEqual([1]);
  await log.close();
});

test('fails recovery if a metadata record becomes corrupt after open', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [{ kind: 'skipped-slots', slots: [7] }]);
  flipBit(file, ringAt + layout.lineBytes);
  await expect(recoverRecords(log)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  await log.close();
});

test('rejects a log with a corrupt record header', async () => {
  const file = await createClosedLog(3);
  flipBit(file, ringAt + voteBytes + layout.slotAt);
  await expect(openLog(file)).rejects.toMatchObject({
    code: 'RSL_LOG_CORRUPT',
    offset: voteBytes,
  });
});

test('warns of a replaced page, and requests a snapshot of the slots so far', async () => {
  const file = await createClosedLog(3);
  const [native, warn] = [openNativeLog(file, true), vi.fn()];
  const context = createContext({ logger: { ...silentLogger, warn } });
  const log = await NvmLogStore.open(
    file,
    resolveOptions(file, withInternalOptions({ ...testOptions })),
    context,
    () => native,
  );
  expect(log.pollLostThrough()).toBe(0);
  Object.defineProperty(native, 'clearedPages', { value: 1 });
  expect(log.pollLostThrough()).toBe(3);
  await append(log, [vote(4, 3)]);
  expect(log.pollLostThrough()).toBe(3);
  await log.close();
  expect(warn.mock.calls.filter(([, text]) => /bad pages/.test(text))).toHaveLength(1);
});

test('repairs one corrupt copy of the superblock or the commit word on open', async () => {
  const file = await createClosedLog(3);
  for (const offset of [
    layout.superblockAAt,
    layout.commitWordAAt,
    layout.commitWordBAt,
    layout.superblockBAt,
  ]) {
    flipBit(file, offset + 3);
    const log = await openLog(file);
    expect(await recoverRecords(log)).toHaveLength(3);
    await log.close();
  }
});
