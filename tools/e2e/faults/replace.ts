/**
 * Replaces all three members of a group, one at a time, under load from Redis clients that know all
 * six addresses. No command may fail or be missing on a new member. The summary has the drop in
 * throughput and the longest pause.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../cluster/deadline.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { FixedRateLoad } from './fixed-rate-load.ts';
import { countMissingKeys } from './load.ts';
import type { Schedule } from './schedule.ts';

const warmUpMs = 2_000;
const baselineMs = 8_000;
/** The speed target. */
const dipPercentMax = 5;

export const replace: Schedule = {
  cluster: { size: 6, initialMemberIds: [1, 2, 3] },
  async run(cluster, { perSecond, reportSlow }) {
    const { servers } = cluster;
    const operator = new MembershipOperator(servers);
    // Wait for the new servers before measuring, because their startup takes CPU time.
    for (const server of servers) await (await cluster.connect(server)).ping();
    const endpoints = servers.map(({ endpoint }) => endpoint);
    const load = new FixedRateLoad(endpoints, { clients: 24, perSecond });
    await waitUntil('the first write', () => load.acknowledged.length > 0);
    await sleep(warmUpMs);
    const baseline = await load.measure(() => sleep(baselineMs));
    const during = await load.measure(async () => {
      for (const old of servers.slice(0, 3)) {
        const { id } = old;
        const change = await load.measure(() => operator.changeMembers([id + 1, id + 2, id + 3]));
        const waitForExit = () => waitUntil(`removed server ${id} to exit`, () => !old.isRunning);
        const exit = await load.measure(waitForExit);
        const pauses = `${change.longestPauseMs} ms, and ${exit.longestPauseMs} ms until the exit`;
        console.log(`replaced ${id} with ${id + 3} in ${change.ms} ms; longest pause ${pauses}`);
        assert.equal(old.exitCode, 0, `removed server ${id} exited with code ${old.exitCode}`);
      }
    });
    await load.stop();
    const dipPercent = Number((100 * (1 - during.perSecond / baseline.perSecond)).toFixed(1));
    const missing = await countMissingKeys(servers.slice(3), load.acknowledged);
    const acknowledged = load.acknowledged.length;
    console.log(JSON.stringify({ baseline, during, dipPercent, acknowledged, missing }));
    assert.deepEqual(load.errors.slice(0, 3), [], `${load.errors.length} commands failed`);
    assert.equal(missing, 0, 'acknowledged writes were lost');
    if (dipPercent > dipPercentMax) reportSlow(`throughput fell by ${dipPercent}%`);
  },
};
