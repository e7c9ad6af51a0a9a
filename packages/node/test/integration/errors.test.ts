/** Tests what a developer sees of a mistake: the log line, and the code of the error. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as client from '@rsl/client';
import * as core from '@rsl/core';
import { storedCounter, storeWith } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import * as machines from '@rsl/machine';
import * as snapshot from '@rsl/snapshot';
import * as offline from '@rsl/snapshot/offline';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as rsl from '../../src/index.ts';

function brokenHelper(): never {
  throw new TypeError('broken\n    at forged (line.js:1:1)');
}

const machine = rsl.defineMachine({
  state: () => ({ count: 0 }),
  commands: {
    add: (state, _args: unknown) => (state.count += 1),
    noisy: () => brokenHelper(),
    rare: () => brokenHelper(),
    text() {
      throw 'only text';
    },
  },
  queries: { count: (state, _args: unknown) => state.count, peek: () => brokenHelper() },
});

type Calls = Record<'add' | 'count', (args: number, options: object) => Promise<unknown>>;

async function start(logger: core.Logger) {
  const group = await TestGroup.create(2);
  const node = await rsl.startNode({ ...group.options(1, [1]), machine, logger } as never);
  const remote = rsl.connect({ addresses: [group.address(1)], machine, logger: rsl.silentLogger });
  onTestFinished(async () => {
    await remote.close();
    await node.close();
  });
  await node.createGroup();
  return { group, node: node as unknown as rsl.RslNode<typeof machine>, remote };
}

/** The last two calls are coalesced with the first ones into a multicall. */
async function failInEveryWay(logger: core.Logger): Promise<void> {
  const { node, remote } = await start(logger);
  const { noisy, rare, text } = node.commands;
  await node.commands.add(0, patiently);
  await Promise.allSettled([...Array.from({ length: 40 }, () => noisy()), rare(), text()]);
  await Promise.allSettled([remote.queries.peek(undefined, patiently)]);
}

test("a structured logger gets each handler's name and exception", async () => {
  const lines: object[] = [];
  await failInEveryWay({ ...rsl.silentLogger, warn: (fields) => void lines.push(fields) });
  const err = expect.objectContaining({ stack: expect.stringContaining('brokenHelper') });
  const textError = expect.objectContaining({ message: expect.stringContaining('only text') });
  for (const fields of [
    { command: 'noisy', err },
    { command: 'rare', err },
    { command: 'text', err: textError },
    { query: 'peek', err },
  ])
    expect(lines).toContainEqual(expect.objectContaining(fields));
});

test('a query that is called as a command, or the reverse, fails with the right call', async () => {
  const { remote } = await start(rsl.silentLogger);
  const { commands, queries } = remote as unknown as rsl.RslClient<
    rsl.Machine<unknown, Calls, Calls>
  >;
  await expect(commands.count(0, patiently)).rejects.toThrow(
    'queries.count() or `rsl query count`',
  );
  await expect(queries.add(0, patiently)).rejects.toThrow('commands.add() or `rsl call add`');
});

test("the default logger prints each handler's name and stack on one line", async () => {
  // Load a separate copy, because earlier test files may have used up the logger's rate limit.
  const file = packagePath('@rsl/core', 'src/system/stderr-logger.ts');
  const { stderrLogger } = (await import(`${pathToFileURL(file).href}?copy.ts`)) as typeof core;
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await failInEveryWay(stderrLogger);
  const lines = write.mock.calls.map(([line]) => String(line));
  for (const field of ['command=noisy', 'command=rare', 'query=peek'])
    expect(lines).toContainEqual(expect.stringMatching(`${field}.* stack: at brokenHelper .*\n$`));
  expect(lines).toContainEqual(expect.stringMatching(/only text .*command=text/));
});

const wrongValues = [undefined, null, -1.5, Symbol('s'), {}, [null], Object.create(null), fail];

function fail(): never {
  throw new Error('failed');
}

type Call = (value: never) => unknown;

