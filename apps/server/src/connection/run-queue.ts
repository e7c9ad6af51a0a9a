/**
 * Groups the parsed commands of one connection into *runs*, and counts what they hold until they
 * are answered. Consecutive writes form one run, as do consecutive reads, and any other command is
 * a run by itself. A *bundle* is the buffer that holds a run's encoded writes or reads.
 */
import type { ReadLevel } from '@rsl/core';
import type { WorkShare } from '@rsl/core/internal';
import { type Args, stringOverheadBytes } from '../args.ts';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import { type BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { DeferredReply, ServerContext } from '../server-commands/command-types.ts';
import type { StateCommand } from '../state-commands/command.ts';
import {
  type CommandRun,
  type CompleteExec,
  createBundle,
  createReadRun,
  createWriteRun,
  hasRoomFor,
  isVersionCompatible,
  memoryBytesOf,
  replyCountOf,
  type WatchedKeys,
} from './command-run.ts';

/**
 * The maximum number of queued runs. Each run needs a round trip, and its timeout includes its time
 * in the queue. In a long queue, runs would time out even while the server makes progress.
 */
const queuedRunsMax = 8;

export class RunQueue {
  readonly #server: ServerContext;
  readonly #limits: ClientLimits;
  /** Gives the `fraction` of the limits on pending work that this connection may use. */
  readonly #workShare: WorkShare;
  readonly #onAdded: () => void;
  readonly #runs: CommandRun[] = [];
  /** The number of runs in `#runs`, excluding runs of kind `reply`. */
  #queuedRuns = 0;
  /** These two also count the run that has been taken, until `onAnswered`. */
  #pendingCommands = 0;
  #pendingBytes = 0;
  #isClosed = false;
  /**
   * The unanswered blocking command, such as BLPOP. Parsing pauses until it is answered, so that
   * later commands cannot time out while they wait for it.
   */
  blockingCommand: BlockingCall | undefined;
  /** The memory of an EXEC with `complete`. It may change the connection, so parsing pauses. */
  execBytes = 0;

  constructor(server: ServerContext, onAdded: () => void) {
    this.#server = server;
    this.#limits = server.limits;
    this.#workShare = server.workShare;
    this.#onAdded = onAdded;
  }

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  get isLong(): boolean {
    return this.#queuedRuns >= queuedRunsMax;
  }

  get hasRoom(): boolean {
    const { pendingBytesMax, pendingCommandsMax } = this.#limits;
    const { fraction } = this.#workShare;
    return (
      this.blockingCommand === undefined &&
      this.execBytes === 0 &&
      this.#pendingCommands < pendingCommandsMax * fraction &&
      this.#pendingBytes < pendingBytesMax * fraction
    );
  }

  /** The memory of the blocking command. It is not part of `memoryBytes`. */
  get blockingBytes(): number {
    return this.blockingCommand?.memoryBytes ?? 0;
  }

  /** The approximate memory used by unanswered commands. */
  get memoryBytes(): number {
    // A small bundle is a slice of a pooled Buffer, and keeps that whole Buffer alive.
    return this.#pendingBytes + this.execBytes + this.#queuedRuns * Buffer.poolSize;
  }

  get largeExecBytes(): number {
    return this.execBytes > this.#limits.outputPauseBytes ? this.execBytes : 0;
  }

  /** Queues a command of the state machine. `level` applies if the command is a read. */
  addCommand(command: StateCommand, args: Args, level: ReadLevel, respVersion: RespVersion): void {
    const length = commandLength(args);
    // A read such as TTL needs a new slot for its time. Let it join writes that need one anyway.
    const joinsWrites =
      command.kind === 'timed-read' &&
      level === 'linearizable' &&
      this.#runs.at(-1)?.kind === 'write';
    const bundle =
      command.kind === 'write' || joinsWrites
        ? this.#writeBundleFor(respVersion, length, command.version)
        : this.#readBundleFor(level, respVersion, length);
    const capacityBefore = bundle.capacity;
    bundle.add(command.id, args);
    this.#countCommand(bundle.capacity - capacityBefore);
  }

  addBlocking(command: BlockingCall): void {
    this.blockingCommand = command;
    this.#addRun({ kind: 'blocking', receivedAtMs: performance.now(), command });
  }

  /** Queues an encoded reply after the pending commands. */
  addReply(bytes: Buffer): void {
    // Copy the reply into a string. `bytes` is a slice that would keep a much larger buffer alive.
    this.#addRun({ kind: 'reply', latin1: bytes.toString('latin1') });
  }

  /** `handler` runs after all earlier commands, and later commands wait for it. */
  addAsync(handler: () => Promise<DeferredReply>, respVersion: RespVersion, bytes: number): void {
    this.#addRun({ kind: 'async', respVersion, handler, bytes });
  }

  /** Queues RSL.SLOT, which waits for all earlier commands and returns the last executed slot. */
  addSlotQuery(): void {
    this.#addRun({ kind: 'slot', receivedAtMs: performance.now() });
  }

  addWatch(keys: readonly string[], watches: WatchedKeys): void {
    const bytes = keys.reduce((sum, key) => sum + stringOverheadBytes + key.length, 0);
    this.#addRun({ kind: 'watch', receivedAtMs: performance.now(), keys, watches, bytes });
  }

  /** `level` applies if the transaction has only reads and watches no key. */
  addExec(
    transaction: BundleWriter,
    watches: WatchedKeys,
    level: ReadLevel,
    respVersion: RespVersion,
    complete?: CompleteExec,
    completeBytes = 0,
  ): void {
    this.execBytes = completeBytes;
    if (watches.isEmpty && complete === undefined) {
      const { applicationVersion, hasWrites, length } = transaction;
      const bundle = hasWrites
        ? this.#writeBundleFor(respVersion, length, applicationVersion)
        : this.#readBundleFor(level, respVersion, length);
      const capacityBefore = bundle.capacity;
      bundle.addExec(watches.versions, transaction);
      return this.#countCommand(bundle.capacity - capacityBefore);
    }
    // Count the transaction twice, because the pipeline copies it into a new bundle.
    const bytes = watches.memoryBytes + 2 * transaction.capacity;
    const receivedAtMs = performance.now();
    const run = { receivedAtMs, transaction, complete, watches, respVersion, bytes };
    this.#addRun({ kind: 'exec', ...run });
  }

  /** Removes the next run, which stays counted until `onAnswered`. */
  take(): CommandRun | undefined {
    const run = this.#runs.shift();
    if (run !== undefined && run.kind !== 'reply') this.#queuedRuns--;
    return run;
  }

  /** Returns a run of writes that has been answered only in part to the front of the queue. */
  putBack(run: CommandRun & { kind: 'write' }): void {
    this.#runs.unshift(run);
    this.#queuedRuns++;
  }

  /** Counts `next` in place of `taken`. Both must have one reply. */
  onReplaced(taken: CommandRun, next: CommandRun): void {
    this.#pendingBytes += memoryBytesOf(next) - memoryBytesOf(taken);
  }

  onAnswered(run: CommandRun): void {
    if (run.kind === 'blocking') this.blockingCommand = undefined;
    if ('complete' in run && run.complete !== undefined) this.execBytes = 0;
    this.#pendingCommands -= replyCountOf(run);
    this.#pendingBytes -= memoryBytesOf(run);
  }

  /** Drops all runs, including those that are added later. */
  close(): void {
    this.#isClosed = true;
    this.#runs.length = 0;
    this.#queuedRuns = this.#pendingBytes = this.#pendingCommands = this.execBytes = 0;
  }

  /** Returns the last queued run's bundle if the write fits in it, or else queues a new run. */
  #writeBundleFor(
    respVersion: RespVersion,
    length: number,
    applicationVersion: number,
  ): BundleWriter {
    const last = this.#runs.at(-1);
    const { groupVersion } = this.#server.machine.keyspace;
    const canJoin =
      last?.kind === 'write' && isVersionCompatible(last.bundle, applicationVersion, groupVersion);
    if (canJoin && this.#fits(last.bundle, respVersion, length)) return last.bundle;
    const bundle = createBundle(respVersion, length);
    this.#addRun(createWriteRun(bundle, performance.now()));
    return bundle;
  }

  #readBundleFor(level: ReadLevel, respVersion: RespVersion, length: number): BundleWriter {
    const last = this.#runs.at(-1);
    const isSameLevel = last?.kind === 'read' && last.level === level;
    if (isSameLevel && this.#fits(last.bundle, respVersion, length)) return last.bundle;
    const bundle = createBundle(respVersion, length);
    this.#addRun(createReadRun(bundle, level, performance.now()));
    return bundle;
  }

  #countCommand(addedBytes: number): void {
    this.#pendingBytes += addedBytes;
    this.#pendingCommands++;
  }

  #fits(bundle: BundleWriter, respVersion: RespVersion, length: number): boolean {
    if (bundle.version !== respVersion) return false;
    return hasRoomFor(bundle, length, this.#limits, this.#workShare.fraction);
  }

  #addRun(run: CommandRun): void {
    if (this.#isClosed) return;
    if (run.kind !== 'reply') this.#queuedRuns++;
    this.#runs.push(run);
    this.#pendingBytes += memoryBytesOf(run);
    this.#pendingCommands += replyCountOf(run);
    this.#onAdded();
  }
}
