/** Tests logins, roles and the ownership of sessions, with real replicas and clients. */
import { scryptSync } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { inspect } from 'node:util';
import type { Logger, StateMachine } from '@rsl/core';
import type { ClientIdentity } from '@rsl/core/protocol';
import { defineMachine, machineCodec } from '@rsl/machine';
import {
  type Client,
  type ClientOptions,
  type ClientServer,
  connectClient,
  hashPassword,
  machineCalls,
  serveClients,
} from '../../src/index.ts'; // A build would not load the mock below.
import { DigestMachine, MemoryClientNetwork } from '@rsl/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { encodeControl } from '@rsl/core/src/sessions/control.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { parseSessionId } from '@rsl/core/src/sessions/session-key.ts';
import { runScrypt, type ScryptJob } from '../../src/gateway/access/scrypt-thread.ts';
import {
  type ClientMessage,
  encodeClientMessage,
  type RequestBody,
  readClientMessage,
} from '../../src/protocol/client-messages.ts';
import { encodeQueries, readResponse } from '../../src/protocol/query-batch.ts';
import { decodeSessions } from '@rsl/core/src/sessions/session-table-codec.ts';
import { encodeSessions } from '@rsl/fixtures/core/encode-sessions.ts';
import { SessionTable } from '@rsl/core/src/sessions/session-table.ts';
import { bytesOf, Cluster, clock, until } from '@rsl/fixtures/core/cluster.ts';

// The simulated clock would run ahead of a real thread.
vi.mock('../../src/gateway/access/scrypt-thread.ts', () => ({
  runScrypt: vi.fn(async (job: ScryptJob) =>
    scryptSync(job.password, job.salt, job.keyBytes, { N: 2 }),
  ),
}));

const password = 'correct horse';
const hash = await hashPassword(password);
const usersFile = (annRole = 'read-write'): string =>
  `root admin ${hash}\nann ${annRole} ${hash}\nbob read-write ${hash}\nviewer read-only ${hash}`;
const authFailed = { code: 'RSL_AUTH_FAILED', outcome: 'not-executed' };
const denied = { code: 'RSL_PERMISSION_DENIED', outcome: 'not-executed' };
const codec = machineCodec();

const counter = defineMachine({
  state: () => ({ total: 0 }),
  schemas: { set: z.number() },
  commands: {
    add: (state, n: number) => (state.total += n),
    set: (state, n) => (state.total = n),
  },
  queries: { total: (state) => state.total, dump: (state) => state },
  roles: { set: 'admin', dump: 'admin' },
});

interface GroupOptions {
  readonly users?: string | undefined;
  /** What the listener reports about every connection. */
  readonly tls?: { readonly isEncrypted: true; identity?: ClientIdentity };
  readonly machine?: () => StateMachine;
  readonly replicas?: number;
}

