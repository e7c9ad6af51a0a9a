/** A ring buffer of pending commands. Uses parallel arrays to avoid one object per command. */
import type { CommandList, ResultListener } from '../api.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import { type SegmentFields, SegmentWriter } from '../codec/segment.ts';
import { isPacked } from './command-list.ts';

/** A client session, identified by the slot of the command that opened it and its index there. */
export interface SessionRef {
  slot: number;
  offset: number;
  /** The caller has received the results of the session's commands up to this sequence number. */
  acknowledged: number;
}

/** Used in place of a `SessionRef` for control commands, which the library itself executes. */
export const controlMarker = 'control';

export class ProposalRing {
  /** The command at index `i` is the bytes of `commands[i]` from `starts[i]` up to `ends[i]`. */
  commands: (Uint8Array | undefined)[] = [];
  starts = new Uint32Array(0);
  ends = new Uint32Array(0);
  listeners: (ResultListener | undefined)[] = [];
  /** Each command's index in the list that its caller passed. */
  callIndexes = new Uint32Array(0);
  deadlines = new Float64Array(0);
  /** Whether each command is queued, sent or done; see the constants in proposal-queue.ts. */
  states = new Uint8Array(0);
  sessions: (SessionRef | typeof controlMarker | undefined)[] = [];
  sessionSequences = new Float64Array(0);
  /** The application version that each command requires; 0 for any. */
  versions = new Uint32Array(0);
  #capacity = 0;

  constructor() {
    this.#allocate(64);
  }

  indexOf(sequence: number): number {
    return sequence & (this.#capacity - 1);
  }

  /** Doubles the capacity until it fits the sequence numbers [head, tail) and `more` commands. */
  ensureCapacity(head: number, tail: number, more: number): void {
    const count = tail - head + more;
    const oldCapacity = this.#capacity;
    if (count <= oldCapacity) return;
    const { commands, starts, ends, listeners, callIndexes } = this;
    const { deadlines, states, sessions, sessionSequences, versions } = this;
    let capacity = oldCapacity;
    while (capacity < count) capacity *= 2;
    this.#allocate(capacity);
    for (let sequence = head; sequence < tail; sequence += 1) {
      const from = sequence & (oldCapacity - 1);
      const to = sequence & (capacity - 1);
      this.commands[to] = commands[from];
      this.starts[to] = starts[from] as number;
      this.ends[to] = ends[from] as number;
      this.listeners[to] = listeners[from];
      this.callIndexes[to] = callIndexes[from] as number;
      this.deadlines[to] = deadlines[from] as number;
      this.states[to] = states[from] as number;
      this.sessions[to] = sessions[from];
      this.sessionSequences[to] = sessionSequences[from] as number;
      this.versions[to] = versions[from] as number;
    }
  }

  /** Stores command number `i` of `commands` at `index` in the ring. */
  put(index: number, commands: CommandList, i: number): void {
    if (isPacked(commands)) {
      this.commands[index] = commands.bytes;
      this.starts[index] = commands.offsets[i] as number;
      this.ends[index] = commands.offsets[i + 1] as number;
    } else {
      const command = commands[i] as Uint8Array;
      this.commands[index] = command;
      this.starts[index] = 0;
      this.ends[index] = command.length;
    }
  }

  /** Passes the command at `index` to `read`, without allocating a view. */
  mapAt(index: number, read: (bytes: Uint8Array, start: number, end: number) => number): number {
    const bytes = this.commands[index] as Uint8Array;
    return read(bytes, this.starts[index] as number, this.ends[index] as number);
  }

  byteLengthAt(index: number): number {
    return (this.ends[index] as number) - (this.starts[index] as number);
  }

  /** Encodes the commands numbered [from, to) as a command segment, the unit sent to a leader. */
  encodeSegment(
    header: SegmentFields,
    from: number,
    to: number,
    scratch?: ScratchBuffer,
  ): Uint8Array {
    let size = 0;
    for (let sequence = from; sequence < to; sequence += 1)
      size += this.byteLengthAt(this.indexOf(sequence));
    const segment = new SegmentWriter(header, to - from, size, scratch);
    for (let sequence = from; sequence < to; sequence += 1) {
      const index = this.indexOf(sequence);
      const command = this.commands[index];
      if (command !== undefined) {
        segment.add(command, this.starts[index] as number, this.ends[index] as number);
      }
    }
    return segment.end();
  }

  #allocate(capacity: number): void {
    this.#capacity = capacity;
    this.commands = new Array<undefined>(capacity).fill(undefined);
    this.starts = new Uint32Array(capacity);
    this.ends = new Uint32Array(capacity);
    this.listeners = new Array<undefined>(capacity).fill(undefined);
    this.callIndexes = new Uint32Array(capacity);
    this.deadlines = new Float64Array(capacity);
    this.states = new Uint8Array(capacity);
    this.sessions = new Array<undefined>(capacity).fill(undefined);
    this.sessionSequences = new Float64Array(capacity);
    this.versions = new Uint32Array(capacity);
  }
}
