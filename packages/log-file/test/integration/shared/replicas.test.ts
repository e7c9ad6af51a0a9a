/** Runs real replicas on a shared log. */
import { type Replica, startReplica } from '@rsl/core';
import { defineMachine, type Invocation } from '@rsl/machine';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { expect, test } from 'vitest';
import { sharedFileLog } from '../../../src/index.ts';
import { KiB, createTempDirectory } from '../../fixture.ts';

const summer = defineMachine({
  state: () => ({ sum: 0 }),
  commands: { add: (state, n: number) => (state.sum += n) },
});
const add = (args: number): Invocation => ({ name: 'add', args });

/** Starts the only member of a group whose state is the sum of its commands. */
async function start(
  group: string,
  log: ReturnType<ReturnType<typeof sharedFileLog>['group']>,
): Promise<Replica<Invocation, unknown>> {
  const replica = await startReplica({
    group,
    self: 1,
    log,
    transport: memoryTransport(new MemoryNetwork(), 'memory:1'),
    peers: [],
    stateMachine: summer.create(),
  });
  return replica;
}

test("restores each group's own state after a restart", async () => {
  const shared = sharedFileLog(createTempDirectory(), { segmentBytes: 1024 * KiB });
  const groups = ['red', 'green', 'blue'];
  const addresses = { memory: 'memory:1' };
  for (const round of [1, 2, 3]) {
    const replicas = await Promise.all(groups.map((group) => start(group, shared.group())));
    for (const [i, replica] of replicas.entries()) {
      if (round === 1) await replica.createGroup([{ id: 1, addresses }]);
      expect(await replica.propose(add(i + 1))).toBe(round * (i + 1));
    }
    await Promise.all(replicas.map((replica) => replica.close()));
  }
});
