import type { CommandList, ResultListener } from '../api.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import { type SegmentOrigin, SegmentWriter } from '../codec/segment.ts';
import { isPacked } from './command-list.ts';

/** The session that commands are proposed under, by its name; it numbers them itself, from 1. */
export interface SessionRef {
  slot: number;
  offset: number;
  /** The caller has the results of all its sequences up to here. */
  acknowledged: number;
}

/** Words about sessions; not of the state machine's commands. */
export const controlMarker = 'control';

/** Columns of pending commands, each at the place of its sequence: no object for a command. */
export class ProposalRing {
  /** What holds the command, and where it lies there. */
  commands: (Uint8Array | undefined)[] = [];
  starts = new Uint32Array(0);
  ends = new Uint32Array(0);
  sinks: (ResultListener | undefined)[] = [];
  /** Among the commands of its call. */
  callIndexes = new Uint32Array(0);
  deadlines = new Float64Array(0);
  states = new Uint8Array(0);
  sessions: (SessionRef | typeof controlMarker | undefined)[] = [];
  /** Under a session: its own sequences. */
  sessionSequences = new Float64Array(0);
  #capacity = 0;

  constructor() {
    this.#make(64);
  }

  indexOf(sequence: number): number {
    return sequence & (this.#capacity - 1);
  }

  /** Room for `more` behind those from `head` up to, not with, `tail`; a power of two. */
  grow(head: number, tail: number, more: number): void {
    const count = tail - head + more;
    const before = this.#capacity;
    if (count <= before) return;
    const {
      commands,
      starts,
      ends,
      sinks,
      callIndexes,
      deadlines,
      states,
      sessions,
      sessionSequences,
    } = this;
    let capacity = before;
    while (capacity < count) capacity *= 2;
    this.#make(capacity);
    for (let s = head; s < tail; s += 1) {
      const from = s & (before - 1);
      const to = s & (capacity - 1);
      this.commands[to] = commands[from];
      this.starts[to] = starts[from] as number;
      this.ends[to] = ends[from] as number;
      this.sinks[to] = sinks[from];
      this.callIndexes[to] = callIndexes[from] as number;
      this.deadlines[to] = deadlines[from] as number;
      this.states[to] = states[from] as number;
      this.sessions[to] = sessions[from];
      this.sessionSequences[to] = sessionSequences[from] as number;
    }
  }

  /** Command `i` of a call. */
  put(at: number, commands: CommandList, i: number): void {
    if (isPacked(commands)) {
      this.commands[at] = commands.bytes;
      this.starts[at] = commands.offsets[i] as number;
      this.ends[at] = commands.offsets[i + 1] as number;
    } else {
      const command = commands[i] as Uint8Array;
      this.commands[at] = command;
      this.starts[at] = 0;
      this.ends[at] = command.length;
    }
  }

  /** Of the command at that place. */
  bytesAt(at: number): number {
    return (this.ends[at] as number) - (this.starts[at] as number);
  }

  /** The commands from `from` up to, not with, `to` as a segment. */
  encodeSegment(
    header: SegmentOrigin,
    from: number,
    to: number,
    scratch?: ScratchBuffer,
  ): Uint8Array {
    let size = 0;
    for (let s = from; s < to; s += 1) size += this.bytesAt(this.indexOf(s));
    const segment = new SegmentWriter(header, to - from, size, scratch);
    for (let s = from; s < to; s += 1) {
      const at = this.indexOf(s);
      const command = this.commands[at];
      if (command !== undefined) {
        segment.add(command, this.starts[at] as number, this.ends[at] as number);
      }
    }
    return segment.end();
  }

  #make(capacity: number): void {
    this.#capacity = capacity;
    this.commands = new Array<undefined>(capacity).fill(undefined);
    this.starts = new Uint32Array(capacity);
    this.ends = new Uint32Array(capacity);
    this.sinks = new Array<undefined>(capacity).fill(undefined);
    this.callIndexes = new Uint32Array(capacity);
    this.deadlines = new Float64Array(capacity);
    this.states = new Uint8Array(capacity);
    this.sessions = new Array<undefined>(capacity).fill(undefined);
    this.sessionSequences = new Float64Array(capacity);
  }
}
