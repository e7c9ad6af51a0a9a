/** Creates the context of a handler or hook. */
import type { Slot } from '../paxos/slot.ts';
import type { SlotContext } from '../ports/state-machine.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { CommandContext, MachineContext } from './definition.ts';

/** Creates a command's context. It is a plain object, so a handler can spread or destructure it. */
export function createCommandContext(
  { live, requestSnapshot, slot, timeMs, version }: SlotContext,
  offset: number,
  session: SessionId | undefined,
): CommandContext {
  const random = lazyRandom(slot, offset, timeMs);
  return {
    now: new Date(timeMs),
    timeMs,
    random,
    slot,
    version,
    live,
    requestSnapshot,
    offset,
    session,
  };
}

/**
 * Gives each hook a separate stream of random numbers. A hook's numbers must not depend on which
 * other hooks are defined, because two releases of a machine execute the same slots during an
 * upgrade.
 */
const hookStreams = { beginSlot: 1, endSlot: 2, timeReset: 3, sessionEnded: 4, migrate: 5 };
const streamsPerIndex = 8;

export type HookName = keyof typeof hookStreams;

/** Creates a hook's context. `index` distinguishes repeated calls of the hook within one slot. */
export function createHookContext(
  { live, requestSnapshot, slot, timeMs, version }: SlotContext,
  hook: HookName,
  index: number,
): MachineContext {
  const random = lazyRandom(slot, -(hookStreams[hook] + streamsPerIndex * index), timeMs);
  return { now: new Date(timeMs), timeMs, random, slot, version, live, requestSnapshot };
}

/**
 * Returns a random number generator that is seeded on first use. `stream` is part of the seed: a
 * command's offset, or a negative number for a hook.
 */
function lazyRandom(slot: Slot, stream: number, timeMs: number): () => number {
  let random: (() => number) | undefined;
  return () => (random ??= createRandom(slot, stream, timeMs))();
}

/**
 * The generator sfc32 (C. Doty-Humphrey, PractRand). Its output becomes part of replicated states,
 * so it must never change.
 */
function createRandom(slot: Slot, stream: number, timeMs: number): () => number {
  let a = slot | 0;
  let b = stream | 0;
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
