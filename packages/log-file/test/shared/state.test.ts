/** Tests how SharedLogState recovers lost values and invalid owner records. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { prepareDirectory } from '../../src/format/directory.ts';
import { createFileSystem } from '../../src/format/file-system.ts';
import { lockDirectory } from '@rsl/storage/directory-lock';
import { openLogComponents } from '../../src/write/log-components.ts';
import { resolveOptions } from '../../src/options.ts';
import { type WriteGroup, buildWriteGroup } from '../../src/format/record.ts';
import { SharedLogState } from '../../src/shared/shared-log-state.ts';
import { createContext, KiB, range, smallOptions, createTempDirectory, vote } from '../fixture.ts';

/** Opens the components of a shared log, without compaction. */
async function openComponents(directory: string) {
  const files = createFileSystem('none');
  prepareDirectory(directory, files);
  const lock = await lockDirectory(directory);
  const components = await openLogComponents({
    directory,
    options: resolveOptions(directory, smallOptions),
    context: createContext(),
    files,
    lock,
    usesThread: false,
    createState: (store) => new SharedLogState(store),
  }).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  const { appender, state } = components;
  const append = (group: WriteGroup) =>
    new Promise<void>((resolve, reject) => {
      appender.append(group, (error) => (error === undefined ? resolve() : reject(error)));
    });
  const close = async () => {
    await appender.drain();
    components.diskMonitor.close();
    await components.writer.close();
    appender.close();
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

function corruptValue(directory: string, record: LogRecord): void {
  if (record.kind !== 'vote') throw new Error('expected a vote');
  const file = path.join(directory, '0000000001.log');
  const stored = fs.readFileSync(file);
  const offset = stored.indexOf(record.vote.value.bytes);
  stored[offset + 1] = (stored[offset + 1] as number) ^ 4;
  fs.writeFileSync(file, stored);
}

test('retains a segment with a lost value until the loss is copied forward (S3)', async () => {
  const directory = createTempDirectory();
  const first = await openComponents(directory);
  await first.append(buildWriteGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildWriteGroup([vote(1, 1, 300)], 1));
  for (const slot of range(10, 20))
    await first.append(buildWriteGroup([vote(slot, 1, 9 * KiB)], 1));
  // Supersede all other votes in the first segment.
  for (const slot of range(10, 20))
    await first.append(buildWriteGroup([vote(slot, 2, 9 * KiB)], 1));
  await first.close();
  corruptValue(directory, vote(1, 1, 300));
  const reopened = await openComponents(directory);
  expect(reopened.state.segments[0]?.sequence).toBe(1);
  expect(reopened.state.liveBytes.bytesIn(1)).toBe(0);
  expect(reopened.state.oldestNeededSegment()).toBe(1);
  reopened.state.segmentsWithCorruptValues.delete(1);
  expect(reopened.state.oldestNeededSegment()).toBeGreaterThan(1);
  await reopened.close();
});

test('treats a record with an unknown owner as corruption (S6)', async () => {
  const directory = createTempDirectory();
  const first = await openComponents(directory);
  await first.append(buildWriteGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildWriteGroup([vote(1)], 9));
  await first.close();
  await expect(openComponents(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});

test('treats an owner number reused by another group as corruption (S8)', async () => {
  const directory = createTempDirectory();
  const first = await openComponents(directory);
  await first.append(buildWriteGroup([{ kind: 'owner', owner: entry }], 1));
  await first.append(buildWriteGroup([{ kind: 'owner', owner: { ...entry, group: 'b' } }], 1));
  await first.close();
  await expect(openComponents(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});
