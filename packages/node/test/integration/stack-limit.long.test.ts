/**
 * A command spreads a list that grows past the size at which that overflows the stack. That size
 * differs a little between the leader, a follower and a replay.
 */
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, type Machine } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

type Calls<Name extends string> = Record<Name, (n: number, options: object) => Promise<number>>;
type Numbers = Machine<unknown, Calls<'load' | 'add'>, Calls<'count' | 'fits'>>;

const source = (largest: string): string => `import { defineMachine } from '@rsl/node';
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ ids: [] }),
    commands: {
      load({ ids }, count) { while (ids.length < count) ids.push(ids.length + 1); },
      add: ({ ids }) => ids.push(${largest} + 1),
    },
    queries: {
      count: ({ ids }) => ids.length,
      fits(_, count) { try { return Math.max(...Array(count).fill(1)); } catch { return 0; } },
    },
  });`;

/** Returns once a member has stopped. `acknowledged` is the list's last confirmed length. */
async function crossLimit() {
  const group = await SupervisedGroup.create();
  for (const id of group.ids) group.flags[id] = ['--stack-size=200'];
  group.app.write({ 'machine.js': source('Math.max(0, ...ids)') });
  await group.start();
  const client = connect<Numbers>({ addresses: Object.values(group.members) });
  onTestFinished(() => client.close());
  let [low, high] = [1, 1_000_000];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (await client.queries.fits(middle, patiently)) low = middle;
    else high = middle;
  }
  let acknowledged = low - 150;
  await client.commands.load(acknowledged, patiently);
  const stopped = new AbortController();
  const output = () => Object.values(group.output).join('');
  for (const child of group.children.values()) child.once('exit', () => stopped.abort());
  const options = { ...patiently, signal: stopped.signal };
  while (!stopped.signal.aborted)
    acknowledged = await client.commands.add(0, options).catch(() => acknowledged);
  await expect.poll(output).toMatch(/add reached a limit.*machine\.js:7/);
  return { acknowledged, client, group, output };
}

test('with more stack, the members go on, and have every acknowledged write', async () => {
  const { acknowledged, client, group, output } = await crossLimit();
  for (const id of group.ids) group.flags[id] = [];
  expect(output()).not.toMatch(/RSL_DIVERGED|RSL_REPLAY_MISMATCH/);
  await group.deploy();
  const count = await client.queries.count(0, patiently);
  expect(count).toBeGreaterThanOrEqual(acknowledged);
  expect(await client.commands.add(0, patiently)).toBeGreaterThan(count);
  expect(output()).not.toMatch(/RSL_DIVERGED|RSL_REPLAY_MISMATCH/);
});
