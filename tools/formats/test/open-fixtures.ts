/** Opens copies of the fixtures with real nodes and servers, and checks what they hold. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { connect, type EffectsOf, silentLogger, startNode } from '@rsl/node';
import { expect, onTestFinished } from 'vitest';
import { extractArchive } from '../archive.ts';
import type { Contents, LogKind, ValuesNode } from '../node-fixtures.ts';
import { logOption, patiently, sendInSession, sumPerPhase, user } from '../node-fixtures.ts';
import { fixtureFile, type Phase, phases } from '../versions.ts';
import { type Check, startArgs, wordsOf } from '../server-fixtures.ts';
import {
  describeValue,
  distantTimeMs,
  plainValues,
  stateValues,
  valuesMachine,
} from '../values.ts';

/** Returns a temporary folder with a copy of the fixture. */
export function copyFixture(version: string, name: string): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'rsl-formats-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  extractArchive(fixtureFile(version, name), folder);
  return folder;
}

export const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;

const readJson = (folder: string, name: string): unknown =>
  JSON.parse(fs.readFileSync(join(folder, name), 'utf8'));

export const contentsOf = (folder: string) => readJson(folder, 'contents.json') as Contents;

/** Returns the options of a node of `valuesMachine`, and the list of the effects that it runs. */
export function valuesOptions() {
  const delivered: (readonly string[])[] = [];
  const effects: EffectsOf<typeof valuesMachine> = {
    deliver: ({ name, phase, value }, { attempt }) =>
      void delivered.push([phase, name, describeValue(value), attempt > 2 ? 'retried' : 'new']),
  };
  return { delivered, options: { machine: valuesMachine, effects } };
}

/** Checks the state, the sessions and the pending work that these phases have left. */
export async function checkValues(
  node: ValuesNode,
  delivered: readonly (readonly string[])[],
  contents: Contents,
  expectedPhases: readonly Phase[],
): Promise<void> {
  const describeAll = (names: readonly string[]) =>
    expectedPhases.flatMap((phase) =>
      names.map((name) => {
        const create = plainValues[name] ?? stateValues[name];
        return [phase, name, describeValue(create?.())];
      }),
    );
  for (const [i, session] of contents.sessions.slice(0, expectedPhases.length).entries()) {
    // The command has already executed, so its stored result is returned.
    expect(await sendInSession(node, session)).toBe(i * sumPerPhase + 10);
    expect(node.replica.relay.lookUp(session)).toEqual({ owner: user.username });
  }
  expect(await node.queries.describe(undefined, patiently)).toEqual({
    values: describeAll([...contents.plainValues, ...contents.stateValues]),
    sum: expectedPhases.length * sumPerPhase,
    migrations: 0,
  });
  expect(node.status().timers).toMatchObject([
    { name: 'add', pending: expectedPhases.length, dueAtMs: distantTimeMs },
    { name: 'failLater', pending: 0 },
  ]);
  expect(await node.setAside.list(patiently)).toMatchObject(
    expectedPhases.map((phase) => ({
      args: phase,
      error: 'FAILED',
      message: `failed in the phase ${phase}`,
    })),
  );
  const payloads = describeAll(contents.plainValues).map((payload) => [...payload, 'retried']);
  await expect.poll(() => new Set(delivered.map(String))).toEqual(new Set(payloads.map(String)));
}

/** Checks a node's data directory. The node must then go on working, and survive a restart. */
export async function checkNodeFixture(version: string, kind: LogKind): Promise<void> {
  const folder = copyFixture(version, `node-${kind}`);
  const dataDir = join(folder, 'data');
  const address = await freeAddress();
  const readHistory = () =>
    fs.readFileSync(join(dataDir, 'address.json'), 'utf8').replace(/"checksum":\d+/, '');
  const [history, names] = [readHistory(), fs.readdirSync(dataDir)];
  const { delivered, options } = valuesOptions();
  const start = async () => {
    const node = await startNode({
      ...options,
      id: 1,
      members: { 1: address },
      dataDir,
      log: logOption(kind, dataDir, /* moved */ true),
      users: fs.readFileSync(join(folder, 'users')),
      logger: silentLogger,
    });
    onTestFinished(() => node.close());
    return node;
  };
  const node = await start();
  // The log alone is not enough, so a snapshot that cannot be read does not go unnoticed.
  expect(node.status().firstSlot).toBeGreaterThan(1);
  expect(node.snapshots.list).toMatchObject([{ membership: { members: [{ id: 1 }, { id: 2 }] } }]);
  await checkValues(node, delivered, contentsOf(folder), phases);
  // The node stores its new address, and adds it to the one that it has read from `address.json`.
  await expect.poll(() => node.members.list()).toMatchObject([{ id: 1, address }]);
  const [former = ''] = /127[\d.:]+/.exec(history) ?? [];
  const expected = history.replaceAll(former, address).replace('["', `["${former}","`);
  await expect.poll(readHistory).toBe(expected);
  // The marker of a slow slot may be there for a moment.
  const isAdded = (name: string): boolean => ['executing-slot', 'recent-outcomes'].includes(name);
  expect(fs.readdirSync(dataDir).filter((name) => !isAdded(name))).toEqual(names);

  const client = connect({ addresses: [address], machine: valuesMachine, auth: user });
  await client.commands.add({ amount: 1 }, patiently);
  await client.close();
  await node.snapshots.saveNow();
  await node.commands.add({ amount: 1 }, patiently);
  const before = await node.queries.describe(undefined, patiently);
  expect(before.sum).toBe(2 * sumPerPhase + 2);
  await node.close();
  expect(await (await start()).queries.describe(undefined, patiently)).toEqual(before);
}

export async function startServer(data: string, address: string, kind: LogKind) {
  const server = new ServerProcess(...startArgs(data, address, kind), '--moved');
  onTestFinished(async () => {
    server.signal('SIGKILL');
    await server.exitCode;
  });
  return { server, client: await RedisClient.connect(await server.clientPort()) };
}

export async function checkKeys(client: RedisClient, folder: string, phase: Phase): Promise<void> {
  for (const [command, reply] of readJson(folder, 'checks.json') as Check[])
    expect(await client.call(...wordsOf(command, phase)), `${phase}: ${command}`).toEqual(reply);
}

/** Checks a server's data directory. The server must then go on working, and survive a restart. */
export async function checkServerFixture(version: string, kind: LogKind): Promise<void> {
  const folder = copyFixture(version, `server-${kind}`);
  const [data, address] = [join(folder, 'data'), await freeAddress()];
  const { client, server } = await startServer(data, address, kind);
  for (const phase of phases) await checkKeys(client, folder, phase);
  const status = await server.call('node.status');
  expect(status.firstSlot).toBeGreaterThan(1);
  expect(status.members).toMatchObject([{ id: 1, role: 'voter' }]);

  // The client that was blocked on this key is gone, so it must not take the item.
  expect(await client.call('RPUSH', 'snapshot:empty', 'item')).toBe(1);
  expect(await client.call('SAVE')).toBe('OK');
  server.signal('SIGTERM');
  expect(await server.exitCode).toBe(0);
  const restarted = await startServer(data, address, kind);
  for (const phase of phases) await checkKeys(restarted.client, folder, phase);
  expect(await restarted.client.call('LPOP', 'snapshot:empty')).toBe('item');
}