async function startGroup(options: GroupOptions = { users: usersFile() }) {
  const { machine = () => counter.create(), replicas = 1, tls, users } = options;
  const network = new MemoryClientNetwork();
  const cluster = await new Cluster({ machine, replicas }).createGroup();
  await cluster.replica(1).barrier('linearizable');
  await wait(50);
  const lines: Record<string, unknown>[] = [];
  const log = (fields: object, message?: string): void => void lines.push({ ...fields, message });
  const logger: Logger = { debug() {}, info: log, warn: log, error: log };
  const servers: ClientServer[] = [];
  const clients: Client<never, unknown>[] = [];
  const state = { accepts: 0 };
  for (const id of cluster.ids) {
    const open: ReturnType<typeof network.listener>['open'] = async (context) => {
      const listener = await network.listener(`client:${id}`).open(context);
      const serve = listener.serve.bind(listener);
      listener.serve = (accept) =>
        serve((connection) => {
          state.accepts += 1;
          return accept(Object.assign(connection, tls, { remote: `host:${state.accepts}` }));
        });
      return listener;
    };
    const stateMachine = cluster.machines.get(id) as StateMachine;
    const settings = { listen: { open }, stateMachine, users, clock, logger };
    servers.push(await serveClients(cluster.replica(id), settings));
  }
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await cluster.close();
  });
  const connect = (username?: string, overrides: Partial<ClientOptions<never, unknown>> = {}) => {
    const client = connectClient({
      group: 'tested',
      addresses: ['client:1'],
      connector: network.connector(clock),
      clock,
      logger,
      codec,
      ...(username && { auth: { username, password } }),
      ...overrides,
    } as ClientOptions<never, unknown>);
    clients.push(client);
    return { client, ...machineCalls<typeof counter>(client as never) };
  };
  /** A client that sends whatever a test tells it to. */
  const dial = async (username?: string, address = 'client:1') => {
    const raw = { received: [] as ClientMessage[], isOpen: false, isClosed: false };
    const connection = network.connector(clock).connect(address, {
      open: () => void (raw.isOpen = true),
      frame: (bytes) => void raw.received.push(readClientMessage(bytes)),
      drain() {},
      closed: () => void (raw.isClosed = true),
    });
    const send = (message: ClientMessage) => connection.send(encodeClientMessage(message));
    const ask = async (message: ClientMessage) => {
      send(message);
      await until('an answer', () => raw.received.length > 0 || raw.isClosed);
      return raw.received.shift();
    };
    await until('a connection', () => raw.isOpen);
    if (username !== undefined) expect((await ask(hello(username)))?.kind).toBe('welcome');
    return Object.assign(raw, { ask, send });
  };
  const events = (): unknown[] => lines.map(({ event }) => event);
  return { cluster, connect, dial, events, lines, network, servers, state };
}

const hello = (username: string, group = 'tested'): ClientMessage => {
  return { kind: 'hello', version: 1, group, auth: { username, password } };
};

const request = (body: RequestBody, bytes: Uint8Array = new Uint8Array(0)): ClientMessage => {
  return { kind: 'request', number: 1, timeoutMs: 1_000, body, bytes };
};

function commands(id: string | undefined, firstSequence: number, command: Uint8Array) {
  const key = parseSessionId(id ?? '') ?? expect.unreachable();
  const header = { origin: 0, runId: 0, firstSequence };
  const session = { ...key, firstSequence, acknowledged: 0 };
  const subBatch = encodeSubBatch({ ...header, session }, [command]);
  return { kind: 'commands', timeoutMs: 1_000, subBatch } as const;
}

const add = (n: number): Uint8Array => codec.encodeCommand({ name: 'add', args: n });

function wait(ms: number): Promise<void> {
  const endMs = clock.nowMs() + ms;
  return until('time to pass', () => clock.nowMs() >= endMs);
}

