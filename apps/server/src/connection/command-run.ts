import type { ReadLevel } from '@rsl/core';
import type { BundleWriter } from '../bundle/bundle-writer.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { DeferredReply } from '../server-commands/command-types.ts';
import type { WatchedKeys } from './watched-keys.ts';

/**
 * What a connection does in one go. Commands of a kind that come in a row are one run: its writes
 * are one proposal, its reads wait for one barrier. Runs go one after the other, so that a read
 * sees the writes before it and none after it, whatever happens to the leader meanwhile.
 */
export type CommandRun =
  | { readonly kind: 'write'; readonly receivedAtMs: number; readonly bundle: BundleWriter }
  | {
      readonly kind: 'read';
      readonly receivedAtMs: number;
      readonly bundle: BundleWriter;
      readonly level: ReadLevel;
      /** How far it has been executed. */
      offset: number;
    }
  | { readonly kind: 'reply'; readonly bytes: Uint8Array }
  /** Its answer comes when it comes. */
  | {
      readonly kind: 'async';
      readonly version: RespVersion;
      readonly handler: () => Promise<DeferredReply>;
    }
  | { readonly kind: 'slot'; readonly receivedAtMs: number; readonly version: RespVersion }
  | {
      readonly kind: 'watch';
      readonly receivedAtMs: number;
      readonly keys: readonly string[];
      readonly watches: WatchedKeys;
      readonly version: RespVersion;
      readonly bytes: number;
    }
  | {
      readonly kind: 'exec';
      readonly receivedAtMs: number;
      readonly queued: BundleWriter;
      readonly watches: WatchedKeys;
      readonly version: RespVersion;
      readonly bytes: number;
    };

/** The replies that a run owes. */
export function replyCountOf(run: CommandRun): number {
  return run.kind === 'write' || run.kind === 'read' ? run.bundle.count : 1;
}

/** About the memory that a run takes up. */
export function memoryBytesOf(run: CommandRun): number {
  switch (run.kind) {
    case 'write':
    case 'read':
      return run.bundle.capacity;
    case 'reply':
      return run.bytes.length;
    case 'async':
    case 'slot':
      return 0;
    case 'watch':
    case 'exec':
      return run.bytes;
  }
}
