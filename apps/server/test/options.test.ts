/** Command line parsing: defaults, validation and error messages. */
import {
  defaultSlowThresholds,
  defaultTimings,
  startReplica,
  StateMachineFailedError,
} from '@rsl/core';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { formatFailure } from 'rsl/internal';
import { exitCodeOf } from 'rsl/src/common/failure.ts';
import { expect, test, vi } from 'vitest';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { numberOptions } from '../src/cli/number-options.ts';
import { createProgram, type CliActions } from '../src/cli/program.ts';
import type { JoinSettings, StartSettings } from '../src/cli/start-settings.ts';
import { scaleSlowThresholds, scaleTimings } from '../src/cli/timings.ts';

const members = '1=127.0.0.1:7401,2=[::1]:7402,3=localhost:7403';
const startArgs = ['start', '--id', '1', '--members', members];
const requiredArgs = ['--client', '127.0.0.1:6401', '--data', 'data/1'];
/** For addresses beyond loopback, because the checkout may be on tmpfs. */
const exposedArgs = [...requiredArgs, '--allow-memory-storage'];
const tlsArgs = ['--tls-cert', '1.crt', '--tls-key', '1.key', '--tls-ca', 'ca.crt'];

/** Returns the parsed settings or, on failure, the exit code followed by the error line. */
async function parse(...args: readonly string[]): Promise<StartSettings | string> {
  let settings: (StartSettings & Partial<JoinSettings>) | undefined;
  try {
    await createProgram({
      start: async (options) => {
        settings = options;
      },
      join: async ({ member, ...options }) => {
        settings = { ...options, members: [], member };
      },
    }).parseAsync([...args], { from: 'user' });
  } catch (error) {
    return `${exitCodeOf(error)} ${formatFailure(error)}`;
  }
  return settings ?? 'nothing';
}

test('omitted options take their defaults', async () => {
  expect(await parse(...startArgs, ...requiredArgs)).toEqual({
    id: 1,
    members: [
      { id: 1, addresses: { tcp: '127.0.0.1:7401', client: '127.0.0.1:7401' } },
      { id: 2, addresses: { tcp: '[::1]:7402', client: '[::1]:7402' } },
      { id: 3, addresses: { tcp: 'localhost:7403', client: 'localhost:7403' } },
    ],
    client: { host: '127.0.0.1', port: 6401 },
    listen: { host: '127.0.0.1', port: 7401 },
    transport: 'tcp',
    data: 'data/1',
    moved: false,
    group: 'default',
    renewLostStores: false,
    skipSlots: [],
    skipWithout: [],
    isolation: 'inline',
    allowMemoryStorage: false,
    allowPlaintext: false,
    logLevel: 'info',
    logFormat: 'json',
    timeoutMs: 10_000,
    electionTimeoutMs: 300,
    diskStallMs: 30_000,
    maxConnections: 4_096,
    maxCommandBytes: 1_000_000,
    maxOutputBytes: 67_108_864,
    tcpKeepalive: 60,
    logBytes: 268_435_456,
    window: 64,
    adminHost: [],
    snapshotFollowersOnly: false,
    snapshotEverySlots: 1_000_000,
    snapshotEveryBytes: 536_870_912,
    snapshotEveryExecutionMs: 5_000,
    snapshotKeep: 2,
    snapshotAlarmBytes: 0,
    snapshotBytesPerSecond: 0,
    retainSlots: 10_000,
    retainBytes: 67_108_864,
  });
});

