/** Tests how a WorkShare divides time between clients and the replica, and among users. */
import { SimulatedClock } from '@rsl/testing';
import { expect, test } from 'vitest';
import { type WorkLane, WorkShare } from './work-share.ts';

function createFixture() {
  const clock = new SimulatedClock();
  /** Runs `count` steps of `stepMs` each. Resolves with the time at which the last one ended. */
  async function work(lane: WorkLane, user: string, count: number, stepMs: number) {
    let endMs = 0;
    function* steps(): Iterator<undefined> {
      for (let i = 0; i < count; i += 1) {
        if (i > 0) yield;
        clock.block(stepMs);
        endMs = clock.nowMs();
      }
    }
    await lane.run(user, steps());
    return endMs;
  }
  return { clock, share: new WorkShare(clock), work };
}

test('timers run between slices, however much work waits', async () => {
  const { clock, share, work } = createFixture();
  let [lastMs, gapMs] = [0, 0];
  const onPass = (): void => {
    gapMs = Math.max(gapMs, clock.nowMs() - lastMs);
    lastMs = clock.nowMs();
    if (lastMs < 400) clock.defer(onPass);
  };
  clock.defer(onPass);
  const lanes = [share.requests, share.background];
  await Promise.all(
    Array.from({ length: 100 }, (_, i) => work(lanes[i % 2] as WorkLane, `${i}`, 10, 0.4)),
  );
  expect(gapMs).toBeGreaterThan(9);
  expect(gapMs).toBeLessThan(25);
});

test('a user with many connections gets no more time than a user with one', async () => {
  const { share, work } = createFixture();
  const flood = Array.from({ length: 100 }, () => work(share.requests, 'a', 10, 1));
  expect(await work(share.requests, 'b', 50, 1)).toBeLessThan(130);
  await Promise.all(flood);
});

test('background work gets two thirds of the time, and requests do not wait for it', async () => {
  const { share, work } = createFixture();
  const background = work(share.background, 'a', 200, 1);
  expect(await work(share.requests, 'a', 1, 1)).toBeLessThan(15);
  expect(await background).toBeGreaterThan(280);
  expect(await background).toBeLessThan(320);
});

test('after a long piece of work, its user pauses as long, and the others briefly', async () => {
  const { share, work } = createFixture();
  const costly = [work(share.requests, 'a', 1, 200), work(share.requests, 'a', 1, 200)];
  const otherEndMs = await work(share.requests, 'b', 100, 1);
  expect(otherEndMs).toBeGreaterThanOrEqual(310);
  expect(otherEndMs).toBeLessThan(400);
  expect(await costly[1]).toBeGreaterThanOrEqual(600);
});

test('a user pays back pieces that take a whole slice while others wait', async () => {
  const { share, work } = createFixture();
  const costly = work(share.requests, 'a', 20, 40);
  expect(await work(share.requests, 'b', 100, 1)).toBeLessThan(400);
  await costly;
});

test('work that had no turn does not give one', async () => {
  const { clock, share } = createFixture();
  const lane = share.requests;
  const turns: string[] = [];
  const waiting = ['a', 'b', 'c'].map((user) => lane.turn(user).then(() => turns.push(user)));
  lane.charge(clock.nowMs(), 'd');
  lane.chargeOutOfTurn(clock.nowMs(), 'd');
  await Promise.resolve();
  expect(turns).toEqual(['a']);
  await Promise.all(waiting);
});
