/** Tests which records compaction copies out of a shared log's oldest segment. */
import type { LogRecord } from '@rsl/core/protocol';
import { silentLogger } from '@rsl/core';
import { expect, test } from 'vitest';
import { prepareDirectory } from '../../src/format/directory.ts';
import { createFileSystem } from '../../src/format/file-system.ts';
import { lockDirectory } from '@rsl/storage/directory-lock';
import { openLogComponents } from '../../src/write/log-components.ts';
import { resolveOptions } from '../../src/options.ts';
import { type WriteGroup, type FileRecord, buildWriteGroup } from '../../src/format/record.ts';
import { Compactor } from '../../src/shared/compactor.ts';
import type { RecordOwner } from '../../src/shared/record-owner.ts';
import { SharedLogState } from '../../src/shared/shared-log-state.ts';
import {
  createContext,
  decidedRecord,
  KiB,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

/** Opens a log with `records` in its oldest segment. `copy` compacts it and returns the copies. */
async function openLogWith(records: readonly LogRecord[]) {
  const directory = createTempDirectory();
  const files = createFileSystem('none');
  prepareDirectory(directory, files);
  const components = await openLogComponents({
    directory,
    options: resolveOptions(directory, smallOptions),
    context: createContext(),
    files,
    lock: await lockDirectory(directory),
    usesThread: false,
    createState: (store) => new SharedLogState(store),
  });
  const { appender, state } = components;
  const append = (group: WriteGroup) =>
    new Promise<void>((resolve, reject) => {
      appender.append(group, (error) => (error === undefined ? resolve() : reject(error)));
    });
  const entry = { group: 'a', replica: 1, store: '00000000000000a1', position: 0, copied: false };
  await append(buildWriteGroup([{ kind: 'owner', owner: { ...entry, firstSlot: 1 } }], 1));
  await append(buildWriteGroup(records, 1));
  for (const slot of range(100, 112)) await append(buildWriteGroup([vote(slot, 1, 9 * KiB)], 1));
  const owner = state.owners.get(1) as RecordOwner;
  const copied: FileRecord[] = [];
  const copyForward = new Compactor({
    state,
    appender: {
      append(group, done) {
        copied.push(...group.records.filter((r) => !('slot' in r) || r.slot < 100));
        appender.append(group, done);
      },
      scheduleTruncationWrite: () => appender.scheduleTruncationWrite(),
    },
    shortageWaiter: { run: (work) => work() },
    logger: silentLogger,
    segmentBytes: 64,
    isLowOnSpace: () => true,
  });
  async function copy(): Promise<string[]> {
    copyForward.noteActivity();
    copyForward.startIfDue();
    await copyForward.stop();
    return formatRecords(copied as LogRecord[]);
  }
  const close = async () => {
    owner.pendingAppends.length = 0;
    await appender.drain();
    components.diskMonitor.close();
    await components.writer.close();
    appender.close();
    await components.lock.release();
  };
  return { owner, copy, close };
}

test('copies only live values', async () => {
  const { copy, close } = await openLogWith([
    vote(1, 1),
    { kind: 'promise', ballot: { configuration: 1, round: 9, proposer: 2 } },
    vote(2, 1, 0),
    vote(2, 2, 40),
    vote(3, 1, 0),
    decidedRecord(3, 50),
    vote(3, 4, 0),
    vote(1, 3),
  ]);
  expect(await copy()).toEqual(formatRecords([vote(1, 3), vote(2, 2, 40), decidedRecord(3, 50)]));
  await close();
});

test('skips a slot with a pending vote, which the copy would override', async () => {
  const { owner, copy, close } = await openLogWith([vote(1, 1), vote(2, 1)]);
  owner.pendingAppends.push([{ kind: 'start', count: 1, nonce: 1 }, vote(1, 5)]);
  expect(await copy()).toEqual(formatRecords([vote(2, 1)]));
  await close();
});

test('copies nothing of a group whose deletion is being written', async () => {
  const outcomes: LogRecord = { kind: 'outcomes', slot: 1, bytes: Uint8Array.of(1) };
  const { owner, copy, close } = await openLogWith([vote(1, 1), outcomes]);
  owner.isDeleted = true;
  expect(await copy()).toEqual([]);
  await close();
});

test("skips a group's votes while it is being renewed (S2)", async () => {
  const { owner, copy, close } = await openLogWith([vote(1, 1), vote(2, 1)]);
  owner.isChangingStoreId = true;
  expect(await copy()).toEqual([]);
  await close();
});
