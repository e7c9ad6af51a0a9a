/** Creates the context argument that `defineMachine` passes to a command handler or hook. */
import type { SessionId, Slot, SlotContext } from '@rsl/core';
import type { CommandContext, MachineContext } from './definition.ts';

/** The parts of a context that belong to the machine instead of the slot. */
export type ContextServices = Pick<HookContext, 'effects' | 'timers'>;
export type HookContext = MachineContext<Record<string, unknown>, Record<string, unknown>>;

/** Creates a command's context. It must be a plain object, because handlers may spread it. */
export function createCommandContext(
  { requestSnapshot, slot, timeMs, version }: SlotContext,
  { effects, timers }: ContextServices,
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
    effects,
    timers,
    requestSnapshot,
    offset,
    session,
  };
}

/**
 * Gives each call of a hook within a slot its own stream of random numbers: `sessionEnded` uses 1,
 * 3, 5 and so on.
 */
const hookStreams = { sessionEnded: 1, migrate: 2 };
const streamStride = 2;

type HookName = keyof typeof hookStreams;

/** Creates a hook's context. `index` distinguishes repeated calls of the hook within one slot. */
export function createHookContext(
  { requestSnapshot, slot, timeMs, version }: SlotContext,
  services: ContextServices,
  hook: HookName,
  index: number,
): HookContext {
  const random = lazyRandom(slot, -(hookStreams[hook] + streamStride * index), timeMs);
  const now = new Date(timeMs);
  return { now, timeMs, random, slot, version, requestSnapshot, ...services };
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
 * Returns an sfc32 generator (C. Doty-Humphrey, PractRand). Its output becomes part of the
 * replicated state, so the algorithm must never change.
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
  // Discard the first outputs, which are correlated because adjacent commands have similar seeds.
  for (let i = 0; i < 15; i += 1) next();
  // Combine 27 and 26 random bits into a 53-bit fraction in [0, 1).
  return () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
}
