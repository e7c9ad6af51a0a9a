/** Tests replicated time, leadership and alarms in groups with wrong wall clocks. */
import { silentLogger } from '@rsl/core';
import { describe, expect, test } from 'vitest';
import { type Isolation, type MemberOptions, MixedGroup } from '../../members/mixed-group.ts';

const yearMs = 365 * 86_400_000;
type WallClock = (trueMs: number) => number;
const ahead: WallClock = (ms) => ms + yearMs;
const behind: WallClock = (ms) => ms - yearMs;
const quiescent = { timings: { quiesceAfterMs: 400 } };

async function startGroup(count = 3, options: MemberOptions = {}, isolation?: Isolation) {
  const group = new MixedGroup(isolation);
  await group.createGroup(Array.from({ length: count }, () => options));
  await group.proposeOnAll();
  expect(group.leaderId).toBe(1);
  return group;
}

/** Executes a command, and returns how far its time is ahead of the true time. */
async function timeErrorMs(group: MixedGroup, id = 1): Promise<number> {
  expect(await group.propose(id)).toBe(1);
  return group.replica(id).status().timeMs - group.clock.wallMs();
}

async function expectTrueTime(group: MixedGroup, id = 1): Promise<void> {
  expect(Math.abs(await timeErrorMs(group, id))).toBeLessThan(20);
}

const untilAlarms = (group: MixedGroup, ...alarms: string[]): Promise<void> =>
  group.clock.until(`the alarms [${alarms.join()}]`, () =>
    [...group.replicas.keys()].every((id) => group.alarmsOf(id).join() === alarms.join()),
  );

const untilQuiescent = (group: MixedGroup): Promise<void> =>
  group.untilAll('quiescence', ({ isQuiescent }) => isQuiescent);

describe.each<[string, WallClock]>([
  ['a year ahead', ahead],
  ['a year behind', behind],
  ['before 1970', (ms) => ms - 100 * yearMs],
  ['beyond 2^53', () => 1e300],
  ['not a number', () => NaN],
  ['stuck', () => 1_000],
  ['a million times too fast', (ms) => ms + (ms % 1e6) * 1e6],
])('a clock that is %s', (_, wallClock) => {
  test('does not move time, and its leader hands over once', async () => {
    const group = await startGroup();
    group.wallClocks.set(1, wallClock);
    await expectTrueTime(group);
    await untilAlarms(group, 'clock-skew 1');
    await group.clock.until('another leader', () => (group.leaderId ?? 1) !== 1);
    await expectTrueTime(group);
    const { ballot } = group.replica(2).status();
    await group.wait(2_000);
    expect(group.replica(2).status().ballot).toEqual(ballot);
    group.wallClocks.clear();
    await untilAlarms(group);
    const expected = [1, 2, 3].flatMap((id) => [`${id} begin clock-skew`, `${id} end clock-skew`]);
    expect(group.alarmLog.toSorted()).toEqual(expected);
  });

  test.each([1, 2])('on member %i from the start does not move time', async (id) => {
    const group = new MixedGroup();
    group.wallClocks.set(id, wallClock);
    await group.createGroup([{}, {}, {}]);
    await expectTrueTime(group, id);
    await untilAlarms(group, `clock-skew ${id}`);
  });
});

describe.each(['inline', 'thread'] as const)('with isolation %s', (isolation) => {
  test("a leader's clock that is a year ahead for 100 ms fires no timer", async () => {
    const group = await startGroup(3, {}, isolation);
    const timerAtMs = group.clock.wallMs() + 700;
    group.machine(1).timerAtMs = timerAtMs;
    group.wallClocks.set(1, ahead);
    await expectTrueTime(group);
    await group.wait(100);
    group.wallClocks.clear();
    await expectTrueTime(group);
    await group.clock.until('the timer', () => group.machine(1).timerAtMs === undefined);
    expect(group.clock.wallMs() - timerAtMs).toBeGreaterThanOrEqual(0);
    expect(group.clock.wallMs() - timerAtMs).toBeLessThan(100);
  });

  test('resetTime on a follower undoes a majority of clocks that was ahead', async () => {
    const group = await startGroup(3, {}, isolation);
    for (const id of [1, 2, 3]) group.wallClocks.set(id, ahead);
    expect(await timeErrorMs(group)).toBeGreaterThan(yearMs - 20);
    group.wallClocks.clear();
    await untilAlarms(group, 'time-ahead');
    const [before, { timeMs }] = [await group.save(3), group.replica(3).status()];
    const stream = group.replica(2).executed({ from: before.slot })[Symbol.asyncIterator]();
    await group.replica(2).resetTime();
    const [reset] = group.machine(2).resets;
    expect(reset).toMatchObject({ previousTimeMs: timeMs, slot: before.slot + 1 });
    expect((await stream.next()).value).toMatchObject({ timeMs });
    expect((await stream.next()).value).toMatchObject({ timeMs: reset?.timeMs });
    await expectTrueTime(group);
    await untilAlarms(group);
    await group.wait(600);

    await group.start(3, { image: before });
    await expectTrueTime(group, 3);
    expect(group.machine(3).resets).toMatchObject([{ previousTimeMs: timeMs }]);
    await group.start(2, { image: await group.save(2) });
    await expectTrueTime(group, 2);
    expect(group.machine(2).resets).toEqual([]);
  });
});

