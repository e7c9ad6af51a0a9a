/** End-to-end tests of a group with a single member, whose log loses its newest records. */
import { Cluster, proposeAll } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Commits two commands, stops the replica, and loses the records from its last vote on. */
async function loseTail({ keepsVote }: { readonly keepsVote: boolean }): Promise<void> {
  cluster = await new Cluster({ replicas: 1 }).createGroup();
  await proposeAll(cluster.replica(1), ['a']);
  await proposeAll(cluster.replica(1), ['b']);
  await cluster.stop(1);
  const disk = cluster.disks.get(1);
  const lastVote = disk?.records.findLastIndex(({ kind }) => kind === 'vote') ?? 0;
  disk?.loseTail(disk.records.length - lastVote - (keepsVote ? 1 : 0));
}

test('the only member does not start if it has lost votes, and says what to do', async () => {
  await loseTail({ keepsVote: false });
  await expect(cluster.start(1)).rejects.toMatchObject({
    code: 'RSL_LOG_CORRUPT',
    message: expect.stringMatching(/no other voter.*lost majority/),
  });
});

test('the only member continues if the lost records include no vote', async () => {
  await loseTail({ keepsVote: true });
  await cluster.start(1);
  await proposeAll(await cluster.leader(), ['c']);
  expect(cluster.replica(1).status().reason).toBeUndefined();
});
