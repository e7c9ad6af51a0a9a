import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { type History, type HistoryEntry, readHistory } from '@rsl/node';
import { type ArchivedSlot, openArchiveWriter } from '@rsl/snapshot/archive';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { openSnapshotFile } from '@rsl/snapshot/src/store/open-snapshot-file.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { storedCounter, store } from '../on-disk.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- The machine exists only as a text.
type Any = any;

const sourceOf = (fields = '', queries = '') => `
import { ApplicationError, defineMachine, effect, timer } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ tenants: new Map(), list: [], sessions: 0 }),
  timers: { add: timer() },
  effects: { mail: effect() },
  commands: {
    add({ tenants }, { id, units }, { effects }) {
      if (!tenants.has(id)) tenants.set(id, { units: 0 });
      tenants.get(id).units += units;
      if (units < 0) throw new ApplicationError('negative', 'no refunds', { units });
      effects.mail(id);
      return tenants.get(id);
    },
    later: (state, args, { timers }) => void timers.after(1).add(args),
    push: ({ list }, item) => void list.push(item),
    pop: ({ list }) => list.pop(),
  },
  queries: { units: ({ tenants }, id) => tenants.get(id)?.units, ${queries} },
  sessionEnded: (state) => void (state.sessions += 1),
  ${fields}
});`;

const v2 = sourceOf(
  'migrate: { 2: ({ tenants }) => void (tenants.get(42).units *= 10) },',
  'size: ({ tenants }) => tenants.size',
);

async function start(app: TestApp, source: string): Promise<Any> {
  const { machine } = await app.deploy(source);
  return app.startMachine(machine, { effects: { mail() {} } } as object);
}

/** Leaves a stopped node with calls, a timer, a hook and a migration in its log. */
async function record() {
  const app = new TestApp();
  let node = await start(app, sourceOf());
  await node.commands.add({ id: 42, units: 1 });
  await node.commands.add({ id: 7, units: 5 });
  await node.commands.add({ id: 42, units: -1 }).catch(() => {});
  await node.commands.later({ id: 42, units: 2 });
  await vi.waitFor(async () => expect(await node.queries.units(42)).toBe(3), 30_000);
  const session = await node.openSession();
  await session.commands.push(1n);
  await session.close();
  await node.commands.push('b');
  await node.commands.pop();
  await node.close();
  const firstReleases = app.listCopies();
  node = await start(app, v2);
  await vi.waitFor(async () => expect(await node.queries.units(42)).toBe(30), 30_000);
  await node.snapshots.saveNow();
  await node.commands.add({ id: '42', units: 4 });
  await node.close();
  return { app, firstReleases };
}

/** Copies the node's log into an archive, in steps. */
async function startArchive({ dataDir, folder }: TestApp, name = 'archive') {
  const log = await openDecidedLog(join(dataDir, 'log'));
  const slots: ArchivedSlot[] = [];
  await log.read(1, log.decidedThrough, (slot, value) => {
    slots.push({ slot, value, outcomes: 0, isSkipped: false });
  });
  const identity = { group: log.group as string, name: log.name };
  const archive = join(folder, name);
  const writer = await openArchiveWriter(archive, identity);
  onTestFinished(() => writer.close());
  return {
    options: { archive, releases: join(archive, 'releases') },
    append: (through = Infinity, change = (slot: ArchivedSlot) => slot) =>
      writer.append({
        ...identity,
        membership: log.membership as Any,
        slots: slots.slice(0, through).map(change),
      }),
    /** Leaves a gap up to the node's newest snapshot, and returns its slot. */
    skipToSnapshot: async () => {
      const [{ file }]: Any = (await inspectSnapshots(join(dataDir, 'snapshots'))).snapshots;
      const { reader } = await openSnapshotFile(file);
      await writer.addSnapshot({ meta: reader.meta, read: (at) => reader.read(at, 65_536) });
      await reader.close();
      await writer.continueFromSnapshot();
      return reader.meta.slot;
    },
    addReleases: async (names: readonly string[]) => {
      for (const file of names) {
        const text = fs.readFileSync(join(dataDir, 'releases', file), 'utf8');
        await writer.addRelease(file.replace('.json', ''), text);
      }
    },
  };
}

async function entriesOf(history: History): Promise<HistoryEntry[]> {
  const entries = [];
  for await (const entry of history) entries.push(entry);
  return entries;
}

