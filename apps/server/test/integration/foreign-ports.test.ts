/** Every port that RSL opens or dials meets another program, member, group and account. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import * as http from 'node:http';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { adminHandler } from '@rsl/admin';
import { createAuthority, issueCertificate, issueMemberCertificate } from '@rsl/certificates';
import { silentLogger as logger } from '@rsl/core';
import { connect, hashPassword, type NodeOptions, startHost, startNode } from '@rsl/node';
import { memoryLog, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { parseHostPort } from 'rsl/src/common/option-parsers.ts';
import { serveDashboard } from 'rsl/src/status/dashboard-command.ts';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { AdminServer } from '../../src/admin/admin-server.ts';
import { defaultClientLimits } from '../../src/client-limits.ts';
import { RespServer } from '../../src/connection/resp-server.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';
import { ServerSecurity } from '../../src/security/server-security.ts';
import { SnapshotTracker } from '../../src/snapshots/snapshot-tracker.ts';
import { ServerUnderTest } from '../server-under-test.ts';

const canSwitchAccounts = process.platform === 'linux' && process.geteuid?.() === 0;
const wait = { timeout: 20_000 };
const log = { segmentBytes: 4 * 1024 * 1024 };
const anyPort = '127.0.0.1:0';
const users = `app admin ${await hashPassword('sesame', { cost: 10 })}\n`;
const auth = { username: 'app', password: 'sesame' };
const authority = await createAuthority();
const tlsOf = (id: number) => issueMemberCertificate(authority, { group: 'default', id });

type Options = Partial<
  Pick<NodeOptions<KeyValueMachine>, 'id' | 'group' | 'isolation' | 'tls' | 'allowPlaintext'>
>;

const machine = () => new KeyValueMachine(1_000);

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T & string)[];

function closeLater<Part extends { close(): unknown }>(part: Part) {
  onTestFinished(async () => {
    await part.close();
  });
  return part;
}

function newDirectory() {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-ports-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true, force: true }));
  return directory;
}

async function listen(server: net.Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as net.AddressInfo).port}`;
}

async function freeAddress() {
  const server = net.createServer();
  const address = await listen(server);
  await once(server.close(), 'close');
  return address;
}

/** Files and a worker thread for every node would take most of the time. */
async function open({
  isolation = 'inline',
  ...options
}: Options & Pick<NodeOptions<KeyValueMachine>, 'id' | 'members'>) {
  const storage =
    isolation === 'thread'
      ? { dataDir: newDirectory(), log }
      : { log: memoryLog(), snapshots: { store: memorySnapshots(new MemorySnapshotDisk()) } };
  return closeLater(
    await startNode({ machine: machine(), ...storage, isolation, logger, ...options }),
  );
}

/** Starts a group of one member, and returns the node and its address. */
async function startGroup({ id = 1, ...options }: Options = {}) {
  const address = await freeAddress();
  const node = await open({ id, members: { [id]: address }, ...options });
  await node.createGroup();
  return { address, node };
}

/** Runs a relay to `target` as the account `nobody`, and returns the relay's address. */
async function relayAsOtherAccount(target: string) {
  const code = `
    process.setuid(65534);
    const server = net.createServer((caller) => {
      const callee = net.connect(${parseHostPort(target).port}, '127.0.0.1');
      stream.pipeline(caller, callee, caller, () => {});
    });
    server.listen(0, '127.0.0.1', () => console.log(server.address().port));
    process.stdin.resume().on('end', () => process.exit());`;
  const child = spawn(process.execPath, ['-e', code], { env: {} });
  onTestFinished(() => void child.kill());
  return `127.0.0.1:${Number(await once(child.stdout, 'data'))}`;
}

/** Resolves with 'admitted', or with the error of a client that asks for the status. */
async function askAsClient(address: string, options = {}) {
  const client = closeLater(connect({ addresses: [address], logger, ...options }));
  return client.status({ timeoutMs: wait.timeout }).then(
    () => 'admitted',
    (error) => `${error.code} ${error.message}`,
  );
}

/** Starts member 9, which looks for member 1 at `address`. Returns a probe of that link. */
async function dialAsMember(address: string, options = {}) {
  const node = await open({ id: 9, members: { 1: address, 9: await freeAddress() }, ...options });
  return () => {
    const peer = node.status().peers.find(({ id }) => id === 1);
    return peer?.connected ? 'admitted' : (peer?.lastError ?? '');
  };
}

