/**
 * A command spreads a list that grows past the size at which that overflows the stack. That size
 * differs a little between the leader, a follower and a replay.
 */
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, type Machine, type RslClient } from '@rsl/node';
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

/** `lengthMax` is the longest list that a query can spread. */
async function start() {
  const group = await SupervisedGroup.create();
  for (const id of group.ids) group.flags[id] = ['--stack-size=300'];
  group.app.write({ 'machine.js': source('Math.max(0, ...ids)') });
  await group.start();
  const client = connect<Numbers>({ addresses: Object.values(group.members) });
  onTestFinished(() => client.close());
  let [lengthMax, tooLong] = [1, 1_000_000];
  while (tooLong - lengthMax > 1) {
    const middle = (lengthMax + tooLong) >> 1;
    if (await client.queries.fits(middle, patiently)) lengthMax = middle;
    else tooLong = middle;
  }
  return { client, group, lengthMax };
}

const outputOf = (group: SupervisedGroup): string => Object.values(group.output).join('');
const divergence = /RSL_DIVERGED|RSL_REPLAY_MISMATCH/;

/** Calls `add` until a member stops. Returns the last length that was acknowledged, or else 0. */
async function addUntilStop(group: SupervisedGroup, { commands }: RslClient<Numbers>) {
  const stopped = new AbortController();
  for (const child of group.children.values()) child.once('exit', () => stopped.abort());
  let acknowledged = 0;
  try {
    for (;;) acknowledged = await commands.add(0, { ...patiently, signal: stopped.signal });
  } catch (error) {
    expect(error).not.toMatchObject({ outcome: 'executed' });
  }
  await expect.poll(() => outputOf(group)).toMatch(/add reached a limit.*machine\.js:7/);
  return acknowledged;
}

test('with more stack, the members go on, and have every acknowledged write', async () => {
  const { client, group, lengthMax } = await start();
  await client.commands.load(lengthMax - 300, patiently);
  const acknowledged = await addUntilStop(group, client);
  expect(acknowledged).toBeGreaterThan(0);
  expect(outputOf(group)).not.toMatch(divergence);
  for (const id of group.ids) group.flags[id] = [];
  await group.deploy();
  const count = await client.queries.count(0, patiently);
  expect(count).toBeGreaterThanOrEqual(acknowledged);
  expect(await client.commands.add(0, patiently)).toBeGreaterThan(count);
  expect(outputOf(group)).not.toMatch(divergence);
});

test('after a skip and a fix, the members have every acknowledged write', async () => {
  const { client, group, lengthMax } = await start();
  await client.commands.load(2 * lengthMax, patiently);
  expect(await addUntilStop(group, client)).toBe(0);
  await group.rsl('skip');
  expect(await client.queries.count(0, patiently)).toBe(2 * lengthMax);
  expect(outputOf(group)).not.toMatch(divergence);
  group.app.write({ 'machine.js': source('ids.at(-1)') });
  await group.deploy();
  const add = () => client.commands.add(0, patiently).catch((error) => error.code);
  await expect.poll(add, { timeout: patiently.timeoutMs }).toBe(2 * lengthMax + 1);
});
