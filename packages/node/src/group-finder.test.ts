/** Tests which node proposes a new group, and when. */
import { type Replica, silentLogger } from '@rsl/core';
import { beforeEach, expect, test, vi } from 'vitest';
import { GroupFinder } from './group-finder.ts';

const sleepers = vi.hoisted(() => new Set<{ remainingMs: number; wake: () => void }>());
vi.mock('node:timers/promises', () => ({
  setTimeout: (ms: number) => new Promise<void>((wake) => sleepers.add({ remainingMs: ms, wake })),
}));
beforeEach(() => sleepers.clear());

/** Advances time by `ms` at once, as a blocked event loop does, and then lets the finder act. */
async function stall(ms: number): Promise<void> {
  for (const sleeper of sleepers) {
    sleeper.remainingMs -= ms;
    if (sleeper.remainingMs > 0) continue;
    sleepers.delete(sleeper);
    sleeper.wake();
  }
  await new Promise(setImmediate);
}

async function elapse(ms: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 10) await stall(10);
}

function startFinder(id: number, reconnectDelayMsMax = 500) {
  const status = { configuration: 0, state: 'waiting', members: [], peers: [], alarms: [] };
  const bootstrap = vi.fn(async () => 'bootstrapped');
  const replica = { id, bootstrap, ended: new AbortController().signal, status: () => status };
  const members = [1, 2].map((member) => ({ id: member, addresses: { tcp: `host:${member}` } }));
  const warn = vi.fn();
  const logger = { ...silentLogger, warn };
  const options = { members, bootstrap: undefined, reconnectDelayMsMax, logger };
  new GroupFinder(replica as unknown as Replica, options).start();
  return { bootstrap, status, warn };
}

test('only the first member proposes the group', async () => {
  const [first, second] = [startFinder(1), startFinder(2)];
  await elapse(1_000);
  expect(first.bootstrap).toHaveBeenCalledOnce();
  expect(second.bootstrap).not.toHaveBeenCalled();
});

test('a node without data proposes no group if an existing one contacts it in time', async () => {
  const { bootstrap, status } = startFinder(1);
  status.configuration = 3;
  await elapse(1_000);
  expect(bootstrap).not.toHaveBeenCalled();
});

test('a blocked event loop does not use up the wait for an existing group', async () => {
  const { bootstrap } = startFinder(1);
  await stall(60_000);
  await elapse(900);
  expect(bootstrap).not.toHaveBeenCalled();
  await elapse(100);
  expect(bootstrap).toHaveBeenCalledOnce();
});

test('the wait for an existing group outlasts the reconnect delay, and is logged', async () => {
  const { bootstrap, warn } = startFinder(1, 5_000);
  await elapse(5_400);
  expect(bootstrap).not.toHaveBeenCalled();
  expect(warn.mock.lastCall?.[1]).toContain('in case an existing group connects');
  await elapse(100);
  expect(bootstrap).toHaveBeenCalledOnce();
});
