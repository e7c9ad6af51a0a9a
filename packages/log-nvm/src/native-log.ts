/**
 * The TypeScript interface of the native addon. A log is a ring buffer of records from `head` to
 * `tail`, plus a metadata area for the state that is retained after truncation. A position is a
 * byte offset that keeps growing, instead of restarting, when the ring wraps around.
 */
import { loadAddon } from '@rsl/addon';

/** Mirrors `Status` in `native/log.h`. */
export type NativeStatus =
  'ok' | 'full' | 'refused' | 'failed' | 'noLog' | 'newer' | 'truncated' | 'corrupt';

/** Implemented in `native/addon.cc`. Holds the file's lock until it is closed. */
export interface NativeLog {
  /** Formats an empty log that starts at `position`. */
  create(id: bigint, ringBytes: number, metadataBytes: number, position: number): NativeStatus;
  open(): NativeStatus;
  /** Durably raises the format version to the newest, unless the log already has that version. */
  raiseVersion(): NativeStatus;
  /** Returns the log's bounds as of the last commit. After `newer`, only the version is valid. */
  readState(): CommittedState & { readonly formatVersion: number };
  /** Returns the metadata area, or undefined if it is corrupt. */
  readRetainedArea(): Uint8Array | undefined;
  /**
   * Atomically appends `records` and sets `head`, `firstSlot` and, if given, `metadata`. With
   * `done`, the commit runs on the thread pool and the call returns undefined. Do not modify the
   * arrays until `done` is called.
   */
  commit(
    records: Uint8Array,
    recordsBytes: number,
    head: number,
    firstSlot: number,
    metadata: Uint8Array | undefined,
    metadataLength: number,
    done?: (status: NativeStatus) => void,
  ): NativeStatus | undefined;
  /**
   * Copies whole records in [from, to), and returns the byte count. Sets a flag in each copied
   * record whose value is corrupt. If the first record does not fit, returns its size as a negative
   * number. If the first record's header is corrupt, returns 0.
   */
  scan(from: number, to: number, into: Uint8Array): number;
  /** Copies the value of the record at `position`. Returns false if the record is corrupt. */
  read(position: number, tail: number, into: Uint8Array): boolean;
  close(): void;
  /** How many bad pages writes have replaced since the file was opened. */
  readonly clearedPages: number;
  /** The CPU's cache-line flush instruction, or empty if the file is not on persistent memory. */
  readonly flushInstruction: '' | 'clflush' | 'clflushopt' | 'clwb';
  /** Why the file is not mapped as persistent memory. Meaningless if it is. */
  readonly pmemUnavailableReason: string;
}

export interface CommittedState {
  readonly head: number;
  readonly tail: number;
  readonly firstSlot: number;
  readonly ringBytes: number;
}

interface Addon {
  readonly NativeLog: new (path: string, assumePersistent: boolean) => NativeLog;
}

/** @throws RSL_DEVICE_UNAVAILABLE if the addon is missing, or a system error with `errno`. */
export function openNativeLog(path: string, assumePersistent: boolean): NativeLog {
  const { NativeLog: Log } = loadAddon<Addon>('@rsl/log-nvm', import.meta.url);
  return new Log(path, assumePersistent);
}