test('a clock that is set back while replies arrive does not move time ahead', async () => {
  const group = await startGroup();
  group.delaysOf = () => [22];
  // The clock is wrong during one millisecond in ten. In some phase, that is when replies arrive.
  for (let phase = 0; phase < 10; phase += 1) {
    group.wallClocks.set(1, (ms) => (ms % 10 === phase ? ms - yearMs : ms));
    await group.wait(500);
    expect(await timeErrorMs(group)).toBeLessThan(20);
  }
});

test('a skewed member lets the others campaign first when the leader fails', async () => {
  const group = await startGroup();
  group.wallClocks.set(2, ahead);
  for (const id of [1, 2, 3]) await group.start(id);
  for (let round = 0; round < 6; round += 1) {
    await untilAlarms(group, 'clock-skew 2');
    await group.propose(1);
    const leader = group.leaderId as number;
    await group.stop(leader);
    await group.clock.until('a leader', () => group.leaderId !== undefined);
    expect(group.leaderId).not.toBe(2);
    await group.start(leader);
  }
});

test('two wrong clocks of five do not move time', async () => {
  const group = await startGroup(5);
  for (const wallClock of [ahead, behind]) {
    const leader = group.leaderId as number;
    const other = leader === 2 ? 3 : 2;
    group.wallClocks.set(leader, wallClock).set(other, wallClock);
    await expectTrueTime(group);
    await group.clock.until('another leader', () => (group.leaderId ?? leader) !== leader);
    expect(group.leaderId).not.toBe(other);
    await expectTrueTime(group);
    group.wallClocks.clear();
    await untilAlarms(group);
  }
});

test('a new leader waits for the slower peer if the faster one has a wrong clock', async () => {
  const group = new MixedGroup();
  group.wallClocks.set(2, behind);
  await group.createGroup([quiescent, quiescent, quiescent]);
  await untilQuiescent(group);
  await group.wait(60_000);
  group.delaysOf = (from) => (from === 3 ? [10] : [0]);
  await expectTrueTime(group);
});

describe.each([
  ['a group of two', 2],
  ['a group of three with one member down', 3],
])('in %s', (_, count) => {
  async function startPair(): Promise<MixedGroup> {
    const group = await startGroup(count);
    if (count === 3) await group.stop(3);
    await group.wait(count === 3 ? 5_100 : 0);
    return group;
  }

  test.each([1, 2])('a clock ahead on member %i does not move time', async (id) => {
    const group = await startPair();
    group.wallClocks.set(id, ahead);
    await untilAlarms(group, 'clocks-disagree');
    await expectTrueTime(group);
    expect(group.leaderId).toBe(1);
  });

  test('a clock that is behind stops time, and resetTime is refused', async () => {
    const group = await startPair();
    group.wallClocks.set(1, behind);
    await expect(group.replica(2).resetTime()).rejects.toMatchObject({
      code: 'RSL_CLOCKS_DISAGREE',
      outcome: 'not-executed',
    });
    const { timeMs } = group.replica(2).status();
    await untilAlarms(group, 'clocks-disagree');
    await group.propose(2);
    expect(group.replica(2).status().timeMs).toBe(timeMs);
    expect(group.machine(2).resets).toEqual([]);
    group.wallClocks.clear();
    await untilAlarms(group);
    await expectTrueTime(group);
  });
});