describe('logging in', () => {
  test.each([
    ['a wrong password', { username: 'ann', password: 'hunter2' }],
    ['an unknown user', { username: 'hunter2', password }],
    ['no credentials', undefined],
  ])('fails calls at once with %s, and does not retry', async (_, auth) => {
    const { cluster, connect, events, lines, state } = await startGroup();
    const { executedThrough } = cluster.replica(1);
    const user = connect(undefined, { addresses: ['client:1', 'down'], ...(auth && { auth }) });
    const calls = [user.commands.add(1), user.queries.total(), user.client.status()];
    const errors = await Promise.all(calls.map((call) => call.catch((error: unknown) => error)));
    expect(errors).toMatchObject([authFailed, authFailed, authFailed]);
    await wait(3_000);
    expect(state.accepts).toBe(1);
    await expect(user.commands.add(1)).rejects.toMatchObject(authFailed);
    expect(state.accepts).toBe(2);
    expect(events()).toEqual(['auth-failed', 'login-refused']);
    expect(cluster.replica(1).executedThrough).toBe(executedThrough);
    const shown = inspect([errors, lines, user.client], { showHidden: true, depth: 9 });
    expect(shown).not.toMatch(/hunter2|horse|scrypt/);
  });

  const certificate = (role: ClientIdentity['role']) =>
    ({ isEncrypted: true, identity: { name: 'ann', role } }) as const;
  const users = usersFile();
  test.each([
    ['neither users nor TLS', {}, undefined, 'admin'],
    ['a password that nobody checks', {}, 'viewer', 'admin'],
    ['TLS without a certificate', { tls: { isEncrypted: true } }, 'root', 'RSL_AUTH_FAILED'],
    ['a certificate', { tls: certificate('read-write') }, 'root', 'read-write'],
    ['a certificate without a role', { tls: certificate(undefined) }, undefined, denied.code],
    ['users and a certificate', { users, tls: certificate('admin') }, undefined, 'admin'],
    ['users and only a password', { users, tls: { isEncrypted: true } }, 'ann', 'read-write'],
    ['both', { users, tls: certificate('admin') }, 'viewer', 'read-only'],
    ['both, but a wrong user', { users, tls: certificate('admin') }, 'eve', 'RSL_AUTH_FAILED'],
  ] as const)('grants the right role with %s', async (_, options, username, expected) => {
    const user = (await startGroup(options)).connect(username);
    const calls = [user.queries.total(), user.commands.add(1), user.commands.set(1)];
    const results = await Promise.allSettled(calls);
    const allowed = results.filter(({ status }) => status === 'fulfilled').length;
    const [{ reason }] = results as [PromiseRejectedResult];
    expect([reason?.code, 'read-only', 'read-write', 'admin'][allowed]).toBe(expected);
  });

  test('tells a client nothing before it has logged in, and closes it after 5 s', async () => {
    const { cluster, dial, events } = await startGroup();
    const [silent, ann] = [await dial(), await dial('ann')];
    const eager = await dial();
    expect(await eager.ask(request({ what: 'status' }))).toBeUndefined();
    const refusal = await (await dial()).ask(hello('ann', 'guess'));
    expect(refusal).toEqual({ kind: 'refused', reason: 'a replica of another group, not "guess"' });
    (cluster.replica(1) as EventEmitter).emit('configuration');
    await wait(5_100);
    expect([silent.isClosed, silent.received, ann.isClosed]).toEqual([true, [], false]);
    expect(events()).toEqual(['auth-timeout']);
  });

  test('fails over, again and again, without another run of scrypt', async () => {
    const { cluster, connect, lines, servers } = await startGroup({ users, replicas: 3 });
    const addresses = cluster.ids.map((id) => `client:${id}`);
    vi.mocked(runScrypt).mockClear();
    const ann = connect('ann', { addresses, connectTo: 'any' });
    await ann.commands.add(1);
    const { session } = ann.client;
    for (const total of [2, 3]) {
      await servers[addresses.indexOf(ann.client.connectedTo ?? '')]?.close();
      expect(await ann.commands.add(1)).toBe(total);
    }
    expect([ann.client.session, vi.mocked(runScrypt).mock.calls.length]).toEqual([session, 1]);
    expect(inspect([lines, ann.client], { showHidden: true, depth: 9 })).not.toContain('ticket');
  });

  test('closes a connection that sends a second hello', async () => {
    const ann = await (await startGroup()).dial('ann');
    expect(await ann.ask(hello('root'))).toBeUndefined();
  });

  test('applies reloaded users to open connections', async () => {
    const { connect, servers } = await startGroup();
    const [ann, bob, root] = [connect('ann'), connect('bob'), connect('root')];
    await Promise.all([ann, bob, root].map((user) => user.commands.add(1)));
    const [server] = servers as [ClientServer];
    expect(() => server.reloadUsers('broken file')).toThrow('users: line 1');
    expect(server.connections).toBe(3);
    server.reloadUsers(usersFile('read-only').replace(/bob.*/, ''));
    expect(server.connections).toBe(1);
    await until('disconnects', () => !ann.client.connectedTo && !bob.client.connectedTo);
    await expect(ann.commands.add(1)).rejects.toMatchObject(denied);
    await expect(bob.queries.total()).rejects.toMatchObject(authFailed);
    server.reloadUsers(usersFile());
    expect([await ann.commands.add(1), await bob.commands.add(1)]).toEqual([4, 5]);
  });

  test('never sends a password to an exposed address, even after a redirect', async () => {
    const { cluster, connect, events, network } = await startGroup({ users, replicas: 3 });
    const leader = `client:${(await cluster.leader()).id}`;
    const follower = `client:${(await cluster.follower()).id}`;
    const connector = {
      ...network.connector(clock),
      isConfidential: (to: string) => to !== leader,
    };
    expect(() => connect('ann', { connector, addresses: [follower, leader] })).toThrow(
      `auth: the password would travel unencrypted to ${leader}`,
    );
    const ann = connect('ann', { connector, addresses: [follower] });
    expect(await ann.commands.add(1)).toBe(1);
    expect([ann.client.connectedTo, events()]).toEqual([follower, ['plaintext-redirect']]);
    const bob = connect('bob', { connector, addresses: [follower], allowPlaintext: true });
    await until('the redirect', () => bob.client.connectedTo === leader);
  });

  test('does not send a password once its connector has stopped encrypting', async () => {
    const { connect, lines, network } = await startGroup();
    let isConfidential = true;
    const connector = { ...network.connector(clock), isConfidential: () => isConfidential };
    const ann = connect('ann', { connector });
    isConfidential = false;
    await expect(ann.queries.total()).rejects.toMatchObject({ option: 'auth' });
    expect(lines).toMatchObject([{ event: 'login-refused' }]);
  });

  test('rejects invalid credentials without quoting them', async () => {
    const { connect } = await startGroup();
    const invalid = ['ann:hunter2', null, { ann: 'hunter2' }, { username: 'hunter2!', password }];
    for (const auth of invalid)
      expect(() => connect(undefined, { auth } as never)).toThrow(/^auth(?!.*hunter2)/);
  });
});

