import { loadAddon } from '@rsl/addon';

/** Why something was not done; `ok` if it was. */
export type NativeStatus = 'ok' | 'full' | 'refused' | 'failed' | 'noLog' | 'truncated' | 'corrupt';

/** The log in C++ (`native/addon.cc`). It keeps the file's lock until it is closed. */
export interface NativeLog {
  /** Positions go on from `position`. */
  create(id: bigint, ringBytes: number, keptBytes: number, position: number): NativeStatus;
  open(): NativeStatus;
  /** Writes head, tail, firstSlot, bytes of the ring and bytes for what is kept. */
  now(into: Float64Array): void;
  /** Undefined if it is damaged. */
  kept(): Uint8Array | undefined;
  /** With `done` on another thread, without it at once. Nobody writes into the arrays meanwhile. */
  commit(
    records: Uint8Array,
    recordsBytes: number,
    head: number,
    firstSlot: number,
    kept: Uint8Array | undefined,
    keptLength: number,
    done?: (outcome: NativeStatus) => void,
  ): NativeStatus | undefined;
  /**
   * Copies whole records from `from` on, flagged if their value is lost; returns their bytes. If
   * not one fits, the bytes it needs, negative; 0 if what is there is no record.
   */
  scan(from: number, to: number, into: Uint8Array): number;
  /** The value of the record at `position`; false if it is lost. */
  read(position: number, tail: number, into: Uint8Array): boolean;
  close(): void;
  /** How lines of the cache are written back; empty if this is no persistent memory. */
  readonly flushing: '' | 'clflush' | 'clflushopt' | 'clwb';
  /** Why the file system does not offer persistent memory, in its words; empty if it does. */
  readonly refusal: string;
}

interface Addon {
  readonly NativeLog: new (path: string, assumePersistent: boolean) => NativeLog;
}

/** @throws DeviceUnavailableError without the addon; the system's error, with `errno`. */
export function openNativeLog(path: string, assumePersistent: boolean): NativeLog {
  const { NativeLog: Log } = loadAddon<Addon>('@rsl/log-nvm', import.meta.url);
  return new Log(path, assumePersistent);
}
