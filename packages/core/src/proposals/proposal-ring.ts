/**
 * A ring buffer of pending commands, indexed by sequence number. Commands that were added together
 * share one `Call` object. Per-command data is in parallel arrays, so no command needs an object.
 */
import type { CommandList, ResultListener } from '../api/api.ts';
import type { Multicall } from '../api/multicall-target.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import { type Placement, type SubBatchFields, SubBatchWriter } from '../codec/sub-batch.ts';
import type { SessionId } from '../sessions/session-key.ts';
import { isPacked } from './command-list.ts';
import type { WaitingCall } from './late-calls.ts';
import type { Source } from './turns.ts';

/** A client session. `slot` and `offset` locate the command that opened the session. */
export interface SessionRef {
  slot: number;
  offset: number;
  /** The caller has received all results up to this number in the session (not in the ring). */
  acknowledged: number;
}

/** Used in place of a `SessionRef` for control commands, which the library itself executes. */
export const controlMarker = 'control';

/** Returns what to propose for command `i` of a call, after a switch of releases. May throw. */
export type Recheck = (i: number) => Uint8Array;

/** How the commands of one call differ from plain commands. */
export interface ProposalTag {
  /** Their client session, or `controlMarker` for a built-in command such as opening a session. */
  readonly session?: SessionRef | typeof controlMarker | undefined;
  /** The first command's number in its session. Defaults to its sequence number in the ring. */
  readonly firstSessionSequence?: number | undefined;
  /** Set if the call is a single command that needs a slot to itself. */
  readonly placement?: Placement | undefined;
  readonly recheck?: Recheck | undefined;
  /** Set if the call is a single multicall. It counts as this many commands towards the limit. */
  readonly weight?: number | undefined;
  /** Set if the callers of that multicall are in this process. */
  readonly multicall?: Multicall | undefined;
  /** Set if the call is a single command that goes ahead of the queue, and is never late. */
  readonly isUrgent?: boolean | undefined;
  /** The session of the remote client whose turn the commands take. */
  readonly client?: SessionId | undefined;
}

/** The commands that were added together, which have the sequence numbers [from, to). */
export interface Call extends WaitingCall {
  readonly from: number;
  readonly to: number;
  readonly listener: ResultListener;
  readonly session: SessionRef | typeof controlMarker | undefined;
  /** Add this to a command's sequence number in the ring to get its number in the session. */
  readonly sessionSequenceDelta: number;
  readonly placement: Placement;
  readonly recheck: Recheck | undefined;
  readonly source: Source;
  /** By how much the weight of a multicall exceeds 1. Otherwise 0. */
  extraWeight: number;
  readonly multicall: Multicall | undefined;
  /** The buffer that holds all the commands, if the caller passed them in a single buffer. */
  readonly packed: Uint8Array | undefined;
  pendingCount: number;
}

type CommandReader<T> = (bytes: Uint8Array, start: number, end: number) => T;

const initialCapacity = 64;
/** A ring of this capacity takes about 150 KB, which is not worth giving back. */
const keptCapacityMax = 4_096;

export class ProposalRing {
  /** Whether each command is queued, sent or done; see the constants in pending-commands.ts. */
  states = new Uint8Array(0);
  /** The application version that each command requires; 0 for any. */
  versions = new Uint32Array(0);
  /**
   * Each command's buffer, or undefined if the command is in its call's `packed` buffer. `#starts`
   * and `#ends` give the command's range in either buffer.
   */
  #buffers: (Uint8Array | undefined)[] = [];
  #starts = new Uint32Array(0);
  #ends = new Uint32Array(0);
  /**
   * Each call is stored once, at the index of its last command, so it is not overwritten while any
   * of its commands is in the ring. For example, a call with commands at indexes 5, 6 and 7 is in
   * `#calls[7]`, and their `#distancesToLast` are 2, 1 and 0.
   */
  #calls: (Call | undefined)[] = [];
  #distancesToLast = new Uint32Array(0);
  /** At the index of a call's last command: how far ahead the next call of its source begins. */
  #distancesToNext = new Uint32Array(0);
  #capacity = 0;

  constructor() {
    this.#allocate(initialCapacity);
  }