test('a single member follows its own clock, and can reset the time', async () => {
  const group = await startGroup(1);
  group.wallClocks.set(1, ahead);
  expect(await timeErrorMs(group)).toBeGreaterThan(yearMs - 20);
  group.wallClocks.clear();
  await untilAlarms(group, 'time-ahead');
  await group.replica(1).resetTime();
  await expectTrueTime(group);
});

test('fractional clocks on slow links raise no alarm, and timestamps do not lag', async () => {
  const group = new MixedGroup();
  const timings = { tickMs: 100, heartbeatMs: 500, electionTimeoutMsMin: 5_000 };
  group.wallClocks.set(1, (ms) => ms + 0.7).set(2, (ms) => ms - 0.3);
  await group.createGroup([1, 2, 3].map(() => ({ timings })));
  await group.untilAll('a leader', ({ leader }) => leader !== undefined);
  group.delaysOf = (from, to) => [from > to ? 1_500 : 10];
  await group.wait(10_000);
  const [leader, proposedAtMs] = [group.leaderId as number, group.clock.wallMs()];
  await group.propose(leader);
  expect(Math.abs(group.replica(leader).status().timeMs - proposedAtMs)).toBeLessThan(5);
  expect(group.alarmLog).toEqual([]);
});

describe('in a quiescent group', () => {
  test('a clock that went wrong meanwhile does not move time', async () => {
    const group = await startGroup(3, quiescent);
    await untilQuiescent(group);
    group.wallClocks.set(1, ahead);
    await group.wait(60_000);
    await expectTrueTime(group);
    await untilAlarms(group, 'clock-skew 1');
  });

  test('old readings are not used, because monotonic clocks drift', async () => {
    const group = await startGroup(3, quiescent);
    await untilQuiescent(group);
    await group.wait(60_000);
    group.suspendedMs.set(1, -10_000);
    group.wallClocks.set(1, (ms) => ms + 10_000);
    await expectTrueTime(group);
  });

  test('an alarm lasts across idle periods', async () => {
    const group = await startGroup(3, quiescent);
    group.wallClocks.set(2, ahead);
    for (let i = 0; i < 4; i += 1) {
      await group.propose(1);
      await untilQuiescent(group);
      await group.wait(60_000);
    }
    expect(group.alarmLog.toSorted()).toEqual([1, 2, 3].map((id) => `${id} begin clock-skew`));
  });

  test("a timer fires although the leader's clock was set back", async () => {
    const group = await startGroup(3, quiescent);
    const timerAtMs = group.clock.wallMs() + 5_000;
    group.machine(1).timerAtMs = timerAtMs;
    await untilQuiescent(group);
    group.wallClocks.set(1, behind);
    await group.clock.until('the timer', () => group.machine(1).timerAtMs === undefined);
    expect(Math.abs(group.clock.wallMs() - timerAtMs)).toBeLessThan(100);
  });

  test.each(['paused', 'suspended'])('a leader that was %s uses the true time', async (how) => {
    const group = await startGroup(3, quiescent);
    await untilQuiescent(group);
    await group.wait(1);
    group.clock.block(3_600_000);
    if (how === 'suspended') group.suspendedMs.set(1, 3_600_000);
    await expectTrueTime(group);
    await group.wait(1_000);
    expect(group.alarmLog).toEqual([]);
    expect(group.leaderId).toBe(1);
  });
});

test.each([true, false])('resetTime warns unless the timers move too (%s)', async (shiftsTimer) => {
  const events: unknown[] = [];
  const warn = (fields: object): void => void events.push(Reflect.get(fields, 'event'));
  const group = await startGroup(3, { logger: { ...silentLogger, warn } });
  for (const id of [1, 2, 3]) group.wallClocks.set(id, ahead);
  await timeErrorMs(group);
  group.wallClocks.clear();
  const machine = group.machine(2);
  await group.clock.until('the alarm', () => group.alarmsOf(2).join() === 'time-ahead');
  machine.timerAtMs = group.replica(2).status().timeMs + 60_000;
  if (shiftsTimer)
    machine.timeReset = (_, { timeMs }) => void (machine.timerAtMs = timeMs + 60_000);
  await group.replica(2).resetTime();
  expect(events.includes('timers-delayed')).toBe(!shiftsTimer);
});
