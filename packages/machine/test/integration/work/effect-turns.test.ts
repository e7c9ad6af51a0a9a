/** The commands that effects call take turns with those of other callers. */
import { silentLogger } from '@rsl/core';
import { clock, wait } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, type EffectContext } from '@rsl/machine';
import { expect, test } from 'vitest';

const handlerMs = 50;
const storeCount = 200;

test.each([
  ['16 effects at a time', 16, 1],
  ['all effects at once', storeCount, 1],
  ['one effect', 16, storeCount],
])('slow commands from %s delay no other caller by much', async (_, concurrencyMax, perEffect) => {
  const machine = defineMachine({
    state: () => ({ stored: 0 }),
    effects: { send: effect({ concurrencyMax }) },
    commands: {
      send(_state, count: number, { effects }) {
        for (let i = 0; i < count; i += 1) effects.send();
      },
      store(state) {
        state.stored += 1;
        clock.block(handlerMs);
      },
      count: ({ stored }) => stored,
    },
  });
  // Replicas share the simulated clock, so more of them would multiply each handler's time.
  const group = await new MachineGroup(machine, { replicas: 1 }).createGroup();
  const send = (_payload: void, context: EffectContext<{ store(): Promise<void> }>) =>
    Promise.all(Array.from({ length: perEffect }, () => context.commands.store()));
  const options = { handlers: { send }, clock, logger: silentLogger };
  group.machine(1).runEffects(group.replica(1), options);
  const callers = [group.commands(1), group.connect().commands];
  await callers[1]?.send(storeCount / perEffect);

  const waitsMs: number[] = [];
  const keepCounting = async ({ count }: (typeof callers)[number]): Promise<void> => {
    for (let stored = 0; stored < storeCount; await wait(10)) {
      const startMs = clock.nowMs();
      stored = await count();
      waitsMs.push(clock.nowMs() - startMs);
    }
  };
  await Promise.all(callers.map(keepCounting));
  expect(Math.max(...waitsMs)).toBeLessThan(1_000);
});
