/** Tests the log position and the store-versions record, which together detect rollbacks. */
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { CrashFileSystem } from '../crash-file-system.ts';
import {
  append,
  openAndRecover,
  openFileLog,
  range,
  smallOptions,
  createTempDirectory,
  createManualTimers,
  vote,
} from '../fixture.ts';

const storeVersionsRecord = (position: number): LogRecord => ({
  kind: 'store-versions',
  storeVersions: [
    { store: '0123456789abcdef', count: 2, nonce: 2 ** 48 - 1, position },
    { store: 'fedcba9876543210', count: 1, nonce: 0, position: 0 },
  ],
});

test('advances the position with each durable append, and never lowers it', async () => {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  let before = 0;
  const reportedPositions: number[] = [];
  for (const round of range(0, 3)) {
    const { log } = await openAndRecover(directory, smallOptions, files);
    expect(log.info().position).toBeGreaterThanOrEqual(before);
    for (const slot of range(round * 10 + 1, round * 10 + 10)) {
      const { position } = log.info();
      const pending = append(log, [vote(slot, 1, 9_000)]);
      // A pending append may still be lost, so it does not count yet.
      expect(log.info().position).toBe(position);
      await pending;
      expect(log.info().position).toBeGreaterThan(position);
      reportedPositions[slot] = log.info().position;
      files.note(slot);
    }
    log.truncate(round * 10 + 5);
    await log.changeStoreId();
    before = log.info().position;
    await log.close();
  }
  // After a crash at any step, the position is at least the last one reported.
  for (let crashStep = 0; crashStep <= files.steps.length; crashStep += 3) {
    const image = createTempDirectory();
    const note = files.writeCrashImage(
      image,
      crashStep,
      () => false,
      () => true,
    );
    const { log } = await openAndRecover(image);
    expect(log.info().position, `crash at ${crashStep}`).toBeGreaterThanOrEqual(
      reportedPositions[note ?? 0] ?? 0,
    );
    await log.close();
  }
});

test('reports a lower position for an older copy', async () => {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const { log } = await openAndRecover(directory, smallOptions, files);
  await append(log, [vote(1)]);
  const crashStep = files.steps.length;
  await append(log, [vote(2)]);
  const { position } = log.info();
  await log.close();
  const copy = createTempDirectory();
  files.writeCrashImage(
    copy,
    crashStep,
    () => false,
    () => true,
  );
  const { context, fireTimers } = createManualTimers();
  const older = await openFileLog(copy, smallOptions, undefined, context);
  // The sync marker written after opening must not advance the position. Otherwise a stale copy
  // could catch up with the original just by being reopened.
  fireTimers();
  await append(older, []);
  expect(older.info().position).toBe(position - 1);
  const recovered = await older.recover(() => {});
  expect(recovered.position).toBe(position - 1);
  await older.close();
});

test('retains the newest store versions across truncation and renewal', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, [storeVersionsRecord(1)]);
  await append(log, [storeVersionsRecord(2)]);
  await log.changeStoreId();
  for (const slot of range(1, 30)) await append(log, [vote(slot, 1, 9_000)]);
  log.truncate(30);
  await append(log, []);
  await log.close();
  const { log: reopened, records } = await openAndRecover(directory);
  expect(records.filter((record) => record.kind === 'store-versions')).toEqual([
    storeVersionsRecord(2),
  ]);
  await reopened.close();
});
