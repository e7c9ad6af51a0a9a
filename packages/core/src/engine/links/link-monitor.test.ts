/** Tests that the groups on one connection share their delivery probes. */
import { expect, test } from 'vitest';
import type { LinkProbe } from '../../codec/engine-codec.ts';
import { defaultTimings as timings } from '../../limits.ts';
import type { Clock } from '../../ports/clock.ts';
import { silentLogger as logger } from '../../system/silent-logger.ts';
import { LinkMonitor } from './link-monitor.ts';

const peer = 2;

/** Creates one monitor for each connection. The peer echoes only the probes that `isEchoed`. */
function setUp(connections: readonly (object | undefined)[], isEchoed = (_group: number) => true) {
  let nowMs = 0;
  const clock = { nowMs: () => nowMs } as Clock;
  const sent: [group: number, probe: LinkProbe][] = [];
  const monitors = connections.map((connection, group) => {
    const send = (_: number, probe: object) => void sent.push([group, probe as LinkProbe]);
    const [timer, peers] = [{ slowdown: 1 }, { endpoint: undefined }];
    const monitor = new LinkMonitor({ clock, logger, timings, timer, peers, send });
    monitor.onConnection(peer, /* isUp */ true, connection);
    return monitor;
  });
  /** Ticks every 100 ms, and returns the number of probes. An echo arrives before the next tick. */
  const run = (forMs: number): number => {
    let count = 0;
    for (const endMs = nowMs + forMs; nowMs < endMs; nowMs += 100) {
      for (const monitor of monitors) monitor.onTick(nowMs);
      count += sent.length;
      for (const [group, probe] of sent.splice(0))
        if (isEchoed(group)) monitors[group]?.onMessage(peer, { ...probe, kind: 'link-echo' });
    }
    return count;
  };
  const ages = () => monitors.map((monitor) => monitor.deliveryAges()[0]?.[1]);
  return { ages, monitors, run };
}

test('500 groups on one connection send one probe per interval, which counts for all', () => {
  const { ages, run } = setUp(Array(500).fill({}));
  expect(run(10_000)).toBe(5);
  expect(new Set(ages())).toEqual(new Set([2_000]));
});

test('a probe proves nothing about another connection, or an unidentified one', () => {
  const isEchoed = (group: number): boolean => group % 2 === 0;
  const { ages, run } = setUp([{}, {}, undefined, undefined], isEchoed);
  run(1_000);
  expect(ages()).toEqual([1_000, undefined, 1_000, undefined]);
});

test('a group whose probes are ignored does not keep the others from probing', () => {
  const { ages, run } = setUp(Array(3).fill({}), (group) => group === 2);
  run(10_000);
  for (const ageMs of ages()) expect(ageMs).toBeLessThanOrEqual(2_200);
});

test('a health check probes at once, even if another group has just done so', () => {
  const { monitors, run } = setUp(Array(2).fill({}));
  expect(run(500)).toBe(1);
  monitors[1]?.requestDeliveryProbes();
  expect(run(100)).toBe(1);
});
