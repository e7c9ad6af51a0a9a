/**
 * Gathers what is appended in one turn into one commit. On persistent memory that is done before
 * the next turn; elsewhere another thread waits for the disk, and the next commit gathers what
 * comes meanwhile.
 */
import type { Clock, RslError } from '@rsl/core';
import { type ByteView, byteViewOf, roundUp } from '@rsl/storage';
import {
  retainedAreaFullError,
  logFullError,
  commitFailedError,
  appendLimitError,
} from './errors.ts';
import type { NvmIdentity } from './identity.ts';
import { encodeRetainedArea, retainedBytesMax } from './retained-area.ts';
import { layout } from './layout.ts';
import type { NativeLog, NativeStatus } from './native-log.ts';
import { type PackedRecords, recordBytesOf, writePacked, writeValue } from './record.ts';
import { type RingHead, type RingState, withoutPromise } from './ring-state.ts';
import { forEachRecord } from './scan.ts';

export type AppendCallback = (error?: RslError) => void;

interface Waiting {
  readonly packed: PackedRecords;
  readonly done: AppendCallback;
  /** Begins another life once all in front is durable (S2). */
  readonly renewal?: () => NvmIdentity;
}

/** More is several commits, unless it is one append. */
const commitBytesMax = 8 * 1024 * 1024;
/** Appended and not yet durable: beyond it the log stops. */
const waitingBytesMax = 256 * 1024 * 1024;
const noBytes = new Uint8Array(0);
const nothing: PackedRecords = { records: [], values: [], bytes: 0 };

export class Committer {
  readonly #path: string;
  readonly #native: NativeLog;
  readonly #state: RingState;
  readonly #clock: Clock;
  readonly #isPersistent: boolean;
  #staging: ByteView = byteViewOf(noBytes);
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #scheduled = false;
  #committing = false;
  /** As the medium has it. */
  #firstSlot: number;
  #failure: RslError | undefined;
  #idle: (() => void)[] = [];

  constructor(path: string, native: NativeLog, state: RingState, clock: Clock) {
    this.#path = path;
    this.#native = native;
    this.#state = state;
    this.#clock = clock;
    this.#isPersistent = native.flushing !== '';
    this.#firstSlot = state.firstSlot;
  }

  /** Appended, and not yet durable. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  append(packed: PackedRecords, done: AppendCallback): void {
    this.#waitingBytes += packed.bytes;
    if (this.#waitingBytes > waitingBytesMax)
      this.#failure ??= appendLimitError(this.#path, waitingBytesMax);
    this.#waiting.push({ packed, done });
    this.#schedule();
  }

  renew(renewal: () => NvmIdentity, done: AppendCallback): void {
    this.#waiting.push({ packed: nothing, done, renewal });
    this.#schedule();
  }

  /** The first slot is durable soon, and no later than what is appended from now on. */
  onTruncate(): void {
    this.#schedule();
  }