const linesOf = async (...args: string[]): Promise<Any[]> =>
  (await rsl('history', ...args)).split('\n').flatMap((line) => (line ? [JSON.parse(line)] : []));

const codeOf = (promise: Promise<unknown>) =>
  promise.then(String, ({ code, message }) => `${code} ${message}`);

test("lists and searches the calls in a stopped node's log", async () => {
  const { dataDir } = (await record()).app;
  const history = await readHistory<Any>({ dataDir });
  const entries = await entriesOf(history);
  const calls = entries.flatMap((entry) => entry.calls);
  expect(calls.map(({ changed, kind, name }) => [kind, name, ...changed])).toEqual([
    ['migration', 'deploy', []],
    ['call', 'add', ['tenants', 42]],
    ['call', 'add', ['tenants', 7]],
    ['call', 'add'],
    ['call', 'later'],
    ['timer', 'add', ['tenants', 42, 'units']],
    ['call', 'push', ['list', 0]],
    ['hook', 'sessionEnded', ['sessions']],
    ['call', 'push', ['list', 1]],
    ['call', 'pop', ['list']],
    ['migration', 'deploy', ['tenants', 42, 'units']],
    ['call', 'add', ['tenants', '42']],
  ]);
  expect(calls[1]).toMatchObject({ args: { id: 42 }, result: { units: 1 }, caller: { member: 1 } });
  expect(calls[3]?.error).toEqual({ code: 'negative', message: 'no refunds', data: { units: -1 } });
  expect(calls[6]?.caller).toEqual({ member: 1, session: calls[7]?.args });
  expect([history.get(['tenants', 42]), history.has(['tenants', 1])]).toEqual([
    { units: 30 },
    false,
  ]);
  expect(await (history.queries as Any).size()).toBe(3);
  expect(history.unverifiedSlots).toBe(0);
  await history.close();
  expect(() => history.get([])).toThrow('closed');

  const timer = entries.find((entry) => entry.calls[0]?.kind === 'timer') as HistoryEntry;
  const resumed = await readHistory({ dataDir, after: timer.position });
  expect(resumed.get(['tenants', 42, 'units'])).toBe(3);
  expect(await entriesOf(resumed)).toEqual(entries.slice(entries.indexOf(timer) + 1));

  const values = (lines: Any[]) => lines.map(({ kind, path, value }) => [kind ?? path, value]);
  expect(values(await linesOf('--data', dataDir, '--path', 'tenants.42.units'))).toEqual([
    ['call', 1],
    ['timer', 3],
    ['migration', 30],
    ['call', undefined],
    [['tenants', '42', 'units'], 4],
    [['tenants', 42, 'units'], 30],
  ]);
  // The later `pop` lists the array, but has removed only a neighbor.
  expect(values(await linesOf('--data', dataDir, '--path', '["list",0]'))).toEqual([
    ['call', { $bigint: '1' }],
    [['list', 0], { $bigint: '1' }],
  ]);
  const { timeMs }: Any = entries.findLast((entry) => entry.calls[0]?.kind === 'migration');
  const [before = '', at = ''] = [timeMs - 1, timeMs].map((ms) => new Date(ms).toISOString());
  const path = ['--data', dataDir, '--path', 'tenants.42.units'];
  expect((await linesOf(...path, '--until', before)).at(-1).value).toBe(3);
  expect(values(await linesOf(...path, '--since', at)).slice(0, 2)).toEqual([
    ['snapshot', 3],
    ['migration', 30],
  ]);
});

