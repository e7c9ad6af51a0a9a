/** Runs three processes on the production build, of which one has another time zone. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import getPort from 'get-port';
import { expect, onTestFinished, test } from 'vitest';

const machine = `import { defineMachine, onDisk } from '@rsl/node';
  export const machine = defineMachine({
    module: import.meta.url,
    state: onDisk(),
    migrate: { 2: (db) => db.exec('CREATE TABLE days (day TEXT); CREATE TABLE notes (text TEXT)') },
    commands: {
      order: (db, ms) => void db.run('INSERT INTO days VALUES (?)', new Date(ms).toDateString()),
      note: (db) => void db.run("INSERT INTO notes VALUES ('a note')"),
    },
    queries: { days: (db) => db.all('SELECT day FROM days').map(({ day }) => day) },
  });`;

const main = `import { startNode } from '@rsl/node';
  import { SqliteStore } from '@rsl/state-sqlite';
  import { machine } from './machine.js';
  const { id, members } = JSON.parse(process.argv[2]);
  const dataDir = 'data' + id;
  const store = () => new SqliteStore(dataDir + '/state.sqlite');
  const node = await startNode({ machine, id, members, dataDir, store });
  node.on('error', ({ code, message }) => process.send({ failure: code + ': ' + message }));
  const options = { timeoutMs: 60_000 };
  const calls = {
    create: async () => void (await node.createGroup(options)),
    order: (ms) => node.commands.order(ms, options),
    note: () => node.commands.note(undefined, options),
    days: () => node.queries.days(undefined, options),
    save: async () => (await node.backup('backup' + id, options)).digest,
    close: () => node.close(),
    alarms: async () => node.status().alarms.map(({ kind }) => kind),
  };
  process.on('message', async ({ call, name, argument }) =>
    process.send({ call, value: await calls[name](argument).catch(({ code }) => code) }));
  process.send({ call: 0 });`;

const midnight = Date.parse('2030-06-02T00:30+02:00');
const day = 'Sat Jun 01 2030';
const patiently = { timeout: 90_000, interval: 100 };

class Member {
  #child!: ChildProcess;
  #calls = 0;
  readonly #replies = new Map<number, (value: unknown) => void>();
  readonly #fork: (zone: string) => ChildProcess;
  failure: string | undefined;

  constructor(app: TestApp, id: number, members: object) {
    this.#fork = (TZ) =>
      fork('main.js', [JSON.stringify({ id, members })], {
        cwd: app.folder,
        env: { ...process.env, NODE_OPTIONS: '', TZ },
        execArgv: [],
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      });
    onTestFinished(() => this.kill());
  }

  start(zone: string): Promise<unknown> {
    this.failure = undefined;
    this.#child = this.#fork(zone);
    this.#child.on('message', (reply: { call: number; value: unknown; failure?: string }) => {
      this.failure ??= reply.failure;
      this.#replies.get(reply.call)?.(reply.value);
    });
    return new Promise((resolve, reject) => {
      this.#replies.set(0, resolve);
      this.#child.once('exit', (code) => reject(new Error(`the start has ended with ${code}`)));
    });
  }

  async kill(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
  }

  async restart(zone: string): Promise<void> {
    await this.kill();
    await this.start(zone);
  }

  call(name: string, argument?: unknown): Promise<unknown> {
    const call = (this.#calls += 1);
    this.#child.send({ call, name, argument });
    return new Promise((resolve) => this.#replies.set(call, resolve));
  }
}

async function startGroup(thirdZone: string) {
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', join(import.meta.dirname, '../..'));
  app.write({ 'machine.js': machine, 'main.js': main });
  const address = async () => `127.0.0.1:${await getPort()}`;
  const members = { 1: await address(), 2: await address(), 3: await address() };
  const create = (id: number) => new Member(app, id, members);
  const [first, second, third] = [create(1), create(2), create(3)];
  await Promise.all([first.start('UTC'), second.start('UTC'), third.start(thirdZone)]);
  await first.call('create');
  await third.call('note');
  return { first, second, third };
}

const expectDays = (member: Member, count: number) =>
  expect.poll(() => member.call('days'), patiently).toEqual(Array(count).fill(day));

test('an outvoted member names the handler, and each restart repairs it', async () => {
  const { first, second, third } = await startGroup('Europe/Berlin');
  for (const count of [1, 2]) {
    await first.call('order', midnight);
    await first.call('note');
    await expect
      .poll(() => third.failure, patiently)
      .toMatch(/^RSL_DIVERGED: .* in slot \d+, after it ran the command order; restart it/);
    await third.restart('Europe/Berlin');
    await expectDays(third, count);
    expect(third.failure).toBeUndefined();
  }
  await second.restart('UTC');
  await first.call('note');
  const digests = async () => {
    for (const member of [first, second, third]) await expectDays(member, 2);
    return new Set(await Promise.all([first, second, third].map((one) => one.call('save'))));
  };
  await expect.poll(digests, patiently).toEqual(new Set([expect.stringMatching(/^[\da-f]+$/)]));
}, 300_000);

test('a member without a verdict recovers on its previous zone', async () => {
  const { first, second, third } = await startGroup('Europe/Berlin');
  await second.kill();
  await first.call('days');
  void first.call('order', midnight);
  for (const member of [first, third])
    await expect.poll(() => member.call('alarms'), patiently).toContain('diverged');
  expect(await third.call('days')).toBe('RSL_DIVERGED');
  await third.call('close');
  await third.restart('UTC');
  await second.start('UTC');
  for (const member of [first, second, third]) await expectDays(member, 1);
  expect(third.failure).toBeUndefined();
}, 300_000);

test('a member that differs on probation rebuilds its database on its previous zone', async () => {
  const { first, second, third } = await startGroup('UTC');
  await third.call('close');
  await first.call('order', midnight);
  await second.kill();
  await third.restart('Europe/Berlin');
  await expect.poll(() => third.call('alarms'), patiently).toContain('diverged');
  await third.call('close');
  await third.restart('UTC');
  for (const member of [first, third]) await expectDays(member, 1);
}, 300_000);