  /** Resolves when nothing is left to do. */
  async drain(): Promise<void> {
    while (this.#scheduled || this.#committing) {
      await new Promise<void>((resolve) => this.#idle.push(resolve));
    }
  }

  /** In the next turn: what comes until then goes along, and the event loop goes on turning. */
  #schedule(): void {
    if (this.#scheduled || this.#committing) return;
    this.#scheduled = true;
    this.#clock.defer(() => {
      this.#scheduled = false;
      this.#run();
      this.#rest();
    });
  }

  #rest(): void {
    if (this.#scheduled || this.#committing) return;
    for (const resolve of this.#idle.splice(0)) resolve();
  }

  #run(): void {
    if (this.#failure !== undefined) return this.#finish(this.#waiting.length, this.#failure);
    const [first] = this.#waiting;
    if (first?.renewal !== undefined) return this.#renew(first.renewal);
    const count = this.#countFitting();
    const beginning = this.#state.findCompactedHead();
    if (count === 0 && first !== undefined) {
      // What can be given back is free for the commit after this one.
      if (beginning.from > this.#state.head && this.#commit(0, beginning)) return;
      return this.#finish(this.#waiting.length, logFullError(this.#path, first.packed.bytes));
    }
    const bytes = this.#stage(count);
    const isHalfFull = this.#state.tail + bytes - this.#state.head > this.#state.ringBytes / 2;
    const moves = isHalfFull && beginning.from > this.#state.head;
    if (bytes === 0 && !moves && this.#firstSlot === this.#state.firstSlot) this.#finish(count);
    // Room can still be given back later.
    else if (!moves || !this.#commit(count, beginning, bytes))
      this.#commit(count, undefined, bytes);
  }

  /** How many of those that wait go into the next commit. */
  #countFitting(): number {
    const { head, tail, ringBytes } = this.#state;
    let bytes = 0;
    let count = 0;
    for (const { packed, renewal } of this.#waiting) {
      bytes += packed.bytes;
      if (renewal !== undefined || tail + this.#padded(bytes) - head > ringBytes) break;
      if (count > 0 && bytes > commitBytesMax) break;
      count += 1;
    }
    return count;
  }

  /** A disk may tear the blocks that it writes: none with durable records is written again. */
  #padded(bytes: number): number {
    if (this.#isPersistent || bytes === 0) return bytes;
    const { tail } = this.#state;
    return roundUp(tail + bytes, layout.blockBytes) - tail;
  }

  #stage(count: number): number {
    const waiting = this.#waiting.slice(0, count);
    const used = waiting.reduce((sum, { packed }) => sum + packed.bytes, 0);
    const bytes = this.#padded(used);
    if (bytes > this.#staging.bytes.length)
      this.#staging = byteViewOf(new Uint8Array(roomFor(bytes)));
    let at = 0;
    for (const { packed } of waiting) at = writePacked(this.#staging, at, packed);
    const pad = bytes - used;
    if (pad > 0)
      writeValue(this.#staging, used, layout.padKind, new Uint8Array(pad - recordBytesOf(0)));
    return bytes;
  }

  #renew(renewal: () => NvmIdentity): void {
    const identity = renewal();
    const { from, retained } = this.#state.currentHead();
    const beginning = { from, retained: withoutPromise(retained) };
    const began = this.#commit(1, beginning, 0, identity);
    if (!began) this.#finish(1, retainedAreaFullError(this.#path, retainedBytesMax));
  }

  /** False if what is to be kept has no room; then nothing was done. */
  #commit(count: number, to?: RingHead, bytes = 0, identity = this.#state.identity): boolean {
    const kept = to && encodeRetainedArea(identity, to.retained);
    if (kept !== undefined && kept.length > retainedBytesMax) return false;
    const head = to?.from ?? this.#state.head;
    const { firstSlot } = this.#state;
    const finish = (outcome: NativeStatus) => {
      if (outcome === 'ok') {
        this.#firstSlot = firstSlot;
        this.#stored(head, bytes);
        if (identity !== this.#state.identity) this.#state.beginIncarnation(identity);
        this.#finish(count);
      } else {
        this.#failure = commitFailedError(this.#path, outcome);
        this.#finish(this.#waiting.length, this.#failure);
      }
    };
    const given = [this.#staging.bytes, bytes, head, firstSlot, kept, kept?.length ?? 0] as const;
    if (this.#isPersistent) finish(this.#native.commit(...given) as NativeStatus);
    else {
      this.#committing = true;
      this.#native.commit(...given, (outcome) => {
        this.#committing = false;
        finish(outcome);
        this.#rest();
      });
    }
    return true;
  }

  /** Memory learns from what was written, as it does from what is read when the log is opened. */
  #stored(head: number, bytes: number): void {
    const { tail } = this.#state;
    this.#state.advanceHead(head);
    this.#state.tail = tail + bytes;
    forEachRecord(this.#staging, bytes, tail, (memory, stored, position) => {
      this.#state.applyRecord(memory, stored, position);
    });
    if (this.#staging.bytes.length > commitBytesMax) this.#staging = byteViewOf(noBytes);
  }

  #finish(count: number, error?: RslError): void {
    const finished = this.#waiting.splice(0, count);
    for (const { packed } of finished) this.#waitingBytes -= packed.bytes;
    for (const { done } of finished) done(error);
    const isBehind = this.#firstSlot !== this.#state.firstSlot && this.#failure === undefined;
    if (this.#waiting.length > 0 || isBehind) this.#schedule();
  }
}

/** Twice as much as is needed, so that it is seldom made anew. */
const roomFor = (bytes: number): number => Math.max(64 * 1024, 2 ** Math.ceil(Math.log2(bytes)));