/** Member 9 is not in the group, which therefore closes the link soon after the handshake. */
const passedHandshake = /^(admitted|does not admit this replica)$/;

async function askOverHttp(address: string, path = '/status', headers = {}) {
  const response = await fetch(`http://${address}${path}`, { headers });
  const body = await response.text();
  return response.ok ? 'admitted' : `${response.status} ${body}`;
}

async function openAdminPort(address: string, settings = {}) {
  const security = new ServerSecurity(
    { group: 'default', allowPlaintext: false, ...settings },
    logger,
  );
  const server = closeLater(new AdminServer(security, logger));
  server.handler = (_, response) => response.end();
  return server.listen(parseHostPort(address));
}

async function openDashboard(address: string) {
  const flags = {
    address: [parseHostPort((await startGroup()).address)],
    group: 'default',
    json: false,
  };
  return closeLater(await serveDashboard({ ...flags, listen: parseHostPort(address) }));
}

const openHost = async (address: string, options = {}) =>
  closeLater(
    await startHost({
      id: 1,
      members: { 1: address },
      dataDir: newDirectory(),
      log,
      logger,
      ...options,
    }),
  );

/** Each starts something foreign. `answers` is true as long as it works as before. */
const owners = {
  async program() {
    const address = await listen(http.createServer((_, response) => response.end()));
    return { address, answers: async () => (await askOverHttp(address)) === 'admitted' };
  },
  member: () => startOwner({ id: 2 }),
  group: () => startOwner({ group: 'other' }),
  async account() {
    const owner = await startOwner({ allowPlaintext: true });
    return { ...owner, address: await relayAsOtherAccount(owner.address) };
  },
};

async function startOwner(options: Options) {
  const { address, node } = await startGroup(options);
  const idsOf = () => node.status().members.map(({ id }) => id);
  const before = idsOf().join();
  const answers = async () =>
    (await askAsClient(address, { group: node.status().group })) === 'admitted' &&
    idsOf().join() === before;
  return { address, answers };
}

describe.each(keysOf(owners))('the port of another %s', (kind) => {
  beforeEach(({ skip }) => {
    if (kind === 'account' && !canSwitchAccounts) skip('needs root on Linux');
  });

  const ports: Record<string, (address: string) => Promise<unknown>> = {
    node: (address) => open({ id: 1, members: { 1: address } }),
    clients: async (client) =>
      open({ id: 1, members: { 1: { tcp: await freeAddress(), client } } }),
    host: openHost,
    admin: openAdminPort,
    dashboard: openDashboard,
    async redis(address) {
      const { machine: state, replica } = closeLater(await ServerUnderTest.start());
      const snapshots = new SnapshotTracker(logger);
      const options = {
        listen: parseHostPort(address),
        machine: state,
        replica,
        snapshots,
        logger,
      };
      const server = await RespServer.listen({ ...options, limits: defaultClientLimits });
      onTestFinished(() => server.close(0));
    },
  };

  test('cannot be opened, and another port can', async () => {
    const owner = await owners[kind]();
    for (const [name, openPort] of Object.entries(ports)) {
      await expect(openPort(owner.address), name).rejects.toMatchObject({
        code: 'RSL_LISTEN_FAILED',
        message: expect.stringMatching(/choose another|change --listen/),
      });
      if (kind === 'program') await openPort(await freeAddress());
    }
    expect(await owner.answers()).toBe(true);
  });

  test('is refused by a member that dials it', async () => {
    const causes = {
      program: /not an RSL server/,
      member: /answered as replica 2/,
      group: /does not serve this group|answered as group 'other'/,
      account: /another account \(user ID 65534\).*allowPlaintext/,
    };
    const owner = await owners[kind]();
    await expect.poll(await dialAsMember(owner.address), wait).toMatch(causes[kind]);
    expect(await owner.answers()).toBe(true);
  });

  // A client may use any member, and any account that admits it.
  if (kind === 'member' || kind === 'account') return;
  test('is refused by a client', async () => {
    const owner = await owners[kind]();
    expect(await askAsClient(owner.address)).toMatch(
      /^RSL_CLIENT_REFUSED.*`group` and `addresses`/s,
    );
    expect(await owner.answers()).toBe(true);
  });
});

