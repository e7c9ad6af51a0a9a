/** Tests the tick timer while the engine is active and while it is quiescent. */
import { expect, test } from 'vitest';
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
    onTick: (_protocol: Protocol | undefined, _acceptsCommands: boolean, nowMs: number) =>
      void batcherTicks.push(nowMs),
    get emptyBatchDueInMs() {
      return state.dueInMs;
    },
  } as Batcher;
  const metrics = {
    onTick: () => void events.push('tick measured'),
    onTimerSet(_periodMs) {},
  } as Metrics;
  const inbox = { scheduleTick: () => void events.push('tick') };
  const timer = new TickTimer(clock, metrics, inbox as Inbox, 10);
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
