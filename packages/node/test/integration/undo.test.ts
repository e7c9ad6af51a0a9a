/** Replays a real node's log without one call, or with other code, and checks the later calls. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { definitionOf, UndoingMachine, withCopies } from '@rsl/machine/internal';
import { replay } from '@rsl/snapshot/offline';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  ApplicationError,
  defineMachine,
  effect,
  restoreBackup,
  silentLogger as logger,
  startNode,
  timer,
} from '../../src/index.ts';

const billing = defineMachine({
  state: () => ({
    credit: new Map<string, number>(),
    timers: new Map<string, number>(),
    seen: [] as unknown[],
    broken: new Set<string>(),
  }),
  effects: { webhook: effect<string>(), notice: effect<number>({ backlogMax: 2 }) },
  timers: { remind: timer<string>() },
  sessionEnded({ broken, seen }, session, { random }) {
    if (broken.has(session)) throw new Error('a bug in the hook');
    seen.push(random());
  },
  commands: {
    count({ credit, seen }, n: number, { effects }) {
      if (!credit.has('muted')) effects.notice(n);
      seen.push(n);
    },
    breakHook: ({ broken }, session: string) => void broken.add(session),
    set({ credit }, [name, cents]: [string, number], { effects, offset, slot }) {
      credit.set(name, cents);
      effects.webhook(`set ${name}`);
      return `${slot}.${offset}`;
    },
    charge({ credit }, [name, cents]: [string, number], { effects }) {
      const left = (credit.get(name) ?? 0) - cents;
      if (left < 0) throw new ApplicationError('no-credit', 'not enough credit');
      credit.set(name, left);
      effects.webhook(`charged ${name}`);
    },
    plan(state, [name, ms]: [string, number], { slot, timers }) {
      state.timers.set(name, timers.after(ms).remind(name));
      return `${slot}.0`;
    },
    planAt(_, [names, atMs]: [string[], number], { slot, timers }) {
      for (const name of names) timers.at(atMs).remind(name);
      return `${slot}.0`;
    },
    cancel: (state, name: string, { slot, timers }) =>
      timers.cancel(state.timers.get(name) as never) && `${slot}.0`,
    remind({ seen }, name: string, { effects, offset, random }) {
      seen.push([name, offset, random()]);
      effects.webhook(`remind ${name}`);
    },
    notify({ credit }, name: string, { effects }) {
      if (!credit.has(name)) effects.webhook('unknown');
      effects.webhook('first');
      effects.webhook('stuck second');
    },
  },
  queries: { all: (state) => state },
});

type State = { credit: Map<string, number>; seen: unknown[] };
type Context = { effects: { webhook(text: string): void } };

/** Returns `billing` with other commands, which run in place of every release. */
function fixedBilling(commands: object) {
  const original = definitionOf(billing);
  const entries = Object.entries({ ...original.commands, ...commands }).filter(([, run]) => run);
  const definition = { ...original, commands: Object.fromEntries(entries) };
  const release = { definition, kind: 'imported' } as const;
  return withCopies(billing, { own: 'own', ids: ['own'], load: () => release, async store() {} });
}