test.each([
  [['--timeout-ms', '0'], "'--timeout-ms <ms>' argument '0' is invalid. Expected an integer"],
  [['--timeout-ms', '1e3'], "argument '1e3' is invalid."],
  [['--window', '129'], 'an integer from 1 to 128 (default: 64).'],
  [['--max-connections', '-1'], "argument '-1' is invalid."],
  [['--max-command-bytes', '2000000'], 'an integer from 1024 to 1000000'],
  [['--snapshot-keep', '0'], 'an integer from 1 to 64 (default: 2).'],
  [['--snapshot-every-slots', '-1'], "argument '-1' is invalid."],
  [['--id', '4'], '--id 4 is not among --members (1, 2, 3): list this replica with an address'],
  [['--id', '65536'], 'an integer from 1 to 65535.'],
  [['--members', '1=127.0.0.1'], "'1=127.0.0.1' is not ID=HOST:PORT"],
  [['--members', '1=127.0.0.1:1,1=127.0.0.1:2'], 'Two members have the same ID.'],
  [['--members', '1=127.0.0.1:1,2=127.0.0.1:1'], 'Two members have the same address.'],
  [['--client', '6401'], 'Expected HOST:PORT'],
  [['--group', 'x'.repeat(129)], 'Expected 1 to 128 bytes, got 129.'],
  [['--log-level', 'loud'], 'Allowed choices are trace, debug,'],
  [['--client', '0.0.0.0:6401'], '--client: 0.0.0.0:6401 can be reached from other machines'],
  [['--listen', '10.0.0.1:1'], '--listen: 10.0.0.1:1 can be reached from other machines'],
  [['--skip-slot', '0'], 'Expected an integer from 1 to 9007199254740991'],
  [['--skip-slot', '9007199254740992'], 'Expected an integer from 1 to 9007199254740991'],
  [['--members', '1=127.0.0.1:1/127.0.0.1:0'], 'is not ID=HOST:PORT or ID=HOST:PORT/HOST:PORT'],
  [['--members', '1=127.0.0.1:1,2=127.0.0.1:2/127.0.0.1:1'], 'Two members have the same address.'],
  [['--election-timeout-ms', '99'], 'an integer from 100 to 60000 (default: 300).'],
  [['--lease', '250'], 'Expected MS:DRIFT, such as 250:0.001'],
  [['--lease', '250:1'], 'Expected MS:DRIFT'],
  [['--lease', '-1:0.1'], 'Expected MS:DRIFT'],
  [['--log', 'file'], 'Expected nvm:PATH; omit the option to store the log in --data.'],
  [['--log-bytes', '1'], 'an integer from 33554432 to 1099511627776'],
  [['--tls-ca', 'ca.crt'], '--tls-cert: required by the other --tls options'],
  [['--tls-client-certs', 'required'], '--tls-cert: required by the other --tls options'],
  [[...tlsArgs, '--tls-client-certs', 'optional'], '"optional" requires --users-file'],
  [['--users-file', 'users', '--client', '0.0.0.0:1'], 'other machines, but TLS is off'],
  [
    [...tlsArgs, '--tls-mode', 'dial-tls', '--client', '0.0.0.0:1'],
    '--tls-mode dial-tls still accepts plaintext',
  ],
  [['--nosuch'], "unknown option '--nosuch'"],
])('rejects %j with exit code 2 and a one-line explanation', async (args, message) => {
  const result = await parse(...startArgs, ...requiredArgs, ...args);
  expect(result).toMatch(/^2 rsl-server: RSL_INVALID_OPTION: [^\n]*$/);
  expect(result).toContain(message);
});

test('a member can have an address for session clients', async () => {
  const memberList = '1=127.0.0.1:7401/127.0.0.1:7501,2=[::1]:7402/[::1]:7502,3=localhost:7403';
  const options = ['--members', memberList];
  expect(await parse(...startArgs, ...requiredArgs, ...options)).toMatchObject({
    members: [
      { addresses: { tcp: '127.0.0.1:7401', client: '127.0.0.1:7501' } },
      { addresses: { tcp: '[::1]:7402', client: '[::1]:7502' } },
      { addresses: { tcp: 'localhost:7403' } },
    ],
  });
});

test('the help of start lists the basic flags first, and puts every flag in a group', () => {
  const start = createProgram({} as CliActions).commands.find(
    (command) => command.name() === 'start',
  );
  const basic = start?.options.slice(0, 6).map(({ long }) => long);
  expect(basic).toEqual(['--members', '--listen', '--id', '--client', '--data', '--group']);
  expect(start?.helpInformation()).toMatch(/\n\nBasic options:\n {2}--members/);
  expect(start?.options.filter((option) => option.helpGroupHeading === undefined)).toEqual([]);
});

test('network timings scale with the election timeout', () => {
  expect(scaleTimings(defaultTimings.electionTimeoutMsMin)).toEqual({
    electionTimeoutMsMin: defaultTimings.electionTimeoutMsMin,
    heartbeatMs: defaultTimings.heartbeatMs,
  });
  expect(scaleSlowThresholds(300)).toEqual({
    executeMs: defaultSlowThresholds.executeMs,
    turnMs: defaultSlowThresholds.turnMs,
  });
  expect(scaleTimings(3_000)).toEqual({
    electionTimeoutMsMin: 3_000,
    heartbeatMs: 500,
  });
  expect(scaleTimings(100)).toMatchObject({ heartbeatMs: 16 });
});

test.each([100, 150, 60_000])('a replica starts with an election timeout of %i ms', async (ms) => {
  const replica = await startReplica({
    group: 'timed',
    self: 1,
    stateMachine: new KeyValueMachine(1_000),
    log: memoryLog(),
    transport: memoryTransport(new MemoryNetwork(), 'a'),
    timings: scaleTimings(ms),
    slow: scaleSlowThresholds(ms),
  });
  await replica.close();
});

const { window } = numberOptions;

test.each([{ slotsInFlightMax: window.min }, { slotsInFlightMax: window.max }])(
  'a replica starts with an option at the end of its range: %o',
  async (limits) => {
    const replica = await startReplica({
      group: 'bounded',
      self: 1,
      stateMachine: new KeyValueMachine(1_000),
      log: memoryLog(),
      transport: memoryTransport(new MemoryNetwork(), 'a'),
      limits,
    });
    await replica.close();
  },
);

