/** Tests the part that an observer plays in the verdict on a group's health. */
import { expect, onTestFinished, test } from 'vitest';
import { Group, memberAt, until } from '../group.ts';

test('an observer can be stopped, and does not stand in for a voter', async () => {
  const group = await new Group().createGroup([1, 2]);
  onTestFinished(() => group.close());
  const observer = await group.start(3);
  await group.configChangeOf(1).change({ add: [{ ...memberAt(3), role: 'observer' }] });
  await until('good health', () => observer.status().health.kind === 'healthy');
  const voter = { isVoting: true, canStop: false };
  for (const replica of group.replicas.values())
    expect(await replica.checkHealth()).toMatchObject({
      kind: 'healthy',
      failuresTolerated: 0,
      members: [voter, voter, { id: 3, isVoting: false, canStop: true }],
    });
});

test('an observer that does not keep up degrades the verdict', async () => {
  const group = await new Group().createGroup([1, 2]);
  onTestFinished(() => group.close());
  await group.start(3);
  await group.configChangeOf(1).change({ add: [{ ...memberAt(3), role: 'observer' }] });
  const health = () => group.replica(1).status().health;
  await until('good health', () => health().kind === 'healthy');
  group.shouldDeliver = (_, to, bytes) => to !== 3 || bytes < 10_000;
  await group.replica(1).propose(new Uint8Array(10_000));
  await until('the lag shows', () => health().members[2]?.problem === 'executes over 10 s behind');
  expect(health().kind).toBe('degraded');
  group.shouldDeliver = () => true;
  await until('good health again', () => health().kind === 'healthy');
});
