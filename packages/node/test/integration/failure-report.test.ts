/** Tests the diagnostic report that a node writes when it fails. */
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { storedCounter as machine, storeWith } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type NodeOptions, startNode } from '../../src/index.ts';

const secret = ['hunter', '2-secret'].join('');

const store = storeWith({
  isStoreFault: () => false,
  commit(this: { total: number }) {
    if (this.total === 0) return;
    const cause = Object.assign(new Error(secret), { syscall: secret, code: secret, name: secret });
    throw new TypeError(`${secret}\n    at ${secret} (file.js:1:1)`, { cause });
  },
});

function optionsOf(
  group: TestGroup,
  options: Partial<NodeOptions> = {},
): NodeOptions<typeof machine> {
  return { ...group.options(1, [1]), leaderCookie: secret, ...options, machine, store };
}

/** Resolves once the node has failed and closed. */
async function fail(options: NodeOptions<typeof machine>, onError = (): void => {}): Promise<void> {
  const node = await startNode(options);
  if (node.status().configuration === 0) await node.createGroup();
  node.once('error', onError);
  const failed = once(node, 'error');
  node.commands.add(1, patiently).catch(() => {});
  await failed;
  await node.close();
}

test('a failed node writes a report, omitting secrets, before event listeners run', async () => {
  vi.stubEnv('RSL_TEST_PASSWORD', secret);
  onTestFinished(() => void vi.unstubAllEnvs());
  const group = await TestGroup.create();
  const directory = join(group.dataDir(1), 'reports');
  let names: string[] = [];
  await fail(optionsOf(group), () => void (names = readdirSync(directory)));
  expect(names).toHaveLength(1);
  const file = join(directory, names[0] as string);
  const text = readFileSync(file, 'utf8');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(text).not.toMatch(/hunter|RSL_TEST_PASSWORD|commandLine|environmentVariables/);
  expect(JSON.parse(text)).toMatchObject({
    error: {
      code: 'RSL_STORAGE_FAILED',
      cause: {
        name: 'TypeError',
        stack: expect.arrayContaining([expect.stringContaining('failure-report.test.ts')]),
      },
    },
    status: { state: 'stopped', counters: { appends: expect.any(Number) } },
    process: { nodejsVersion: process.version, javascriptHeap: { usedMemory: expect.any(Number) } },
  });
});

test("a report omits the message of a store's fault", async () => {
  const group = await TestGroup.create();
  const failing = storeWith({
    isStoreFault: () => true,
    release(this: { total: number }) {
      if (this.total > 0) throw new Error(secret);
    },
  });
  await fail({ ...optionsOf(group), store: failing });
  const directory = join(group.dataDir(1), 'reports');
  const text = readFileSync(join(directory, readdirSync(directory)[0] as string), 'utf8');
  expect(JSON.parse(text)).toMatchObject({ error: { code: 'RSL_STORAGE_FAILED' } });
  expect(text).not.toContain(secret);
});

test('a node that fails at every start retains only the newest reports', async () => {
  const group = await TestGroup.create();
  const directory = join(group.dataDir(1), 'reports');
  const options = optionsOf(group);
  await fail(options);
  const [first] = readdirSync(directory);
  // The slot fails again, either in the replay or once the node has been elected.
  for (let i = 0; i < 5; i += 1) await fail(options).catch(() => {});
  expect(readdirSync(directory)).toHaveLength(5);
  expect(readdirSync(directory)).not.toContain(first);
});

test('a report that cannot be written does not disturb the shutdown', async () => {
  const group = await TestGroup.create();
  await (await startNode(optionsOf(group))).close();
  writeFileSync(join(group.dataDir(1), 'reports'), '');
  await fail(optionsOf(group));
  expect(group.warnings).toContain('1: failed to write a diagnostic report');
});

test('no report is written after close, or if reports are off', async () => {
  const group = await TestGroup.create();
  await (await startNode(optionsOf(group))).close();
  await fail(optionsOf(group, { reports: false }));
  expect(existsSync(join(group.dataDir(1), 'reports'))).toBe(false);
});
