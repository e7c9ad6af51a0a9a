import type { ResultListener, ReadLevel, Replica, RslError } from '@rsl/core';
import type { Args } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import { Cursor } from '../bundle/cursor.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { DeferredReply } from '../server-commands/command-types.ts';
import { formatErrorReply } from './error-reply.ts';
import type { OutputBuffer } from './output-buffer.ts';
import { memoryBytesOf, replyCountOf, type CommandRun } from './command-run.ts';
import type { WatchedKeys } from './watched-keys.ts';

export interface PipelineCallbacks {
  /** A run has ended; there may be room for more. */
  onRunFinished(): void;
  /** A reply was larger than may be kept: the connection is to be closed. */
  onReplyOverflow(): void;
}

/** A run's memory to begin with, at most: it grows with what comes. */
const capacityAtFirst = 1_024;
/** Execution is synchronous, so one is enough for all connections. */
const cursor = new Cursor();

/** The commands of one connection, from when they are understood until they are answered. */
export class Pipeline implements ResultListener {
  readonly #replica: Replica;
  readonly #machine: KeyValueMachine;
  readonly #limits: ClientLimits;
  readonly #output: OutputBuffer;
  readonly #events: PipelineCallbacks;
  readonly #runs: CommandRun[] = [];
  #current: CommandRun | undefined;
  #isAdvancing = false;
  #isClosed = false;
  /** A read run that waits until the client takes its replies. */
  #paused: (CommandRun & { kind: 'read' }) | undefined;
  #commands = 0;
  #pendingBytes = 0;

  constructor(
    replica: Replica,
    machine: KeyValueMachine,
    limits: ClientLimits,
    output: OutputBuffer,
    events: PipelineCallbacks,
  ) {
    this.#replica = replica;
    this.#machine = machine;
    this.#limits = limits;
    this.#output = output;
    this.#events = events;
  }

  get isIdle(): boolean {
    return this.#current === undefined && this.#runs.length === 0;
  }

  /** About the memory that everything unanswered takes up. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get hasCapacity(): boolean {
    const { pendingBytesMax, pendingCommandsMax } = this.#limits;
    return this.#commands < pendingCommandsMax && this.#pendingBytes < pendingBytesMax;
  }

  enqueueWrite(id: number, args: Args, version: RespVersion): void {
    this.#put(this.#writes(version, commandLength(args)), id, args);
  }

  enqueueRead(id: number, args: Args, level: ReadLevel, version: RespVersion): void {
    this.#put(this.#reads(level, version, commandLength(args)), id, args);
  }

  /** A reply that is known already; its turn comes after what is pending. */
  enqueueReply(bytes: Uint8Array): void {
    this.#add({ kind: 'reply', bytes });
    this.#commands++;
  }

  /** Begins in its turn; what comes after it waits. */
  enqueueAsync(handler: () => Promise<DeferredReply>, version: RespVersion): void {
    this.#add({ kind: 'async', version, handler });
    this.#commands++;
  }

  /** The slot that this replica has executed once everything before it is answered. */
  enqueueSlotQuery(version: RespVersion): void {
    this.#add({ kind: 'slot', receivedAtMs: performance.now(), version });
    this.#commands++;
  }

  enqueueWatch(keys: readonly string[], watches: WatchedKeys, version: RespVersion): void {
    const { bytes } = watches;
    this.#add({ kind: 'watch', receivedAtMs: performance.now(), keys, watches, version, bytes });
    this.#commands++;
  }

  enqueueExec(queued: BundleWriter, watches: WatchedKeys, version: RespVersion): void {
    this.#commands++;
    if (watches.isEmpty) {
      const bundle = this.#writes(version, queued.length);
      const before = bundle.capacity;
      bundle.addExec(watches.versions, queued);
      this.#pendingBytes += bundle.capacity - before;
      return;
    }
    const bytes = watches.bytes + queued.capacity;
    this.#add({ kind: 'exec', receivedAtMs: performance.now(), queued, watches, version, bytes });
  }

  /** Starts the next run if none is under way. To be called when a turn's commands are in. */
  advance(): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    while (this.#current === undefined && !this.#isClosed) {
      if (this.#output.isFull) break;
      const next = this.#runs.shift();
      if (next === undefined) break;
      this.#current = next;
      this.#start(next);
    }
    this.#isAdvancing = false;
  }

  /** The client has taken its replies. */
  onOutputDrained(): void {
    const run = this.#paused;
    this.#paused = undefined;
    if (run !== undefined) this.#read(run);
    this.advance();
  }

  close(): void {
    this.#isClosed = true;
    this.#runs.length = 0;
    this.#paused = undefined;
    this.#pendingBytes = 0;
    this.#commands = 0;
  }

