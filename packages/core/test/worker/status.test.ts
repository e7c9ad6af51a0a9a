/** Tests what the application reads from the status that a worker engine publishes. */
import { startReplicaWithInProcessWorker } from '@rsl/core/internal';
import { DigestMachine, memoryLog } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../real-time.ts';
import { singleNodeTransport } from './single-node-ports.ts';

/** The engine shares this thread, so it publishes nothing new while a test runs synchronously. */
async function startLeader() {
  const replica = await startReplicaWithInProcessWorker({
    group: 'single',
    self: 1,
    stateMachine: new DigestMachine(),
    log: memoryLog(),
    transport: singleNodeTransport(),
  });
  onTestFinished(() => replica.close());
  await replica.createGroup([{ id: 1, addresses: { memory: 'nowhere' } }]);
  await until('the replica leads', () => replica.status().state === 'leader');
  return replica;
}

test('a caller that modifies a status does not change the next one', async () => {
  const replica = await startLeader();
  const status = replica.status();
  const expected = structuredClone(status);
  const member = (status.members as unknown[]).pop();
  Object.assign(member as object, { id: 9 });
  (status.peers as unknown[]).push(member);
  Object.assign(status.log, { bytesUsed: -1 });
  expect(replica.status()).toEqual(expected);
});

test('a caller that modifies the measurements does not change the next ones', async () => {
  const replica = await startLeader();
  Object.assign(replica.metrics().appendUs, { count: -1 });
  Object.assign(replica.histograms().appendUs, { count: -1 });
  expect(replica.metrics().appendUs.count).not.toBe(-1);
  expect(replica.histograms().appendUs.count).not.toBe(-1);
});
