/**
 * Pauses a follower for 200,000 commands, then lets it catch up under load. The leader's memory
 * growth must stay within what its buffer limits allow.
 */
import assert from 'node:assert/strict';
import { waitUntil } from '../../cluster/deadline.ts';
import { Load } from './load.ts';
import type { Schedule } from './schedule.ts';

const MiB = 1024 * 1024;
// Send queues (two peers with two lanes each), values in flight, the cache, and headroom for V8.
const growthMiBMax = 4 * 16 + 16 + 32 + 128;
const pipelineDepth = 500;
const value = 'x'.repeat(64);

export const catchUp: Schedule = {
  // The schedule measures one leader, so a busy machine must not cause an election.
  electionTimeoutMs: 10_000,
  async run(cluster, { commands }) {
    const { follower, leader } = await cluster.findRoles();
    let written = 0;
    const write = async (count: number): Promise<void> => {
      for (let sent = 0; sent < count; sent += pipelineDepth) {
        const pipeline = cluster.clientOf(leader).pipeline();
        for (let i = 0; i < pipelineDepth; i += 1) pipeline.set(`key:${++written % 10_000}`, value);
        for (const [error] of (await pipeline.exec()) ?? []) if (error) throw error;
      }
    };
    await write(20_000);
    const baselineBytes = leader.memoryBytes();
    let peakBytes = baselineBytes;
    const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, leader.memoryBytes())), 20);
    cluster.onClose(() => clearInterval(sampler));

    follower.signal('SIGSTOP');
    await write(commands);
    const lastMissedSlot = (await cluster.fetchInfo(leader)).executedThrough;
    follower.signal('SIGCONT');
    const resumedAtMs = performance.now();
    const load = new Load([() => write(pipelineDepth)]);
    await waitUntil(
      'the follower to execute the commands that it missed',
      async () => (await cluster.fetchInfo(follower)).executedThrough >= lastMissedSlot,
    );
    const caughtUpMs = Math.round(performance.now() - resumedAtMs);
    await cluster.waitForCatchUp(follower, leader, 200);
    await load.stop();
    const growthMiB = Math.round((peakBytes - baselineBytes) / MiB);
    const writesDuringCatchUp = load.acknowledged * pipelineDepth;
    console.log(JSON.stringify({ caughtUpMs, writesDuringCatchUp, growthMiB, growthMiBMax }));
    assert.deepEqual(load.errors, []);
    assert.ok(growthMiB <= growthMiBMax, `the leader grew by ${growthMiB} MiB`);
  },
};
