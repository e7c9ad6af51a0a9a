import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { prepareDirectory } from '../../src/format/directory.ts';
import { createFileSystem } from '../../src/format/file-system.ts';
import { lockDirectory } from '@rsl/storage/directory-lock';
import { openLogComponents } from '../../src/write/log-components.ts';
import { resolveOptions } from '../../src/options.ts';
import { type EncodedGroup, buildAppendGroup } from '../../src/format/record.ts';
import { SharedLogState } from '../../src/shared/shared-log-state.ts';
import { createContext, KiB, range, smallOptions, createTempDirectory, vote } from '../fixture.ts';

/** The parts of a shared log, without what copies forward. */
async function opened(directory: string) {
  const files = createFileSystem('none');
  prepareDirectory(directory, files);
  const lock = await lockDirectory(directory);
  const parts = await openLogComponents({
    directory,
    options: resolveOptions(directory, smallOptions),
    context: createContext(),
    files,
    lock,
    createState: (store) => new SharedLogState(store),
  }).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  const { groupSync, state } = parts;
  const append = (group: EncodedGroup) =>
    new Promise<void>((resolve, reject) => {
      groupSync.append(group, (error) => (error === undefined ? resolve() : reject(error)));
    });
  const close = async () => {
    await groupSync.drain();
    parts.diskMonitor.close();
    await parts.writer.close();
    groupSync.close();
    await lock.release();
  };
  return { state, append, close };
}

const entry = {
  group: 'a',
  replica: 1,
  store: '00000000000000a1',
  firstSlot: 1,
  position: 0,
  copied: false,
};

function rot(directory: string, record: LogRecord): void {
  if (record.kind !== 'vote') throw new Error('a vote is a vote');
  const file = path.join(directory, '0000000001.log');
  const stored = fs.readFileSync(file);
  const at = stored.indexOf(record.vote.value.bytes);
  stored[at + 1] = (stored[at + 1] as number) ^ 4;
  fs.writeFileSync(file, stored);
}

test('a segment in which nothing but a lost value is stays until that is noted (S3)', async () => {
  const directory = createTempDirectory();
  const first = await opened(directory);
  await first.append(buildAppendGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildAppendGroup([vote(1, 1, 300)], 1));
  for (const slot of range(10, 20))
    await first.append(buildAppendGroup([vote(slot, 1, 9 * KiB)], 1));
  // Everything else in it is voted for again.
  for (const slot of range(10, 20))
    await first.append(buildAppendGroup([vote(slot, 2, 9 * KiB)], 1));
  await first.close();
  rot(directory, vote(1, 1, 300));
  const again = await opened(directory);
  expect(again.state.segments[0]?.sequence).toBe(1);
  expect(again.state.live.bytesIn(1)).toBe(0);
  expect(again.state.oldestNeededSegment()).toBe(1);
  again.state.segmentsWithLostValues.delete(1);
  expect(again.state.oldestNeededSegment()).toBeGreaterThan(1);
  await again.close();
});

test('a record of a group that nobody has made is damage (S6)', async () => {
  const directory = createTempDirectory();
  const first = await opened(directory);
  await first.append(buildAppendGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildAppendGroup([vote(1)], 9));
  await first.close();
  await expect(opened(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});

test('an owner’s number is not given to another group (S8)', async () => {
  const directory = createTempDirectory();
  const first = await opened(directory);
  await first.append(buildAppendGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildAppendGroup([{ kind: 'owner', owner: { ...entry, group: 'b' } }], 1));
  await first.close();
  await expect(opened(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});
