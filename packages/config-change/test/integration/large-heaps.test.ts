/** Tests that a change of members does not cost a leader with a large heap its leadership. */
import type { Heap } from '@rsl/core';
import { memoryLog } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { clock, Group, memberAt, until } from '../group.ts';

const heapOf = (mib: number): Heap => ({
  sizeBytes: 2 ** 33,
  measure: () => ({ oldBytes: mib * 2 ** 20, youngBytes: 0 }),
  collectGarbage: async () => {},
});

test('the next leader may pause just after the stop, while a new member is impatient', async () => {
  const group = new Group();
  onTestFinished(() => group.close());
  let pausedId = 0;
  let resumeAtMs: number | undefined;
  for (const id of [1, 2, 3]) {
    // The first writes of the new configuration take 1.5 s, and delay the leader's 1a messages.
    const scheduleWrite = (run: () => void): void => {
      if (id === pausedId && group.replica(id).status().configuration === 2)
        resumeAtMs ??= clock.nowMs() + 1_500;
      clock.schedule(id === pausedId ? Math.max(0, (resumeAtMs ?? 0) - clock.nowMs()) : 0, run);
    };
    group.overrides.set(id, { heap: heapOf(1_000), log: memoryLog({ scheduleWrite }) });
  }
  await group.createGroup([1, 2, 3]);
  pausedId = await group.leader([1, 2, 3]);
  await group.start(4);
  const leaders: number[] = [];
  for (const replica of group.replicas.values())
    replica.on('leading', () => leaders.push(replica.id));
  await group.configChangeOf(pausedId).change({ add: [memberAt(4)] });
  await until('the end of the pause', () => clock.nowMs() > (resumeAtMs ?? Infinity) + 1_000);
  expect(leaders).toEqual([pausedId]);
});
