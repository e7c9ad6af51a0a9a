/** Tests that a worker engine connects to its peers only after the application is ready. */
import type { Factory, Replica } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { startReplicaWithInProcessWorker } from '@rsl/core/internal';
import { bytesOf } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine, MemoryDisk, memoryLog } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { until } from '../real-time.ts';
import { singleNodeTransport } from './single-node-ports.ts';

let replica: Replica | undefined;

afterEach(() => replica?.close());

const members = [{ id: 1, addresses: { memory: 'nowhere' } }];

/** A transport without peers that counts how often the engine opens an endpoint. */
function countingTransport(endpoints: { count: number }): Factory<Transport> {
  return {
    open: async (context) => {
      const inner = await singleNodeTransport().open(context);
      const open: Transport['open'] = (...args) => {
        endpoints.count += 1;
        return inner.open(...args);
      };
      return { address: inner.address, open, close: () => inner.close() };
    },
  };
}

/** Its `open` stays pending until the test calls `finishOpen`. */
class SlowOpeningMachine extends DigestMachine {
  finishOpen: () => void = () => undefined;

  open(): Promise<number> {
    return new Promise((resolve) => (this.finishOpen = () => resolve(0)));
  }
}

test('the engine does not connect until the state machine has opened', async () => {
  // Slots that it dispatched any earlier would be lost, because nothing reads them yet.
  const endpoints = { count: 0 };
  const stateMachine = new SlowOpeningMachine();
  let ticks = 0;
  const timer = setInterval(() => (ticks += 1), 10);
  const starting = startReplicaWithInProcessWorker({
    group: 'single',
    self: 1,
    stateMachine,
    log: memoryLog(),
    transport: countingTransport(endpoints),
  });
  await until('about 200 ms have passed', () => ticks > 20);
  clearInterval(timer);
  expect(endpoints.count).toBe(0);
  stateMachine.finishOpen();
  replica = await starting;
  expect(endpoints.count).toBe(1);
});

/** Fills `disk` with the decided slots of a single replica. Returns the options to restart it. */
async function populateLog(disk: MemoryDisk) {
  // With a pipeline depth of 1, decided-through records are written sooner.
  const limits = { slotsInFlightMax: 1 };
  const options = { group: 'single', self: 1, limits, log: memoryLog({ disk }) };
  const transport = singleNodeTransport();
  const first = await startReplicaWithInProcessWorker({
    ...options,
    transport,
    stateMachine: new DigestMachine(),
  });
  await first.createGroup(members);
  for (const command of ['a', 'b', 'c']) await first.propose(bytesOf(command));
  await first.close();
  return options;
}

test('the engine does not connect until the log has been replayed', async () => {
  const options = await populateLog(new MemoryDisk());
  const endpoints = { count: 0 };
  const endpointsAtReplay: number[] = [];
  const stateMachine = new DigestMachine(() => void endpointsAtReplay.push(endpoints.count));
  const transport = countingTransport(endpoints);
  replica = await startReplicaWithInProcessWorker({ ...options, transport, stateMachine });
  expect(endpointsAtReplay.length).toBeGreaterThan(0);
  expect(new Set(endpointsAtReplay)).toEqual(new Set([0]));
  expect(endpoints.count).toBe(1);
});

test('startup rejects with the state machine error if replay fails', async () => {
  const options = { ...(await populateLog(new MemoryDisk())), transport: singleNodeTransport() };
  const stateMachine = new DigestMachine(() => {
    throw new Error('broken');
  });
  await expect(startReplicaWithInProcessWorker({ ...options, stateMachine })).rejects.toMatchObject(
    {
      code: 'RSL_STATE_MACHINE_FAILED',
    },
  );
  // The failed start has released the log.
  replica = await startReplicaWithInProcessWorker({
    ...options,
    stateMachine: new DigestMachine(),
  });
  expect(replica.status().executedThrough).toBeGreaterThan(0);
});
