/** Connections without valid credentials must not cost a client its login or its connection. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createUsers, hashPassword, type Users } from '@rsl/client';
import { silentLogger } from '@rsl/core';
import { encodeRequest } from '@rsl/fixtures/server/redis-client.ts';
import { defineMachine, startNode } from '@rsl/node';
import { memoryLog, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { descriptorBudget } from '@rsl/transport-tcp';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { AdminServer, adminLimits } from '../../src/admin/admin-server.ts';
import { createAdminHandler } from '../../src/admin/create-handler.ts';
import { ServerUnderTest } from '../server-under-test.ts';

const usersFile = `ann admin ${await hashPassword('sesame', { cost: 10 })}`;
const patiently = { timeout: 60_000, interval: 5 };
const never = 600_000;

afterEach(() => void vi.restoreAllMocks());

/** Returns users whose password checks wait for `release`, unless the user has logged in before. */
function createSlowUsers() {
  const users = createUsers(usersFile);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const verify = users.authenticate.bind(users);
  const checks = vi.spyOn(users, 'authenticate').mockImplementation(async (...args) => {
    if (isSlow) await released;
    return verify(...args);
  });
  let isSlow = true;
  return {
    users,
    release,
    setSlow: (value: boolean) => void (isSlow = value),
    untilChecking: (count: number) =>
      vi.waitFor(() => expect(checks.mock.calls.length).toBeGreaterThanOrEqual(count), patiently),
  };
}

/** Makes every new socket look as if the process were about to run out of file descriptors. */
function exhaustDescriptors(): void {
  vi.spyOn(descriptorBudget, 'limit', 'get').mockReturnValue(16);
  vi.spyOn(descriptorBudget, 'reserve', 'get').mockReturnValue(32);
}

function open(port: number, input: string | Buffer): Socket {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(input);
  return socket;
}

/** Opens 24 connections, and waits until the server has closed half of them to make room. */
async function flood(port: number, input: string | Buffer): Promise<void> {
  const sockets = Array.from({ length: 24 }, () => open(port, input).resume());
  const countClosed = (): number => sockets.filter(({ closed }) => closed).length;
  await vi.waitFor(() => expect(countClosed()).toBeGreaterThanOrEqual(12), patiently);
}

