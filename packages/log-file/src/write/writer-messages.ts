/** The protocol between the file log and its writer thread. */
import type { MessagePort } from 'node:worker_threads';
import type { Durability, FileTask } from '../format/file-system.ts';

/**
 * Indexes into the control array that both threads share:
 * - `wake` counts requests of any kind. The writer thread sleeps until it changes.
 * - `writes` counts write requests.
 * - `steps` counts the writes and the steps of tasks that the writer thread has completed.
 * - The other entries describe the current write. Its data is in shared buffer `buffer` (0 or 1).
 */
export const controlIndex = {
  wake: 0,
  writes: 1,
  buffer: 2,
  length: 3,
  fd: 4,
  position: 5,
  steps: 6,
} as const;
export const controlBytes = 7 * Int32Array.BYTES_PER_ELEMENT;

/** Identifies the file being written, for a writer thread that must open the file itself. */
export interface WriteTarget {
  readonly file: string;
  readonly inode: number;
}

/** Infrequent requests, sent over the message port. Writes use the control array instead. */
export type WriterRequest =
  | { readonly kind: 'set-buffer'; readonly buffer: 0 | 1; readonly memory: SharedArrayBuffer }
  | { readonly kind: 'set-target'; readonly target: WriteTarget }
  | { readonly kind: 'task'; readonly task: FileTask }
  | { readonly kind: 'end' };

export interface WriterFailure {
  readonly message: string;
  readonly code: string | undefined;
  readonly errno: number | undefined;
  readonly syscall: string | undefined;
}

/** Reports that the current write, or the oldest queued `FileTask`, has finished. */
export interface WriterResponse {
  readonly kind: 'write' | 'task';
  readonly failure: WriterFailure | undefined;
}

/** The response to a successful write. A number is much cheaper to send than an object. */
export const successfulWriteResponse = 0;

export interface WriterThreadData {
  readonly control: SharedArrayBuffer;
  readonly port: MessagePort;
  readonly durability: Durability;
}
