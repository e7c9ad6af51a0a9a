/** Tests the handshake, reconnect backoff and leader following of ReplicaConnection. */
import { expect, test } from 'vitest';
import type { Clock } from '@rsl/core';
import { type ClientConnection, type ClientConnectionEvents, frameError } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import {
  encodeClientMessage,
  type ClientMessage,
  type GroupIdentity,
  type Hello,
  leaderCondition,
  readClientMessage,
} from '../../protocol/client-messages.ts';
import type { Credentials } from '../../protocol/credentials.ts';
import { defaultClientTimings } from '../client-options.ts';
import { ReplicaConnection } from './replica-connection.ts';

const { cooldownMsMax, cooldownMsMin } = defaultClientTimings;

interface DialedConnection {
  readonly address: string;
  readonly on: ClientConnectionEvents & { open(): void };
  readonly received: ClientMessage[];
  isClosed: boolean;
}

/** Creates a connection whose remote side is scripted by the test. */
function createFixture(addresses: readonly string[] = ['a', 'b', 'c'], auth?: Credentials) {
  /** The member ID in the certificate of the server at each address. */
  const certificates = new Map<string, number[]>();
  const dialed: DialedConnection[] = [];
  const events: string[] = [];
  let nowMs = 1_000;
  const clock = { nowMs: () => nowMs } as Clock;
  const connect = (address: string, on: DialedConnection['on']): ClientConnection => {
    const entry: DialedConnection = { address, on, received: [], isClosed: false };
    dialed.push(entry);
    return {
      remote: address,
      queuedBytes: 0,
      memberIdsIn: () => certificates.get(address) ?? [],
      send: (parts) => {
        entry.received.push(readClientMessage(Buffer.concat(parts)));
        return true;
      },
      pause: () => undefined,
      resume: () => undefined,
      close: () => void (entry.isClosed = true),
    };
  };
  const connection = new ReplicaConnection({
    group: 'tested',
    addresses,
    auth,
    allowPlaintext: true,
    connector: { connect },
    connectTo: 'leader',
    timings: defaultClientTimings,
    clock,
    runningMs: () => clock.nowMs(),
    random: new SeededRandom(1),
    on: {
      up: ({ replica }) => void events.push(`up ${replica}`),
      down: (reason) => void events.push(`down: ${reason}`),
      refused: () => void events.push('refused'),
      message: (message) => void events.push(message.kind),
      drain: () => void events.push('drain'),
    },
  });
  const wait = (ms: number): void => {
    nowMs += ms;
    connection.onTick();
  };
  const last = (): DialedConnection => dialed.at(-1) as DialedConnection;
  const receive = (message: ClientMessage): void =>
    last().on.frame(Buffer.concat(encodeClientMessage(message)));
  const welcome = (leader = '', identity: GroupIdentity & { ticket?: Uint8Array } = {}): void => {
    last().on.open();
    receive({
      kind: 'welcome',
      roundTripMs: 0,
      queryTimeoutMs: 0,
      multicallBytesMax: 0,
      replica: 7,
      leader,
      condition: leader === last().address ? leaderCondition : 'is up',
      commandBytesMax: 9,
      pendingBytesMax: 9,
      pendingCommandsMax: 9,
      ...identity,
    });
  };
  return { certificates, dialed, receive, last, connection, events, wait, welcome };
}

test('sends hello with the group name and is up after the welcome', () => {
  const { last, connection, events, wait, welcome } = createFixture();
  wait(0);
  expect(connection.isUp).toBe(false);
  expect(connection.send({ kind: 'hello', version: 1, group: 'x' })).toBe(false);
  welcome();
  expect(last().received).toEqual([{ kind: 'hello', version: 2, group: 'tested' }]);
  expect([connection.isUp, connection.address, events]).toEqual([true, last().address, ['up 7']]);
});

test('tries the addresses in turn with exponential backoff', () => {
  const { dialed, last, wait } = createFixture();
  wait(0);
  const first = last().address;
  const waits: number[] = [];
  for (let i = 0; i < 12; i += 1) {
    last().on.closed(new Error('refused'));
    const before = dialed.length;
    let waited = 0;
    for (; dialed.length === before; waited += 1) wait(1);
    waits.push(waited);
  }
  expect(new Set(dialed.slice(0, 3).map(({ address }) => address)).size).toBe(3);
  expect(dialed[3]?.address).toBe(first);
  expect(waits[0]).toBeLessThanOrEqual(50);
  expect(Math.max(...waits)).toBeGreaterThan(900);
  expect(Math.max(...waits)).toBeLessThanOrEqual(2_000);
});

test('dials on while handshakes hang, and abandons each when it times out', () => {
  const { dialed, events, wait } = createFixture();
  wait(0);
  for (let ms = 1; ms < defaultClientTimings.connectTimeoutMs; ms += 1) wait(1);
  expect(dialed.filter(({ isClosed }) => !isClosed)).toHaveLength(8);
  wait(1);
  expect([dialed[0]?.isClosed, dialed[1]?.isClosed, events]).toEqual([true, false, []]);
});

