/**
 * Building blocks for durable storage: in-memory log state, binary encoding and damage reports.
 * This private package is bundled into @rsl/log-file, @rsl/log-nvm and @rsl/snapshot.
 *
 * The separate entry points `byte-view`, `direct-io` and `file-id` do not load @rsl/core, so a
 * worker thread can import them cheaply.
 */
export { DamageList } from './damage-list.ts';
export { decodeDivergence } from './divergence-codec.ts';
export { type LogRecordVisitor, trackBallots, valueBytesOf } from './log-records.ts';
export { LostValues } from './lost-values.ts';
export { MetadataRecords } from './metadata-records.ts';
export { decodeMigration } from './migration-codec.ts';
export { getUint53, type ByteView, byteViewOf, roundUp, setUint53 } from './byte-view.ts';
export {
  compareFileIds,
  type CopyStatus,
  type FileId,
  statFileId,
  unknownFileId,
  warnMovedOptionIgnored,
} from './file-id.ts';
export { decodeSkippedSlots } from './skipped-slots-codec.ts';
export { type SlotIndexEntry, SlotIndex, type ValueLocation } from './slot-index.ts';
export { decodeStoreVersions, encodeStoreVersions } from './store-versions-codec.ts';
export { generateStoreId } from './store-id.ts';
export { VoteTracker } from './vote-tracker.ts';
