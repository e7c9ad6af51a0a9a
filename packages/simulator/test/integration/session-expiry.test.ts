/** Tests that an idle group expires an abandoned session on time while its leader changes. */
import { expect, test } from 'vitest';
import { withSimulatedSystem } from '../../src/system/system-calls.ts';
import { ScriptFixture } from '../scripts/fixture.ts';

const ttlMs = 10_000;
const termMs = 3_000;

type Change = (group: ScriptFixture, leader: number) => Promise<unknown>;

const transfer: Change = (group, leader) =>
  group.finish(
    'the transfer ends',
    group.process(leader).call(({ replica }) => replica.transferLeadership()),
  );

const restartAll: Change = async (group) => {
  for (const process of group.processes) process.losePower();
  await group.wait(2 * ttlMs);
  for (const process of group.processes) process.start();
};

test.each([
  ['transfers', transfer, 0],
  ['transfers in a group that quiesces', transfer, 400],
  ['restarts of the whole group', restartAll, 0],
])('a session lasts for about its TTL of service despite %s', (_, change, quiesceAfterMs) =>
  withSimulatedSystem(async () => {
    const timings = { heartbeatMs: 100, electionTimeoutMsMin: 400, quiesceAfterMs };
    const group = new ScriptFixture(3, { limits: {}, timings });
    await group.createGroup();
    const opening = group.process(1).call(({ replica }) => replica.relay.open(ttlMs));
    const session = await group.finish('the session opens', opening);
    const leader = () => group.processes.find(({ isLeader }) => isLeader)?.id ?? 0;
    const areEnded: boolean[] = [];
    for (let term = 0; term < 4; term += 1) {
      if (term > 0) await change(group, leader());
      await group.until('there is a leader', () => leader() !== 0);
      await group.wait(term === 0 ? termMs + 800 : termMs);
      areEnded.push(group.replica(leader()).relay.lookUp(session) === 'ended');
    }
    expect(areEnded).toEqual([false, false, false, true]);
  }),
);
