/** `recover`, `replay` and `start` must refuse the data directory of another application. */
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { defineMachine } from '@rsl/machine';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { connect, startNode } from '@rsl/node';
import { recover } from 'rsl/src/backup/recover.ts';
import { runReplay } from 'rsl/src/backup/replay.ts';
import { expect, onTestFinished, test } from 'vitest';
import { createReplayMachine as builtIn } from '../../src/cli/program.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';

const counter = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount: number) => (state.total += amount) },
});
const operator = { print: () => {}, prompt: undefined };

async function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-foreign-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const flags = { data: join(folder, 'old'), to: join(folder, 'new'), skipSlot: [], yes: true };
  const members = { 1: `127.0.0.1:${await freePort()}` };
  const log = { segmentBytes: 256 * 1024 };
  return { flags, options: { id: 1, members, dataDir: flags.data, log, logger: silentLogger } };
}

test.each(['log', 'snapshot'])('refuses the %s of another application', async (kind) => {
  const { flags, options } = await setUp();
  const node = await startNode({ ...options, machine: counter });
  await node.createGroup();
  await node.commands.add(5);
  // `replay` reads only the slots that the log marks as decided.
  const { executedThrough } = node.replica.status();
  const readMark = async () => (await openDecidedLog(join(flags.data, 'log'))).decidedThrough;
  await expect.poll(readMark, { timeout: 60_000 }).toBeGreaterThanOrEqual(executedThrough);
  if (kind === 'snapshot') await node.snapshots.saveNow();
  await node.close();

  const message = 'another application';
  await expect(recover({ ...flags, builtIn }, operator)).rejects.toThrow(message);
  await expect(runReplay({ ...flags, builtIn })).rejects.toThrow(message);
  await expect(startNode({ ...options, machine: new KeyValueMachine(0) })).rejects.toThrow(message);
  expect(existsSync(flags.to)).toBe(false);

  const restarted = await startNode({ ...options, machine: counter });
  onTestFinished(() => restarted.close());
  expect(await restarted.commands.add(1)).toBe(6);
});

test('malformed bundles neither stop a new server nor block its recovery', async () => {
  const { flags, options } = await setUp();
  const node = await startNode({ ...options, machine: new KeyValueMachine(0) });
  await node.createGroup();
  await node.replica.barrier('linearizable');
  const client = connect<typeof counter>({ addresses: Object.values(options.members) });
  await expect(client.commands.add(1)).rejects.toMatchObject({ code: 'RSL_COMMAND_UNREADABLE' });
  await client.close();
  const propose = (...bytes: number[]) => node.replica.propose(Uint8Array.from(bytes));
  await expect(propose()).rejects.toMatchObject({ code: 'RSL_COMMAND_UNREADABLE' });
  await expect(propose(2, 1, 255)).rejects.toMatchObject({ code: 'RSL_VERSION_NOT_ACTIVE' });
  await propose(255);
  await expect(propose(2, 2, 2, 99)).rejects.toMatchObject({ code: 'RSL_COMMAND_UNREADABLE' });
  await node.close();
  await recover({ ...flags, builtIn }, operator);
  expect(existsSync(flags.to)).toBe(true);
});

test('a server refuses a copy of its directory', async () => {
  const { flags, options } = await setUp();
  await (await startNode({ ...options, machine: new KeyValueMachine(0) })).close();
  cpSync(flags.data, flags.to, { recursive: true, filter: (path) => !/lock\.\w+$/.test(path) });
  const args = ['start', '--id', '1', '--members', `1=${options.members[1]}`, '--data', flags.to];
  const refused = new ServerProcess(...args, '--client', '127.0.0.1:0');
  onTestFinished(() => refused.signal('SIGKILL'));
  expect((await refused.waitForStderr()) + refused.output).toMatch(/is a copy.*--moved/);
  expect(await refused.exitCode).toBe(1);
});
