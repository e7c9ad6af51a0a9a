/** Runs 25 nodes over TCP in this process. Set RSL_LONG=1 for more rounds. */
import { withInternalOptions } from '@rsl/core/internal';
import { type BankNode, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { memoryLog, memorySnapshots } from '@rsl/testing';
import { expect, test, vi } from 'vitest';

const ids = Array.from({ length: 25 }, (_, i) => i + 1);
const rounds = process.env['RSL_LONG'] === '1' ? 30 : 5;
const waiting = { timeout: patiently.timeoutMs };

test('25 nodes agree, and continue after the leader and 11 others have stopped', async () => {
  const group = await TestGroup.create(ids.length);
  // All nodes share one thread. Their heartbeats and status requests are spaced out, so that they
  // leave time for the commands even if that thread gets only a part of a core.
  const timings = withInternalOptions({
    tickMs: 250,
    heartbeatMs: 1_000,
    electionTimeoutMsMin: 4_000,
    statusIntervalMs: 10_000,
  });
  for (const id of ids.toReversed()) {
    const storage = { log: memoryLog(), snapshots: { store: memorySnapshots() } };
    await group.start(id, ids, {
      ...storage,
      timings,
      leaderCookie: `node ${id}`,
    });
  }
  await group.node(1).createGroup();
  await group.node(25).commands.open('alice', patiently);
  let balance = 0n;
  async function depositThrough(nodes: readonly BankNode[]): Promise<void> {
    for (let round = 0; round < rounds; round += 1) {
      await Promise.all(
        nodes.map((node) => node.commands.deposit({ id: 'alice', amount: 1n }, patiently)),
      );
      balance += BigInt(nodes.length);
    }
    const balances = await Promise.all(nodes.map(({ id }) => group.balanceOn(id)));
    expect(balances).toEqual(nodes.map(() => balance));
  }
  await depositThrough(ids.map((id) => group.node(id)));

  const leader = group.node(1).status().leader as number;
  const others = ids.filter((id) => id !== leader);
  const stopped = [leader, ...others.slice(0, 11)];
  await group.stop(...stopped);
  const survivors = others.slice(11).map((id) => group.node(id));
  await depositThrough(survivors);

  await vi.waitFor(() => {
    const next = survivors.find((node) => node.status().state === 'leader');
    const failing = next
      ?.status()
      .members.filter(({ progress }) => (progress?.connectionFailures ?? 0) >= 2);
    expect(failing?.map(({ id }) => id)).toEqual(stopped.toSorted((a, b) => a - b));
    for (const { progress } of failing ?? [])
      expect(progress?.lastFailureAgeMs).toBeGreaterThanOrEqual(0);
    for (const node of survivors) expect(node.status().leaderCookie).toBe(`node ${next?.id}`);
  }, waiting);
});