describe('roles', () => {
  test('a read-only client can query but writes nothing to the log', async () => {
    const { cluster, connect, dial, events } = await startGroup();
    const ann = connect('ann');
    await ann.commands.add(1);
    const { session = '' } = ann.client;
    const { executedThrough } = cluster.replica(1);
    const viewer = connect('viewer');
    await expect(viewer.commands.add(1)).rejects.toMatchObject(denied);
    await expect(viewer.queries.dump()).rejects.toMatchObject(denied);
    expect([await viewer.queries.total(), (await viewer.client.status()).self]).toEqual([1, 1]);
    const raw = await dial('viewer');
    for (const message of [
      request({ what: 'use', session: '1.9', acknowledged: 0 }),
      request({ what: 'close', session }),
      commands(session, 2, add(1)),
    ])
      expect(await raw.ask(message)).toMatchObject({ error: denied });
    expect(cluster.replica(1).executedThrough).toBe(executedThrough);
    expect(events()).toContain('permission-denied');
  });

  test('a watch needs the role of its query, even while an admin has the same watch', async () => {
    const { connect, events } = await startGroup();
    const [root, viewer] = [connect('root'), connect('viewer')];
    const [dump, total] = [root.watch.dump(), viewer.watch.total()];
    expect([(await dump.next()).value, (await total.next()).value]).toEqual([{ total: 0 }, 0]);
    await expect(viewer.watch.dump().next()).rejects.toMatchObject(denied);
    expect(events()).toContain('permission-denied');
    await root.commands.add(1);
    expect([(await dump.next()).value, (await total.next()).value]).toEqual([{ total: 1 }, 1]);
  });

  test('a refused command does not affect the others of its session', async () => {
    const { connect, lines } = await startGroup();
    const ann = connect('ann');
    const calls = [ann.commands.add(1), ann.commands.set(50), ann.commands.add(2)];
    const results = await Promise.all(calls.map((call) => call.catch((error: unknown) => error)));
    expect(results).toMatchObject([1, denied, 3]);
    await expect(ann.commands.set('invalid' as never)).rejects.toMatchObject(denied);
    expect(await ann.commands.add(4)).toBe(7);
    const error = 'this command needs the role admin, but the client has the role read-write';
    expect(lines).toMatchObject([{ event: 'permission-denied', user: 'ann', error }]);
    expect(await connect('root').queries.dump()).toEqual({ total: 7 });
  });

  test('another encoding of an admin-only name, or a multicall, is refused too', async () => {
    const { connect, dial } = await startGroup();
    const ann = connect('ann');
    await ann.commands.add(1);
    const raw = await dial('ann');
    const encodingsOf = (name: string): Uint8Array[] => {
      const [first = 0, ...rest] = bytesOf(name);
      const overlong = [0xc0 | (first >> 6), 0x80 | (first & 0x3f)];
      return [
        Uint8Array.of(0x92, 0xda, 0, name.length, first, ...rest, 9),
        Uint8Array.of(0x92, 0xa1 + name.length, ...overlong, ...rest, 9),
        Uint8Array.of(0x95, 0xc3, 1, 2, 0xa0 + name.length, first, ...rest, 9),
      ];
    };
    for (const [i, command] of encodingsOf('set').entries())
      expect((await raw.ask(commands(ann.client.session, 2 + i, command)))?.kind).toBe('failed');
    await until('the failure of the whole multicall', () => raw.received.shift() !== undefined);
    const body = { what: 'queries', consistency: 'local' } as const;
    const answer = await raw.ask(request(body, encodeQueries(encodingsOf('dump'))));
    expect(answer?.kind === 'response' && readResponse(answer.bytes, 3).failures.size).toBe(3);
    expect(await ann.queries.total()).toBe(1);
  });

  test('in a burst, only the calls that need a higher role are refused', async () => {
    const { connect, events } = await startGroup();
    const { commands: calls } = connect('ann');
    await calls.add(0);
    const burst = Array.from({ length: 30 }, (_, i) =>
      i % 3 === 2 ? calls.set(-1) : calls.add(1),
    );
    const outcomes = await Promise.all(burst.map((call) => call.catch((error: unknown) => error)));
    const totalAt = (i: number): number => i + 1 - Math.floor(i / 3);
    expect(outcomes).toMatchObject(burst.map((_, i) => (i % 3 === 2 ? denied : totalAt(i))));
    expect(events()).toContain('permission-denied');
  });

  test('a multicall needs the highest role of its calls', () => {
    const multicall = Uint8Array.of(
      0x98,
      0xc3,
      2,
      2,
      0xa3,
      ...bytesOf('add'),
      1,
      2,
      0xa3,
      ...bytesOf('set'),
      9,
    );
    expect(counter.create().commandRole?.(multicall)).toBe('admin');
  });

  test('a byte-level state machine gives the role of each command', async () => {
    const commandRole = ([first]: Uint8Array) => {
      if (first === 0) throw new Error('unreadable');
      return ([undefined, 'admin', 'root', 'read-only'] as const)[(first ?? 1) - 1];
    };
    const machine = () => Object.assign(new DigestMachine(), { commandRole }) as StateMachine;
    const { connect } = await startGroup({ users: usersFile(), machine });
    const { client } = connect('ann', { codec: undefined } as never);
    const calls = [0, 1, 2, 3, 4].map((first) => client.propose(Uint8Array.of(first) as never));
    const codes = (await Promise.allSettled(calls)).map((result) =>
      result.status === 'rejected' ? result.reason.code : 'executed',
    );
    const unreadable = 'RSL_COMMAND_UNREADABLE';
    expect(codes).toEqual([unreadable, 'executed', denied.code, denied.code, 'executed']);
  });

  test('not even an admin can send a control command', async () => {
    const { cluster, dial } = await startGroup();
    const { executedThrough } = cluster.replica(1);
    const header = { origin: 0, runId: 0, firstSequence: 1, isControl: true };
    const subBatch = encodeSubBatch(header, [encodeControl({ kind: 'reset-time' })]);
    const root = await dial('root');
    expect(await root.ask({ kind: 'commands', timeoutMs: 1_000, subBatch })).toBeUndefined();
    expect(cluster.replica(1).executedThrough).toBe(executedThrough);
  });

  test.each([
    [{ sett: 'admin' }, 'roles.sett: no handler has this name'],
    [{ set: 'root' }, 'roles.set: expected read-only, read-write, admin or internal'],
    [{ set: 'read-only' }, 'roles.set: a command needs the role read-write or admin'],
  ])('defineMachine rejects the roles %j', (roles, message) => {
    const definition = { state: () => ({}), commands: { set() {} }, roles };
    expect(() => defineMachine(definition as never)).toThrow(message);
  });
});

