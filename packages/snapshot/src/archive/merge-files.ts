/** Writes the files that take the place of an archive's small or partly expired files. */
import type { Slot } from '@rsl/core';
import { LogClock } from '@rsl/core/protocol';
import { isDamage } from './archive-errors.ts';
import type { FileContent, FileHeader, LogFile } from './archive-files.ts';
import { type ArchiveIndex, unlessDamaged } from './archive-index.ts';
import { publishSlots, summarizeSlots } from './publish-file.ts';
import { decodeBody, encodeBody } from './slot-run.ts';

const hourMs = 3_600_000;
/** A reader holds a whole file in memory. */
const mergedBytesMax = 32 * 1024 * 1024;

/**
 * Merges the files of each hour that has ended, from the slot after `startSlot` on. Deletes
 * nothing. Resolves with the errors of the damaged files, whose neighbors it leaves as they are.
 */
export async function mergeFiles(
  index: ArchiveIndex,
  startSlot: Slot,
  nowMs: number,
): Promise<unknown[]> {
  const errors: unknown[] = [];
  for (const files of planMerges(index, startSlot, Math.floor(nowMs / hourMs))) {
    if (files.length === 1 && (files[0] as LogFile).firstSlot > startSlot) continue;
    await merge(index, files, startSlot).catch((error: unknown) => {
      if (!isDamage(error)) throw error;
      errors.push(error);
    });
  }
  return errors;
}

function planMerges(index: ArchiveIndex, startSlot: Slot, currentHour: number): LogFile[][] {
  const plans: LogFile[][] = [];
  let open: { files: LogFile[]; hour: number; bytes: number; lastSlot: Slot } | undefined;
  for (const segment of index.segments(startSlot + 1, index.lastSlot)) {
    const exact = index
      .filesWith(segment.firstSlot)
      .find(
        ({ firstSlot, lastSlot }) =>
          firstSlot === segment.firstSlot && lastSlot === segment.lastSlot,
      );
    const file = exact ?? segment.file;
    const header = file?.isGap === false ? unlessDamaged(() => index.headerOf(file)) : undefined;
    if (file === undefined || header === undefined) continue;
    const hour = Math.floor(header.writtenAtMs / hourMs);
    const isNext =
      open?.hour === hour && hour < currentHour && open.lastSlot + 1 === file.firstSlot;
    if (open === undefined || !isNext || open.bytes + header.bodyBytes > mergedBytesMax) {
      open = { files: [], hour, bytes: 0, lastSlot: 0 };
      plans.push(open.files);
    }
    open.files.push(file);
    open.bytes += header.bodyBytes;
    open.lastSlot = file.lastSlot;
  }
  return plans;
}

async function merge(index: ArchiveIndex, files: readonly LogFile[], startSlot: Slot) {
  const parts: FileContent[] = [];
  for (const file of files) parts.push(dropThrough(startSlot, await index.read(file)));
  const headers = parts.map(({ header }) => header);
  const [first, last] = [headers[0], headers.at(-1)] as [FileHeader, FileHeader];
  const header = {
    ...last,
    firstSlot: first.firstSlot,
    before: first.before,
    firstMembership: headers.find((one) => one.firstMembership)?.firstMembership,
    resets: headers.flatMap(({ resets }) => resets),
    releases: [...new Set(headers.flatMap(({ releases }) => releases))],
    unrecordedSlots: headers.reduce((sum, { unrecordedSlots }) => sum + unrecordedSlots, 0),
  };
  await publishSlots(index, header, Buffer.concat(parts.map(({ body }) => body)));
}

function dropThrough(lastDropped: Slot, content: FileContent): FileContent {
  const { body, header } = content;
  if (header.firstSlot > lastDropped) return content;
  const clock = new LogClock(header.before);
  for (const { slot, value } of decodeBody(body, header.firstSlot)) {
    if (slot > lastDropped) break;
    clock.advance(value);
  }
  const firstSlot = lastDropped + 1;
  const kept = () => decodeBody(body, header.firstSlot, firstSlot);
  const summary = summarizeSlots(kept(), clock.time);
  return { header: { ...header, ...summary, firstSlot }, body: encodeBody(kept()) };
}
