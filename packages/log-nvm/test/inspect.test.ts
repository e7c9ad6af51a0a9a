/** Tests the offline tools' view of an NVM log. */
import { expect, onTestFinished, test } from 'vitest';
import { lockNvmLog } from '../src/index.ts';
import { append, createTempFilePath, findValueOffset, flipBit, openLog, vote } from './fixture.ts';

/** Slot 1 is truncated, and slot 4 is not known to be decided. */
async function lockSample(damage: (file: string) => void = () => {}) {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [vote(1), vote(3), vote(2), vote(3, 2, 30)]);
  log.truncate(2);
  await append(log, [{ kind: 'decided-through', slot: 3 }, vote(4, 2)]);
  await log.close();
  damage(file);
  const locked = await lockNvmLog(file);
  onTestFinished(() => locked.release());
  return { file, locked };
}

test('reads the newest values in slot order, while no replica can open the log', async () => {
  const { file, locked } = await lockSample();
  const log = await locked.openDecidedLog();
  const lengths: number[] = [];
  await log.read(
    log.firstSlot,
    log.decidedThrough,
    (_, { bytes }) => void lengths.push(bytes.length),
  );
  expect(lengths).toEqual([20, 30]);
  expect(await locked.openSurvivorLog()).toMatchObject({ knownThrough: 3, decidedThrough: 4 });
  expect(() => locked.checkLogOwner({ group: 'test', self: 2 })).toThrow('belongs to replica 1');
  await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await locked.release();
  await expect(log.read(2, 3, () => {})).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test.each([
  ['value', 0, [{ slot: 2 }]],
  ['header', -60, []],
])('reports a corrupt %s, and refuses to replay it', async (_, offset, lost) => {
  const { locked } = await lockSample((file) => flipBit(file, findValueOffset(file, 2) + offset));
  expect(await locked.inspectLog()).toMatchObject({
    damageCount: 1,
    stores: [{ lastSlot: 4, lost }],
  });
  const reading = locked.openDecidedLog().then((log) => log.read(2, 3, () => {}));
  await expect(reading).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});

test('reads the records before a lost tail', async () => {
  const { locked } = await lockSample((file) => flipBit(file, findValueOffset(file, 4) - 60));
  expect((await locked.inspectLog()).damage).toMatchObject([{ isAtTail: true }]);
  expect((await locked.openSurvivorLog()).decidedThrough).toBe(3);
});

test('an abandoned log can be neither opened nor recovered again', async () => {
  const { file, locked } = await lockSample();
  locked.abandon({ slot: 4, digest: 'ab', where: '/new' });
  await expect(locked.openSurvivorLog()).rejects.toThrow('was abandoned');
  await locked.release();
  await expect(openLog(file)).rejects.toThrow('was abandoned');
});
