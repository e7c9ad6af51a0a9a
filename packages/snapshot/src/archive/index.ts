/**
 * Reads and writes an *archive*: a folder of immutable files with a group's snapshots, executed
 * slots and releases, which `rsl backup --follow` keeps up to date.
 *
 * ```ts
 * import { openArchive } from '@rsl/snapshot/archive';
 * import { replay } from '@rsl/snapshot/offline';
 *
 * const log = await openArchive('archive');
 * const through = await log.slotAt(Date.parse('2027-01-05T12:00:00Z'));
 * await replay({ log, stateMachine, through, to: 'backup' });
 * ```
 *
 * @module @rsl/snapshot/archive
 */
export { Archive, openArchive } from './archive.ts';
export type { ArchiveIdentity } from './archive-index.ts';
export type { ArchiveGap, ArchiveStatus, ArchiveStatusOptions } from './archive-status.ts';
export { ArchiveWriter, openArchiveWriter } from './archive-writer.ts';
export { type ArchivedSlot, decodeSlotRun, encodeSlotRun, type SlotRun } from './slot-run.ts';
