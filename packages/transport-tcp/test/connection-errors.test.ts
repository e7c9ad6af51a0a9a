/** Clients and replicas that cannot connect report what answered. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import type { Socket } from 'node:net';
import { silentLogger, startReplica } from '@rsl/core';
import { DigestMachine, memoryLog } from '@rsl/testing';
import { describeDialError } from '@rsl/peering';
import { afterEach, expect, test } from 'vitest';
import { type TcpEndpoint, tcp, tcpEndpoint } from '../src/index.ts';
import {
  closeAllClients,
  createTestConnector,
  openTestListener,
  RawServer,
} from './client-helpers.ts';
import { createPortContext } from './context.ts';
import { closeAfterTest, closeEndpoints } from './endpoint-helpers.ts';
import { closeAll, openTestPeer, until, waitUntilConnected } from './peer-helpers.ts';

afterEach(async () => {
  await closeAllClients();
  await closeAll();
  await closeEndpoints();
});

const closedPort = '127.0.0.1:1';

async function answerWith(onData: (socket: Socket, bytes: Buffer) => void): Promise<string> {
  const { server, address } = closeAfterTest(await RawServer.open());
  server.on('connection', (socket) =>
    socket.once('data', (bytes: Buffer) => onData(socket, bytes)),
  );
  return address;
}

async function startHttpServer(): Promise<string> {
  const server = createHttpServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  closeAfterTest({ close: () => once(server.close(), 'close') });
  return `127.0.0.1:${(server.address() as { port: number }).port}`;
}

/** Redis answers only once it has read a line break before any zero byte. */
const startRedis = (): Promise<string> =>
  answerWith((socket, bytes) => {
    if (bytes.subarray(0, bytes.indexOf(0)).includes('\n')) socket.write('-ERR unknown\r\n');
  });

test.each([
  ['refused', async () => closedPort, 'connection refused', 'ECONNREFUSED'],
  ['not-rsl', startHttpServer, String.raw`"HTTP/1.1 400 Bad Request\r\n`, 'RSL_FRAME_INVALID'],
  ['not-rsl', startRedis, '"-ERR unknown', 'RSL_FRAME_INVALID'],
  ['peer-port', async () => (await openTestPeer(1)).address, 'peer-only port', undefined],
  ['closed', () => answerWith((socket) => socket.end()), 'during the handshake', undefined],
  ['closed', () => answerWith((socket) => socket.resetAndDestroy()), 'during the', 'ECONNRESET'],
])('a client reports the reason %s (case %#)', async (reason, getAddress, text, causeCode) => {
  const address = await getAddress();
  const client = createTestConnector().dial(address);
  await until(() => client.isClosed, 'the attempt has failed');
  expect(client.error).toMatchObject({ code: 'RSL_CONNECT_FAILED', address, reason });
  expect(client.error?.message).toContain(text);
  expect((client.error?.cause as { code: string } | undefined)?.code).toBe(causeCode);
});

test('tells a DNS failure from other network errors', () => {
  const reasonOf = (fields: object) => describeDialError(Object.assign(new Error(), fields)).reason;
  expect(reasonOf({ code: 'ENOTFOUND', syscall: 'getaddrinfo' })).toBe('dns');
  expect(reasonOf({ code: 'EAI_AGAIN', syscall: 'getaddrinfo' })).toBe('dns');
  expect(reasonOf({ code: 'EHOSTUNREACH', syscall: 'connect' })).toBe('unreachable');
  expect(reasonOf({ code: 'ETIMEDOUT', syscall: 'connect' })).toBe('timeout');
});

async function start(self: number, transport: TcpEndpoint['transport'] = tcp('127.0.0.1:0')) {
  const opened = await transport.open(createPortContext({ seed: self }));
  const replica = await startReplica({
    group: 'test',
    self,
    stateMachine: new DigestMachine(),
    log: memoryLog(),
    logger: silentLogger,
    transport: { open: async () => opened },
  });
  return { replica: closeAfterTest(replica), address: opened.address };
}

