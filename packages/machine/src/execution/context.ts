/** Creates the context argument that `defineMachine` passes to a command handler or hook. */
import type { SessionId, SlotContext } from '@rsl/core';
import type {
  CommandContext,
  ContextServices,
  MachineContext,
  MigrationContext,
} from '../definition/definition.ts';
import { nextRandom as random } from '../guards/determinism.ts';

type HookContext = MachineContext<Record<string, unknown>, Record<string, unknown>>;

type Member<T> = T extends unknown ? keyof T : never;
type Contexts =
  CommandContext | MigrationContext | HookContext['timers'] | MigrationContext['pendingWork'];

/**
 * The type keeps this list complete. An earlier version refuses each stored copy in whose code the
 * name of a new member occurs, so give a new member a name that other code is unlikely to use.
 */
export const contextMembers: readonly string[] = Object.keys({
  now: 0,
  timeMs: 0,
  random: 0,
  slot: 0,
  offset: 0,
  session: 0,
  requestSnapshot: 0,
  effects: 0,
  timers: 0,
  after: 0,
  at: 0,
  cancel: 0,
  pendingWork: 0,
  rewrite: 0,
} satisfies Record<Member<Contexts>, 0>);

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
