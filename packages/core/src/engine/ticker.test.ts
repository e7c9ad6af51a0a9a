/** Tests the tick timer while the engine is active and while it is quiescent. */
import { SimulatedClock } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import type { Batcher } from './batcher.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { Inbox } from './inbox.ts';
import { TickTimer } from './tick-timer.ts';
import { Ticker } from './ticker.ts';

interface Timer {
  readonly periodMs: number;
  readonly run: () => void;
}

function setUp(role: ReplicaView['role'] = 'phase2') {
  const timers: Timer[] = [];
  const events: string[] = [];
  const batcherTicks: number[] = [];
  const state = { nowMs: 0, dueInMs: undefined as number | undefined };
  const clock = {
    nowMs: () => state.nowMs,
    everyMs: (periodMs: number, run: () => void) => {
      const timer = { periodMs, run };
      timers.push(timer);
      return () => void timers.splice(timers.indexOf(timer), 1);
    },
  } as Clock;
  const batcher = {
    advanceLeaderTime: (
      _protocol: Protocol | undefined,
      _acceptsCommands: boolean,
      nowMs: number,
    ) => void batcherTicks.push(nowMs),
    get emptyBatchDueInMs() {
      return state.dueInMs;
    },
  } as Batcher;
  const metrics = {
    onTick: () => void events.push('tick measured'),
    onTimerSet(_periodMs) {},
  } as Metrics;
  const inbox = { scheduleTick: () => void events.push('tick') };
  const timer = new TickTimer(clock, metrics, inbox as Inbox, {
    tickMs: 10,
    electionTimeoutMsMin: 300,
  });
  const lifecycle = { protocol: { view: { role, idleDeadlineMs: 80 } } as Protocol };
  const quiescence = { wake: () => void events.push('wake') };
  const ticker = new Ticker({
    clock,
    statusIntervalMs: 500,
    lifecycle,
    timer,
    quiescence,
    batcher,
  });
  timer.start();
  /** Advances the clock to the only timer and runs it. */
  const fireTimer = (): void => {
    state.nowMs += timers[0]?.periodMs ?? 0;
    timers[0]?.run();
  };
  return { batcherTicks, fireTimer, ticker, timer, state, timers, events };
}

test('has no timer while quiescent', () => {
  const { fireTimer, ticker, timers, events } = setUp();
  fireTimer();
  expect(events).toEqual(['tick measured', 'tick']);
  ticker.onQuiesce();
  expect(timers).toEqual([]);
});

test('a quiescent leader checks twice per second and wakes when a timer is due', () => {
  const { batcherTicks, fireTimer, ticker, state, timers, events } = setUp();
  state.dueInMs = 700.5;
  ticker.onQuiesce();
  expect(timers.map(({ periodMs }) => periodMs)).toEqual([500]);
  state.dueInMs = 200.5;
  fireTimer();
  expect(timers.map(({ periodMs }) => periodMs)).toEqual([201]);
  expect(events).toEqual([]);
  state.dueInMs = -0.5;
  fireTimer();
  expect([events, timers]).toEqual([['wake'], []]);
  expect(batcherTicks).toEqual([0, 500, 701]);
});

test('a quiescent follower sets no timer', () => {
  const { ticker, state, timers } = setUp('follower');
  state.dueInMs = 100;
  ticker.onQuiesce();
  expect(timers).toEqual([]);
});

test('an idle replica sleeps until its earliest deadline, and work ends the sleep', () => {
  const { state, ticker, timer, timers } = setUp();
  const periodsAfterTurn = (wasTick: boolean, isIdle = true): number[] => {
    ticker.onTurnEnd(wasTick, isIdle);
    return timers.map(({ periodMs }) => periodMs);
  };
  expect(periodsAfterTurn(false)).toEqual([10]);
  expect(periodsAfterTurn(true)).toEqual([81]);
  state.dueInMs = 30;
  expect(periodsAfterTurn(false)).toEqual([31]);
  expect(periodsAfterTurn(false, /* isIdle */ false)).toEqual([10]);
  timer.stop();
  expect(periodsAfterTurn(true)).toEqual([]);
});

/** Starts the timers of busy replicas on one clock, by default with the timings of a host. */
function startBusyReplicas(count: number, electionTimeoutMsMin = 2_000) {
  const clock = new SimulatedClock();
  onTestFinished(() => clock.cancelTimers());
  const metrics = { onTick() {}, onTimerSet(_periodMs) {} } as Metrics;
  let ticks = 0;
  const timers = Array.from({ length: count }, () => {
    const scheduleTick = (): void => {
      ticks += 1;
      ticker.onTurnEnd(/* wasTick */ true, /* isIdle */ false);
    };
    const timings = { tickMs: 25, electionTimeoutMsMin };
    const timer = new TickTimer(clock, metrics, { scheduleTick } as Inbox, timings);
    const ticker = new Ticker({ clock, timer } as never);
    timer.start();
    return timer;
  });
  /** Lets the periods settle, and then counts the ticks of all replicas. */
  const countTicksPerSecond = async (): Promise<number> => {
    await new Promise<void>((resolve) => clock.schedule(301, resolve));
    ticks = 0;
    await new Promise<void>((resolve) => clock.schedule(600, resolve));
    return ticks / 0.6;
  };
  return { timers, countTicksPerSecond };
}

test.each([50, 100, 300, 500])('%i busy replicas share 2,000 ticks per second', async (count) => {
  const ticks = await startBusyReplicas(count).countTicksPerSecond();
  expect(ticks).toBeLessThanOrEqual(2_000);
  expect(ticks).toBeGreaterThanOrEqual(1_600);
});

test.each([
  [2_000, 250],
  [600, 100],
  [100, 25],
])('with an election timeout of %i ms, ticks slow to at most %i ms', (timeoutMs, periodMs) => {
  const { timers } = startBusyReplicas(4_096, timeoutMs);
  expect(timers.at(-1)?.periodMs).toBe(periodMs);
});

test('a replica ticks at its full rate again once the others have stopped ticking', async () => {
  const { timers, countTicksPerSecond } = startBusyReplicas(500);
  await countTicksPerSecond();
  for (const timer of timers.slice(1, 250)) timer.stop();
  for (const timer of timers.slice(250)) timer.runEvery(500, () => {}); // Quiescent leaders.
  expect(await countTicksPerSecond()).toBe(40);
});
