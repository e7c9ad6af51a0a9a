/** Tests which node proposes a new group, and when. */
import { type Replica, silentLogger } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { GroupFinder } from './group-finder.ts';

const sleepers = vi.hoisted(() => [] as (() => void)[]);
vi.mock('node:timers/promises', () => ({
  setTimeout: () => new Promise<void>((resolve) => sleepers.push(resolve)),
}));

/** Ends the waits that have begun, and lets the finder act. */
async function elapse(): Promise<void> {
  for (const wake of sleepers.splice(0)) wake();
  await new Promise(setImmediate);
}

function startFinder(id: number) {
  const status = { configuration: 0, state: 'waiting', members: [], peers: [] };
  const bootstrap = vi.fn(async () => 'bootstrapped');
  const replica = { id, bootstrap, ended: new AbortController().signal, status: () => status };
  const members = [1, 2].map((member) => ({ id: member, addresses: { tcp: `host:${member}` } }));
  const options = { members, bootstrap: undefined, logger: silentLogger };
  new GroupFinder(replica as unknown as Replica, options).start();
  return { bootstrap, status };
}

test('only the first member proposes the group', async () => {
  const [first, second] = [startFinder(1), startFinder(2)];
  await elapse();
  expect(first.bootstrap).toHaveBeenCalledOnce();
  expect(second.bootstrap).not.toHaveBeenCalled();
});

test('a node without data proposes no group if an existing one contacts it in time', async () => {
  const { bootstrap, status } = startFinder(1);
  status.configuration = 3;
  await elapse();
  expect(bootstrap).not.toHaveBeenCalled();
});
