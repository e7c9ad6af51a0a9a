/** What group sync is made of. */
import type { Clock } from '@rsl/core';
import type { Random } from '@rsl/core/protocol';
import type { FileSystem } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { Writer } from './writer.ts';

export interface GroupSyncOptions {
  readonly directory: string;
  readonly segmentBytes: number;
  readonly writeBytesMax: number;
  readonly waitingBytesMax: number;
  readonly syncMarkerDelayMs: number;
  /** False: gather what one turn appends before it is written. */
  readonly writeImmediately: boolean;
  /** Past the page cache. */
  readonly isDirect: boolean;
}

export interface GroupSyncContext {
  readonly state: SegmentCatalog;
  readonly files: FileSystem;
  readonly writer: Writer;
  readonly pool: SegmentPool;
  readonly clock: Clock;
  readonly random: Random;
  /** After each write, and when another file is written to. */
  onProgress(this: void, isOtherFile: boolean): void;
}
