/** Which machines that stay due count as making progress, and which count as stuck. */
import { defineMachine } from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { TimerMonitor } from '@rsl/core/internal';
import { Solo } from './fixture.ts';

interface Timers<S> {
  state(): S;
  beginSlot(state: S, context: { timeMs: number }): void;
  wakeAtMs(state: S): number | undefined;
  backlog?(state: S): number;
}

/** Proposes slots as a leader does, each taking 1 ms, until the timer is gone or stuck. */
function run<S extends object>(timers: Timers<S>) {
  const solo = new Solo(defineMachine({ ...timers, commands: {} }).create({ checks: false }));
  const monitor = new TimerMonitor(solo.machine);
  let delayMs = 0;
  while (monitor.wakeAtMs !== undefined && !monitor.isStuck && solo.slot < 100_000) {
    const previousTimeMs = solo.timeMs;
    delayMs += monitor.backoffMs;
    solo.timeMs += 1 + monitor.backoffMs;
    monitor.observeEmptySlot(previousTimeMs, solo.timeMs, () => solo.execute());
  }
  return { delayMs, isStuck: monitor.isStuck, slots: solo.slot };
}

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const dueIf = (isDue: boolean): number | undefined => (isDue ? 1 : undefined);
const count = 10_000;

describe('a machine runs to the end without a backoff', () => {
  const finished = { delayMs: 0, isStuck: false, slots: count };

  test('if a nested collection shrinks', () => {
    const result = run({
      state: () => ({ users: new Map([['ann', { jobs: range(count).map(String) }]]) }),
      beginSlot: ({ users }) => void users.get('ann')?.jobs.pop(),
      wakeAtMs: ({ users }) => dueIf(users.get('ann')?.jobs.length !== 0),
    });
    expect(result).toEqual(finished);
  });

  test('if a number counts down', () => {
    const result = run({
      state: () => ({ left: count }),
      beginSlot: (state) => void (state.left -= 1),
      wakeAtMs: ({ left }) => dueIf(left > 0),
    });
    expect(result).toEqual(finished);
  });

  test('if wakeAtMs advances', () => {
    const result = run({
      state: () => ({ atMs: 0 }),
      beginSlot: (state) => void (state.atMs += 10),
      wakeAtMs: ({ atMs }) => (atMs < 10 * count ? atMs : undefined),
    });
    expect(result).toEqual(finished);
  });

  test('if backlog falls', () => {
    const result = run({
      state: () => ({ cursor: 0 }),
      beginSlot: (state) => void (state.cursor += 1),
      wakeAtMs: ({ cursor }) => dueIf(cursor < count),
      backlog: ({ cursor }) => count - cursor,
    });
    expect(result).toEqual(finished);
  });

  test('if it shows no progress, but takes no more slots than it has items', () => {
    const result = run({
      state: () => ({ cursor: 0, items: range(2_000).map(String) }),
      beginSlot: (state) => void (state.cursor += 1),
      wakeAtMs: ({ cursor, items }) => dueIf(cursor < items.length),
    });
    expect(result).toEqual({ ...finished, slots: 2_000 });
  });
});

test('a machine that fills one queue from another and then drains it is hardly delayed', () => {
  const { delayMs, slots } = run({
    state: () => ({ ready: [] as string[], delayed: range(count).map(String) }),
    beginSlot({ delayed, ready }) {
      if (delayed.length > 0) ready.push(delayed.pop() as string);
      else ready.pop();
    },
    wakeAtMs: ({ delayed, ready }) => dueIf(delayed.length + ready.length > 0),
  });
  expect(slots).toBe(2 * count);
  expect(delayMs).toBeLessThan(50);
});

describe('a machine is stuck', () => {
  const state = () => ({ slots: 0, nowMs: 0, queue: [3, 1, 2] });
  type State = ReturnType<typeof state>;
  const note = (state: State, { timeMs }: { timeMs: number }): void => {
    state.slots += 1;
    state.nowMs = timeMs;
  };

  test.each<[string, Omit<Timers<State>, 'state'>]>([
    ['changes nothing', { beginSlot() {}, wakeAtMs: () => 1 }],
    ['only counts its slots', { beginSlot: note, wakeAtMs: () => 1 }],
    ['is always due now', { beginSlot: note, wakeAtMs: ({ nowMs }) => nowMs }],
    ['is always a second late', { beginSlot: note, wakeAtMs: ({ nowMs }) => nowMs - 1_000 }],
    ['alternates between two times', { beginSlot: note, wakeAtMs: ({ slots }) => slots % 2 }],
    ['only adds to a queue', { beginSlot: ({ queue }) => void queue.push(1), wakeAtMs: () => 1 }],
    [
      'only rotates a queue',
      { beginSlot: ({ queue }) => void queue.push(queue.shift() ?? 0), wakeAtMs: () => 1 },
    ],
  ])('if it %s', (_, timers) => {
    const { isStuck, slots } = run({ state, ...timers });
    expect(isStuck).toBe(true);
    expect(slots).toBeLessThan(300);
  });
});

test.each([false, true])('a timer in seconds is stuck; with commands: %s', (hasCommands) => {
  let timeMs = Date.UTC(2026, 0, 1);
  const monitor = new TimerMonitor({ wakeAtMs: () => timeMs / 1_000 + 60 });
  for (let slot = 0; slot < 3_000; slot += 1) {
    const previousTimeMs = timeMs;
    const nextTimeMs = timeMs + 2 + monitor.backoffMs;
    if (hasCommands && slot % 10 === 0) monitor.onCommandsExecuted((timeMs = nextTimeMs));
    else monitor.observeEmptySlot(previousTimeMs, nextTimeMs, () => void (timeMs = nextTimeMs));
  }
  expect(monitor.isStuck).toBe(true);
});

test('a stuck machine returns to full speed once its backlog falls in every slot', () => {
  let left = 1_000;
  const monitor = new TimerMonitor({ wakeAtMs: () => 1, backlog: () => [left] });
  while (!monitor.isStuck) monitor.observeEmptySlot(5, 5, () => {});
  for (let i = 0; i < 5; i += 1) monitor.observeEmptySlot(5, 5, () => void (left -= 1));
  expect([monitor.isStuck, monitor.backoffMs]).toEqual([false, 0]);
});

test('a raw machine without backlog gets 2,048 slots before the backoff', () => {
  const monitor = new TimerMonitor({ wakeAtMs: () => 1 });
  let slots = 0;
  for (; monitor.backoffMs === 0; slots += 1) monitor.observeEmptySlot(5, 5, () => {});
  expect(slots).toBe(2_048);
});
