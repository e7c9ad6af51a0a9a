/** A run is one or more consecutive commands of a connection that are executed as a unit. */
import type { ReadLevel } from '@rsl/core';
import type { BundleWriter } from '../bundle/bundle-writer.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { DeferredReply } from '../server-commands/command-types.ts';

/** The keys that one connection watches, each with its version at the first WATCH. */
export class WatchedKeys {
  readonly versions = new Map<string, number>();
  /** The size of all watched keys, including those whose WATCH has not executed yet. */
  bytes = 0;
  /** True if a WATCH failed, in which case it is unknown whether its keys have changed. */
  hasFailed = false;

  get isEmpty(): boolean {
    return this.bytes === 0;
  }
}

/**
 * Consecutive writes form one run and are proposed together. Consecutive reads form one run and
 * share one consistency check. `bundle` holds their encoded commands. Runs execute strictly in
 * order, so a read sees all earlier writes of its connection and no later ones, even across a
 * leader change.
 */
export type CommandRun =
  | { readonly kind: 'write'; readonly receivedAtMs: number; readonly bundle: BundleWriter }
  | {
      readonly kind: 'read';
      readonly receivedAtMs: number;
      readonly bundle: BundleWriter;
      readonly level: ReadLevel;
      /** The offset in `bundle` of the next command to execute. */
      offset: number;
    }
  | { readonly kind: 'reply'; readonly bytes: Uint8Array }
  | {
      readonly kind: 'async';
      readonly version: RespVersion;
      readonly handler: () => Promise<DeferredReply>;
    }
  /** RSL.SLOT, which returns the last executed slot. */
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

export function replyCountOf(run: CommandRun): number {
  return run.kind === 'write' || run.kind === 'read' ? run.bundle.count : 1;
}

/** Estimates the memory that a run holds. */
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
