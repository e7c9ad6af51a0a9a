/** Tests that nothing starts on a version of Node that is too old. */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect, defineMachine, startHost, startNode } from '../src/index.ts';

const machine = defineMachine({ state: () => ({}), commands: {} });
const dataDir = join(tmpdir(), `rsl-node-version-${process.pid}`);
const members = { 1: '127.0.0.1:1' };

test.each([
  ['startNode', () => startNode({ machine, dataDir })],
  ['startHost', () => startHost({ id: 1, members, dataDir })],
  ['connect', async () => connect({ addresses: Object.values(members) })],
])('%s refuses Node 22.7.0', async (_name, start) => {
  const { node } = process.versions;
  Object.defineProperty(process.versions, 'node', { value: '22.7.0' });
  onTestFinished(() => void Object.defineProperty(process.versions, 'node', { value: node }));
  await expect(start()).rejects.toMatchObject({
    code: 'RSL_UNSUPPORTED_ENVIRONMENT',
    message: expect.stringContaining('Node 22.7.0 is not supported'),
  });
  expect(existsSync(dataDir)).toBe(false);
});
