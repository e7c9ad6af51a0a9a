/**
 * What every log keeps in memory, whatever it stores records in. Private: inlined as source into
 * @rsl/log-file and @rsl/log-nvm.
 */
export { RetainedRecords } from './retained-records.ts';
export { LostValues } from './lost-values.ts';
export { getUint53, type ByteView, byteViewOf, roundUp, setUint53 } from './byte-view.ts';
export {
  compareOrigins,
  type CopyStatus,
  type FileOrigin,
  statOrigin,
  unknownOrigin,
} from './file-origin.ts';
export { type SlotIndexEntry, SlotIndex, type ValueLocation } from './slot-index.ts';
export { decodeStoreVersions, encodeStoreVersions } from './store-versions-codec.ts';
export { generateStoreId } from './store-id.ts';