test('follows an archive through a deploy, and refuses what it cannot list', async () => {
  const { app, firstReleases } = await record();
  const expected = await entriesOf(await readHistory({ dataDir: app.dataDir }));
  const { addReleases, append, options } = await startArchive(app);
  await addReleases(firstReleases);
  await append(expected[0]?.slot);
  const after = expected[2]?.position;
  expect(await codeOf(readHistory({ ...options, after }))).toMatch(/RSL_INVALID_OPTION.*is ahead/);
  expect(await codeOf(readHistory({ ...options, after: '0123456789abcdef:1' }))).toMatch(
    /RSL_WRONG_STORE.*omit `after`/,
  );
  expect(await codeOf(rsl('history', '--archive', options.archive))).toMatch(/--releases.*trust/);

  const stop = new AbortController();
  const history = await readHistory({ ...options, after, follow: true, signal: stop.signal });
  const entries: HistoryEntry[] = [];
  const following = (async () => {
    for await (const entry of history) entries.push(entry);
  })();
  await append();
  const deploy = expected.findLastIndex(({ calls }) => calls[0]?.kind === 'migration');
  await vi.waitFor(() => expect(entries).toEqual(expected.slice(3, deploy)), 30_000);
  await addReleases(app.listCopies().filter((name) => !firstReleases.includes(name)));
  await vi.waitFor(() => expect(entries).toEqual(expected.slice(3)), 30_000);
  stop.abort();
  await following;
  expect(history.unverifiedSlots).toBe(expected.at(-1)?.slot);

  const latest = await readHistory({ ...options, sinceMs: Date.now() });
  const [first, ...others] = await entriesOf(latest);
  expect([first?.calls, others]).toMatchObject([[{ kind: 'snapshot', changed: [[]] }], []]);
  expect(latest.get([])).toEqual(history.get([]));

  const main = join(packagePath('rsl'), 'dist/production/main.js');
  const flags = ['--archive', options.archive, '--releases', options.releases, '--follow'];
  const child = spawn(process.execPath, [main, 'history', ...flags]);
  onTestFinished(() => void child.kill());
  let stderr = '';
  child.stderr.on('data', (text) => (stderr += text));
  child.stdout.destroy();
  expect([(await once(child, 'close'))[0], stderr]).toEqual([0, '']);
});

test('yields no slot that differs from its record', async () => {
  const { app } = await record();
  const { addReleases, append, options } = await startArchive(app);
  await addReleases(app.listCopies());
  await append(Infinity, (slot) => (slot.slot === 5 ? { ...slot, outcomes: 1 } : slot));
  const history = await readHistory(options);
  let last = 0;
  const reading = (async () => {
    for await (const { slot } of history) last = slot;
  })();
  expect([await codeOf(reading), last]).toEqual([expect.stringMatching(/REPLAY_MISMATCH/), 4]);
  expect(() => history.get([])).toThrow('slot 5');
});

test('fails at a gap and before the window, and starts a new consumer after the gap', async () => {
  const { app } = await record();
  const [{ position, timeMs }]: Any = await entriesOf(await readHistory({ dataDir: app.dataDir }));
  const { addReleases, append, options, skipToSnapshot } = await startArchive(app);
  await addReleases(app.listCopies());
  await append(4);
  const slot = await skipToSnapshot();
  await append();
  const resumed = await readHistory({ ...options, after: position });
  expect(await codeOf(entriesOf(resumed))).toMatch(/RSL_LOG_TRUNCATED.*gap from slot 5/);
  const [first] = await entriesOf(await readHistory({ ...options, logger: app.logger }));
  expect(first).toMatchObject({ slot, calls: [{ kind: 'snapshot', changed: [[]] }] });
  expect(app.warnings.at(-1)).toMatch(/after a gap/);

  const late = await startArchive(app, 'late');
  await late.addReleases(app.listCopies());
  await late.skipToSnapshot();
  await late.append();
  for (const from of [{ after: position }, { sinceMs: timeMs }, { untilMs: timeMs }])
    expect(await codeOf(readHistory({ ...late.options, ...from }))).toMatch(/TRUNCATED.*is before/);
  const { archive, releases } = late.options;
  const flags = ['--archive', archive, '--releases', releases, '--until', new Date().toISOString()];
  expect(await codeOf(linesOf(...flags))).toMatch(/--until.*is after the window.*with --follow/);
});

test('gives calls and outcomes, but no paths, for a state on disk', async () => {
  const app = new TestApp();
  const { dataDir } = app;
  const node: Any = await app.startMachine(storedCounter as Any, {
    store: () => store(app.folder),
  });
  await node.commands.add();
  await node.close();
  const options = { dataDir, machine: storedCounter };
  expect(await codeOf(readHistory(options))).toMatch(/store.*the state is on disk/);
  expect(await codeOf(readHistory({ dataDir }))).toMatch(/byte-level/);
  let scratch = '';
  const history = await readHistory({ ...options, store: (folder) => store((scratch = folder)) });
  const calls = (await entriesOf(history)).flatMap((entry) => entry.calls);
  expect(calls.at(-1)).toMatchObject({ name: 'add', result: 1, changed: [[]] });
  expect(() => history.get([])).toThrow('has no paths');
  await history.close();
  expect(fs.existsSync(scratch)).toBe(false);
});
