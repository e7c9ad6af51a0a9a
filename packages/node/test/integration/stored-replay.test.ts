/** A node whose state is on disk replays a slot with code that gives another result. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { CounterStore } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine, onDisk } from '@rsl/machine';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

/** `add` multiplies its argument by `factor`, which stands for an upgraded package. */
const counter = (factor: number) =>
  defineMachine({
    state: onDisk<CounterStore>(),
    commands: { add: (store, amount: number) => (store.total += factor * amount) },
    queries: { total: (store) => store.total },
  });

test('the store never commits a slot whose replay differs, so every restart fails', async () => {
  const group = await TestGroup.create(1);
  const file = join(group.folder, 'state');
  async function start(factor: number) {
    const own = { machine: counter(factor), store: () => new CounterStore(file) };
    const node = await startNode({ ...group.options(1, [1]), ...own, isolation: 'inline' });
    onTestFinished(() => node.close());
    return node;
  }
  const node = await start(1);
  await node.createGroup();
  await node.commands.add(1, patiently);
  copyFileSync(file, `${file}-old`);
  await node.commands.add(10, patiently);
  await node.close();
  copyFileSync(`${file}-old`, file); // A power failure has lost the last commit.

  await expect(start(2)).rejects.toMatchObject({ code: 'RSL_REPLAY_MISMATCH' });
  await expect(start(2)).rejects.toMatchObject({ code: 'RSL_REPLAY_MISMATCH' });
  expect(await (await start(1)).queries.total(undefined, patiently)).toBe(11);
});
