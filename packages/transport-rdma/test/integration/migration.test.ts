/** Migrating a running group between TCP and RDMA. */
import type { Replica } from '@rsl/core';
import { expect, test } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';
import { ThreeReplicas } from '../three-replicas.ts';

const callers = 20;

/**
 * Starts callers that each propose one command at a time. `stop` returns the acknowledged commands,
 * or rejects if any proposal failed.
 */
function startLoad(replica: Replica, name: string): { stop(): Promise<readonly string[]> } {
  const acknowledged: string[] = [];
  let isStopped = false;
  const call = async (caller: number): Promise<void> => {
    for (let i = 0; !isStopped; i++) {
      const command = `${name}, ${caller}: ${i}`;
      await replica.propose(Buffer.from(command), { timeoutMs: 60_000 });
      acknowledged.push(command);
    }
  };
  const running = Promise.all(Array.from({ length: callers }, (_, caller) => call(caller)));
  return {
    stop: async () => {
      isStopped = true;
      await running;
      return acknowledged;
    },
  };
}

test('a group migrates from TCP to RDMA and back under load, one member at a time', async () => {
  const options = { sharedKey: 'known to all members', libraryFolder: buildFakeVerbs() };
  const replicas = new ThreeReplicas('127.0.0.1', 7_320, options);
  const acknowledged: string[] = [];
  try {
    await replicas.createGroup('tcp');
    for (const transport of ['both', 'rdma', 'both', 'tcp'] as const) {
      for (const id of [1, 2, 3]) {
        const other = (id % 3) + 1;
        const running = startLoad(replicas.replica(other), `step ${acknowledged.length}`);
        await replicas.stop(id);
        await replicas.start(id, transport);
        await replicas.waitForCatchUp(id, other);
        acknowledged.push(...(await running.stop()));
      }
    }
    await replicas.waitForConvergence();
    expect(acknowledged.length).toBeGreaterThan(100);
    for (const id of [1, 2, 3]) {
      const executed = replicas.executedBy(id);
      expect(new Set(executed).size, 'no command executes twice').toBe(executed.length);
      expect(executed).toEqual(expect.arrayContaining(acknowledged));
    }
  } finally {
    await replicas.close();
  }
});
