/** Tests `rsl-server leader`, and the handover on SIGTERM, with three real server processes. */
import { expect, onTestFinished, test } from 'vitest';
import { ServerGroup } from '../server-group.ts';

async function startGroup(): Promise<ServerGroup> {
  // A transfer fails if it takes longer than the election timeout, as it may on a busy machine.
  const group = await ServerGroup.create([1, 2, 3], '--election-timeout-ms', '2000');
  onTestFinished(() => group.destroy());
  await group.createGroup(1, 2, 3);
  return group;
}

test('the leader subcommands show and move leadership, and SIGTERM hands it over', async () => {
  const group = await startGroup();
  const run = async (id: number, ...args: string[]): Promise<unknown> =>
    JSON.parse((await group.runCli(id, 'leader', ...args)).output);
  expect(await run(2, 'campaign')).toEqual({ leader: 2 });
  expect(await run(3, 'transfer', '1')).toEqual({ leader: 1 });
  expect(await run(3)).toMatchObject({ leader: 1, self: 3, state: 'follower' });
  const refused = await group.runCli(3, 'leader', 'transfer', '9');
  expect(refused.exitCode).toBe(1);
  expect(refused.stderr).toContain('RSL_TRANSFER_FAILED: cannot make member 9 the leader');

  const [writer, observer] = await Promise.all([group.connect(3), group.connect(2)]);
  onTestFinished(() => [writer, observer].forEach((client) => client.close()));
  const counts: unknown[] = [];
  const controller = new AbortController();
  const writes = (async () => {
    while (!controller.signal.aborted) counts.push(await writer.call('INCR', 'count'));
  })();
  await group.stop(1);
  // Without a handover, the followers would name the stopped leader until their election timeout.
  // Ask both, because only the successor is certain to know of the handover by now.
  const replies = await Promise.all([2, 3].map((id) => group.server(id).call('node.status')));
  expect(replies).toContainEqual(
    expect.objectContaining({ leader: expect.toBeOneOf([2, 3]) as number }),
  );
  controller.abort();
  await writes;
  expect(counts).toEqual(counts.map((_, i) => i + 1));
  expect(await observer.call('GET', 'count')).toBe(String(counts.length));
});

test('the leader subcommands change who may lead', async () => {
  const group = await startGroup();
  const run = async (id: number, ...args: string[]): Promise<unknown> =>
    JSON.parse((await group.runCli(id, 'leader', ...args)).output);
  expect(await run(1, 'veto', 'on')).toMatchObject({ self: 1, canLead: false });
  expect((await group.runCli(1, 'leader', 'campaign')).stderr).toContain('is vetoed');
  expect(await run(2, 'priority', '-3')).toMatchObject({ priority: -3 });
  expect(await run(2, 'evict', '1')).toMatchObject({ withholdsVotesFrom: [1] });
  expect(await run(2, 'election-timeout', '5000')).toMatchObject({ electionTimeoutMsMin: 5_000 });
});