describe('sessions', () => {
  const foreign = { error: { code: 'RSL_SESSION_EXPIRED' } };

  test.each(['bob', 'root'])("%s cannot use, close or read another's session", async (name) => {
    const { cluster, connect, dial, events } = await startGroup();
    const ann = connect('ann');
    await ann.commands.add(1);
    const local = await cluster.replica(1).openSession();
    const { executedThrough } = cluster.replica(1);
    const raw = await dial(name);
    for (const session of [ann.client.session ?? '', local.id]) {
      for (const message of [
        commands(session, 1, add(1)),
        commands(session, 2, add(100)),
        request({ what: 'use', session, acknowledged: 99 }),
        request({ what: 'close', session }),
      ])
        expect(await raw.ask(message)).toMatchObject(foreign);
    }
    expect(cluster.replica(1).executedThrough).toBe(executedThrough);
    expect([await ann.commands.add(1), events()]).toEqual([2, ['foreign-session']]);
  });

  test('a replica that is behind waits to learn the owner of a session', async () => {
    const { cluster, connect, dial } = await startGroup({ users: usersFile(), replicas: 3 });
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    cluster.shouldDeliver = (_, to) => to !== follower.id;
    const ann = connect('ann', { addresses: [`client:${leader.id}`] });
    await ann.commands.add(1);
    const { session = '' } = ann.client;
    const address = `client:${follower.id}`;
    const [bob, annAgain] = [await dial('bob', address), await dial('ann', address)];
    expect(await bob.ask(request({ what: 'close', session }))).toMatchObject({
      error: { code: 'RSL_NOT_LEADER' },
    });
    bob.send(commands(session, 2, add(100)));
    annAgain.send(commands(session, 2, add(2)));
    annAgain.send(commands(session, 3, add(4)));
    await wait(50);
    expect([...bob.received, ...annAgain.received]).toEqual([]);
    cluster.shouldDeliver = () => true;
    await until('answers', () => bob.received.length > 0 && annAgain.received.length > 0);
    expect(bob.received).toMatchObject([foreign]);
    await wait(50);
    expect(await ann.queries.total()).toBe(7);
  });

  test('a snapshot keeps the owners of sessions', () => {
    const table = new SessionTable();
    for (const [offset, owner] of [undefined, 'ann', undefined, 'bob'].entries())
      table.open({ slot: 1, offset }, 1_000, owner);
    const owners = [...decodeSessions(encodeSessions(table)).all()].map(({ owner }) => owner);
    expect(owners).toEqual([undefined, 'ann', undefined, 'bob']);
  });
});

test("a client survives a server's frame limit that is too small for its hello", async () => {
  const { connect, network } = await startGroup();
  const connector = network.connector(clock, { frameBytesMax: 1, sendQueueBytesMax: 1_000 });
  const status = connect('ann', { connector }).client.status({ timeoutMs: 100 });
  const failure = status.catch((error: Error) => error.message);
  await wait(200);
  expect(await failure).toContain('frameBytesMax is too small for the hello');
});
