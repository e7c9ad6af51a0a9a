/** Tests the part that an observer plays in the verdict on a group's health. */
import { expect, onTestFinished, test } from 'vitest';
import { Group, memberAt, until } from './group.ts';

test('an observer can be stopped, and does not stand in for a voter', async () => {
  const group = await new Group().bootstrap([1, 2]);
  onTestFinished(() => group.close());
  const observer = await group.start(3);
  await group.layer(1).change({ add: [{ ...memberAt(3), role: 'observer' }] });
  await until('good health', () => observer.status().health.kind === 'healthy');
  const voter = { isVoting: true, canStop: false };
  for (const replica of group.replicas.values())
    expect(await replica.checkHealth()).toMatchObject({
      kind: 'healthy',
      failuresTolerated: 0,
      members: [voter, voter, { id: 3, isVoting: false, canStop: true }],
    });
});
