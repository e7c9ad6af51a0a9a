/** What the main thread and the writer's thread say to each other. */
import type { MessagePort } from 'node:worker_threads';
import type { Durability, FileTask } from '../format/file-system.ts';

/** Words of the shared control memory. The last four describe the write that is asked for. */
export const controlIndex = {
  wake: 0,
  writes: 1,
  buffer: 2,
  length: 3,
  fd: 4,
  position: 5,
} as const;
export const controlBytes = 6 * Int32Array.BYTES_PER_ELEMENT;

/** Main to writer, beside the control words: rare, and taken in before each look at them. */
export type WriterRequest =
  | { readonly kind: 'set-buffer'; readonly buffer: 0 | 1; readonly memory: SharedArrayBuffer }
  | { readonly kind: 'task'; readonly task: FileTask }
  | { readonly kind: 'end' };

export interface WriterFailure {
  readonly message: string;
  readonly code: string | undefined;
}

/** Writer to main: the write, or the oldest task, is done. */
export interface WriterResponse {
  readonly kind: 'write' | 'task';
  readonly failure: WriterFailure | undefined;
}

export interface WriterThreadData {
  readonly control: SharedArrayBuffer;
  readonly port: MessagePort;
  readonly durability: Durability;
}