describe('on the admin port,', () => {
  const head = (line: string, password: string, rest = ''): string =>
    `${line} HTTP/1.1\r\nHost: localhost\r\n` +
    `Authorization: Basic ${btoa(`ann:${password}`)}\r\n${rest}\r\n`;
  const floods = [
    ['silent connections', '', 4],
    ['wrong passwords', head('GET /status', 'wrong'), 4],
    ['connections that use up the file descriptors', '', 128],
  ] as const;

  async function start(users: Users, connectionsMax: number, limits = {}) {
    const node = await startNode({
      machine: defineMachine({ state: () => ({}), commands: {} }),
      id: 1,
      members: { 1: '127.0.0.1:7001' },
      listen: '127.0.0.1:0',
      log: memoryLog(),
      snapshots: { store: memorySnapshots(new MemorySnapshotDisk()) },
      logger: silentLogger,
    });
    onTestFinished(() => node.close());
    const security = {
      tls: undefined,
      users,
      allowPlaintext: false,
      createAcceptorWithOptionalCerts: () => undefined,
    };
    const timeouts = { requestTimeoutMs: never, guestResponseTimeoutMs: never };
    const allLimits = { ...adminLimits, connectionsMax, ...timeouts, ...limits };
    const server = new AdminServer(security, silentLogger, allLimits);
    onTestFinished(() => server.close());
    const settings = { adminHost: [] };
    const access = { users, tlsAcceptor: undefined };
    server.handler = createAdminHandler(node, access, settings, server, silentLogger);
    const port = Number((await server.listen({ host: '127.0.0.1', port: 0 })).split(':')[1]);
    if (connectionsMax === 128) exhaustDescriptors();
    return { node, port };
  }

  /** Resolves with the status of the next response, or with undefined if there is none. */
  function nextStatus(socket: Socket): Promise<number | undefined> {
    return new Promise((resolve) => {
      if (socket.closed) resolve(undefined);
      socket.once('close', () => resolve(undefined));
      socket.on('data', (bytes) => {
        const [, status] = /HTTP\/1.1 (\d+)/.exec(String(bytes)) ?? [];
        if (status !== undefined) resolve(Number(status));
      });
    });
  }

  test.each(floods)('%s spare a request in progress and an idle user', async (_, input, max) => {
    const { setSlow, users } = createSlowUsers();
    setSlow(false);
    const { node, port } = await start(users, max);
    const idle = open(port, head('HEAD /metrics', 'sesame'));
    expect(await nextStatus(idle)).toBe(200);
    const transfers: ((leader: number) => void)[] = [];
    vi.spyOn(node.replica, 'transferLeadership').mockImplementation(
      () => new Promise((resolve) => transfers.push(resolve)),
    );
    const json = 'Content-Type: application/json\r\n';
    const busyStatus = nextStatus(
      open(port, head('POST /api/transfer-leadership', 'sesame', json)),
    );
    await vi.waitFor(() => expect(transfers).toHaveLength(1), patiently);
    setSlow(true);
    await flood(port, input);
    transfers[0]?.(2);
    expect(await busyStatus).toBe(200);
    setSlow(false);
    idle.write(head('HEAD /metrics', 'sesame'));
    expect(await nextStatus(idle)).toBe(200);
  });

  test.each(floods)('%s spare a login that awaits its check', async (_, input, max) => {
    const { release, untilChecking, users } = createSlowUsers();
    const { port } = await start(users, max);
    const status = nextStatus(open(port, head('HEAD /metrics', 'sesame')));
    await untilChecking(1);
    await flood(port, input);
    release();
    expect(await status).toBe(200);
  });

  test('the input of a user does not wait for the input of other connections', async () => {
    const { port } = await start(createUsers(usersFile), 4, { requestsPerSecond: 0.01 });
    const user = open(port, head('HEAD /metrics', 'sesame'));
    expect(await nextStatus(user)).toBe(200);
    // These requests use up the rest of the initial burst of 50.
    const stranger = open(port, '');
    for (let i = 0; i < 49; i++) {
      stranger.write('HEAD /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await once(stranger, 'data');
    }
    user.write(head('HEAD /metrics', 'sesame'));
    expect(await nextStatus(user)).toBe(200);
  });

  test('a request without a login does not get the time of a slow action', async () => {
    const { port } = await start(createSlowUsers().users, 4, { guestResponseTimeoutMs: 100 });
    expect([408, 503]).toContain(await nextStatus(open(port, head('GET /status', 'wrong'))));
  });
});

describe('on the Redis port,', () => {
  async function start(users: Users, limits: object) {
    const allLimits = { guestMsMax: never, ...limits };
    const server = await ServerUnderTest.start(allLimits, undefined, { users });
    onTestFinished(() => server.close());
    return server;
  }

  test.each([
    ['silent connections', '', 4],
    ['wrong passwords', encodeRequest('AUTH', 'ann', 'wrong'), 4],
    ['connections that use up the file descriptors', '', 128],
  ])('%s spare a login that awaits its check', async (_, input, guestsMax) => {
    const { release, untilChecking, users } = createSlowUsers();
    const server = await start(users, { guestsMax });
    if (guestsMax === 128) exhaustDescriptors();
    const reply = (await server.client()).call('AUTH', 'ann', 'sesame');
    await untilChecking(1);
    await flood(server.port, input);
    release();
    expect(await reply).toBe('OK');
  });

  test('input behind wrong passwords does not take the memory of a user', async () => {
    const { setSlow, users } = createSlowUsers();
    const limits = { clientBytesMax: 512 * 1024, outputBytesMax: 1_024, commandBytesMax: 65_536 };
    const server = await start(users, limits);
    const user = await server.client();
    setSlow(false);
    const commands = [['AUTH', 'ann', 'sesame'], ['MULTI'], ['SET', 'k', 'v'.repeat(60_000)]];
    expect(await user.pipeline(...commands)).toEqual(['OK', 'OK', 'QUEUED']);
    setSlow(true);
    const input = Buffer.concat([encodeRequest('AUTH', 'ann', 'wrong'), Buffer.alloc(40_000, 'x')]);
    await flood(server.port, input);
    expect(await user.call('EXEC')).toEqual(['OK']);
  });
});
