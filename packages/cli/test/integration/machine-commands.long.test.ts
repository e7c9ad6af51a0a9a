/** `rsl watch`, `rsl set-aside`, and the machines that `rsl replay` loads. */
import fs from 'node:fs';
import { join } from 'node:path';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { connect, defineMachine, silentLogger as logger, startNode, timer } from '@rsl/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { box } from '../machine.ts';

const pollOptions = { timeout: patiently.timeoutMs };
const pathOf = (path: string): string => join(import.meta.dirname, path);

test('watches only move forward, and miss no last result, as their nodes change', async () => {
  const ids = [1, 2, 3];
  const group = await TestGroup.create(3);
  await group.startWithAccount(ids);
  const addresses = ids.map((id) => group.address(id));
  // Unlike `rsl watch`, this client follows the leader.
  const client = connect<typeof bank>({ addresses, logger });
  onTestFinished(() => client.close());
  const yielded: number[] = [];
  const following = (async () => {
    for await (const balance of client.watch.balance('alice', patiently))
      yielded.push(Number(balance));
  })();
  const printing = rsl(
    'watch',
    'balance',
    '"alice"',
    `--address=${addresses.join()}`,
    '--timeout=60',
  );
  const { calls } = vi.mocked(process.stdout).write.mock;
  const printed = () => calls.map(([line]) => Number.parseInt(String(line), 10));
  const deposit = () => client.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  const depositDuring = async (change: Promise<unknown>): Promise<void> => {
    let isDone = false;
    const depositing = async () => {
      while ((await deposit()) && !isDone);
    };
    await Promise.all([change.finally(() => (isDone = true)), depositing()]);
    const last = Number(await deposit());
    await expect.poll(() => [printed().at(-1), yielded.at(-1)], pollOptions).toEqual([last, last]);
  };

  for (const id of ids) {
    await depositDuring(group.node(id).replica.transferLeadership(id, patiently));
    await depositDuring(group.stop(id));
    await group.start(id, ids);
    await group.balanceOn(id);
  }
  for (const results of [printed(), yielded])
    expect(results).toEqual([...new Set(results)].sort((a, b) => a - b));
  process.stdout.emit('error', Object.assign(new Error('closed'), { code: 'EPIPE' }));
  await Promise.all([printing, client.close(), following]);
});

test('timers that were set aside are listed, retried and dropped', async () => {
  const machine = defineMachine({
    state: () => ({ isFixed: false, fired: [] as bigint[] }),
    timers: { fire: timer<bigint>() },
    commands: {
      schedule: (_, value: bigint, { timers }) => timers.after(1).fire(value),
      fix: (state) => void (state.isFixed = true),
      fire(state, value: bigint) {
        if (!state.isFixed) throw new Error('broken');
        state.fired.push(value);
      },
    },
    queries: { fired: ({ fired }) => fired },
  });
  const group = await TestGroup.create(1);
  const listen = group.address(1);
  const node = await startNode({ machine, dataDir: group.dataDir(1), listen, logger });
  onTestFinished(() => node.close());
  const at = `--address=${listen}`;
  const list = async () =>
    (await rsl('set-aside', '--json', at)).match(/.+/g)?.map((line) => JSON.parse(line)) ?? [];
  const [first, second] = [await node.commands.schedule(1n), await node.commands.schedule(2n)];
  await expect.poll(list, pollOptions).toMatchObject([
    { id: first, name: 'fire', args: { $bigint: '1' }, message: expect.stringContaining('broken') },
    { id: second, args: { $bigint: '2' } },
  ]);
  expect(await rsl('set-aside', 'list', at)).toContain("name: 'fire'");

  await node.commands.fix();
  expect(await rslJson('set-aside', 'drop', `${first},999`, '--force', at)).toEqual({ count: 1 });
  expect(await rslJson('set-aside', 'retry', `${first},${second}`, at)).toEqual({ count: 1 });
  await expect.poll(() => node.queries.fired(), pollOptions).toEqual([2n]);
  expect(await list()).toEqual([]);
});

test('an effect that a deploy has set aside is listed and dropped', async () => {
  const app = new TestApp();
  const listen = (await TestGroup.create(1)).address(1);
  const head = "import { effect } from '@rsl/node';";
  const source = machineSource(
    'void context.effects.mail(argument)',
    head,
    'effects: { mail: effect() }',
  );
  const effects = { mail: () => Promise.reject(new Error('down')) };
  const old = await app.startMachine((await app.deploy(source)).machine, { effects } as never);
  await old.commands.run(new Set(['ann']));
  await old.close();

  await app.startMachine((await app.deploy(machineSource('1'))).machine, { listen });
  const at = `--address=${listen}`;
  await expect.poll(() => rsl('set-aside', at), pollOptions).toContain("kind: 'effect'");
  const item = (await rslJson('set-aside', at)) as { id: number };
  expect(item).toMatchObject({ name: 'mail', args: { $set: ['ann'] } });
  expect(await rslJson('set-aside', 'drop', `${item.id}`, '--force', at)).toEqual({ count: 1 });
  expect(await rsl('set-aside', at)).toBe('');
});

test('--machine takes a module that exports exactly one machine', async () => {
  const data = (await TestGroup.create(0)).dataDir(1);
  const node = await startNode({ machine: box, dataDir: data, logger });
  await node.commands.put('apple');
  await node.close();
  const replay = (...flags: string[]) => rslJson('replay', '--data', data, ...flags);
  expect(await replay('--machine', pathOf('../machine.ts'))).toEqual(await replay());
  fs.writeFileSync(join(data, 'empty.mjs'), 'export const other = {};');
  await expect(replay('--machine', join(data, 'empty.mjs'))).rejects.toThrow('exports 0 machines');
});
