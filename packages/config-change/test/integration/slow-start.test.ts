/** Tests a replica that learns of a new configuration while its first write is still pending. */
import { silentLogger, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { DigestMachine, memoryLog, memoryTransport } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { configChange } from '../../src/index.ts';
import { clock, Group, memberAt, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const waitForConfiguration = (configuration: number) =>
  until(`configuration ${configuration}`, () =>
    [1, 2, 3].every((id) => group.replica(id).status().configuration === configuration),
  );

/** Delays the first log write, so that peers announce their configuration before it completes. */
async function startSlowly(id: number): Promise<void> {
  const disk = group.disks.get(id);
  if (disk === undefined) throw new Error(`replica ${id} has no disk`);
  let isFirst = true;
  const scheduleWrite = (run: () => void): void => {
    clock.schedule(isFirst ? 200 : 0, run);
    isFirst = false;
  };
  const replica = await startReplica({
    group: 'tested',
    self: id,
    stateMachine: new DigestMachine(),
    log: memoryLog({ disk, scheduleWrite }),
    transport: memoryTransport(group.network, `memory:${id}`),
    peers: [1, 2, 3].map(memberAt),
    clock,
    logger: silentLogger,
    configChange: configChange(withInternalOptions({ lingerMs: 0 })),
  });
  group.replicas.set(id, replica);
}

test('a replica that became a voter without knowing it votes after a slow restart', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 3);
  await group.start(4, [1, 2, 3]);
  void group
    .configChangeOf(1)
    .change({ add: [memberAt(4)] })
    .catch(() => {});
  // Once the change is proposed, replica 4 receives nothing, so it joins without knowing it.
  const proposedThrough = (): number =>
    Math.max(...[1, 2, 3].map((id) => group.replica(id).status().proposedThrough));
  const lastCommandSlot = proposedThrough();
  group.shouldDeliver = (_, to) => to !== 4 || proposedThrough() === lastCommandSlot;
  await waitForConfiguration(2);
  expect(group.replica(4).status().configuration).toBe(1);
  await group.stop(4);
  void group
    .configChangeOf(1)
    .change({ cookie: 'x' })
    .catch(() => {});
  await waitForConfiguration(3);
  group.shouldDeliver = () => true;
  await startSlowly(4);
  await until('4 votes', () => group.replica(4).status().state === 'follower');
  // With one member stopped, a quorum of three must include replica 4.
  await group.stop(3);
  await group.proposeCommands(1, 3);
});
