/** Safe copies of production: `testMachine` on a backup, and nodes that hold their effects. */
import fs from 'node:fs';
import { join } from 'node:path';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { TestHosts } from '@rsl/fixtures/node/test-hosts.ts';
import { testMachine as testWithoutFiles } from '@rsl/machine';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  connectAdmin,
  createSnapshot,
  defineMachine,
  effect,
  restoreBackup,
  type RslNode,
  silentLogger,
  startNode,
  testMachine,
  timer,
} from '../../src/index.ts';

const eventually = { timeout: patiently.timeoutMs };
const hourMs = 3_600_000;

const define = (changes = {}) =>
  defineMachine({
    state: () => ({ reminded: [] as string[] }),
    effects: { send: effect<string>({ backlogMax: 2 }) },
    timers: { remind: timer<string>(), fail: timer() },
    commands: {
      order(_, [name, delayMs]: [string, number], { effects, timers }) {
        effects.send(name);
        timers.after(delayMs).remind(name);
      },
      remind: ({ reminded }, name: string) => void reminded.push(name),
      failSoon: (_, __: undefined, { timers }) => timers.after(1).fail(),
      fail() {
        throw new Error('a bug');
      },
    },
    queries: { reminded: ({ reminded }) => reminded },
    ...changes,
  });
const machine = define();

async function startLocal(dataDir: string, options: object) {
  const node = await startNode({ machine, dataDir, group: 'g', logger: silentLogger, ...options });
  onTestFinished(() => node.close());
  return node;
}

/** Makes a backup with the effects of Ann and Bob, and Bob's timer. */
async function createBackup() {
  const { folder } = await TestGroup.create(0);
  const node = await startLocal(join(folder, 'data'), { holdEffects: true });
  await node.commands.order(['ann', 0], patiently);
  await node.commands.order(['bob', hourMs], patiently);
  const backup = join(folder, 'backups');
  const { location } = await node.backup(backup, patiently);
  await node.close();
  return { backup, folder, location };
}

test('a test has the state, clock, timers and effects of a backup, and migrates it', async () => {
  const startMs = Date.now();
  const { backup, folder, location } = await createBackup();
  const next = define({
    state: () => ({ reminded: [], added: 1 }),
    migrate: { 2: (state: { reminded: string[] }) => void state.reminded.push('migrated') },
  });
  const tested = await testMachine(next, { backup });
  expect(tested.state).toEqual({ reminded: ['ann', 'migrated'], added: 1 });
  expect(tested.timeMs).toBeGreaterThanOrEqual(startMs);
  expect(tested.timeMs).toBeLessThanOrEqual(Date.now());
  expect(tested.timers).toMatchObject([{ name: 'remind', args: 'bob' }]);
  await tested.restart();
  await tested.advanceTime(hourMs);
  expect(await tested.queries.reminded()).toEqual(['ann', 'migrated', 'bob']);

  const sent: object[] = [];
  const dataDir = join(folder, 'restored');
  await restoreBackup({ backup, dataDir, group: 'g' });
  const send = async (payload: string, { id }: { id: string }) => void sent.push({ payload, id });
  await startLocal(dataDir, { effects: { send } });
  await vi.waitFor(() => expect(sent).toHaveLength(2), eventually);
  expect(tested.effects).toMatchObject(sent);

  const edit = (state: { reminded: string[] }) => void state.reminded.push('edited');
  const edited = await testMachine(machine, { backup: location, edit });
  expect(edited.state).toEqual({ reminded: ['ann', 'edited'] });
  expect(edited.effects).toEqual(tested.effects);
});

