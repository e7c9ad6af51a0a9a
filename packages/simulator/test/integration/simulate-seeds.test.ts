/** The golden traces: a few seeds whose every event is pinned by a hash. */
import { crc32 } from 'node:zlib';
import { Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';

const shortRun = { durationMs: 10_000, faultPhaseMs: 4_000 };
/** The test needs over a minute of CPU time. */
const slow = { timeout: 600_000 };

test('seeds 1 to 8 pass and produce the golden traces', slow, async () => {
  // The hash is the same on every machine and in every build, since contracts must not affect
  // behaviour. If a change to a node or the simulator alters it, update it in the same commit.
  let hash = 0;
  let [watchResults, effects] = [0, 0];
  for (let seed = 1; seed <= 8; seed += 1) {
    const report = await new Simulation({ seed, ...shortRun }).run();
    if (!report.safetyOnly) expect(report.acknowledged).toBeGreaterThanOrEqual(10);
    hash = crc32(report.traceHash, hash);
    watchResults += report.watchResults;
    effects += report.effects;
  }
  expect(Math.min(watchResults, effects)).toBeGreaterThan(0);
  expect(hash.toString(16).padStart(8, '0')).toBe('05d168f4');
});