describe('another account', () => {
  beforeEach(({ skip }) => {
    if (!canSwitchAccounts) skip('needs root on Linux');
  });

  const clientPorts = {
    node: async (options: Options) =>
      (await startGroup({ ...options, isolation: 'thread' })).address,
    async 'separate client port'(options: Options) {
      const [tcp, client] = [await freeAddress(), await freeAddress()];
      await (await open({ id: 1, members: { 1: { tcp, client } }, ...options })).createGroup();
      return client;
    },
    async host(options: Options) {
      const address = await freeAddress();
      const host = await openHost(address, options);
      await (await host.startNode({ group: 'default', machine: machine() })).createGroup();
      return address;
    },
  };

  test.each(keysOf(clientPorts))('is a client of a %s only as advised', async (name) => {
    const ask = async (options: object, login?: object) =>
      askAsClient(await relayAsOtherAccount(await clientPorts[name](options)), login);
    expect(await ask({})).toMatch(
      /^RSL_CLIENT_REFUSED.*own account.*users, tls or allowPlaintext/s,
    );
    expect(await ask({ allowPlaintext: true })).toBe('admitted');
    expect(await ask({ users }, { auth })).toBe('admitted');
  });

  test.each([
    ['by default', async () => ({}), /own account and root.*tls or allowPlaintext/],
    ['with users', async () => ({ users }), /own account/],
    [
      'while TLS is optional',
      async () => ({ tls: { ...(await tlsOf(1)), mode: 'dial-tls' as const } }),
      /own account/,
    ],
    ['with allowPlaintext', async () => ({ allowPlaintext: true }), passedHandshake],
  ])('dials as a member %s', async (_, options, outcome) => {
    const relay = await relayAsOtherAccount((await startGroup(await options())).address);
    await expect.poll(await dialAsMember(relay, { allowPlaintext: true }), wait).toMatch(outcome);
  });

  test('is admitted as a member with TLS', async () => {
    const relay = await relayAsOtherAccount((await startGroup({ tls: await tlsOf(1) })).address);
    await expect
      .poll(await dialAsMember(relay, { tls: await tlsOf(9) }), wait)
      .toMatch(passedHandshake);
  });

  test.each([
    [
      'adminHandler',
      async (options: Options) =>
        listen(http.createServer(adminHandler((await startGroup(options)).node))),
    ],
    ['rsl-server', (options: Options) => openAdminPort(anyPort, options)],
  ])('reads only the health checks of %s, unless allowed', async (_, openPort) => {
    const address = await openPort({});
    const relay = await relayAsOtherAccount(address);
    for (const path of ['/status', '/metrics'])
      expect(await askOverHttp(relay, path)).toMatch(/^403 .*account and root.*allow-?plaintext/is);
    expect(await askOverHttp(relay, '/livez')).toBe('admitted');
    expect(await askOverHttp(address)).toBe('admitted');
    const allowing = await openPort({ allowPlaintext: true });
    expect(await askOverHttp(await relayAsOtherAccount(allowing))).toBe('admitted');
  });

  test('needs the secret URL of `rsl dashboard`', async () => {
    const { host, pathname } = new URL((await openDashboard(anyPort)).url);
    const relay = await relayAsOtherAccount(host);
    expect(await askOverHttp(relay, '/api/dashboard')).toMatch(/^404 .*whole URL/s);
    expect(await askOverHttp(relay, `${pathname}api/dashboard`)).toBe('admitted');
  });

  test('may use the Redis port', async () => {
    const { port } = closeLater(await ServerUnderTest.start());
    const socket = net.connect(parseHostPort(await relayAsOtherAccount(`127.0.0.1:${port}`)));
    onTestFinished(() => void socket.destroy());
    socket.write('PING\r\n');
    expect(String(await once(socket, 'data'))).toBe('+PONG\r\n');
  });
});

test('a certificate that peers would refuse reaches none of the ports', async () => {
  const request = { commonName: 'db1', uris: ['rsl:member/default/1'], isServer: true };
  const serverOnly = await issueCertificate(authority, { ...request, isClient: false });
  const [tls, tcp, client] = [await tlsOf(1), await freeAddress(), await freeAddress()];
  const node = await open({ id: 1, members: { 1: { tcp, client } }, tls });
  await expect(node.reloadTls(serverOnly)).rejects.toThrow('INVALID_PURPOSE');
  const socket = connectTls({ ...parseHostPort(client), ca: tls.ca });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'secureConnect');
  expect(socket.getPeerCertificate().subject.CN).toBe('member 1');
});
