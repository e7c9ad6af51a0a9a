import type { Replica } from '@rsl/core';
import { expect, test } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';
import { ThreeReplicas } from '../three-replicas.ts';

const callers = 20;

/**
 * Callers of one replica, each with one command after the other, until they are told to stop;
 * gives all that was acknowledged. Rejects if one command is not.
 */
function load(replica: Replica, name: string): { stop(): Promise<readonly string[]> } {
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

test('a group moves from TCP to RDMA member by member, and back, under load', async () => {
  const options = { sharedKey: 'known to all members', libraryFolder: buildFakeVerbs() };
  const three = new ThreeReplicas('127.0.0.1', 7_320, options);
  const acknowledged: string[] = [];
  try {
    await three.bootstrap('tcp');
    for (const carriers of ['both', 'rdma', 'both', 'tcp'] as const) {
      for (const id of [1, 2, 3]) {
        const other = (id % 3) + 1;
        const running = load(three.replica(other), `step ${acknowledged.length}`);
        await three.stop(id);
        await three.start(id, carriers);
        await three.waitForCatchUp(id, other);
        acknowledged.push(...(await running.stop()));
      }
    }
    await three.waitForConvergence();
    expect(acknowledged.length).toBeGreaterThan(100);
    for (const id of [1, 2, 3]) {
      const executed = three.executedBy(id);
      expect(new Set(executed).size, 'none is executed twice').toBe(executed.length);
      expect(executed).toEqual(expect.arrayContaining(acknowledged));
    }
  } finally {
    await three.close();
  }
});