  indexOf(sequence: number): number {
    return sequence & (this.#capacity - 1);
  }

  /** Grows the ring, which holds the commands [head, tail), until `extraCount` more will fit. */
  ensureCapacity(head: number, tail: number, extraCount: number): void {
    const count = tail - head + extraCount;
    const oldCapacity = this.#capacity;
    if (count <= oldCapacity) return;
    const oldArrays = this.#arrays;
    let capacity = oldCapacity;
    while (capacity < count) capacity *= 2;
    this.#allocate(capacity);
    for (const [i, array] of this.#arrays.entries()) {
      for (let s = head; s < tail; s += 1)
        array[s & (capacity - 1)] = oldArrays[i]?.[s & (oldCapacity - 1)];
    }
  }

  /** Gives back the memory that a burst has needed. The ring must be empty. */
  shrink(): void {
    if (this.#capacity > keptCapacityMax) this.#allocate(initialCapacity);
  }

  /** Stores the commands of a call, which must have at least one. */
  put(call: Call, commands: CommandList, state: number): void {
    const { from, to } = call;
    const offsets = isPacked(commands) ? commands.offsets : undefined;
    for (let i = 0, count = to - from; i < count; i += 1) {
      const index = this.indexOf(from + i);
      this.states[index] = state;
      this.versions[index] = 0;
      this.#distancesToLast[index] = count - 1 - i;
      if (offsets === undefined) {
        const command = (commands as readonly Uint8Array[])[i] as Uint8Array;
        this.#buffers[index] = command;
        this.#starts[index] = 0;
        this.#ends[index] = command.length;
      } else {
        this.#starts[index] = offsets[i] as number;
        this.#ends[index] = offsets[i + 1] as number;
      }
    }
    this.#calls[this.indexOf(to - 1)] = call;
  }

  /** Records that the next call of the source of command `last` begins with command `next`. */
  link(last: number, next: number): void {
    this.#distancesToNext[this.indexOf(last)] = next - last;
  }

  /** Returns the next command of the same source, which must exist. */
  nextOfSource(sequence: number): number {
    const index = this.indexOf(sequence);
    if (this.#distancesToLast[index] !== 0) return sequence + 1;
    return sequence + (this.#distancesToNext[index] as number);
  }

  /** Returns the call that added a command. The command must be pending. */
  callOf(sequence: number): Call {
    const distance = this.#distancesToLast[this.indexOf(sequence)] as number;
    return this.#calls[this.indexOf(sequence + distance)] as Call;
  }

  /** Releases the commands [from, to) of `call`, sets their state, and returns their byte size. */
  release(call: Call, from: number, to: number, state: number): number {
    let bytes = 0;
    for (let s = from; s < to; s += 1) {
      const index = this.indexOf(s);
      bytes += this.byteLengthAt(index);
      this.states[index] = state;
      this.#buffers[index] = undefined;
    }
    call.pendingCount -= to - from;
    if (call.pendingCount === 0) this.#calls[this.indexOf(call.to - 1)] = undefined;
    return bytes;
  }

  /** Fills in `versions` for the commands of `call`, by passing each command's bytes to `read`. */
  readVersions(call: Call, read: CommandReader<number>): void {
    for (let s = call.from; s < call.to; s += 1)
      this.versions[this.indexOf(s)] = this.read(call, this.indexOf(s), read);
  }

  /** Passes the command at `index`, which belongs to `call`, to `read`. */
  read<T>(call: Call, index: number, read: CommandReader<T>): T {
    const bytes = this.#buffers[index] ?? (call.packed as Uint8Array);
    return read(bytes, this.#starts[index] as number, this.#ends[index] as number);
  }

  /** Returns the bytes of a pending command, without copying them. */
  commandAt(sequence: number): Uint8Array {
    const i = this.indexOf(sequence);
    const packed = this.callOf(sequence).packed as Uint8Array;
    return this.#buffers[i] ?? packed.subarray(this.#starts[i], this.#ends[i]);
  }

  replace(sequence: number, command: Uint8Array): void {
    const i = this.indexOf(sequence);
    this.#buffers[i] = command;
    this.#starts[i] = 0;
    this.#ends[i] = command.length;
  }

  byteLengthAt(index: number): number {
    return (this.#ends[index] as number) - (this.#starts[index] as number);
  }

  /** Encodes the commands numbered [from, to) as a sub-batch, the unit sent to a leader. */
  encodeSubBatch(
    header: SubBatchFields,
    from: number,
    to: number,
    scratch?: ScratchBuffer,
  ): Uint8Array {
    let size = 0;
    for (let s = from; s < to; s += 1) size += this.byteLengthAt(this.indexOf(s));
    const subBatch = new SubBatchWriter(header, to - from, size, scratch);
    for (let s = from; s < to;) {
      const call = this.callOf(s);
      for (const end = Math.min(to, call.to); s < end; s += 1) {
        const i = this.indexOf(s);
        const bytes = this.#buffers[i] ?? (call.packed as Uint8Array);
        subBatch.add(bytes, this.#starts[i] as number, this.#ends[i] as number);
      }
    }
    return subBatch.end();
  }

  get #arrays(): Record<number, unknown>[] {
    const numbers = [this.states, this.versions, this.#starts, this.#ends, this.#distancesToLast];
    return [...numbers, this.#distancesToNext, this.#buffers, this.#calls];
  }

  #allocate(capacity: number): void {
    this.#capacity = capacity;
    this.states = new Uint8Array(capacity);
    this.versions = new Uint32Array(capacity);
    this.#buffers = new Array<undefined>(capacity).fill(undefined);
    this.#starts = new Uint32Array(capacity);
    this.#ends = new Uint32Array(capacity);
    this.#calls = new Array<undefined>(capacity).fill(undefined);
    this.#distancesToLast = new Uint32Array(capacity);
    this.#distancesToNext = new Uint32Array(capacity);
  }
}
