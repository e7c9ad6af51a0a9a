// Twenty counters, each a group of three replicas, share three runtimes and their connections.
import { openRuntime, startReplica, typed } from '@rsl/core';
import { memoryLog } from '@rsl/core/testing';
import { tcp } from '@rsl/transport-tcp';

// In production, each runtime is a separate process and has a durable log.
const ids = [1, 2, 3];
const log = { open: (context) => memoryLog().open(context) }; // A separate log for each replica.
const runtimes = await Promise.all(
  ids.map(() => openRuntime({ transport: tcp('127.0.0.1:0'), log })),
);
const members = ids.map((id, i) => ({ id, addresses: { tcp: runtimes[i].address } }));

function createCounter() {
  let total = 0;
  return typed({
    execute: (amount) => (total += amount),
    snapshot: () => total,
    restore: (saved) => (total = saved),
  });
}

/** Starts one replica of the group on each runtime. */
async function startGroup(group) {
  const replicas = await Promise.all(
    runtimes.map((runtime, i) =>
      startReplica({ runtime, group, self: ids[i], stateMachine: createCounter() }),
    ),
  );
  await replicas[0].bootstrap(members);
  return replicas;
}

const groups = await Promise.all(Array.from({ length: 20 }, (_, i) => startGroup(`counter ${i}`)));

// The groups are independent: each one has a different total.
await Promise.all(
  groups.map(async ([first, , third], i) => {
    await first.propose(i);
    const total = await third.propose(1);
    if (total !== i + 1) throw new Error(`counter ${i} is ${total}, expected ${i + 1}`);
  }),
);
console.log('groups:', runtimes[0].groups.length);
console.log('links of runtime 1:', runtimes[0].transport.counters().links);
console.log('the last counter:', await groups[19][1].propose(0));
await Promise.all(runtimes.map((runtime) => runtime.close()));
