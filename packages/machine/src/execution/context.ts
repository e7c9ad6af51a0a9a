/** Creates the context argument that `defineMachine` passes to a command handler or hook. */
import type { SessionId, SlotContext } from '@rsl/core';
import type { CommandContext, MachineContext } from '../definition/definition.ts';
import { nextRandom as random } from '../guards/determinism.ts';

type HookContext = MachineContext<Record<string, unknown>, Record<string, unknown>>;
/** The parts of a context that belong to the machine instead of the slot. */
export type ContextServices = Pick<HookContext, 'effects' | 'timers'>;

/** While handlers run, the global `Date` is a proxy, which is slow to construct. */
const UnguardedDate = Date;

/** Creates a command's context. It must be a plain object, because handlers may spread it. */
export function createCommandContext(
  { requestSnapshot, slot, timeMs }: SlotContext,
  { effects, timers }: ContextServices,
  offset: number,
  session: SessionId | undefined,
): CommandContext {
  const now = new UnguardedDate(timeMs);
  return { now, timeMs, random, slot, effects, timers, requestSnapshot, offset, session };
}

export function createHookContext(
  { requestSnapshot, slot, timeMs }: SlotContext,
  services: ContextServices,
): HookContext {
  return { now: new UnguardedDate(timeMs), timeMs, random, slot, requestSnapshot, ...services };
}
