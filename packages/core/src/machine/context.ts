/** The context of a handler or hook. `now` and `random` cost nothing unless they are used. */
import type { Slot } from '../paxos/slot.ts';
import type { SlotContext } from '../ports/state-machine.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { CommandContext } from './definition.ts';

export class ExecutionContext implements CommandContext {
  readonly slot: Slot;
  readonly timeMs: number;
  readonly version: number;
  readonly live: boolean;
  readonly offset: number;
  readonly session: SessionId | undefined;
  #now: Date | undefined;
  #random: (() => number) | undefined;

  /** `offset` is negative for a hook, and differs for each call in a slot. */
  constructor(slot: SlotContext, offset: number, session?: SessionId) {
    this.slot = slot.slot;
    this.timeMs = slot.timeMs;
    this.version = slot.version;
    this.live = slot.live;
    this.offset = offset;
    this.session = session;
  }

  get now(): Date {
    return (this.#now ??= new Date(this.timeMs));
  }

  get random(): () => number {
    return (this.#random ??= createRandom(this.slot, this.offset, this.timeMs));
  }
}

/**
 * The generator sfc32 (C. Doty-Humphrey, PractRand). Its output becomes part of replicated states,
 * so it must never change.
 */
function createRandom(slot: Slot, offset: number, timeMs: number): () => number {
  let a = slot | 0;
  let b = offset | 0;
  let c = timeMs | 0;
  let counter = (slot / 2 ** 32) | 0;
  const next = (): number => {
    const output = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + output) | 0;
    return output;
  };
  // Neighboring commands have similar seeds, so the first outputs are discarded.
  for (let i = 0; i < 15; i += 1) next();
  return () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
}