test('follows leader hints but does not return to an address during its cooldown', () => {
  const { dialed, last, connection, wait, welcome } = createFixture(['a']);
  wait(0);
  welcome('z');
  welcome('z');
  expect([connection.address, dialed[0]?.isClosed]).toEqual(['z', true]);
  wait(cooldownMsMin - 1);
  connection.onLeaderHint({ address: 'a', condition: 'is up' });
  expect(dialed).toHaveLength(2);
  // The hint is remembered, so the replica need not repeat it.
  wait(1);
  expect(last().address).toBe('a');
});

/** Returns the times of attempts to reach an unresponsive leader that a replica keeps naming. */
function attemptsAt(leader: string, durationMs: number): number[] {
  const { dialed, last, wait, welcome } = createFixture(['a']);
  const attempts: number[] = [];
  for (let atMs = 0; atMs < durationMs; atMs += 10) {
    const before = dialed.length;
    wait(10);
    if (dialed.length === before) continue;
    if (last().address === leader) attempts.push(atMs);
    else welcome(leader);
    if (last().address === leader && attempts.at(-1) !== atMs) attempts.push(atMs);
  }
  return attempts;
}

test('backs off from a leader that only this client cannot reach', () => {
  const attempts = attemptsAt('z', 600_000);
  const waits = attempts.slice(1).map((atMs, i) => atMs - (attempts[i] as number));
  const { connectTimeoutMs } = defaultClientTimings;
  for (const [i, waited] of waits.entries()) {
    const expectedMs = Math.min(cooldownMsMax, cooldownMsMin * 2 ** i) + connectTimeoutMs;
    expect(waited).toBeGreaterThanOrEqual(expectedMs);
    expect(waited).toBeLessThan(expectedMs + 100);
  }
  expect(waits.length).toBeGreaterThan(10);
  expect(waits.at(-1)).toBeGreaterThanOrEqual(cooldownMsMax);
});

test('backs off when two replicas name each other as leader', () => {
  const { connection, dialed, wait, welcome } = createFixture(['a']);
  wait(0);
  welcome('z');
  for (let atMs = 0; atMs < 600_000; atMs += 100) {
    welcome('a');
    const before = dialed.length;
    for (; dialed.length === before; atMs += 100) wait(100);
  }
  expect(connection.address).toBe('a');
  expect(dialed.length).toBeLessThan(8 + 600_000 / cooldownMsMax);
});

test('resets the cooldown after a long-lived connection', () => {
  const { last, wait, welcome } = createFixture(['a']);
  wait(0);
  welcome('z');
  for (const connectedMs of [4 * cooldownMsMin + 1, 10 * cooldownMsMin]) {
    welcome('z');
    wait(connectedMs);
    last().on.closed(undefined);
    wait(100);
    expect(last().address).toBe('a');
    welcome('z');
    wait(cooldownMsMin - 200);
    expect(last().address).toBe('a');
    wait(200);
    expect(last().address).toBe('z');
  }
});

test('reports the latest answer of an address', () => {
  const { last, connection, wait, welcome } = createFixture(['a']);
  const report = (): string => {
    const { code, message } = connection.timeoutError(false);
    return `${code}${message.split('\n')[1]}`;
  };
  expect(report()).toBe('RSL_UNREACHABLE  a: not tried yet');
  wait(0);
  expect(report()).toBe('RSL_UNREACHABLE  a: no answer yet');
  last().on.closed(new Error('a: host unreachable'));
  wait(100);
  expect(report()).toBe('RSL_UNREACHABLE  a: host unreachable');
  welcome();
  expect(report()).toBe('RSL_NOT_LEADER  a: reached replica 7, which is up');
  expect(connection.timeoutError(false).message).toMatch(/has no leader, or .* too busy/);
  last().on.closed(undefined);
  wait(100);
  wait(defaultClientTimings.connectTimeoutMs);
  expect(report()).toMatch(/^RSL_UNREACHABLE  a: handshake timed out/);
});

test('reports a refusal after 20 paced dials, and allows 20 more on each request', () => {
  const { dialed, last, connection, events, receive, wait } = createFixture(['a', 'b']);
  for (const expected of [[], ['refused'], ['refused', 'refused']]) {
    connection.redialIfRefused();
    for (let i = 0; i < 19; i += 1) {
      wait(50);
      const before = dialed.length;
      receive({ kind: 'refused', reason: 'another group' });
      expect(dialed.length - before).toBe(i % 5 === 4 ? 0 : 1);
    }
    expect(events).toEqual(expected);
    wait(50);
    last().on.closed(frameError('another protocol'));
    expect(events).toEqual([...expected, 'refused']);
  }
});

