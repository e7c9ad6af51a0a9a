/** Tests the highest size limits against real log files and TCP. */
import {
  type Factory,
  type PrimaryLimits,
  silentLogger,
  startReplica,
  type StateMachine,
} from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { fileLog } from '@rsl/log-file';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';

const MiB = 1024 * 1024;
const highest = { commandBytesMax: 16 * MiB, batchBytesMax: 16 * MiB };
// Handling one value blocks the thread that all replicas share.
const timings = { electionTimeoutMsMin: 20_000, leaderStallMs: 60_000 };

test('a client’s command of the largest size is replicated and read back', async () => {
  const group = await TestGroup.create(2);
  const options = { limits: highest, timings, isolation: 'thread' } as const;
  const first = await group.start(1, [1, 2], options);
  await group.start(2, [1, 2], options);
  await first.createGroup();
  await first.campaign(patiently);
  const addresses = [group.address(1)];
  const client = connect({ machine: bank, addresses, limits: { commandBytesMax: 16 * MiB } });
  onTestFinished(() => client.close());
  await client.commands.open('alice', patiently);
  const tag = 'x'.repeat(16 * MiB - 100);
  await client.commands.tag({ id: 'alice', tag }, patiently);
  const account = await client.queries.account('alice', patiently);
  expect(account?.tags.has(tag)).toBe(true);
});

test('a new leader adopts more undecided votes than the file log takes in one append', async () => {
  const group = await TestGroup.create(0);
  const network = new MemoryNetwork();
  const members = [1, 2].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
  // A leader does not have this much in flight, so the logs forget that the slots were decided.
  let keepsOnlyVotes = false;
  const forgetting = (factory: Factory<LogStore>): Factory<LogStore> => ({
    ...factory,
    async open(context) {
      const log = await factory.open(context);
      const append = log.append.bind(log);
      log.append = (records, done) =>
        append(keepsOnlyVotes ? records.filter(({ kind }) => kind === 'vote') : records, done);
      return log;
    },
  });
  const logs = [fileLog(group.dataDir(1), { sync: 'none' }), memoryLog()].map(forgetting);
  const counts = new Map<number, number>();
  const start = async (id: number, limits: Partial<PrimaryLimits>) => {
    const stateMachine: StateMachine = {
      execute(batch, results) {
        counts.set(id, (counts.get(id) ?? 0) + batch.count);
        for (let i = 0; i < batch.count; i += 1) results.push(new Uint8Array(0));
      },
      save: () => [],
      load: async () => {},
    };
    counts.delete(id);
    const log = logs[id - 1] as (typeof logs)[number];
    const transport = memoryTransport(network, `memory:${id}`);
    const settings = { limits, timings, logger: silentLogger };
    const replica = await startReplica({
      group: 'g',
      self: id,
      stateMachine,
      log,
      transport,
      ...settings,
    });
    onTestFinished(() => replica.close({ transfer: false }));
    return replica;
  };

  const [leader, follower] = [await start(1, highest), await start(2, highest)];
  await leader.createGroup(members);
  await leader.campaign(patiently);
  await leader.propose(Uint8Array.of(1), patiently);
  keepsOnlyVotes = true;
  const command = new Uint8Array(15 * MiB);
  for (let i = 0; i < 9; i += 1) await leader.propose(command, patiently);
  await Promise.all([leader, follower].map((replica) => replica.close({ transfer: false })));

  keepsOnlyVotes = false;
  const restarted = await start(1, {});
  expect(counts.get(1) ?? 0).toBeLessThanOrEqual(1);
  await start(2, {});
  await restarted.campaign(patiently);
  await restarted.propose(Uint8Array.of(1), patiently);
  expect(counts.get(1)).toBe(1 + 9 + 1);
});