test('a backup that a test cannot use gives an error that says why', async () => {
  const { backup, folder, location } = await createBackup();
  const expectError = (start: Promise<unknown>, code: string, text: string) =>
    expect(start).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
  const invalid = 'RSL_INVALID_OPTION';
  await expectError(testMachine(machine, { backup: `${backup}x` }), invalid, 'does not exist');
  await expectError(testMachine(machine, { backup: folder }), invalid, folder);
  await expectError(testMachine(machine, { backup: 5 as never }), invalid, 'backup');
  await expectError(testMachine(machine, { backup, timeMs: 1 }), invalid, 'advanceTime');
  await expectError(testWithoutFiles(machine, { backup } as never), invalid, '@rsl/node');
  const failing = define({ migrate: { 2: () => JSON.parse('{') } });
  await expectError(testMachine(failing, { backup }), 'RSL_UPGRADE_FAILED', 'migration 2');

  const newer = define({ migrate: { 2() {} } });
  const created = await createSnapshot({
    dataDir: join(folder, 'newer'),
    machine: newer,
    edit() {},
  });
  const older = testMachine(machine, { backup: created.location });
  await expectError(older, 'RSL_UPGRADE_FAILED', 'migration 2');
  const bytes = await createSnapshot({ dataDir: join(folder, 'b'), data: Buffer.from('abc') });
  const foreign = testMachine(machine, { backup: bytes.location });
  await expectError(foreign, 'RSL_LOAD_FAILED', bytes.location);

  const content = fs.readFileSync(location);
  content[content.indexOf('bob')] = 0;
  fs.writeFileSync(location, content);
  await expectError(testMachine(machine, { backup }), 'RSL_SNAPSHOT_CORRUPT', location);
});

test('a node that holds its effects runs timers, and explains a full backlog', async () => {
  const { folder } = await TestGroup.create(0);
  const sent: string[] = [];
  const effects = { send: async (name: string) => void sent.push(name) };
  const node = await startLocal(folder, { effects, holdEffects: true });
  expect(node.status().alarms).toMatchObject([{ kind: 'effects-held' }]);
  for (const name of ['ann', 'bob']) await node.commands.order([name, 1], patiently);
  await expect(node.commands.order(['cy', 1], patiently)).rejects.toThrow('holdEffects');
  await node.commands.failSoon(undefined, patiently);
  const isSetAside = async () =>
    expect(await node.setAside.list()).toMatchObject([{ message: 'a bug' }]);
  await vi.waitFor(isSetAside, eventually);
  expect(await node.queries.reminded(undefined, patiently)).toEqual(['ann', 'bob']);
  const { alarms, effects: backlogs } = node.status();
  expect(alarms.find(({ kind }) => kind === 'backlog-full')?.message).toContain('holdEffects');
  expect(backlogs).toMatchObject([{ pending: 2, failing: 0 }]);
  await node.close();
  expect(sent).toEqual([]);

  const restarted = await startLocal(folder, { effects });
  await vi.waitFor(() => expect(sent).toEqual(['ann', 'bob']), eventually);
  expect(restarted.status().alarms.map(({ kind }) => kind)).not.toContain('effects-held');
  await expect(startLocal(folder, { holdEffects: 'yes' })).rejects.toThrow('true or false');
});

test('the status names a voter that does not hold, which sends once it leads', async () => {
  const group = await TestGroup.create(2);
  const sent: string[] = [];
  const effects = { send: async (name: string) => void sent.push(name) };
  const holder = await group.start(1, [1, 2], { machine, holdEffects: true } as never);
  const sender = await group.start(2, [1, 2], { machine, effects, canLead: false } as never);
  await holder.createGroup();
  await (holder as unknown as RslNode<typeof machine>).commands.order(['ann', hourMs], patiently);
  const admin = await connectAdmin({ address: group.address(1), ...patiently });
  onTestFinished(() => admin.close());
  const isNamed = async () =>
    expect(JSON.stringify(await admin.call('group.overview', { evidence: 'new' }))).toContain(
      'Member 2 lacks holdEffects',
    );
  await vi.waitFor(isNamed, eventually);
  expect(sent).toEqual([]);

  await sender.setCanLead(true);
  await sender.campaign(patiently);
  await vi.waitFor(() => expect(sent).toEqual(['ann']), eventually);
});

test("one of a host's groups holds its effects, while another sends its own", async () => {
  const host = (await TestHosts.start(1)).host(1);
  const sent: string[] = [];
  const effects = { send: async (name: string) => void sent.push(name) };
  for (const group of ['held', 'live']) {
    const options = { group, machine, effects, timings: { electionTimeoutMsMin: 300 } };
    const node = await host.startNode({ ...options, holdEffects: group === 'held' });
    await node.createGroup();
    await node.commands.order([group, hourMs], patiently);
  }
  await vi.waitFor(() => expect(sent).toEqual(['live']), eventually);
});