test('ignores events from a previous connection', () => {
  const { dialed, connection, events, wait, welcome } = createFixture();
  wait(0);
  const [old] = dialed as [DialedConnection];
  welcome();
  old.on.closed(undefined);
  wait(100);
  welcome();
  const before = [...events];
  old.on.closed(new Error('again'));
  old.on.drain();
  old.on.frame(
    Buffer.concat(encodeClientMessage({ kind: 'leader', address: 'x', condition: 'is up' })),
  );
  expect([events, connection.isUp]).toEqual([before, true]);
});

test('disconnects on a refusal and rejects any other message before the welcome', () => {
  const { dialed, receive, last, wait } = createFixture();
  wait(0);
  last().on.open();
  receive({ kind: 'refused', reason: 'another group' });
  expect(dialed[0]?.isClosed).toBe(true);
  wait(100);
  last().on.open();
  expect(() => receive({ kind: 'leader', address: 'x', condition: 'is up' })).toThrow(
    'before a welcome',
  );
});

test('stops dialing after close', () => {
  const { dialed, connection, events, wait, welcome } = createFixture();
  wait(0);
  welcome();
  connection.close();
  wait(10_000);
  expect([dialed.length, dialed[0]?.isClosed, connection.isUp]).toEqual([1, true, false]);
  expect(events).toEqual(['up 7']);
});

test('stays with the first group that it reaches, but follows a restore one way', () => {
  const { connection, wait, welcome } = createFixture(['a']);
  const isAccepted = (identity: GroupIdentity): boolean => {
    connection.disconnect('the test reconnects');
    wait(10_000);
    welcome('', identity);
    return connection.isUp;
  };
  expect(isAccepted({})).toBe(true);
  expect(isAccepted({ groupId: 'old' })).toBe(true);
  expect(isAccepted({ groupId: 'other' })).toBe(false);
  expect(connection.refusalError(false).message).toMatch(/group other, but .* used group old/);
  expect(isAccepted({ groupId: 'new', restoredFrom: 'old' })).toBe(true);
  expect(isAccepted({ groupId: 'old' })).toBe(false);
  expect(isAccepted({ groupId: 'new', restoredFrom: 'old' })).toBe(true);
});

test('leaves a replica without data once that replica joins another group', () => {
  const { connection, receive, wait, welcome } = createFixture(['a']);
  wait(0);
  welcome('', { groupId: 'old' });
  connection.disconnect('the replica has lost its disk');
  wait(10_000);
  welcome();
  receive({ kind: 'leader', address: '', condition: 'is up', groupId: 'other' });
  expect(connection.isUp).toBe(false);
});

/** Connects to member 1, which reports each list in turn and then goes down. */
function learnMembers(...lists: readonly (readonly [configuration: number, ids: number[]])[]) {
  const fixture = createFixture(['1', '3']);
  const { certificates, last, receive, wait, welcome } = fixture;
  certificates.set('1', [1]).set('3', [3]);
  for (wait(0); last().address !== '1'; wait(10_000)) last().on.closed(new Error('down'));
  welcome();
  for (const [configuration, ids] of lists)
    receive({ kind: 'leader', address: '', condition: 'is up', members: { configuration, ids } });
  last().on.closed(new Error('down'));
  /** Fails to reach member 1, and returns whether the server at the address `3` gets a hello. */
  return function sendsHello(): boolean {
    for (wait(10_000); last().address !== '3'; wait(10_000)) last().on.closed(new Error('down'));
    const attempt = last();
    attempt.on.open();
    attempt.on.closed(new Error('down'));
    return attempt.received.length > 0;
  };
}

test('never sends a hello to a member that it knows to be removed', () => {
  // The last list is outdated, as from a member that lags.
  const sendsHello = learnMembers([1, [1, 3]], [2, [1]], [1, [1, 3]]);
  expect([sendsHello(), sendsHello(), sendsHello()]).toEqual([false, false, false]);
});

test('accepts a member that was added again', () => {
  expect(learnMembers([1, [1, 3]], [2, [1]], [3, [1, 3]])()).toBe(true);
});

test('accepts an unknown member only after every address has failed', () => {
  const sendsHello = learnMembers([2, [1]]);
  expect([sendsHello(), sendsHello()]).toEqual([false, true]);
});

test.each([
  [32, 32],
  [5_000, undefined],
])('after a ticket of %i bytes, the next hello has one of %s', (length, expected) => {
  const { last, wait, welcome } = createFixture(['a'], {
    username: 'ann',
    password: 'secret',
  });
  wait(0);
  welcome('', { ticket: new Uint8Array(length) });
  last().on.closed(new Error('reset'));
  wait(cooldownMsMax);
  last().on.open();
  const [hello] = last().received as Hello[];
  expect([hello?.auth?.username, hello?.auth?.ticket?.length]).toEqual(['ann', expected]);
});