/** Effects whose text contains "stuck" keep failing until the restore. */
async function start() {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-undo-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const open = async (name: string, isStuck: boolean) => {
    const sent = new Map<string, string>();
    const webhook = async (text: string, { id }: { id: string }) => {
      sent.set(text, id);
      if (isStuck && text.includes('stuck')) throw new Error('the receiver is down');
    };
    const dataDir = join(folder, name);
    const effects = { webhook, notice: async () => {} };
    const node = await startNode({ machine: billing, effects, dataDir, logger });
    onTestFinished(() => node.close());
    const drain = () =>
      vi.waitFor(() => {
        for (const { failing, pending } of node.replica.status().effects)
          expect(pending).toBe(isStuck ? failing : 0);
      }, 20_000);
    return { node, sent, drain };
  };
  const original = await open('data', true);
  async function repair(callIds: string[], fixed?: typeof billing) {
    await original.drain();
    const before = await original.node.queries.all();
    await original.node.close();
    const differences: unknown[] = [];
    const stateMachine = new UndoingMachine(billing.create(), (fixed ?? billing).create(), {
      hasOtherCode: fixed !== undefined,
      option: 'without',
      callIds,
      onDifference: (difference) => differences.push(difference),
    });
    const log = await openDecidedLog(join(folder, 'data/log'));
    await replay({ log, stateMachine, to: join(folder, 'backup') });
    await restoreBackup({ backup: join(folder, 'backup'), dataDir: join(folder, 'restored') });
    const restored = await open('restored', false);
    const after = await restored.node.queries.all();
    await restored.drain();
    return { differences, before, after, resent: restored.sent };
  }
  const sees = (text: string) =>
    vi.waitFor(() => expect(original.sent.has(text)).toBe(true), 20_000);
  const undo = (...callIds: string[]) => repair(callIds);
  const fix = (commands: object) => repair([], fixedBilling(commands));
  return { ...original, commands: original.node.commands, sees, undo, fix };
}

test('keeps pending effects with their IDs, and sends no delivered one again', async () => {
  const { commands, sent, undo } = await start();
  const id = await commands.set(['wrong', 1]);
  await Promise.all([commands.set(['stuck', 5]), commands.set(['delivered', 5])]);
  const { after, differences, resent } = await undo(id);
  expect([...after.credit.keys()]).toEqual(['stuck', 'delivered']);
  expect([...resent]).toEqual([['set stuck', sent.get('set stuck')]]);
  expect(differences).toMatchObject([{ id, name: 'set', args: ['wrong', 1], after: null }]);
});

test('lists the calls that now fail, and leaves the refused ones refused', async () => {
  const { commands, undo } = await start();
  await commands.set(['a', 100]);
  const lowered = await commands.set(['a', 0]);
  const raised = await commands.set(['b', 100]);
  await expect(commands.charge(['a', 70])).rejects.toMatchObject({ code: 'no-credit' });
  await commands.charge(['b', 70]);
  const { after, differences } = await undo(lowered, raised);
  expect([...after.credit]).toEqual([['a', 100]]);
  expect(differences).toMatchObject([
    { id: lowered },
    { id: raised },
    { name: 'charge', before: { writes: 1 }, after: { error: { code: 'no-credit' } } },
  ]);
});

test('gives an effect that a later call now adds an ID of its own', async () => {
  const { commands, sent, undo } = await start();
  const id = await commands.set(['a', 1]);
  await commands.notify('a');
  const { resent } = await undo(id);
  expect([...resent.keys()].sort()).toEqual(['stuck second', 'unknown']);
  expect(resent.get('stuck second')).toBe(sent.get('stuck second'));
  expect([...sent.values()]).not.toContain(resent.get('unknown'));
});

test('keeps the later calls, even if their new effects exceed the backlog', async () => {
  const { commands, undo } = await start();
  const id = await commands.set(['muted', 0]);
  for (const n of [1, 2, 3, 4]) await commands.count(n);
  expect((await undo(id)).after.seen).toEqual([1, 2, 3, 4]);
});

test("drops the call's timers, and keeps the others' offsets and random numbers", async () => {
  const { commands, sees, undo } = await start();
  const atMs = Date.now() + 500;
  const id = await commands.planAt([['wrong'], atMs]);
  await commands.planAt([['x', 'y'], atMs]);
  await commands.plan(['later', 3_600_000]);
  await sees('remind y');
  const { after, before, resent } = await undo(id);
  expect(after).toEqual({ ...before, seen: before.seen.slice(1) });
  expect([...resent]).toEqual([]);
});

test('gives a hook its random numbers, even if an earlier one in its slot has failed', async () => {
  const { commands, node, undo } = await start();
  const sessions = [await node.replica.openSession(), await node.replica.openSession()] as const;
  await commands.breakHook(sessions[0].id);
  const id = await commands.set(['wrong', 1]);
  await Promise.all(sessions.map((session) => session.close()));
  const { after, before } = await undo(id);
  expect(before.seen).toHaveLength(1);
  expect(after.seen).toEqual(before.seen);
});

