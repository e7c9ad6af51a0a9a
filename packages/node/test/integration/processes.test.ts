/** The bank in separate processes, which are killed, restored from snapshots, closed or broken. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { withInternalOptions } from '@rsl/core/internal';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';

const program = fileURLToPath(new URL('../bank-process.ts', import.meta.url));

function spawnNode(group: TestGroup, id: number, ids: readonly number[]) {
  const { dataDir, log, members } = group.options(id, ids);
  // Nothing is retained before a snapshot, so a restart after a save cannot replay the log instead.
  const snapshots = withInternalOptions({ retainSlots: 0, spareSnapshots: 0 });
  const options = JSON.stringify({ id, members, dataDir, log, snapshots });
  const child = spawn(process.execPath, [...process.execArgv, program, options]);
  let stderr = '';
  child.stderr.on('data', (bytes) => {
    stderr += String(bytes);
  });
  const exited = once(child, 'close').then(([code]) => ({ code: code as number | null, stderr }));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const kill = () => {
    child.kill('SIGKILL');
    return exited;
  };
  onTestFinished(async () => {
    await kill();
  });
  async function ask(instruction: string): Promise<unknown> {
    child.stdin.write(`${instruction}\n`);
    const { done, value } = await lines.next();
    if (done) throw new Error(`node ${id} exited: ${(await exited).stderr}`);
    return JSON.parse(value);
  }
  return { ask, kill, exited, close: () => child.stdin.end() };
}

test('the state survives kill -9 of all three nodes, and a restore from snapshots', async () => {
  const group = await TestGroup.create();
  const ids = [1, 2, 3];
  const startAll = () => ids.map((id) => spawnNode(group, id, ids));
  let nodes = startAll();
  const askAll = (instruction: string) => Promise.all(nodes.map((node) => node.ask(instruction)));
  const killAll = () => Promise.all(nodes.map((node) => node.kill()));
  const client = connect<typeof bank>({ addresses: ids.map((id) => group.address(id)) });
  onTestFinished(() => client.close());
  const amount = 2n ** 70n;
  const deposit = () => client.commands.deposit({ id: 'alice', amount }, patiently);
  await nodes[0]?.ask('create');
  await client.commands.open('alice', patiently);
  await client.commands.tag({ id: 'alice', tag: 'gold' }, patiently);
  await Promise.all(Array.from({ length: 100 }, deposit));
  const before = (await nodes[0]?.ask('report')) as object;
  expect(before).toMatchObject({ balance: `${100n * amount}`, tags: ['gold'] });

  await killAll();
  nodes = startAll();
  expect(await askAll('report')).toEqual([before, before, before]);

  await askAll('save');
  const saved = { ...before, isTruncated: true };
  await expect.poll(() => askAll('report')).toEqual([saved, saved, saved]);
  expect(await deposit()).toBe(101n * amount);
  await killAll();
  // Node 3 must get the snapshot from a peer.
  rmSync(group.dataDir(3), { recursive: true });
  nodes = startAll();
  const after = { ...saved, balance: `${101n * amount}` };
  expect(await askAll('report')).toEqual([after, after, after]);

  await client.close();
  for (const node of nodes) node.close();
  for (const node of nodes) expect(await node.exited).toMatchObject({ code: 0 });
});

test('a process whose node is still waiting for its group exits after close', async () => {
  const node = spawnNode(await TestGroup.create(), 1, [1, 2, 3]);
  expect(await node.ask('status')).toBe('default');
  node.close();
  expect(await node.exited).toMatchObject({ code: 0 });
});

test('a fatal error that nobody handles ends the process with the error', async () => {
  const group = await TestGroup.create();
  const node = spawnNode(group, 1, [1]);
  await node.ask('create');
  await node.ask('report');
  rmSync(group.dataDir(1), { recursive: true, maxRetries: 3 });
  const client = connect<typeof bank>({ addresses: [group.address(1)] });
  onTestFinished(() => client.close());
  client.commands.open('alice', patiently).catch(() => {});
  expect(await node.exited).toEqual({
    code: 1,
    stderr: expect.stringContaining('RSL_STORAGE_FAILED'),
  });
});

test('a node and its threads run in a script that is passed with --input-type', async () => {
  const { dataDir, log, members } = (await TestGroup.create()).options(1, [1]);
  const options = { id: 1, members, dataDir, log, isolation: 'thread' };
  const script = `
    import { startNode } from '${new URL('../../src/index.ts', import.meta.url).href}';
    import { bank } from '${import.meta.resolve('@rsl/fixtures/node/bank.ts')}';
    const node = await startNode({ ...${JSON.stringify(options)}, machine: bank });
    await node.createGroup();
    await node.commands.open('alice', { timeoutMs: 60_000 });
    console.log(await node.queries.balance('alice'));
    await node.close();`;
  const args = [...process.execArgv, '--input-type=module', '--eval', script];
  expect((await promisify(execFile)(process.execPath, args)).stdout).toContain('0n');
});
