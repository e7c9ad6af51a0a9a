/** Invalid options of `startNode` and `connect`, and starts that fail. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { type BankOptions, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { fileSnapshots } from '@rsl/snapshot';
import { expect, test } from 'vitest';
import { type ConnectOptions, connect } from '../src/index.ts';
import { ownEngineOptions } from '../src/startup/options.ts';
import { mailer } from './mailer.ts';

const manyMembers = Object.fromEntries(
  Array.from({ length: 32 }, (_, i) => [i + 1, `127.0.0.1:${7000 + i}`]),
);

test.each<[object, RegExp]>([
  [{ datadir: 'x' }, /^datadir: unknown option; did you mean dataDir\?/],
  [{ self: 1 }, /^self: unknown option/],
  [{ dataDir: undefined }, /^dataDir: is required/],
  [{ dataDir: '' }, /^dataDir: expected a path/],
  [{ id: '1' }, /^id: expected an ID.*got '1'/],
  [{ id: 4 }, /^members: has no TCP address for this node \(ID 4\).*`listen`/],
  [{ machine: { state: () => ({}), commands: {} } }, /^machine: .*defineMachine/],
  [{ machine: undefined }, /^machine: /],
  [{ machine: mailer }, /^effects\.send: expected the function/],
  [{ machine: mailer, effects: { send: 'smtp' } }, /^effects\.send: expected the function/],
  [{ machine: mailer, effects: { sned() {} } }, /^effects\.sned: .*did you mean send\?/],
  [{ machine: mailer, effects: null }, /^effects\b/],
  [{ effects: { send() {} } }, /^effects\.send: unknown option/],
  [{ members: undefined }, /^members: is required with `id`/],
  [{ members: ['127.0.0.1:7001'] }, /^members: .*got an array/],
  [{ members: new Map([[1, '127.0.0.1:7001']]) }, /^members: expected addresses by ID/],
  [{ members: { a: '127.0.0.1:7001' } }, /^members: expected an ID/],
  [{ members: { 1: '127.0.0.1' } }, /^members\.1: expected host:port/],
  [{ members: { 1: '127.0.0.1:0' } }, /^members\.1: other nodes cannot connect/],
  [{ members: { 1: '0.0.0.0:7001' }, allowPlaintext: true }, /^members\.1: .*`listen`/],
  [{ members: { 1: {} } }, /^members\.1: expected 1 to 16 addresses/],
  [{ members: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7001' } }, /1 and 2 have the same address/],
  [{ members: manyMembers }, /^members: expected at most 31/],
  [{ members: { 1: 'db1.example:7001' } }, /^allowPlaintext: .*pass allowPlaintext: true/],
  [{ listen: '0.0.0.0:7001' }, /^allowPlaintext: 0\.0\.0\.0:7001 can be reached/],
  [{ listen: 7001 }, /^listen: expected host:port/],
  [{ renewsLostStores: 'yes' }, /^renewsLostStores: expected true or false/],
  [{ group: '' }, /^group: /],
  [{ log: 'data/log' }, /^log: expected an object/],
  [{ log: { synk: 'none' } }, /^log\.synk: unknown option; did you mean sync\?/],
  [{ transport: { deadAfter: 1 } }, /^transport\.deadAfter: unknown option/],
  [{ transport: { listen: '127.0.0.1:1' } }, /^transport\.listen: /],
  [{ clients: { connectionsMax: 0 } }, /^clients\.connectionsMax: /],
  [{ snapshots: false }, /^snapshots: expected an object/],
  [{ snapshots: fileSnapshots('unused') }, /^snapshots: this is a store/],
  [{ snapshots: { everySlot: 1 } }, /^snapshots\.everySlot: .*did you mean everySlots\?/],
  [{ snapshots: { store: { compression: 'zip' } } }, /^snapshots\.store\.compression: /],
  [{ timings: { heartbeat: 1 } }, /^timings\.heartbeat: .*did you mean heartbeatMs\?/],
  [{ isolation: 'process' }, /^isolation: /],
  [{ logger: {} }, /^logger/],
  [{ members: { 1: { tcp: 'localhost:1', clinet: 'localhost:2' } } }, /did you mean client/],
  [{ members: { 1: 'localhost:1', 2: { client: 'localhost:2' } } }, /^members.2: has no `tcp`/],
])('startNode rejects %o before it creates anything', async (options, message) => {
  const group = await TestGroup.create();
  await expect(group.start(1, [1, 2, 3], options as BankOptions)).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringMatching(message),
  });
  expect(readdirSync(group.folder)).toEqual([]);
});

test.each<[object, RegExp]>([
  [{ address: [] }, /^address: unknown option; did you mean addresses\?/],
  [{ addresses: '127.0.0.1:7001' }, /^addresses: expected an array/],
  [{ addresses: ['localhost'] }, /^addresses: expected host:port/],
  [{ machine: {} }, /^machine: /],
  [{ transport: { deadAfterMs: -1 } }, /^transport\.deadAfterMs: /],
])('connect rejects %o', (options, message) => {
  const all = { addresses: ['127.0.0.1:7001'], ...options } as ConnectOptions;
  expect(() => connect(all)).toThrow(message);
});

test('a data directory is refused if it is in use or has another node ID or group', async () => {
  const group = await TestGroup.create();
  await group.start(1, [1, 2]);
  const asNode2 = () => group.start(2, [1, 2], { dataDir: group.dataDir(1) });
  await expect(asNode2()).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await group.stop(1);
  await expect(asNode2()).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  const inOtherGroup = group.start(1, [1, 2], { group: 'other' });
  await expect(inOtherGroup).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  await group.start(1, [1, 2]);
});

test.each([
  ['peers', 1],
  ['clients', 2],
])('if the port for %s is in use, the start fails and leaves nothing open', async (_, taken) => {
  const group = await TestGroup.create();
  const blocker = createServer().listen(Number(group.address(taken).split(':')[1]), '127.0.0.1');
  await once(blocker, 'listening');
  const members = { 1: { tcp: group.address(1), client: group.address(2) } };
  await expect(group.start(1, [], { members })).rejects.toMatchObject({
    code: 'RSL_LISTEN_FAILED',
  });
  await once(blocker.close(), 'close');
  const node = await group.start(1, [], { members });
  expect(node.clients?.address).toBe(group.address(2));
});

test.each([
  [{ module: import.meta.url, options: {} }, 'thread'],
  [{ module: import.meta.url, options: { onWrite() {} } }, 'inline'],
  [{ module: `${import.meta.url}.missing`, options: {} }, 'inline'],
])('a state on disk defaults to a thread only if one can open the log: %#', (remote, isolation) => {
  const factory = { remote } as never;
  const network = { transport: factory };
  expect(ownEngineOptions({ store() {} } as never, factory, network).isolation).toBe(isolation);
});