  /** The replies of the write run under way, as the state machine rendered them. */
  result(_: number, bytes: Uint8Array): void {
    if (this.#isClosed) return;
    const isTooLong = bytes.length > this.#limits.outputBytesMax;
    if (bytes.length === 0 || isTooLong) return this.#events.onReplyOverflow();
    this.#output.append(bytes);
    this.#finish();
  }

  error(_: number, error: RslError): void {
    if (!this.#isClosed) this.#fail(error);
  }

  /** The bundle that the next write of that length goes to. */
  #writes(version: RespVersion, length: number): BundleWriter {
    const last = this.#runs.at(-1);
    if (last?.kind === 'write' && this.#joins(last.bundle, version, length)) return last.bundle;
    const bundle = this.#newBundle(version, length);
    this.#add({ kind: 'write', receivedAtMs: performance.now(), bundle });
    return bundle;
  }

  #reads(level: ReadLevel, version: RespVersion, length: number): BundleWriter {
    const last = this.#runs.at(-1);
    const isSame = last?.kind === 'read' && last.level === level;
    if (isSame && this.#joins(last.bundle, version, length)) return last.bundle;
    const bundle = this.#newBundle(version, length);
    this.#add({ kind: 'read', receivedAtMs: performance.now(), bundle, level, offset: 1 });
    return bundle;
  }

  #put(bundle: BundleWriter, id: number, args: Args): void {
    const before = bundle.capacity;
    bundle.add(id, args);
    this.#pendingBytes += bundle.capacity - before;
    this.#commands++;
  }

  #joins(bundle: BundleWriter, version: RespVersion, length: number): boolean {
    return bundle.version === version && bundle.length + length <= this.#limits.bundleBytesMax;
  }

  #newBundle(version: RespVersion, length: number): BundleWriter {
    return new BundleWriter(version, Math.max(capacityAtFirst, length + 8));
  }

  #add(run: CommandRun): void {
    this.#runs.push(run);
    this.#pendingBytes += memoryBytesOf(run);
  }

  #start(run: CommandRun): void {
    switch (run.kind) {
      case 'write':
        return this.#propose(run.bundle, run.receivedAtMs);
      case 'read':
        return this.#afterBarrier(run.level, run.receivedAtMs, () => this.#read(run));
      case 'reply':
        this.#output.append(run.bytes);
        return this.#finish();
      case 'async':
        return this.#wait(run);
      case 'slot':
        return this.#afterBarrier('local', run.receivedAtMs, (slot) =>
          this.#slot(run.version, slot),
        );
      case 'watch':
        return this.#afterBarrier('linearizable', run.receivedAtMs, () => this.#watch(run));
      case 'exec':
        return this.#exec(run);
    }
  }

  #propose(bundle: BundleWriter, sinceMs: number): void {
    try {
      const timeoutMs = this.#timeoutMs(sinceMs);
      this.#replica.proposeMany([bundle.bytes], this, { timeoutMs });
    } catch (error) {
      this.#fail(error);
    }
  }

  #afterBarrier(level: ReadLevel, sinceMs: number, then: (slot: number) => void): void {
    this.#replica.barrier(level, { timeoutMs: this.#timeoutMs(sinceMs) }).then(
      (slot) => {
        if (!this.#isClosed) then(slot);
      },
      (error: unknown) => {
        if (!this.#isClosed) this.#fail(error);
      },
    );
  }

  #read(run: CommandRun & { kind: 'read' }): void {
    const { reply } = this.#output;
    const { bytes } = run.bundle;
    reply.version = run.bundle.version;
    cursor.reset(bytes, run.offset, bytes.length);
    while (cursor.offset < cursor.end && !this.#output.isFull) {
      this.#machine.read(cursor, reply);
      if (reply.overflowed) return this.#events.onReplyOverflow();
      this.#output.scheduleFlush();
    }
    run.offset = cursor.offset;
    if (cursor.offset === cursor.end) this.#finish();
    else this.#paused = run;
  }

  #wait({ handler, version }: CommandRun & { kind: 'async' }): void {
    handler().then(
      (write) => {
        if (this.#isClosed) return;
        this.#output.reply.version = version;
        write(this.#output.reply);
        if (this.#output.reply.overflowed) return this.#events.onReplyOverflow();
        this.#output.scheduleFlush();
        this.#finish();
      },
      (error: unknown) => {
        if (!this.#isClosed) this.#fail(error);
      },
    );
  }

  #slot(version: RespVersion, slot: number): void {
    this.#output.reply.version = version;
    this.#output.reply.integer(slot);
    this.#output.scheduleFlush();
    this.#finish();
  }

  #watch({ keys, watches, version }: CommandRun & { kind: 'watch' }): void {
    for (const key of keys) {
      if (watches.versions.has(key)) continue;
      watches.versions.set(key, this.#machine.keyspace.versionOf(key));
    }
    this.#output.reply.version = version;
    this.#output.reply.simple('OK');
    this.#output.scheduleFlush();
    this.#finish();
  }

  #exec({ queued, watches, version, receivedAtMs }: CommandRun & { kind: 'exec' }): void {
    if (watches.hasFailed) {
      this.#output.reply.error('EXECABORT Transaction discarded because a WATCH before it failed');
      this.#output.scheduleFlush();
      return this.#finish();
    }
    const bundle = this.#newBundle(version, queued.length + watches.bytes);
    bundle.addExec(watches.versions, queued);
    this.#propose(bundle, receivedAtMs);
  }

  /** What is left of the deadline that began when the run's first command came in. */
  #timeoutMs(sinceMs: number): number {
    return Math.max(1, Math.ceil(this.#limits.timeoutMs - (performance.now() - sinceMs)));
  }

  /** Each command of the run under way is answered with the error. */
  #fail(error: unknown): void {
    const run = this.#current;
    if (run === undefined) return;
    if (run.kind === 'watch') run.watches.hasFailed = true;
    const text = formatErrorReply(error);
    for (let i = replyCountOf(run); i > 0; i--) this.#output.reply.error(text);
    this.#output.scheduleFlush();
    this.#finish();
  }

  #finish(): void {
    const run = this.#current;
    if (run === undefined) return;
    this.#current = undefined;
    this.#commands -= replyCountOf(run);
    this.#pendingBytes -= memoryBytesOf(run);
    this.advance();
    this.#events.onRunFinished();
  }
}
