import type { Endpoint } from '@rsl/core/protocol';
import { afterEach, expect, test } from 'vitest';
import { type RdmaTransport, rdma } from '../src/index.ts';
import { createPortContext } from './context.ts';
import { buildFakeVerbs } from './fake-verbs.ts';

const opened: RdmaTransport[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((transport) => transport.close()));
});

const rounds = 500;

/** Two replicas that return each frame; gives how often each loop was woken for a message. */
async function wakeUpsPerMessage(spinMicroseconds: number): Promise<number> {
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
  let isDone = (): void => {};
  const done = new Promise<void>((resolve) => {
    isDone = resolve;
  });
  for (const id of [1, 2]) {
    const transport = await rdma(options).open(createPortContext({ seed: id }));
    opened.push(transport);
    transports.push(transport);
    const local = { group: 'stage', id, store: `${id}`.repeat(16), instance: id };
    const returned = (to: number): void => {
      frames += 1;
      if (frames < rounds) endpoints[id - 1]?.send(to, 'votes', [new Uint8Array(64)]);
      else isDone();
    };
    endpoints.push(
      transport.open(local, {
        frame: ({ id: from }) => returned(from),
        peer: (peer, up) => void (up && id === 1 && returned(peer.id)),
        drain: () => {},
      }),
    );
  }
  const [one, two] = transports;
  endpoints[0]?.setPeers([{ id: 2, addresses: { rdma: two?.address ?? '' } }]);
  await done;
  const count = (name: string): number =>
    (one?.counters()[name] ?? 0) + (two?.counters()[name] ?? 0);
  return count('wakeUps') / count('messagesIn');
}

test('while it spins no message has to wake the loop, and timers go on', async () => {
  expect(await wakeUpsPerMessage(0)).toBeGreaterThan(0.9);
  let ticks = 0;
  const timer = setInterval(() => void (ticks += 1), 1);
  // Longer than a busy machine makes the other side wait.
  expect(await wakeUpsPerMessage(1_000_000)).toBeLessThan(0.1);
  expect(ticks).toBeGreaterThan(0);
  clearInterval(timer);
});

test('when nothing comes for so long it sleeps', async () => {
  await wakeUpsPerMessage(1_000);
  const turns = (): number => performance.nodeTiming.uvMetricsInfo.loopCount;
  const turnsWithin = async (ms: number): Promise<number> => {
    const before = turns();
    await new Promise((resolve) => setTimeout(resolve, ms));
    return turns() - before;
  };
  // Only timers turn it: each transport has one of 25 ms.
  await expect.poll(() => turnsWithin(100)).toBeLessThan(50);
});
