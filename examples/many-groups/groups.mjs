// Twenty counters, each a group of three replicas, share three runtimes and their connections.
import assert from 'node:assert/strict';
import { openRuntime, startReplica } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { memoryLog } from '@rsl/testing';
import { tcp } from '@rsl/transport-tcp';

const counter = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount) => (state.total += amount) },
});

// In production, each runtime is a separate process and has a durable log.
const log = { open: (context) => memoryLog().open(context) }; // A separate log for each replica.
const runtimes = await Promise.all(
  [1, 2, 3].map(() => openRuntime({ transport: tcp('127.0.0.1:0'), log })),
);
const members = runtimes.map(({ address }, i) => ({ id: i + 1, addresses: { tcp: address } }));

/** Starts one replica of the group on each runtime, and returns the commands of each. */
const startGroup = (group) =>
  Promise.all(
    runtimes.map(async (runtime, i) => {
      const stateMachine = counter.create();
      const replica = await startReplica({ runtime, group, self: i + 1, stateMachine });
      await replica.bootstrap(members);
      return stateMachine.commands(replica);
    }),
  );

// The groups are independent: each one has a different total.
await Promise.all(
  Array.from({ length: 20 }, async (_, i) => {
    const [first, , third] = await startGroup(`counter ${i}`);
    await first.add(i);
    assert.equal(await third.add(1), i + 1);
  }),
);
console.log('groups:', runtimes[0].groups.length);
console.log('links of runtime 1:', runtimes[0].transport.counters().links);
await Promise.all(runtimes.map((runtime) => runtime.close()));
