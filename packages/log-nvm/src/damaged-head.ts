/**
 * Repairs a corrupt NVM log by discarding its *head*: the oldest records, through the last damaged
 * one. This is safe if both conditions hold:
 *
 * - Every slot is either included in a snapshot or has a record after the damage.
 * - The log's *end marker*, a separate copy of the promise and other metadata, was written after
 *   the damaged records.
 */
import type { Slot } from '@rsl/core';
import type { LogRecord, OpenContext } from '@rsl/core/protocol';
import type { Gap } from './identity.ts';
import { type MetadataArea, writeMetadataArea } from './metadata-area.ts';
import type { NativeLog } from './native-log.ts';
import { isSlotRecord, readRecord, recordBytesOf } from './record.ts';
import { readRing } from './ring-state.ts';
import { forEachRecord, forEachRestoredRecord, readChunks, splitAtGaps } from './scan.ts';

/** Discards the head in one atomic commit. Returns false and changes nothing if that is unsafe. */
export async function discardDamagedHead(
  path: string,
  native: NativeLog,
  { identity }: MetadataArea,
  { findSnapshotSlot, logger }: OpenContext,
): Promise<boolean> {
  const { end, gaps } = identity;
  const { damageEnd, highestSlot } = scanForDamage(native, gaps);
  if (end === undefined || end.position < damageEnd) return false;
  const records: LogRecord[] = [];
  forEachRestoredRecord({ records: end.records, to: end.position }, (memory, header) => {
    const record = readRecord(memory, header);
    if (record !== undefined) records.push(record);
  });
  const group = records.find((record) => record.kind === 'configuration')?.membership.group;
  const snapshotSlot = group === undefined ? 0 : ((await findSnapshotSlot?.(group)) ?? 0);
  if (snapshotSlot === 0) return false;
  const committed = native.readState();
  const firstSlot = Math.max(committed.firstSlot, snapshotSlot + 1);
  const range = { ...committed, head: damageEnd, firstSlot };
  const state = readRing(path, native, { identity, records }, range);
  // Every slot from `firstSlot` on must still have a record, even if its value is corrupt.
  const neededThrough = Math.max(end.votes.through, highestSlot);
  for (let slot = firstSlot; slot <= neededThrough; slot += 1)
    if (state.find(slot) === undefined && !state.acceptor.lost.isDamaged(slot)) return false;
  writeMetadataArea(native, path, { identity, records }, range);
  const fields = { path, snapshotSlot, position: damageEnd };
  logger.warn(
    fields,
    'discarded a corrupt part of the log that a snapshot covers; check the device',
  );
  return true;
}

/**
 * Returns the position at which the last damaged record ends, and the highest slot in any readable
 * record. A slot's record does not count as damaged if only its value is corrupt.
 *
 * After damage, the scan searches for the next valid header. It cannot mistake part of a value for
 * a header, because a header's checksum includes its position and is seeded with the log's random
 * ID.
 */
function scanForDamage(
  native: NativeLog,
  gaps: readonly Gap[] | undefined,
): { readonly damageEnd: number; readonly highestSlot: Slot } {
  const committed = native.readState();
  let damageEnd = committed.head;
  let highestSlot = 0;
  for (const { from, to, gap } of splitAtGaps(committed, gaps)) {
    // A gap is a range whose records are already known to be lost.
    if (gap !== undefined) continue;
    for (const chunk of readChunks(native, from, to)) {
      if (chunk.memory === undefined) {
        damageEnd = chunk.position + chunk.bytes;
        continue;
      }
      forEachRecord(chunk.memory, chunk.bytes, chunk.position, (memory, header, position) => {
        if (header.isValueCorrupt && !isSlotRecord(header))
          damageEnd = position + recordBytesOf(header.length);
        else if (isSlotRecord(header) || readRecord(memory, header)?.kind === 'decided-through')
          highestSlot = Math.max(highestSlot, header.slot);
      });
    }
  }
  return { damageEnd, highestSlot };
}