test('createGroup, propose and barrier list what answered at each address', async () => {
  const { replica, address: own } = await start(1);
  const propose = () => replica.propose(Uint8Array.of(1), { timeoutMs: 1 });
  await expect(propose()).rejects.toThrow(/has no group yet.* createGroup\(\)/);
  const outcomes = [
    [(await openTestPeer(2)).address, 'connected'],
    [closedPort, 'connection refused'],
    [
      (await openTestPeer(4, { group: 'other' })).address,
      'answered, but does not serve this group',
    ],
    [(await openTestPeer(50)).address, 'answered as replica 50'],
    [(await openTestListener()).address, 'an RSL client-only port answered'],
    [await startHttpServer(), 'not an RSL server: it sent "HTTP/1.1 400'],
    ['nowhere', 'its tcp address is not a valid host:port'],
  ] as const;
  const addresses = [own, ...outcomes.map(([address]) => address)];
  const members = addresses.map((address, i) => ({ id: i + 1, addresses: { tcp: address } }));
  const createGroup = () => replica.createGroup(members, { timeoutMs: 1 });
  await expect(createGroup()).rejects.toThrow(`replica 1 at ${own}: this replica`);
  await until(
    () => replica.status().peers.every(({ connected, lastError }) => connected || lastError),
    'every address has been tried',
  );
  for (const [call, code] of [
    [createGroup, 'RSL_CREATION_INCOMPLETE'],
    [propose, 'RSL_NOT_LEADER'],
    [() => replica.barrier('linearizable', { timeoutMs: 1 }), 'RSL_NOT_LEADER'],
  ] as const) {
    const error = (await call().catch((thrown: unknown) => thrown)) as Error;
    expect(error).toMatchObject({ code });
    for (const [i, [address, outcome]] of outcomes.entries()) {
      expect(error.message).toContain(`\n  replica ${i + 2} at ${address}: ${outcome}`);
    }
  }
});

test('the status and the errors of a running group show a member that has stopped', async () => {
  const nodes = [await start(1), await start(2, tcpEndpoint('127.0.0.1:0').transport)] as const;
  const [{ replica }, second] = nodes;
  await replica.createGroup(
    nodes.map(({ address }, i) => ({ id: i + 1, addresses: { tcp: address } })),
  );
  expect(replica.status().members[1]).not.toHaveProperty('lastError');
  await second.replica.close();
  const isRefused = () => replica.status().members[1]?.lastError?.includes('ECONNREFUSED') === true;
  await until(isRefused, 'the status shows the error');
  const report = `The members are:\n  replica 1 at ${nodes[0].address}: this replica
  replica 2 at ${second.address}: connection refused`;
  await expect(replica.propose(Uint8Array.of(1), { timeoutMs: 1 })).rejects.toThrow(report);
  await expect(replica.barrier('linearizable', { timeoutMs: 1 })).rejects.toThrow(report);
});

test.each([
  [
    'group',
    2,
    'other',
    'no-such-group',
    'answered, but does not serve this group; see its log for the group that it serves',
  ],
  ['ID', 3, 'test', 'wrong-id', 'answered as replica 3'],
])('both sides warn once about a wrong %s', async (_, id, group, reason, lastError) => {
  const near = await openTestPeer(1, { reconnectDelayMsMin: 1, reconnectDelayMsMax: 1 });
  const far = await openTestPeer(id, { group });
  near.setPeers({ id: 2, address: far.address });
  await until(() => near.counter(`refusedBy.${reason}`) >= 3, 'three joins are refused');
  const [nearWarnings, farWarnings] = [near, far].map(({ logLines }) =>
    logLines.filter(({ level }) => level === 'warn').map(({ message }) => message),
  );
  expect(nearWarnings).toEqual([expect.stringContaining(lastError)]);
  expect(farWarnings).toEqual([
    expect.stringContaining(`reached replica ${id} of group '${group}'`),
  ]);
  expect(near.endpoint.lastError?.(2)).toBe(lastError);
  const right = await openTestPeer(2, { seed: 9 });
  near.setPeers(right);
  await waitUntilConnected(near, right);
  expect(near.endpoint.lastError?.(2)).toBeUndefined();
});
