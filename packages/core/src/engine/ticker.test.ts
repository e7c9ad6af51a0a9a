/** Tests the tick timer while the engine is active and while it is quiescent. */
import { expect, test } from 'vitest';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Input } from '../paxos/input.ts';
import type { Clock } from '../ports/clock.ts';
import type { Batcher } from './batcher.ts';
import { Counters } from '../metrics/counters.ts';
import type { Metrics } from '../metrics/metrics.ts';
import { Ticker } from './ticker.ts';

interface Timer {
  readonly periodMs: number;
  readonly run: () => void;
}

function setUp(role: ReplicaView['role'] = 'phase2') {
  const timers: Timer[] = [];
  const events: string[] = [];
  const batcherTicks: number[] = [];
  const state = { nowMs: 0, isIdle: true, dueInMs: undefined as number | undefined };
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
  const counters = new Counters();
  const context = {
    clock,
    counters,
    metrics,
    protocol: () => ({ isIdle: true, view: { role, idleDeadlineMs: 80 } }) as Protocol,
    isIdle: () => state.isIdle,
    scheduleTick: () => void events.push('tick'),
    pushInput: ({ kind }: Input) => void events.push(kind),
    wake: () => void events.push('wake'),
  };
  const ticker = new Ticker(context, { tickMs: 10, statusIntervalMs: 500 }, batcher);
  /** Advances the clock to the only timer and runs it. */
  const fireTimer = (): void => {
    const [timer] = timers;
    state.nowMs += timer?.periodMs ?? 0;
    timer?.run();
  };
  return { counters, batcherTicks, fireTimer, ticker, state, timers, events };
}

test('has no timer while quiescent, and ticks immediately on waking', () => {
  const { counters, fireTimer, ticker, timers, events } = setUp();
  ticker.start();
  fireTimer();
  expect(events).toEqual(['tick measured', 'tick']);
  ticker.onQuiesce();
  expect(timers).toEqual([]);
  ticker.onQuiescenceEnded();
  expect(events.slice(2)).toEqual(['tick measured', 'woken', 'tick']);
  expect(timers.map(({ periodMs }) => periodMs)).toEqual([10]);
  expect(counters.counts).toMatchObject({ quiescences: 1, wakes: 1 });
  ticker.stop();
  expect(timers).toEqual([]);
});

test('a quiescent leader checks twice per second and wakes when a timer is due', () => {
  const { batcherTicks, fireTimer, ticker, state, timers, events } = setUp();
  ticker.start();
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
  ticker.start();
  state.dueInMs = 100;
  ticker.onQuiesce();
  expect(timers).toEqual([]);
});

test('an idle replica sleeps until its earliest deadline, and work ends the sleep', () => {
  const { state, ticker, timers } = setUp();
  const periodsAfterTurn = (wasTick: boolean): number[] => {
    ticker.onTurnEnd(wasTick);
    return timers.map(({ periodMs }) => periodMs);
  };
  ticker.start();
  expect(periodsAfterTurn(false)).toEqual([10]);
  expect(periodsAfterTurn(true)).toEqual([81]);
  state.dueInMs = 30;
  expect(periodsAfterTurn(false)).toEqual([31]);
  state.isIdle = false;
  expect(periodsAfterTurn(false)).toEqual([10]);
  state.isIdle = true;
  ticker.stop();
  expect(periodsAfterTurn(true)).toEqual([]);
});
