/** No side effect is lost or stuck, whatever its function does with its signal and its commands. */
import { silentLogger } from '@rsl/core';
import { clock, until } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { type Commands, defineMachine, effect, type EffectContext } from '@rsl/machine';
import { expect, test } from 'vitest';

const steps = defineMachine({
  state: () => ({ done: 0 }),
  effects: { step: effect<number>({ backlogMax: 2, timeoutMs: 1_000 }) },
  commands: {
    advance(state, left: number, { effects }) {
      if (left === 0) state.done += 1;
      else effects.step(left - 1);
    },
    burst(_, count: number, { effects }) {
      for (let i = 0; i < count; i += 1) effects.step(0);
    },
  },
});

type Step = (left: number, context: EffectContext<Commands<typeof steps>>) => unknown;

async function startGroup() {
  const group = await new MachineGroup(steps).createGroup();
  const { id } = await group.cluster.leader();
  const run = (step: Step): void => {
    const options = { handlers: { step }, clock, logger: silentLogger };
    for (const one of group.cluster.ids) group.machine(one).runEffects(group.replica(one), options);
  };
  const drained = (): Promise<void> =>
    until('no effect to be pending', () => group.replica(id).status().effects[0]?.pending === 0);
  return { commands: group.commands(id), drained, group, leader: group.replica(id), run };
}

test('a full backlog drains although its effects call the command that filled it', async () => {
  const { commands, drained, group, leader, run } = await startGroup();
  await Promise.all([commands.advance(3), commands.advance(3)]);
  await expect(commands.advance(3)).rejects.toMatchObject({ code: 'RSL_EFFECT_BACKLOG_FULL' });
  const stream = leader.executed();
  run((left, context) => context.commands.advance(left));
  await drained();
  expect((await group.states()).map(({ done }) => done)).toEqual([2, 2, 2]);
  const calls: unknown[] = [];
  for await (const slot of stream) if (calls.push(...slot.commands) > 0) break;
  expect(calls[0]).toEqual({ name: 'advance', args: 2 });
});

test('a backlog far over its limit drains although its effects call commands', async () => {
  const { commands, drained, group, run } = await startGroup();
  await commands.burst(10);
  await expect(commands.burst(1)).rejects.toMatchObject({ code: 'RSL_EFFECT_BACKLOG_FULL' });
  run((left, context) => context.commands.advance(left));
  await drained();
  expect((await group.states()).map(({ done }) => done)).toEqual([10, 10, 10]);
});

test('a client cannot pass off its call as that of an effect', () => {
  const followUp = Uint8Array.of(0x93, 0xc0, 0xa5, ...Buffer.from('burst'), 1);
  expect(() => steps.create().codec.validateCommand?.(followUp)).toThrow(
    expect.objectContaining({ code: 'RSL_COMMAND_UNREADABLE' }),
  );
});

test('an attempt that returns because it was aborted does not complete its effect', async () => {
  const { commands, drained, run } = await startGroup();
  let attempts = 0;
  run((_, { signal }) => {
    attempts += 1;
    if (attempts > 1) return undefined;
    return new Promise((resolve) => signal.addEventListener('abort', resolve));
  });
  await commands.advance(1);
  await drained();
  expect(attempts).toBe(2);
});

test.each([1, 2, 10, 1_000])('a snapshot with %i pending effects loads', async (count) => {
  const source = new Solo(steps.create());
  await source.commands.burst(count);
  const restored = await new Solo(steps.create()).restoreFrom(source);
  expect(restored.save().equals(source.save())).toBe(true);
});

test('a new leader runs each effect of a backlog that it queues in several turns', async () => {
  const { commands, drained, run } = await startGroup();
  await commands.burst(9_000);
  const ids: string[] = [];
  run((_, { id }) => void ids.push(id));
  await drained();
  expect([ids.length, new Set(ids).size]).toEqual([9_000, 9_000]);
});
