/** A machine whose state grows with each command, and writers that fill it as fast as they can. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Commands, defineMachine, isRslError } from '../src/index.ts';

export const store = defineMachine({
  state: () => ({ next: 0, values: new Map<number, unknown>() }),
  commands: {
    put: (state, value: unknown) => void state.values.set(state.next++, value),
    allocate: (state, length: number) =>
      void state.values.set(state.next++, new Array(length).fill(0.5)),
    nest: (state, x: number) => void state.values.set(state.next++, { tags: [x], at: { x } }),
    clear: (state) => state.values.clear(),
  },
  queries: { count: (state) => state.values.size },
  freesMemory: ['clear'],
});

type Store = Commands<typeof store>;

const loads = {
  small: { writers: 4_000, write: (to: Store) => to.nest(1) },
  large: { writers: 15, write: (to: Store) => to.put('x'.repeat(1_000_000)) },
  /** Each command of a few bytes allocates 100 KB. */
  expanding: { writers: 2_000, write: (to: Store) => to.allocate(12_500) },
};

export type Load = keyof typeof loads;

/** Writes until every writer is refused with RSL_HEAP_FULL. Returns how many writes succeeded. */
export async function fill(commands: Store, load: Load): Promise<number> {
  let count = 0;
  async function writeUntilFull(): Promise<void> {
    for (;;) {
      try {
        await loads[load].write(commands);
        count += 1;
      } catch (error) {
        if (isRslError(error, 'RSL_HEAP_FULL')) return;
        // On a busy machine, a command can time out, or be refused because it would.
        if (isRslError(error, 'RSL_OVERLOADED')) await sleep(100 * Math.random());
        else if (!isRslError(error, 'RSL_NOT_LEADER') && !isRslError(error, 'RSL_OUTCOME_UNKNOWN'))
          throw error;
      }
    }
  }
  await Promise.all(Array.from({ length: loads[load].writers }, writeUntilFull));
  return count;
}
