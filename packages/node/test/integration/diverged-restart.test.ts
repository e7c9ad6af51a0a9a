/** A node that a quorum has outvoted restarts with code that cannot replay its old log. */
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine } from '@rsl/machine';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

/** `add` multiplies its argument by `factor`. */
const counter = (factor: number) =>
  defineMachine({
    state: () => ({ total: 0 }),
    commands: { add: (state, amount: number) => (state.total += factor * amount) },
    queries: { total: (state) => state.total },
  });

/**
 * With this limit, the log marks each slot as decided at once. Otherwise a quick restart would find
 * the snapshot ahead of that mark and truncate the log, which rules out a replay anyway.
 */
const limits = { slotsInFlightMax: 1 };

/** Adds 5, saves snapshots, edits the handler on nodes 2 and 3, and adds 10. That stops node 1. */
async function outvoteFirstNode() {
  const group = await TestGroup.create(3);
  async function start(id: number, factor: number) {
    const machine = counter(factor);
    const node = await startNode({ ...group.options(id, [1, 2, 3]), machine, limits });
    onTestFinished(() => node.close());
    return node.on('error', () => {});
  }
  const old = await Promise.all([start(1, 1), start(2, 1), start(3, 1)]);
  await old[0].createGroup();
  await old[0].commands.add(5, patiently);
  for (const node of old) {
    expect(await node.queries.total(undefined, patiently)).toBe(5);
    await node.snapshots.saveNow();
  }
  await Promise.all([old[1].close(), old[2].close()]);
  const majority = await Promise.all([start(2, 2), start(3, 2)]);
  expect(await majority[0].commands.add(5, patiently)).toBe(15);
  await until(() => old[0].status().state === 'stopped');
  expect(old[0].status()).toMatchObject({ firstSlot: 1, reason: { code: 'RSL_DIVERGED' } });
  await old[0].close();
  return start;
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 10));
}

test('an outvoted node rebuilds its state from the snapshot of a peer', async () => {
  const start = await outvoteFirstNode();
  const node = await start(1, 2);
  const isInDoubt = () => node.status().alarms.some(({ kind }) => kind === 'diverged');
  await until(() => node.status().state === 'stopped' || !isInDoubt());
  expect(await node.queries.total(undefined, patiently)).toBe(15);
});
