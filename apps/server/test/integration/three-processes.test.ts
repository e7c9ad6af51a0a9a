/** A smoke test of the whole system: three real server processes, with files and sockets. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

const ids = [1, 2, 3];

test('three servers keep their data when the leader is killed and restarted', async () => {
  const group = await ServerGroup.create(ids);
  onTestFinished(() => group.destroy());
  const call = async (id: number, ...words: [string, ...string[]]): Promise<unknown> => {
    const client = await group.connect(id);
    return client.call(...words).finally(() => client.close());
  };
  const leaderSeenBy = async (id: number): Promise<number | undefined> =>
    (await group.server(id).call('node.status')).leader;
  const waitForNewLeader = (oldLeader: number, id: number): Promise<number> =>
    vi.waitUntil(() => leaderSeenBy(id).then((leader) => leader !== oldLeader && leader), {
      timeout: 60_000,
    });

  const members = ['--members', group.formatMembers(...ids)];
  for (const id of ids) group.start(id, ...members);
  await group.server(1).createGroup();
  const leader = await waitForNewLeader(0, 1);
  expect(await call(1, 'SET', 'before', 'the crash')).toBe('OK');

  group.server(leader).signal('SIGKILL');
  await group.server(leader).exitCode;
  const survivor = (leader % ids.length) + 1;
  await waitForNewLeader(leader, survivor);
  expect(await call(survivor, 'SET', 'after', 'the crash')).toBe('OK');

  group.start(leader, ...members);
  for (const id of ids) {
    expect(await call(id, 'MGET', 'before', 'after')).toEqual(['the crash', 'the crash']);
  }
});
