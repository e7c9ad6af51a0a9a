/** Compares what the memory budget charges for the heap with what a client really keeps there. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { silentLogger } from '@rsl/core';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { shareOf } from '@rsl/core/internal';
import { clock, wait } from '@rsl/fixtures/core/cluster.ts';
import { machineCodec } from '@rsl/machine';
import { expect, test } from 'vitest';
import { AccessControl } from '../../src/gateway/access/access-control.ts';
import { type ClientMessage, encodeClientMessage } from '../../src/protocol/client-messages.ts';
import { GatewayConnection } from '../../src/gateway/connection/gateway-connection.ts';
import { MemoryBudget } from '../../src/gateway/budgets/memory-budget.ts';
import { encodeQueries } from '../../src/protocol/query-batch.ts';
import { Queries } from '../../src/gateway/query-machine.ts';
import { watchHubOf } from '../../src/gateway/watches/watch-hub.ts';
import { evaluations, WatchedGroup } from '../watch-fixture.ts';

// Compiled code is on the heap too, and V8 creates and drops it at times that vary between runs.
for (const flag of ['--no-opt', '--no-maglev', '--no-sparkplug', '--no-flush-bytecode'])
  setFlagsFromString(flag);
setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const count = 2_000;
const codec = machineCodec();
const queryOf = (name: string, args: unknown): Uint8Array =>
  encodeQueries([codec.encodeQuery?.({ name, args }) as Uint8Array]);
const watchOf = (id: number, name: string, args: unknown): ClientMessage => ({
  kind: 'watch',
  removed: [],
  added: [id],
  bytes: queryOf(name, args),
});

function commandsOf(i: number, length: number): ClientMessage {
  const firstSequence = 1 + i * length;
  const session = { slot: 2, offset: 0, firstSequence, acknowledged: firstSequence - 1 };
  const commands = Array.from({ length }, () =>
    codec.encodeCommand({ name: 'set', args: ['a', 1] }),
  );
  const subBatch = encodeSubBatch({ origin: 0, runId: 0, firstSequence, session }, commands);
  return { kind: 'commands', timeoutMs: 60_000, subBatch };
}

const body = { what: 'queries', consistency: 'linearizable' } as const;

test.each<[string, (i: number) => ClientMessage]>([
  ['equal watches', (i) => watchOf(i, 'get', 'a')],
  ['distinct watches', (i) => watchOf(i, 'get', `key ${i}`)],
  ['watches with long keys', (i) => watchOf(i, 'get', `${i}`.padEnd(2_000, '€'))],
  [
    'watches with many reads',
    (i) =>
      watchOf(
        i,
        'sum',
        Array.from('abcdefghij', (c) => c + i),
      ),
  ],
  ['watches with large read sets', (i) => watchOf(i, 'range', [300 * i, 300])],
  ['watches whose read sets overlap', (i) => watchOf(i, 'range', [150 * i, 300])],
  [
    'watches with objects as keys',
    (i) => watchOf(i, 'sum', [Array.from({ length: 50 }, () => [i])]),
  ],
  ['refused watches', (i) => watchOf(i, 'missing', i)],
  [
    'pending queries',
    (number) => ({ kind: 'request', number, timeoutMs: 60_000, body, bytes: queryOf('get', 'a') }),
  ],
  ['pending commands', (i) => commandsOf(i, 1)],
  ['pending commands in held frames', (i) => commandsOf(i, 1)],
  ['pending batches of commands', (i) => commandsOf(i, 20)],
])('%s take no more heap than is charged, and all is returned', async (name, messageOf) => {
  const group = await new WatchedGroup().start();
  const replica = await group.cluster.leader();
  const machine = group.cluster.machines.get(replica.id);
  const measure = () => ({ oldBytes: 0, youngBytes: 0 });
  const heap = { sizeBytes: 0, clientBytes: 0, measure, collectGarbage: async () => {} };
  const budget = new MemoryBudget(2 ** 30, heap);
  const gateway = new GatewayConnection({
    replica,
    group: replica.status().group,
    // The client never reads.
    connection: {
      remote: '',
      queuedBytes: 0,
      send: () => !isStalled,
      pause() {},
      resume() {},
      close() {},
    },
    queries: machine && new Queries(machine, silentLogger, clock),
    hub: watchHubOf(replica, machine, { clock, logger: silentLogger }),
    access: new AccessControl(undefined, silentLogger, clock),
    leaderHint: () => ({ kind: 'leader', address: '', condition: '' }),
    budget,
    share: shareOf(clock),
    onClosed() {},
  });
  const receive = (message: ClientMessage): void =>
    gateway.frame(Uint8Array.from(Buffer.concat(encodeClientMessage(message))));
  const hasManyReads = name.includes('read sets');
  let isStalled = false;
  receive({ kind: 'hello', version: 1, group: 'tested' });
  isStalled = true;
  if (name.startsWith('pending')) group.cluster.shouldDeliver = () => false;
  async function measureAfter(from: number, to: number): Promise<[number, number]> {
    for (let i = from; i < to; i += 1) receive(messageOf(i));
    await wait(100);
    gateway.onTick();
    evaluations.length = 0;
    collectGarbage();
    if (!hasManyReads) return [process.memoryUsage().heapUsed, heap.clientBytes];
    collectGarbage(); // The first collection frees typed arrays only in the background.
    const { arrayBuffers, heapUsed } = process.memoryUsage();
    return [heapUsed + arrayBuffers, budget.bytes];
  }
  const [usedBefore, chargedBefore] = await measureAfter(0, 300);
  const [used, charged] = await measureAfter(300, 300 + count);
  expect(used - usedBefore).toBeLessThan(charged - chargedBefore);
  if (hasManyReads) expect(2 * (used - usedBefore)).toBeGreaterThan(charged - chargedBefore);
  gateway.closed();
  await group.cluster.stop(replica.id);
  await wait(100);
  expect(heap.clientBytes).toBe(0);
});