test('--lease takes a duration and a clock drift bound', async () => {
  expect(await parse(...startArgs, ...requiredArgs, '--lease', '250:0.001')).toMatchObject({
    lease: { durationMs: 250, drift: 0.001 },
  });
});

test('with --listen, --members may omit this replica or be left out', async () => {
  const replica4Args = ['start', '--id', '4', ...requiredArgs, '--listen', '127.0.0.1:7404'];
  const listen = { host: '127.0.0.1', port: 7404 };
  expect(await parse(...replica4Args, '--members', members)).toMatchObject({ id: 4, listen });
  expect(await parse(...replica4Args)).toMatchObject({ id: 4, listen, members: [] });
  const joinArgs = ['join', ...replica4Args.slice(1), '--member', '127.0.0.1:6401'];
  expect(await parse(...joinArgs)).toMatchObject({ id: 4, listen, member: { port: 6401 } });
});

test('--allow-plaintext permits non-loopback addresses', async () => {
  const plaintextArgs = [
    '--client',
    '0.0.0.0:6401',
    '--listen',
    '0.0.0.0:7401',
    '--allow-plaintext',
  ];
  expect(await parse(...startArgs, ...exposedArgs, ...plaintextArgs)).toMatchObject({
    client: { host: '0.0.0.0', port: 6401 },
    listen: { host: '0.0.0.0', port: 7401 },
  });
});

test('TLS permits non-loopback addresses', async () => {
  const addresses = ['--client', '0.0.0.0:6401', '--listen', '0.0.0.0:7401'];
  expect(await parse(...startArgs, ...exposedArgs, ...addresses, ...tlsArgs)).toMatchObject({
    allowPlaintext: false,
    tlsCert: '1.crt',
  });
});

test('a subcommand does not send a password to another machine in plaintext', async () => {
  vi.stubEnv('RSL_PASSWORD', 'secret');
  expect(await parse('members', 'list', '--address', '10.0.0.1:6401')).toContain(
    'the password would reach 10.0.0.1:6401 unencrypted',
  );
});

test('a state machine failure is reported with its slot and the option to skip it', () => {
  const line = formatFailure(new StateMachineFailedError(17, new Error('bad command')));
  expect(line).toMatch(
    /^rsl-server: RSL_STATE_MACHINE_FAILED: the state machine failed at slot 17: bad command/,
  );
  expect(line.match(/--skip-slot 17/g)).toHaveLength(1);
});

test('--skip-slot can be repeated', async () => {
  const skipArgs = ['--skip-slot', '17', '--skip-slot', '4711'];
  expect(await parse(...startArgs, ...requiredArgs, ...skipArgs)).toMatchObject({
    skipSlots: [17, 4_711],
  });
});

test('--isolation accepts only inline and thread', async () => {
  const threadArgs = ['--isolation', 'thread'];
  expect(await parse(...startArgs, ...requiredArgs, ...threadArgs)).toMatchObject({
    isolation: 'thread',
  });
  expect(await parse(...startArgs, ...requiredArgs, '--isolation', 'process')).toContain(
    'Allowed choices are inline, thread.',
  );
});

test('reports a missing option or command', async () => {
  expect(await parse(...startArgs)).toContain(
    "2 rsl-server: RSL_INVALID_OPTION: required option '--client <host:port>' not specified",
  );
  expect(await parse()).toContain('missing command; see --help');
});

test('--group-version-max accepts only versions that this server supports', async () => {
  const parseMax = (max: string) =>
    parse(...startArgs, ...requiredArgs, '--group-version-max', max);
  expect(await parseMax('1')).toMatchObject({ groupVersionMax: 1 });
  expect(await parseMax('2')).toContain('from 1 to 1 (the version of this server)');
});

test('the port for operators is checked, and with RDMA is local unless it has logins', async () => {
  const start = (list: string, ...args: string[]) =>
    parse('start', '--id', '1', '--members', list, ...exposedArgs, ...args);
  const rdma = ['1=rdma:10.9.0.1:7401', '--transport', 'rdma'] as const;
  const local = { listenRsl: { host: '127.0.0.1', port: 7401 } };
  expect(await start(...rdma)).toMatchObject(local);
  expect(await start(...rdma, '--allow-plaintext')).toMatchObject(local);
  expect(await start(...rdma, ...tlsArgs)).toMatchObject({ listenRsl: { host: '10.9.0.1' } });
  const separate = '1=127.0.0.1:7400/lb.example:7501';
  expect(await start(separate)).toContain('lb.example:7501 can be reached from other machines');
  expect(await start(separate, '--listen-rsl', '127.0.0.1:7401')).toMatchObject(local);
});