/** Makes each call with each value, and describes the errors that have no fitting code. */
async function uncodedErrorsOf(calls: Record<string, Call>, values = wrongValues) {
  const found: string[] = [];
  for (const [name, call] of Object.entries(calls)) {
    for (const value of values) {
      try {
        const result = (await call(value as never)) as { close?(): unknown } | undefined;
        await result?.close?.();
      } catch (error) {
        if (!rsl.isRslError(error) || error.code === 'RSL_INTERNAL')
          found.push(`${name}: ${String(error)}`);
      }
    }
  }
  return found;
}

test('every exported function reports a wrong argument with a code', async () => {
  const functions = [rsl, core, machines, client, snapshot, offline]
    .flatMap((exports) => Object.entries<unknown>(exports))
    .filter(([name, value]) => typeof value === 'function' && /^(?!enable)[a-z]/.test(name));
  expect(functions.length).toBeGreaterThan(20);
  expect(await uncodedErrorsOf(Object.fromEntries(functions) as never)).toEqual([]);
});

test('the methods of a node and a client report a wrong argument with a code', async () => {
  const { node, remote } = await start(rsl.silentLogger);
  const session = await node.openSession(patiently);
  const listener = { result() {}, error() {} };
  const calls: Record<string, Call> = {
    add: (value) => node.commands.add(value, value),
    count: (value) => node.queries.count(value, value),
    remoteAdd: (value) => remote.commands.add(value, value),
    propose: (value) => node.replica.propose(value),
    proposeMany: (value) => node.replica.proposeMany(value, listener),
    sessionProposeMany: (value) => session.proposeMany(value, listener),
    query: (value) => remote.client.query(value),
    queryMany: (value) => remote.client.queryMany(value, listener),
    createGroup: (value) => node.replica.createGroup(value),
    remove: (value) => node.members.remove(value),
    open: (value) => node.snapshots.open(value),
    setPriority: (value) => node.setPriority(value),
    setVotePayload: (value) => node.setVotePayload(value),
    commands: (value) => machine.create().commands(value),
    queries: (value) => machine.create().queries(value),
  };
  expect(await uncodedErrorsOf(calls)).toEqual([]);
});

test('a call with a wrong signal is refused before it starts', async () => {
  const { node, remote } = await start(rsl.silentLogger);
  const options = { signal: new AbortController() as never };
  for (const call of [
    () => node.commands.add(0, options),
    () => node.queries.count(0, options),
    () => node.executed(options),
    () => node.openSession(options),
    () => node.campaign(options),
    () => remote.commands.add(0, options),
    () => remote.queries.count(0, options),
    () => remote.status(options),
  ])
    await expect((async () => call())()).rejects.toMatchObject({ option: 'signal' });
  expect(await node.commands.add(0, patiently)).toBe(1);
});

test("the application's own exception becomes the cause of a coded error", async () => {
  const group = await TestGroup.create(1);
  let dataDir = '';
  const define = (part: object) => ({ machine: storedCounter, store: storeWith(part) });
  const startWith = (code: object) => rsl.startNode({ ...group.options(1, [1]), ...code } as never);
  const edit = (): void => {};
  const saved = { dataDir: join(group.folder, 'old'), ...define({}), edit };
  const backup = (await rsl.createSnapshot(saved)).location;
  const migrating = rsl.defineMachine({
    state: rsl.onDisk(),
    commands: {},
    migrate: { 2: fail },
  });
  for (const call of [
    () => startWith({ machine: rsl.defineMachine({ state: fail, commands: {} }) }),
    () => startWith({ machine: storedCounter, store: fail }),
    () => startWith(define({ open: fail })),
    () => rsl.createSnapshot({ dataDir, machine, edit: fail }),
    () => rsl.createSnapshot({ dataDir, ...define({ save: fail }), edit }),
    () => rsl.createSnapshot({ dataDir, machine: migrating, store: storeWith(), edit }),
    () => rsl.createSnapshot({ dataDir, data: { [Symbol.iterator]: fail } }),
    () => rsl.rewriteSnapshot({ dataDir, backup, transform: fail }),
    () => rsl.rewriteSnapshot({ dataDir, backup, ...define({ load: fail }), edit }),
  ]) {
    dataDir = mkdtempSync(join(group.folder, 'new-'));
    const coded = { code: expect.stringMatching(/^RSL_(?!INTERNAL)/), cause: new Error('failed') };
    await expect(call()).rejects.toMatchObject(coded);
  }
});
