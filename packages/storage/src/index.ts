/**
 * Building blocks for durable storage: the acceptor's state, binary encoding and damage reports.
 * This private package is bundled into the log stores, @rsl/snapshot and @rsl/testing.
 *
 * The separate entry points `byte-view` and `file-id` do not load @rsl/core, so a worker thread can
 * import them cheaply. The entry point `acceptor-state` performs no I/O.
 */
export { AcceptorState, type LogRecordVisitor } from './acceptor-state.ts';
export { DamageList, withDirectoryErrors } from './damage-list.ts';
export { MetadataRecords } from './metadata-records.ts';
export { getUint53, type ByteView, byteViewOf, roundUp, setUint53 } from './byte-view.ts';
export {
  compareFileIds,
  type CopyStatus,
  type FileId,
  statFileId,
  unknownFileId,
  warnMovedOptionIgnored,
} from './file-id.ts';
export { fieldsOf, isNatural, isStoreId, parseJson, parseVoteBounds } from './json-fields.ts';
export { isOutOfSpace } from './out-of-space.ts';
export { RecordCodec, valueBytesOf } from './record-codec.ts';
export { type SlotIndexEntry, SlotIndex, type ValueLocation } from './slot-index.ts';
export { generateStoreId } from './store-id.ts';
export { ancestorsOf } from './ancestors.ts';
