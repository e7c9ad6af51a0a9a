/** Checks that a slow slot causes no election if the state machine warns of it. */
import { clock, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { withReleases } from '@rsl/fixtures/core/with-releases.ts';
import { afterEach, expect, test } from 'vitest';
import type { Batch, BatchResults } from '@rsl/core';
import { PaxosHarness } from './paxos/harness.ts';

let cluster: Cluster | undefined;
afterEach(() => cluster?.close());

test('the leader announces and flushes a decision before it executes a slow slot', async () => {
  const events: string[] = [];
  const machine = (id: number) => ({
    execute(batch: Batch, results: BatchResults): void {
      if (batch.count === 0) return;
      events.length = 0;
      batch.warnOfSlowExecution?.();
      batch.warnOfSlowExecution?.();
      if (id === leader.id) {
        sentBeforeExecution = [...events];
        clock.block(1_000);
      }
      results.push(new Uint8Array());
    },
    save: () => [],
    load: async () => {},
  });
  let sentBeforeExecution: string[] = [];
  const group = (cluster = await new Cluster({ machine }).createGroup());
  const leader = await group.leader();
  const { ballot } = leader.status();
  group.shouldDeliver = (from) => events.push(`send from ${from}`) > 0;
  for (const endpoint of group.network.endpoints())
    Object.assign(endpoint, { flush: () => events.push('flush') });
  await leader.propose(Uint8Array.of(1));
  const send = `send from ${leader.id}`;
  expect(sentBeforeExecution).toEqual([send, send, 'flush']);
  const startMs = clock.nowMs();
  await until('two election timeouts', () => clock.nowMs() > startMs + 600);
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
});

test('the leader announces a switch of releases before it runs the migrations', async () => {
  const sentBeforeSwitch: string[][] = [];
  const events: string[] = [];
  const machine = () => {
    const created = withReleases('a');
    created.releases.switchTo = () => void sentBeforeSwitch.push(events.slice(-3));
    return created;
  };
  const group = (cluster = new Cluster({ machine }));
  for (const id of [1, 2, 3]) await group.start(id);
  group.shouldDeliver = (from) => events.push(`send from ${from}`) > 0;
  for (const endpoint of group.network.endpoints())
    Object.assign(endpoint, { flush: () => events.push('flush') });
  await group.replica(1).createGroup(group.members);
  await until('the switch', () => sentBeforeSwitch.length > 0);
  const send = `send from ${(await group.leader()).id}`;
  expect(sentBeforeSwitch[0]).toEqual([send, send, 'flush']);
});

function setUp(): PaxosHarness {
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.wait(100);
  return harness;
}

test.each([1, 2])('replica %i waits for peers that execute twice as long as it did', (id) => {
  const harness = setUp();
  const { role } = harness.replica(id).view;
  harness.nowMs += 700;
  harness.step(id, { kind: 'slow-execution', tookMs: 700 });
  harness.nowMs += 700;
  harness.tick(id);
  expect(harness.replica(id).view.role).toBe(role);
  harness.inject(3, id, { kind: 'pre-vote', ballot: harness.replica(1).view.ballot });
  expect(harness.findMessages('pre-vote-granted')).toEqual([]);
});

test('a leader that fails during a very slow slot is replaced within 20 election timeouts', () => {
  const harness = setUp();
  harness.crash(1);
  harness.nowMs += 60_000;
  for (const id of [2, 3]) harness.step(id, { kind: 'slow-execution', tookMs: 60_000 });
  harness.wait(20 * 300 + 100);
  expect([2, 3].map((id) => harness.replica(id).view.role)).toContain('phase2');
});
