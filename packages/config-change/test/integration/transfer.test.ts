/** Tests how leadership transfers and membership changes combine. */
import { DigestMachine } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { Group, memberAt, until } from '../group.ts';

async function setUp() {
  const group = await new Group().createGroup([1, 2, 3]);
  onTestFinished(() => group.close());
  await group.proposeCommands(1, 3);
  const leader = await group.leader([1, 2, 3]);
  const [second = 0, third = 0] = [1, 2, 3].filter((id) => id !== leader);
  return { group, leader, second, third };
}

test.for(['remove', 'demote'])('a leader hands over before the change: %s', async (edit) => {
  const { group, leader, second, third } = await setUp();
  const configurations: number[] = [];
  for (const id of [second, third])
    group.replica(id).on('leading', ({ ballot }) => configurations.push(ballot.configuration));
  await group.configChangeOf(leader).change({ [edit]: [leader] });
  await group.leader([second, third]);
  expect(configurations).toEqual([1, 2]);
});

test('a leader that is busy with due timers can be removed, and the timers continue', async () => {
  const group = new Group();
  onTestFinished(() => group.close());
  for (const id of [1, 2, 3]) {
    const stateMachine = new (class extends DigestMachine {
      readonly wakeAtMs = () => 1;
      override execute(...[batch, results]: Parameters<DigestMachine['execute']>): void {
        super.execute(batch, results);
        batch.reportProgress?.();
      }
    })();
    group.overrides.set(id, { stateMachine });
  }
  await group.createGroup([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  await group.configChangeOf(leader).change({ remove: [leader] });
  const successor = group.replica(await group.leader([1, 2, 3].filter((id) => id !== leader)));
  const slot = successor.executedThrough;
  await until('the timers to continue', () => successor.executedThrough > slot + 100);
});

test('a transfer and a change that run together both complete', async () => {
  const { group, leader, second, third } = await setUp();
  await group.start(4);
  const change = group.configChangeOf(second).change({ add: [memberAt(4)] });
  expect(await group.replica(leader).transferLeadership(third)).toBe(third);
  await change;
  await group.replica(4).campaign();
  expect(await group.leader([1, 2, 3, 4])).toBe(4);
});

test('a replica that is not a member cannot move leadership', async () => {
  const { group, leader } = await setUp();
  const replica = await group.start(4, [1, 2, 3]);
  await expect(replica.campaign()).rejects.toThrow('This replica cannot reach its group');

  // Replica 5 never starts, so replica 4 is admitted as a joiner but does not become a member.
  const change = group
    .configChangeOf(leader)
    .change({ add: [4, 5].map(memberAt) }, { timeoutMs: 5_000 });
  const failure = expect(change).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  await group.waitForConvergence([leader, 4]);
  await expect(replica.campaign()).rejects.toMatchObject({ reason: 'caller-not-a-member' });
  await failure;
  expect(await group.leader([1, 2, 3])).toBe(leader);
});
