/** A run is one or more consecutive commands of a connection that are executed as a unit. */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { ReadLevel } from '@rsl/core';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import { BundleWriter, type WatchedKey } from '../bundle/bundle-writer.ts';
import { bundleLimits } from '../bundle/inspect-bundle.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { DeferredReply } from '../server-commands/command-types.ts';
import { WriteProgress } from './write-progress.ts';

/** What a watched key takes besides its text: in an encoded transaction, and on the heap. */
const watchedKeyOverheadBytes = { encoded: 16, heap: 240 } as const;

/** The keys that a connection watches, each with the version that it had when first watched. */
export class WatchedKeys {
  readonly #byIndexKey = new Map<IndexKey, WatchedKey>();
  /** The number and the encoded size of the keys, including those whose WATCH has yet to run. */
  count = 0;
  bytes = 0;
  /** True if a WATCH failed, in which case it is unknown whether its keys have changed. */
  hasFailed = false;

  get memoryBytes(): number {
    return this.bytes + watchedKeyOverheadBytes.heap * this.count;
  }

  /** Whether EXEC can ignore this object. */
  get isEmpty(): boolean {
    return this.count === 0 && !this.hasFailed;
  }

  get versions(): readonly WatchedKey[] {
    return [...this.#byIndexKey.values()];
  }

  /** Does nothing if the key is already watched. */
  add(key: string, version: number): void {
    const indexKey = indexKeyOf(key);
    if (!this.#byIndexKey.has(indexKey)) this.#byIndexKey.set(indexKey, [key, version]);
  }

  /** Counts keys for which `add` will be called. */
  expect(keys: readonly string[]): void {
    this.count += keys.length;
    for (const key of keys) this.bytes += key.length + watchedKeyOverheadBytes.encoded;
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
  | { readonly kind: 'slot'; readonly receivedAtMs: number }
  | {
      readonly kind: 'watch';
      readonly receivedAtMs: number;
      readonly keys: readonly string[];
      readonly watches: WatchedKeys;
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

/**
 * Turns the state machine's reply to EXEC into the client's. Must not reject. Calls `hold` with the
 * size of each part that it keeps, and stops if that returns false.
 */
export type CompleteExec = (result: Buffer, hold: (bytes: number) => boolean) => Promise<Buffer>;

export type ReadRun = CommandRun & { kind: 'read' };

export type WriteRun = CommandRun & { kind: 'write' };

/** Room for a bundle's RESP version and the length of its first command. */
const bundlePrefixBytesMax = 8;
/**
 * The maximum number of Lua scripts in a bundle. A script costs far more than its size suggests,
 * and a bundle executes without yielding. Thousands of scripts in one bundle would block the
 * replicas for longer than an election timeout.
 */
const bundleScriptsMax = 128;

/** Returns a bundle with room for a command of `length` bytes. */
export const createBundle = (respVersion: RespVersion, length: number): BundleWriter =>
  new BundleWriter(respVersion, length + bundlePrefixBytesMax);

/** Whether a command of `length` bytes may join `bundle`, given a `fraction` of the limits. */
export function hasRoomFor(
  bundle: BundleWriter,
  length: number,
  { bundleBytesMax, pendingBytesMax }: ClientLimits,
  fraction: number,
): boolean {
  if (bundle.scriptCount >= bundleScriptsMax * fraction) return false;
  if (bundle.commandCount >= bundleLimits.fullAtCommands) return false;
  // Each command of a transaction takes at least two of its `length` bytes.
  if (bundle.commandCount + 1 + length / 2 > bundleLimits.commandsMax) return false;
  return bundle.length + length <= Math.min(bundleBytesMax, (pendingBytesMax * fraction) / 2);
}

/**
 * Returns true if a command that needs the application version `needed` may join `bundle`.
 *
 * Suppose that `groupVersion` is 2. Commands of versions 1 and 2 can share a bundle. A command of
 * version 3 is proposed too, in case the group has just upgraded. But it shares a bundle only with
 * other commands of version 3, because a group at version 2 refuses that whole bundle.
 */
export const isVersionCompatible = (bundle: BundleWriter, needed: number, groupVersion: number) =>
  Math.max(groupVersion, needed) === Math.max(groupVersion, bundle.applicationVersion);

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
    case 'blocking': // Its memory is reserved instead.
    case 'slot':
      return 0;
    case 'async':
    case 'watch':
    case 'exec':
      return run.bytes;
  }
}
