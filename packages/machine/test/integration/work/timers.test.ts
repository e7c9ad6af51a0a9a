/** Timers run once and in order, within bounds, and are set aside if they fail. */
import { ApplicationError } from '@rsl/core';
import { errorWith, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, testMachine, timer, type TimerId } from '@rsl/machine';
import { SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { workOf } from '../../../src/work/pending-work.ts';
import { FollowUp, type Update, updateKinds } from '../../../src/work/work-commands.ts';
import { createDisk, storedMailer, storeOn } from '../../stored-mailer.ts';

interface Plan {
  readonly name: 'note' | 'other' | 'mail' | 'fork' | 'again' | 'cancel';
  readonly ms: number;
  readonly count?: number;
  readonly args?: number;
}

const machine = defineMachine({
  state: () => ({ notes: [] as number[], isBroken: false, ended: [] as string[] }),
  timers: {
    note: timer<number>(),
    other: timer<number>(),
    mail: timer<number>(),
    fork: timer<number>(),
    again: timer<number>(),
    cancel: timer<TimerId>(),
  },
  effects: { send: effect<number>({ backlogMax: 10 }) },
  commands: {
    schedule(_, { args, count = 1, ms, name }: Plan, { timers }) {
      let id = 0;
      for (let i = 0; i < count; i += 1) id = timers.after(ms)[name](args ?? i);
      return id;
    },
    scheduleAt: (_, at: Date | number, { timers }) => timers.at(at).note(Number(at)),
    note(state, n: number, { effects, timers }) {
      state.notes.push(n);
      if (!state.isBroken) return;
      effects.send(n);
      timers.after(0).other(n);
      throw new TypeError(`broken at ${n}`);
    },
    other: (state, n: number) => void state.notes.push(n),
    mail(state, n: number, { effects }) {
      state.notes.push(n);
      try {
        effects.send(n);
      } catch {
        // The transaction is refused all the same.
      }
    },
    fork: (_, __: number, { timers }) => Array.from({ length: 50 }, () => timers.after(1).fork(0)),
    again: (_, n: number, { timers }) => timers.at(0).again(n + 1),
    cancel: (_, id: TimerId, { timers }) => timers.cancel(id),
    changeAndThrow(_, id: TimerId, { timers }) {
      timers.cancel(id);
      timers.after(1).note(-1);
      throw new ApplicationError('no', 'no');
    },
    setBroken: (state, isBroken: boolean) => void (state.isBroken = isBroken),
  },
  sessionEnded(state, session) {
    state.ended.push(session);
    if (state.isBroken) throw new ApplicationError('busy', 'not now');
  },
});

const startSolo = () => new Solo(machine.create());
const countsOf = (solo: ReturnType<typeof startSolo>, name: string) =>
  solo.machine.backlogs?.().timers.find((backlog) => backlog.name === name);
const alarmsOf = (solo: ReturnType<typeof startSolo>) =>
  solo.machine.alarms?.map(({ kind }) => kind).sort();

function runDue<S, C, Q>(solo: Solo<S, C, Q>): number {
  const first = solo.slot;
  while ((solo.machine.wakeAtMs?.() ?? Infinity) <= solo.timeMs) solo.execute();
  return solo.slot - first;
}

test('uncanceled timers run once, by time and then by age, across restarts', async () => {
  const random = new SeededRandom(1);
  const tested = await testMachine(machine);
  const planned = new Map<TimerId, { ms: number; args: number }>();
  for (let args = 0; args < 1_500; args += 1) {
    const ms = 1 + random.nextInt(100);
    const name = random.chance(50) ? 'note' : 'other';
    const id = await tested.commands.schedule({ name, ms, args });
    planned.set(id, { ms, args });
    const victim = 1 + random.nextInt(id);
    if (args % 3 === 0) expect(await tested.commands.cancel(victim)).toBe(planned.delete(victim));
  }
  const inOrder = [...planned.values()].sort((a, b) => a.ms - b.ms);
  for (let elapsedMs = 20; elapsedMs <= 120; elapsedMs += 20) {
    await tested.restart();
    await tested.advanceTime(20);
    const due = inOrder.filter(({ ms }) => ms <= elapsedMs);
    expect(tested.state.notes).toEqual(due.map(({ args }) => args));
  }
  expect(await tested.commands.schedule({ name: 'note', ms: 1 })).toBe(1_501);
});

test('a command that throws neither schedules nor cancels', async () => {
  const tested = await testMachine(machine);
  const id = await tested.commands.schedule({ name: 'note', ms: 5, args: 7 });
  await expect(tested.commands.changeAndThrow(id)).rejects.toMatchObject({ code: 'no' });
  expect(tested.timers).toEqual([{ id, name: 'note', args: 7, dueAtMs: tested.timeMs + 5 }]);
});

test('a timer can cancel one in the same slot, but not itself or an effect', async () => {
  const tested = await testMachine(machine);
  await tested.commands.mail(0);
  expect(await tested.commands.cancel(1)).toBe(false);
  await tested.commands.schedule({ name: 'cancel', ms: 5, args: 3 });
  await tested.commands.schedule({ name: 'note', ms: 5 });
  await tested.commands.schedule({ name: 'cancel', ms: 5, args: 4 });
  await tested.advanceTime(5);
  expect([tested.state.notes, tested.timers, tested.effects.length]).toEqual([[0], [], 1]);
});

test.each([Number.NaN, Infinity, undefined, '5'])('a delay of %s fails the command', async (ms) => {
  const tested = await testMachine(machine);
  await expect(tested.commands.schedule({ name: 'note', ms: ms as number })).rejects.toMatchObject({
    cause: errorWith('RSL_INVALID_OPTION', 'timers.after'),
  });
});

test('a reset of the time keeps the delay of `after`, and the time of `at`', async () => {
  const tested = await testMachine(machine, { timeMs: 10_000 });
  await tested.commands.schedule({ name: 'note', ms: 500 });
  await tested.commands.scheduleAt(new Date(10_100));
  await tested.restart();
  await tested.resetTime(1_000);
  expect(tested.timers.map(({ dueAtMs }) => dueAtMs)).toEqual([1_500, 10_100]);
});

test('a timer that throws is undone and set aside, until it is retried or dropped', async () => {
  const tested = await testMachine(machine);
  await tested.commands.setBroken(true);
  await tested.commands.schedule({ name: 'note', ms: 5, count: 3 });
  await tested.commands.schedule({ name: 'other', ms: 5, args: 9 });
  await expect(tested.advanceTime(5)).rejects.toMatchObject({ cause: expect.any(TypeError) });
  expect([tested.state.notes, tested.timers, tested.effects]).toEqual([[9], [], []]);
  expect(await tested.setAside.list({ after: 1, limit: 1 })).toEqual([
    { id: 2, kind: 'timer', name: 'note', args: 1, error: 'TypeError', message: 'broken at 1' },
  ]);
  await tested.restart();
  await tested.commands.setBroken(false);
  await expect(tested.setAside.drop([1, 4, 99])).rejects.toThrow('would never run (1 of note)');
  expect(await tested.setAside.drop([1, 4, 99], { force: true })).toBe(1);
  expect(await tested.commands.cancel(2)).toBe(true);
  expect(await tested.setAside.retry([1, 2, 3])).toBe(1);
  await tested.advanceTime(0);
  expect([tested.state.notes, await tested.setAside.list()]).toEqual([[9, 2], []]);
});

test('`sessionEnded` that throws is undone and set aside, and can be retried', async () => {
  const tested = await testMachine(machine);
  await tested.commands.setBroken(true);
  const session = await tested.openSession();
  await expect(session.close()).rejects.toMatchObject({ cause: { code: 'busy' } });
  const [item] = await tested.setAside.list();
  expect(item).toMatchObject({ kind: 'session', args: session.id, error: 'busy' });
  await tested.commands.setBroken(false);
  expect(tested.state.ended).toEqual([]);
  await tested.setAside.retry([item?.id ?? 0]);
  await tested.advanceTime(0);
  expect(tested.state.ended).toEqual([session.id]);
});

test('new sessions are refused once 100,000 calls of `sessionEnded` are set aside', () => {
  const solo = startSolo();
  const sessions = Array.from({ length: 99_999 }, (_, i) => `1.${i}` as const);
  solo.machine.slotSkipped?.(sessions, solo.context);
  expect(solo.machine.sessionRefusal?.()).toBeUndefined();
  solo.machine.slotSkipped?.(['2.0'], solo.context);
  expect(solo.machine.sessionRefusal?.()).toEqual(errorWith('RSL_TIMER_BACKLOG_FULL', '100000'));
});

test('overdue timers run in bounded batches, beside commands, and raise an alarm', async () => {
  const solo = startSolo();
  await solo.commands.schedule({ name: 'note', ms: 1, count: 1_000 });
  solo.timeMs += 60_000;
  await solo.commands.other(-1);
  expect(solo.machine.state.notes.indexOf(-1)).toBe(128);
  expect(alarmsOf(solo)).toEqual(['timers-behind']);
  expect(runDue(solo)).toBe(7);
  expect(alarmsOf(solo)).toEqual([]);
});

test('timers keep up with busy slots, also on a replica that loads or skips', async () => {
  const solo = startSolo();
  const call = { name: 'schedule', args: { name: 'note', ms: 0, count: 2 } };
  for (let i = 0; i < 10; i += 1) solo.execute(...Array.from({ length: 150 }, () => call));
  expect(countsOf(solo, 'note')?.pending).toBeLessThan(600);

  while (countsOf(solo, 'note')?.pending !== 0) solo.execute();
  for (let i = 0; i < 2; i += 1) solo.execute(...Array.from({ length: 150 }, () => call));
  const loaded = await startSolo().restoreFrom(solo);
  const skipping = await startSolo().restoreFrom(solo);
  solo.execute();
  loaded.execute();
  skipping.machine.slotSkipped?.([], skipping.context);
  const pending = [solo, loaded, skipping].map((one) => countsOf(one, 'note')?.pending);
  expect(pending).toEqual(pending.map(() => 600 - 128 - (128 + 300)));
});

test('a skip sets aside every timer that the slot would have run', async () => {
  const source = startSolo();
  // The first timer cancels the second, which lets the slot reach further into the backlog.
  await source.commands.schedule({ name: 'cancel', ms: 1, args: 2 });
  await source.commands.schedule({ name: 'note', ms: 1, count: 300 });
  await source.commands.schedule({ name: 'other', ms: 2, args: -1 });
  const skipping = await startSolo().restoreFrom(source);
  for (const solo of [source, skipping]) solo.timeMs += 1;
  source.execute();
  skipping.machine.slotSkipped?.([], skipping.context);
  expect(alarmsOf(skipping)).toEqual(['work-set-aside']);
  skipping.timeMs += 1;
  runDue(skipping);
  const ranLater = skipping.machine.state.notes;
  expect(ranLater.filter((n) => source.machine.state.notes.includes(n))).toEqual([]);
  expect([ranLater.length, countsOf(skipping, 'note')?.setAside]).toEqual([300 - 128 + 1, 128]);
});

test('timers whose effect has no room wait, and delay no other timer or command', async () => {
  const tested = await testMachine(machine);
  await tested.commands.schedule({ name: 'mail', ms: 1, count: 25 });
  await tested.commands.schedule({ name: 'other', ms: 2, args: 100 });
  await tested.advanceTime(10);
  await tested.restart();
  await tested.commands.mail(101);
  const upTo = (end: number, start = 0) => Array.from({ length: end - start }, (_, i) => start + i);
  expect(tested.state.notes).toEqual([...upTo(10), 100, 101]);
  for (let i = 0; i < 2; i += 1) {
    await tested.completeEffects();
    await tested.advanceTime(0);
  }
  expect(tested.state.notes).toEqual([...upTo(10), 100, 101, ...upTo(25, 10)]);
});

test('a full backlog raises an alarm', async () => {
  const solo = startSolo();
  await solo.commands.schedule({ name: 'mail', ms: 0, count: 10 });
  expect(alarmsOf(solo)).toEqual([]);
  runDue(solo);
  expect((await startSolo().restoreFrom(solo)).machine.alarms).toEqual([
    { kind: 'backlog-full', message: expect.stringContaining('effect send') },
  ]);
});

test('a timer that schedules itself for a past time does not starve later ones', async () => {
  const solo = startSolo();
  await solo.commands.schedule({ name: 'again', ms: 0 });
  await solo.commands.schedule({ name: 'note', ms: 1 });
  solo.timeMs += 2;
  solo.execute();
  expect(solo.machine.state.notes).toEqual([0]);
});

test('after an outage, a recurring timer catches up in order with the other timers', async () => {
  const recurring = defineMachine({
    state: () => ({ ran: [] as number[] }),
    timers: { tick: timer<number>(), once: timer<number>(), echo: timer<number>() },
    commands: {
      start(_, at: number, { timers }) {
        timers.at(at + 10).tick(at + 10);
        for (const ms of [15, 25, 35]) timers.at(at + ms).once(at + ms);
      },
      tick({ ran }, at: number, { timers }) {
        ran.push(at);
        timers.at(at + 10).tick(at + 10);
        timers.at(at + 1).echo(at + 1);
      },
      once: ({ ran }, at: number) => void ran.push(at),
      echo: ({ ran }, at: number) => void ran.push(at),
    },
  });
  const solo = new Solo(recurring.create());
  solo.timeMs = 0;
  await solo.commands.start(0);
  solo.timeMs = 39;
  runDue(solo);
  expect(solo.machine.state.ran).toEqual([10, 11, 15, 20, 21, 25, 30, 31, 35]);
});

test('less memory allows fewer timers', () => {
  const solo = startSolo();
  workOf(solo.machine).timerUsages.ofCalls.count = 62_500;
  const call = { name: 'schedule', args: { name: 'note', ms: 1 } };
  solo.memoryBytesMax = 32 * 2 ** 20;
  expect(() => solo.execute(call)).toThrow(errorWith('RSL_TIMER_BACKLOG_FULL', 'memoryBytesMax'));
  solo.memoryBytesMax *= 2;
  expect(solo.execute(call)).toEqual([1]);
});

test('draining work keeps its limits after a fall, and a load, until the work fits', async () => {
  const source = startSolo();
  const call = { name: 'schedule', args: { name: 'note', ms: 1_000 } };
  await source.commands.schedule({ name: 'note', ms: 1, count: 33_000 });
  const loadedBefore = await startSolo().restoreFrom(source);
  for (const solo of [source, loadedBefore]) solo.memoryBytesMax = 16 * 2 ** 20;
  source.execute();
  const loadedAfter = await startSolo().restoreFrom(source);
  loadedAfter.memoryBytesMax = source.memoryBytesMax;
  for (const solo of [source, loadedBefore, loadedAfter]) {
    expect(() => solo.execute(call)).toThrow(errorWith('RSL_TIMER_BACKLOG_FULL', 'too many'));
    expect(solo.execute(new FollowUp(call))).toEqual([33_001]);
    solo.timeMs += 1;
    for (let i = 0; i < 16; i += 1) solo.execute();
    const many = new FollowUp({ ...call, args: { ...call.args, count: 2_000 } });
    expect(() => solo.execute(many)).toThrow(errorWith('RSL_TIMER_BACKLOG_FULL', 'too many'));
  }
  // A machine that has loaded must not fall back to the highest limits.
  const reloaded = await startSolo().restoreFrom(source);
  expect(workOf(reloaded.machine).drainLimits.memoryBytesMax).toBe(source.memoryBytesMax);
});

test("an effect's command can schedule a timer while calls cannot", () => {
  const solo = startSolo();
  workOf(solo.machine).timerUsages.ofCalls.count = 2_000_000;
  const call = { name: 'schedule', args: { name: 'note', ms: 1 } };
  expect(() => solo.execute(call)).toThrow(errorWith('RSL_TIMER_BACKLOG_FULL', 'too many'));
  expect(solo.execute(new FollowUp(call))).toEqual([1]);
});

test.each(['before', 'after'])('an attempt that ends %s the verdict clears it', async (order) => {
  const solo = startSolo();
  await solo.commands.mail(0);
  const work = workOf(solo.machine);
  const added: number[] = [];
  work.listener = { onEffectAdded: ({ id }) => added.push(id), onFailed() {}, onLoaded() {} };
  const updates: Update[] = [
    [updateKinds.failed, 1, 2],
    [updateKinds.setAside, 1, 'guilty'],
  ];
  for (const attempt of [1, 2]) work.apply([updateKinds.startedSolo, 1, attempt], solo.timeMs);
  for (const update of order === 'before' ? updates : updates.toReversed())
    work.apply(update, solo.timeMs);
  expect(work.items.get(1)?.status).toMatchObject({ ended: 2, error: null, soloAttempts: 0 });
  expect(added).toEqual([1]);
});

test.each([
  { error: 'RSL_VERSION_NOT_ACTIVE', release: 'lacks' },
  { error: 'RSL_VERSION_NOT_ACTIVE', release: 'has' },
  { error: 'leader-died', release: 'lacks' },
])(
  'a late failure leaves $error if the release $release the effect',
  async ({ error, release }) => {
    const silent = defineMachine({ state: () => ({}), commands: {} });
    const solo = new Solo(withReleases(silent, machine).create());
    await solo.commands.mail(0);
    const work = workOf(solo.machine);
    for (const attempt of [1, 2]) work.apply([updateKinds.startedSolo, 1, attempt], solo.timeMs);
    if (error === 'leader-died') work.apply([updateKinds.setAside, 1, 'guilty'], solo.timeMs);
    solo.switchTo(0);
    if (release === 'has') solo.switchTo(1);
    work.apply([updateKinds.failed, 1, 2], solo.timeMs);
    expect(work.items.get(1)?.status.error).toBe(error);
  },
);

test('a partly loaded store opens, whatever remains of its work', async () => {
  const disk = createDisk();
  const solo = new Solo(storedMailer.create(storeOn(disk)));
  await solo.commands.sendLater('ann');
  const { data } = disk;
  const interrupted = (async function* () {
    yield solo.save().subarray(0, -1);
  })();
  await expect(solo.machine.load(interrupted, 1)).rejects.toThrow();
  // The store's `load` had begun to delete the old rows.
  disk.data = { ...data, work: new Map([...data.work].slice(1)) };
  const position = await storedMailer.create(storeOn(disk)).open?.();
  expect(position).toMatchObject({ history: 'incomplete load' });
});

test('the work of a large snapshot replaces the old work', async () => {
  const source = startSolo();
  await source.commands.schedule({ name: 'note', ms: 1, count: 10_000 });
  const solo = startSolo();
  await solo.commands.mail(0);
  await solo.restoreFrom(source);
  expect(solo.machine.backlogs?.()).toEqual(source.machine.backlogs?.());
  expect(solo.save().equals(source.save())).toBe(true);
});

test('timers that multiply are bounded, and other timers and commands go on', async () => {
  const solo = startSolo();
  await solo.commands.schedule({ name: 'fork', ms: 1 });
  for (let i = 0; i < 3; i += 1) {
    solo.timeMs += 1;
    runDue(solo);
  }
  const { pending = 0, setAside = 0 } = countsOf(solo, 'fork') ?? {};
  expect([Math.round((pending + setAside) / 1_000), setAside > 0]).toEqual([100, true]);
  expect(alarmsOf(solo)).toEqual(['work-set-aside']);
  await solo.commands.schedule({ name: 'again', ms: 0 });
  for (let i = 0; i < 3; i += 1) solo.execute();
  expect(countsOf(solo, 'again')).toMatchObject({ pending: 1, setAside: 0 });
});

test('timers add only half as much as calls have, which a full heap has room for', async () => {
  const solo = startSolo();
  const { ofCalls, ofTimers } = workOf(solo.machine).timerUsages;
  await solo.commands.schedule({ name: 'fork', ms: 0 });
  [ofCalls.count, ofTimers.count] = [1_000_000, 600_000 - 49];
  solo.execute();
  expect(countsOf(solo, 'fork')).toMatchObject({ pending: 50, setAside: 0 });
  solo.timeMs += 1;
  solo.execute();
  expect(countsOf(solo, 'fork')).toMatchObject({ pending: 0, setAside: 50 });
});

test('a recurring timer keeps its place, even if it first schedules a short one', async () => {
  const recurring = defineMachine({
    state: () => ({}),
    timers: { renew: timer<number>(), notify: timer() },
    commands: {
      renew(_, periodMs: number, { timers }) {
        timers.after(1).notify();
        timers.after(periodMs).renew(periodMs);
      },
      notify() {},
    },
  });
  const solo = new Solo(recurring.create());
  await solo.commands.renew(1_000);
  for (const ms of [1_000, 1]) {
    solo.timeMs += ms;
    runDue(solo);
  }
  const { ofCalls, ofTimers } = workOf(solo.machine).timerUsages;
  expect([ofCalls.count, ofTimers.count]).toEqual([1, 0]);
});

test('a reset of the time reorders the timers of one command', async () => {
  const random = new SeededRandom(2);
  const tested = await testMachine(machine, { timeMs: 10_000 });
  const times: number[] = [];
  for (let i = 0; i < 200; i += 1) {
    const ms = 1 + random.nextInt(1_000);
    if (i % 2 === 0) await tested.commands.scheduleAt(10_000 + ms);
    else await tested.commands.schedule({ name: 'note', ms, args: 9_500 + ms });
    times.push((i % 2 === 0 ? 10_000 : 9_500) + ms);
  }
  await tested.resetTime(9_500);
  await tested.commands.cancel(200);
  await tested.advanceTime(1_500);
  expect(tested.state.notes).toEqual(times.slice(0, -1).sort((a, b) => a - b));
});

test('a save holds the work as it was when the save began', async () => {
  const solo = startSolo();
  await solo.commands.schedule({ name: 'note', ms: 1, count: 5_000 });
  await solo.commands.setBroken(true);
  const expected = solo.save();
  const chunks: Uint8Array[] = [];
  solo.timeMs += 1;
  for (const chunk of solo.machine.save(1) as Iterable<Uint8Array>) {
    chunks.push(chunk);
    runDue(solo);
  }
  expect(Buffer.concat(chunks).equals(expected)).toBe(true);
  expect((await startSolo().restoreFrom(solo)).save().equals(solo.save())).toBe(true);
});

test("any difference in what is scheduled or canceled changes the slot's checksum", async () => {
  const plans: Plan[] = [
    { name: 'note', ms: 5 },
    { name: 'note', ms: 6 },
    { name: 'other', ms: 5 },
    { name: 'note', ms: 5, args: 1 },
  ];
  const checksums = plans.map((args) => {
    const solo = startSolo();
    solo.execute({ name: 'schedule', args });
    return solo.machine.releases.slotChecksum;
  });
  expect(new Set(checksums).size).toBe(plans.length);
});
