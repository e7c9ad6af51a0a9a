/** The `spinMicroseconds` option, which trades CPU time for fewer event loop wake-ups. */
import { withInternalOptions } from '@rsl/core/internal';
import type { Endpoint } from '@rsl/core/protocol';
import { afterEach, expect, test } from 'vitest';
import { type RdmaTransport, rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';

const opened: RdmaTransport[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((transport) => transport.close()));
});

const rounds = 500;

/** Bounces a frame between two peers. Returns the number of wake-ups per received message. */
async function measureWakeUps(spinMicroseconds: number): Promise<number> {
  const sharedKey = 'known to all members';
  const options = {
    listen: '127.0.0.1:0',
    sharedKey,
    spinMicroseconds,
    libraryFolder: buildFakeVerbs(),
  };
  let frames = 0;
  const endpoints: Endpoint[] = [];
  const transports: RdmaTransport[] = [];
  let markDone = (): void => {};
  const done = new Promise<void>((resolve) => {
    markDone = resolve;
  });
  for (const id of [1, 2]) {
    const transport = await rdma(withInternalOptions(options)).open(
      createPortContext({ seed: id }),
    );
    opened.push(transport);
    transports.push(transport);
    const local = { group: 'test', id, store: `${id}`.repeat(16), instance: id };
    const sendNext = (to: number): void => {
      frames += 1;
      if (frames < rounds) endpoints[id - 1]?.send(to, 'votes', [new Uint8Array(64)]);
      else markDone();
    };
    endpoints.push(
      transport.open(local, {
        frame: ({ id: from }) => sendNext(from),
        peer: (peer, up) => {
          if (up && id === 1) sendNext(peer.id);
        },
        drain: () => {},
      }),
    );
  }
  const [transport1, transport2] = transports;
  endpoints[1]?.setPeers([{ id: 1, addresses: {} }]);
  endpoints[0]?.setPeers([{ id: 2, addresses: { rdma: transport2?.address ?? '' } }]);
  await done;
  const total = (name: string): number =>
    (transport1?.counters()[name] ?? 0) + (transport2?.counters()[name] ?? 0);
  return total('wakeUps') / total('messagesIn');
}

test('busy polling avoids wake-ups without starving timers', async () => {
  expect(await measureWakeUps(0)).toBeGreaterThan(0.9);
  let ticks = 0;
  const timer = setInterval(() => void (ticks += 1), 1);
  // The spin must outlast any delay of the other side on a busy machine.
  expect(await measureWakeUps(1_000_000)).toBeLessThan(0.1);
  expect(ticks).toBeGreaterThan(0);
  clearInterval(timer);
});

test('stops polling once no message has arrived for the spin time', async () => {
  await measureWakeUps(1_000);
  const loopCount = (): number => performance.nodeTiming.uvMetricsInfo.loopCount;
  const countTurns = async (ms: number): Promise<number> => {
    const before = loopCount();
    await new Promise((resolve) => setTimeout(resolve, ms));
    return loopCount() - before;
  };
  // Only timers wake the loop: each transport ticks every 25 ms.
  await expect.poll(() => countTurns(100)).toBeLessThan(50);
});