test('runs a timer that the call has canceled', async () => {
  const { commands, sees, undo } = await start();
  await commands.plan(['canceled', 1_500]);
  const id = await commands.cancel('canceled');
  await commands.plan(['other', 1_600]);
  await sees('remind other');
  const { after, differences, resent } = await undo(id as string);
  expect(after.seen).toHaveLength(2);
  expect([...resent.keys()]).toEqual(['remind canceled']);
  expect(differences).toMatchObject([{ id }, { kind: 'timer', args: 'canceled', before: null }]);
});

test.each([
  ['a call that does not exist', (slot: number) => `${slot}.9`, /has no call/],
  ['a call that has failed', (slot: number) => `${slot}.1`, /has failed \(no-credit\)/],
  ['a slot after the end', () => '99999.0', /have no call 99999.0/],
  ['a slot without a call', (slot: number) => `${slot}`, /expected an ID/],
])('refuses to leave out %s', async (_, idOf, message) => {
  const { commands, undo } = await start();
  await commands.set(['a', 1]);
  await commands.charge(['a', 0]);
  const [id] = await Promise.all([
    commands.set(['a', 1]),
    commands.charge(['a', 2]).catch(() => {}),
  ]);
  const slot = Number.parseInt(id, 10);
  await expect(undo(idOf(slot))).rejects.toThrow(message);
});

test('other code keeps the IDs of work, and runs the commands that have thrown', async () => {
  const { commands, fix, node, sent } = await start();
  await expect(commands.charge(['a', 70])).rejects.toMatchObject({ code: 'no-credit' });
  await Promise.all([commands.breakHook('x'), commands.set(['delivered', 5])]);
  await commands.set(['stuck', 5]);
  await commands.plan(['later', 3_600_000]);
  // The last two are refused for overload, and must stay refused.
  await Promise.allSettled([1, 2, 3, 4].map((n) => commands.count(n)));
  await (await node.replica.openSession()).close();
  await vi.waitFor(async () => expect((await node.queries.all()).seen).toHaveLength(3), 20_000);
  const { after, before, differences, resent } = await fix({
    breakHook: undefined,
    count: (state: State, n: number) => void state.seen.push(-n),
    charge({ credit }: State, [name, cents]: [string, number], { effects }: Context) {
      credit.set(name, -cents);
      effects.webhook(`overdrawn ${name}`);
    },
  });
  expect(after.credit.get('a')).toBe(-70);
  expect(after.seen).toEqual([-1, -2, before.seen[2]]);
  expect(after.timers).toEqual(before.timers);
  expect([...resent.keys()].sort()).toEqual(['overdrawn a', 'set stuck']);
  expect(resent.get('set stuck')).toBe(sent.get('set stuck'));
  expect([...sent.values()]).not.toContain(resent.get('overdrawn a'));
  expect(differences).toEqual([]);
});

test('the stream shows timers, deploys and failed calls, also in a multicall', async () => {
  const { commands, node, sees } = await start();
  await commands.set(['a', 150]);
  await Promise.allSettled(Array.from({ length: 200 }, () => commands.charge(['a', 0])));
  const from = node.replica.executedThrough + 1;
  await Promise.allSettled(
    Array.from({ length: 200 }, (_, i) => commands.charge(['a', i % 2 ? 1 : 999])),
  );
  await commands.plan(['a', 1]);
  await sees('remind a');
  const slots = [];
  for await (const slot of node.executed({ from: 1 }))
    if (slots.push(slot) && slot.commands.some(({ isTimer }) => isTimer)) break;
  expect(slots.flatMap(({ hooks = [] }) => hooks)).toMatchObject([{ name: 'deploy' }]);
  expect(slots.filter(({ slot }) => slot >= from).flatMap((slot) => slot.commands)).toEqual([
    ...Array.from({ length: 100 }).flatMap(() => [
      { name: 'charge', args: ['a', 999], error: 'no-credit' },
      { name: 'charge', args: ['a', 1] },
    ]),
    { name: 'plan', args: ['a', 1] },
    { name: 'remind', args: 'a', isTimer: true },
  ]);
});
