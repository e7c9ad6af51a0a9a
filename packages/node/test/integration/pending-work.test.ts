/** Timers on real nodes: what a skipped slot sets aside, and how an operator gets it back. */
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';
import { defineMachine, type NodeOptions, type RslNode, timer } from '../../src/index.ts';

const reminders = defineMachine({
  state: () => ({ firedIn: [] as number[] }),
  timers: { fire: timer() },
  commands: {
    schedule: (_, __: undefined, { timers }) => timers.after(1).fire(),
    fire: ({ firedIn }, _, { slot }) => void firedIn.push(slot),
  },
  queries: { firedIn: ({ firedIn }) => firedIn },
});

async function start(group: TestGroup, options: Partial<NodeOptions<typeof reminders>>) {
  const started = await group.start(1, [1], { machine: reminders, ...options } as never);
  return started as unknown as RslNode<typeof reminders>;
}

async function firstFiringOn(node: RslNode<typeof reminders>): Promise<number> {
  for await (const [slot] of node.watch.firedIn(undefined, patiently)) if (slot) return slot;
  throw new Error('the watch has ended');
}

test.each([
  ['the same thread', {}],
  ['a worker thread', { isolation: 'thread' } as const],
])('with consensus on %s, the timer of a skipped slot waits for a retry', async (_, options) => {
  const group = await TestGroup.create(1);
  const first = await start(group, options);
  await first.createGroup();
  const id = await first.commands.schedule(undefined, patiently);
  const slot = await firstFiringOn(first);
  await first.close();

  const node = await start(group, { ...options, skip: [slot], acceptMismatchAt: slot });
  expect(await node.setAside.list(patiently)).toMatchObject([{ id, error: 'RSL_SLOT_SKIPPED' }]);
  expect(await node.queries.firedIn(undefined, patiently)).toEqual([]);
  expect(node.status()).toMatchObject({
    alarms: [{ kind: 'work-set-aside' }],
    timers: [{ name: 'fire', pending: 0, setAside: 1 }],
  });
  expect(await node.setAside.retry([id])).toBe(1);
  expect(await firstFiringOn(node)).toBeGreaterThan(slot);
  expect(node.status().alarms).toEqual([]);
});
