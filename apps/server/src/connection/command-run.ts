/** A run is one or more consecutive commands of a connection that are executed as a unit. */
import type { ReadLevel } from '@rsl/core';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import type { BundleWriter, WatchedKey } from '../bundle/bundle-writer.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { DeferredReply } from '../server-commands/command-types.ts';
import { type IndexKey, indexKeyOf } from '../state/collections/index-key.ts';
import { WriteProgress } from './write-progress.ts';

const watchedKeyOverheadBytes = 16;

/** The keys that a connection watches, each with the version that it had when first watched. */
export class WatchedKeys {
  readonly #byIndexKey = new Map<IndexKey, WatchedKey>();
  /** The size of all watched keys, including those whose WATCH has not executed yet. */
  bytes = 0;
  /** True if a WATCH failed, in which case it is unknown whether its keys have changed. */
  hasFailed = false;

  /**
   * A conservative estimate of heap use. Each key has about 144 bytes of overhead on the heap, nine
   * times the 16 that are included in `bytes`.
   */
  get memoryBytes(): number {
    return 9 * this.bytes;
  }

  get isEmpty(): boolean {
    return this.bytes === 0;
  }

  get versions(): readonly WatchedKey[] {
    return [...this.#byIndexKey.values()];
  }

  /** Does nothing if the key is already watched. */
  add(key: string, version: number): void {
    const indexKey = indexKeyOf(key);
    if (!this.#byIndexKey.has(indexKey)) this.#byIndexKey.set(indexKey, [key, version]);
  }

  /** The value that `bytes` would have with `keys` added. */
  bytesWith(keys: readonly string[]): number {
    return keys.reduce((sum, key) => sum + key.length + watchedKeyOverheadBytes, this.bytes);
  }
}

/**
 * Runs execute strictly in order, so a read sees all earlier writes of its connection and no later
 * ones, even across a leader change. Consecutive writes form one run and are proposed together.
 * Consecutive reads form one run and share a read barrier at the consistency level `level`.
 *
 * `bundle` holds the encoded commands, and `bytes` is the memory that the run's contents use.
 */
export type CommandRun =
  | {
      readonly kind: 'write';
      readonly receivedAtMs: number;
      readonly bundle: BundleWriter;
      readonly progress: WriteProgress;
      /** Set if the bundle is the transaction of an `exec` run that has it. */
      complete?: CompleteExec | undefined;
    }
  | {
      readonly kind: 'read';
      readonly receivedAtMs: number;
      readonly bundle: BundleWriter;
      readonly level: ReadLevel;
      /** The offset in `bundle` of the next command to execute. */
      offset: number;
      /** The number of commands before `offset`. */
      answered: number;
      /** Whether reads such as TTL may use the time of the last executed slot. */
      hasCurrentTime: boolean;
      /** As for writes. */
      complete?: CompleteExec | undefined;
    }
  /** A reply that is already encoded, and only waits for the earlier replies to be sent. */
  | { readonly kind: 'reply'; readonly latin1: string }
  | {
      readonly kind: 'async';
      readonly respVersion: RespVersion;
      readonly handler: () => Promise<DeferredReply>;
      readonly bytes: number;
    }
  | {
      readonly kind: 'blocking';
      readonly receivedAtMs: number;
      readonly command: BlockingCall;
    }
  /** RSL.SLOT, which returns the last executed slot. */
  | { readonly kind: 'slot'; readonly receivedAtMs: number; readonly respVersion: RespVersion }
  | {
      readonly kind: 'watch';
      readonly receivedAtMs: number;
      readonly keys: readonly string[];
      readonly watches: WatchedKeys;
      readonly respVersion: RespVersion;
      readonly bytes: number;
    }
  /** An EXEC with watched keys or `complete`. `transaction` holds the commands since MULTI. */
  | {
      readonly kind: 'exec';
      readonly receivedAtMs: number;
      readonly transaction: BundleWriter;
      readonly complete: CompleteExec | undefined;
      readonly watches: WatchedKeys;
      readonly respVersion: RespVersion;
      readonly bytes: number;
    };

/** Turns the state machine's reply to EXEC into the client's. Must not reject. */
export type CompleteExec = (result: Uint8Array) => Promise<Uint8Array>;

export type ReadRun = CommandRun & { kind: 'read' };

export type WriteRun = CommandRun & { kind: 'write' };

export function createWriteRun(bundle: BundleWriter, receivedAtMs: number): WriteRun {
  return { kind: 'write', receivedAtMs, bundle, progress: new WriteProgress(bundle) };
}

export function createReadRun(
  bundle: BundleWriter,
  level: ReadLevel,
  receivedAtMs: number,
): ReadRun {
  const hasCurrentTime = level !== 'linearizable';
  // The first command is at offset 1, after the byte that holds the RESP version.
  return { kind: 'read', receivedAtMs, bundle, level, offset: 1, answered: 0, hasCurrentTime };
}

export function replyCountOf(run: CommandRun): number {
  return run.kind === 'write' || run.kind === 'read' ? run.bundle.count : 1;
}

export function answeredCountOf(run: CommandRun): number {
  if (run.kind === 'write') return run.progress.answered;
  return run.kind === 'read' ? run.answered : 0;
}

/** The estimated memory of a run, excluding its payload. */
const runOverheadBytes = 256;

export const memoryBytesOf = (run: CommandRun): number => runOverheadBytes + payloadBytesOf(run);

function payloadBytesOf(run: CommandRun): number {
  switch (run.kind) {
    case 'write':
    case 'read':
      return run.bundle.capacity;
    case 'reply':
      return run.latin1.length;
    case 'blocking':
      return run.command.memoryBytes;
    case 'slot':
      return 0;
    case 'async':
    case 'watch':
    case 'exec':
      return run.bytes;
  }
}
