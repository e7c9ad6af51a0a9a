/** Adds files to an archive, so that each appears whole or not at all. */
import crypto from 'node:crypto';
import { dirname, join } from 'node:path';
import type { ReleaseId } from '@rsl/core';
import { releaseSwitchedToBy } from '@rsl/core/internal';
import { LogClock, type LogTime } from '@rsl/core/protocol';
import { withStorageErrors } from '../errors.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { type FileHeader, logFileName } from './archive-files.ts';
import type { ArchiveIndex } from './archive-index.ts';
import { type ArchivedSlot, joinRun } from './slot-run.ts';

export const isDraftName = (name: string): boolean => /^[0-9a-f]{16}\.tmp$/.test(name);

/** Resolves once the file is durable. */
export function publishFile(index: ArchiveIndex, path: string, bytes: Uint8Array): Promise<void> {
  const draft = join(index.directory, `${crypto.randomBytes(8).toString('hex')}.tmp`);
  return withStorageErrors(path, async () => {
    try {
      const file = await nodeFileSystem.open(draft, 'create');
      try {
        await file.write([bytes], 0);
        await file.sync();
      } finally {
        await file.close();
      }
      await nodeFileSystem.rename(draft, path);
    } catch (error) {
      await nodeFileSystem.remove(draft).catch(() => {});
      throw error;
    }
    await nodeFileSystem.syncDirectory(dirname(path));
  });
}

export type NewHeader = Omit<FileHeader, 'bodyBytes' | 'bodyChecksum'>;

/** An empty body records a gap. */
export function publishSlots(
  index: ArchiveIndex,
  header: NewHeader,
  body: Uint8Array,
): Promise<void> {
  const path = join(index.logDirectory, logFileName(header, /* isGap */ body.length === 0));
  return publishFile(index, path, encodeLogFile(header, body));
}

export function encodeLogFile(from: NewHeader, body: Uint8Array): Uint8Array {
  // `from` may be a parsed header, whose own checksums must not be written again.
  const { group, name, firstSlot, lastSlot, writtenAtMs, before, after, resets, releases } = from;
  const { unrecordedSlots, membership, firstMembership } = from;
  const header = { group, name, firstSlot, lastSlot, writtenAtMs, before, after, resets, releases };
  const whole = { ...header, unrecordedSlots, membership, firstMembership };
  return joinRun(whole, body);
}

/** Returns the fields of a header that follow from the slots, and from the clock before them. */
export function summarizeSlots(slots: Iterable<ArchivedSlot>, before: LogTime) {
  const clock = new LogClock(before);
  const resets: FileHeader['resets'][number][] = [];
  const releases = new Set<ReleaseId>();
  let unrecordedSlots = 0;
  for (const { outcomes, value } of slots) {
    const [fromMs, toMs] = [clock.timeMs, clock.advance(value)];
    if (toMs < fromMs) resets.push({ fromMs, toMs });
    const id = releaseSwitchedToBy(value);
    if (id !== undefined) releases.add(id);
    if (outcomes === 0) unrecordedSlots += 1;
  }
  return { before, after: clock.time, resets, releases: [...releases], unrecordedSlots };
}
