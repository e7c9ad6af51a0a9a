/** Fills the heaps of three real processes, and checks that the group survives and recovers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished } from 'vitest';
import { connect } from '../src/index.ts';
import { fill, type Load, type store } from './filling.ts';

const program = fileURLToPath(new URL('filling-process.ts', import.meta.url));
const ids = [1, 2, 3];
const eventually = { timeout: 60_000 };

export interface Scenario {
  readonly load: Load;
  readonly writer: 'node' | 'client';
  /** The heap of nodes 1 and 2. Node 3 has 128 MiB. */
  readonly heapMiB: number;
  readonly isolation?: 'thread';
}

function spawnNode(group: TestGroup, id: number, { heapMiB, isolation }: Scenario) {
  const { dataDir, members } = group.options(id, ids);
  const options = JSON.stringify({ id, members, dataDir, isolation });
  const flag = `--max-old-space-size=${id === 3 ? 128 : heapMiB}`;
  const child = spawn(process.execPath, [...process.execArgv, flag, program, options]);
  let stderr = '';
  child.stderr.on('data', (bytes) => {
    stderr += String(bytes);
  });
  const exited = once(child, 'close');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function kill(): Promise<void> {
    child.kill('SIGKILL');
    await exited;
  }
  onTestFinished(kill);
  async function ask(...instruction: string[]): Promise<unknown> {
    child.stdin.write(`${JSON.stringify(instruction)}\n`);
    const { done, value } = await lines.next();
    if (done) throw new Error(`node ${id} exited: ${stderr}`);
    return JSON.parse(value);
  }
  return { ask, kill };
}

export async function runFullHeapScenario(scenario: Scenario): Promise<void> {
  const group = await TestGroup.create();
  const nodes = ids.map((id) => spawnNode(group, id, scenario));
  const askAll = (instruction: string) => Promise.all(nodes.map((node) => node.ask(instruction)));
  const client = connect<typeof store>({ addresses: ids.map((id) => group.address(id)) });
  onTestFinished(() => client.close());
  await nodes[0]?.ask('create');
  await askAll('count');
  const { load, writer } = scenario;
  const written = await (writer === 'node'
    ? nodes[0]?.ask('fill', load)
    : fill(client.commands, load));
  expect(written).toBeGreaterThan(0);
  const count = await client.queries.count(undefined, patiently);
  expect(count).toBeGreaterThanOrEqual(written as number);
  await askAll('count');
  await askAll('save');

  await nodes[2]?.kill();
  nodes[2] = spawnNode(group, 3, scenario);
  for (const restored of await askAll('count')) expect(restored).toBeGreaterThanOrEqual(count);

  await client.commands.clear(undefined, patiently);
  const put = () => client.commands.put(1, patiently).then(() => 'ok', String);
  await expect.poll(put, eventually).toBe('ok');
  await expect.poll(() => askAll('alarms'), eventually).toEqual([[], [], []]);
}
