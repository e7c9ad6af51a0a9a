/** Runs `rsl-server doctor` in this process, and makes each of its checks fail. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { serveClients } from '@rsl/client';
import { silentLogger, startReplica } from '@rsl/core';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { startNode } from '@rsl/node';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { descriptorBudget, tcpListener } from '@rsl/transport-tcp';
import type { CheckResult } from 'rsl/src/doctor/doctor.ts';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type CliActions, createProgram } from '../../src/cli/program.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';

let directory = '';

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'rsl-doctor-'));
  vi.spyOn(fs, 'fdatasyncSync').mockReturnValue();
  vi.stubEnv('PATH', directory); // Hides this machine's timedatectl.
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  process.exitCode = undefined;
  fs.rmSync(directory, { recursive: true });
});

/** Returns the lines of one check. */
async function run(name: string, ...args: readonly string[]): Promise<string> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await createProgram({} as CliActions).parseAsync(['doctor', '--json', ...args], { from: 'user' });
  const { checks } = JSON.parse(String(write.mock.lastCall?.[0])) as { checks: CheckResult[] };
  write.mockRestore();
  expect(process.exitCode).toBe(checks.some(({ result }) => result === 'fail') ? 1 : 0);
  for (const { advice, result } of checks) expect(advice === undefined).toBe(result === 'ok');
  const lines = checks.filter(({ check }) => check === name);
  return lines.map(({ message, result }) => `${result} ${message}`).join('\n');
}

/** Answers every request with the status of member 2. Returns the address. */
async function serveStatus(changes: object = {}, offsetMs = 0): Promise<string> {
  const administer = async (): Promise<object> => {
    const identity = { group: 'default', self: 2, members: [], clockMs: Date.now() + offsetMs };
    return { ...identity, alarms: [], limit: 200, reserve: 100, ...changes };
  };
  const replica = await startReplica({
    group: 'default',
    self: 2,
    stateMachine: new KeyValueMachine(1_024),
    log: memoryLog(),
    transport: memoryTransport(new MemoryNetwork(), '2'),
    logger: silentLogger,
  });
  onTestFinished(() => replica.close());
  const listen = tcpListener('127.0.0.1:0');
  return (await serveClients(replica, { listen, administer, logger: silentLogger })).address;
}

test.for(['settings', 'fsync', 'free-space', 'certificates', 'clock', 'ports', 'reachability'])(
  'skips the %s check without flags',
  async (name) => {
    expect(await run(name)).toMatch(/^skipped /);
  },
);

test('checks the settings of `start`, and leaves no file behind', async () => {
  const args = ['--id', '1', '--client', '127.0.0.1:0', '--data', join(directory, 'new')];
  vi.stubEnv('RSL_START_LISTEN', '127.0.0.1:0');
  expect(await run('settings', ...args)).toBe('ok member 1 of group default');
  expect(await run('settings', ...args, '--listen', '0.0.0.0:0')).toMatch(/^fail .*TLS is off/);
  expect(await run('settings', ...args, '--users-file', '/none')).toMatch(/^fail --users-file/);
  expect(fs.readdirSync(directory)).toEqual([]);
});

test.for([
  [1, 'ok'],
  [20, 'warn'],
  [300, 'fail'],
] as const)('an fsync of %i ms is rated %s', async ([ms, result]) => {
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation(() => {
    nowMs += ms;
  });
  expect(await run('fsync', '--data', directory)).toContain(`${result} p50 ${ms}.00 ms`);
});

test('reports an fsync error, and removes its file', async () => {
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation(() => {
    throw new Error('EIO');
  });
  expect(await run('fsync', '--data', directory)).toBe('fail EIO');
  expect(fs.readdirSync(directory)).toEqual([]);
});

test.for([
  [900, 'ok'],
  [100, 'warn'],
  [10, 'fail'],
] as const)('%i MiB of free space are rated %s', async ([bavail, result]) => {
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ bavail, bsize: 2 ** 20, blocks: 999 } as fs.StatsFs);
  expect(await run('free-space', '--data', directory)).toContain(`${result} ${bavail} MiB free`);
});

test.for([
  [8_192, 'ok'],
  [1_024, 'warn'],
  [100, 'fail'],
] as const)('a limit of %i open files is rated %s', async ([limit, result]) => {
  vi.spyOn(descriptorBudget, 'limit', 'get').mockReturnValue(limit);
  expect(await run('descriptors')).toContain(`${result} this process may open ${limit} files`);
});

test.for([
  ['valid', {}, /^ok the certificate .*\nok the CA/],
  ['about to expire', { days: 5 }, /^warn the certificate .*4 days/],
  ['expired', { days: -0.01 }, /^fail .*(expired|valid only)/],
  ["another member's", { id: 2 }, /^fail peers will refuse/],
  ["another CA's", { isTrusted: false }, /^fail peers will refuse/],
] as const)('rates a certificate that is %s', async ([, changes, pattern]) => {
  const { days, id, isTrusted } = { days: 100, id: 1, isTrusted: true, ...changes };
  const request = { group: 'default', id, notAfter: new Date(Date.now() + days * 86_400_000) };
  const files = { ...(await issueMemberCertificate(await createAuthority(), request)) };
  if (!isTrusted) files.ca = (await createAuthority()).cert;
  for (const [name, pem] of Object.entries(files)) fs.writeFileSync(join(directory, name), pem);
  const args = Object.keys(files).map((name) => `--tls-${name}=${join(directory, name)}`);
  expect(await run('certificates', '--id', '1', ...args)).toMatch(pattern);
});

test.for([
  [0, /^ok member 2/],
  [-200, /^warn member 2 is 201 ± 1 ms behind/],
  [900, /^fail member 2 is 899 ± 1 ms ahead/],
] as const)('rates a clock that differs by %i ms', async ([offsetMs, pattern]) => {
  vi.spyOn(Date, 'now').mockReturnValue(Date.now());
  expect(await run('clock', '--member', await serveStatus({}, offsetMs))).toMatch(pattern);
});

test('warns if systemd reports that the clock is not synchronized', async () => {
  fs.writeFileSync(join(directory, 'timedatectl'), '#!/bin/sh\necho no\n', { mode: 0o755 });
  expect(await run('clock')).toMatch(/^warn .* NTP/);
});

test("a port may be in use only by this member's server", async () => {
  const client = ['--listen', await serveStatus()];
  expect(await run('ports', '--id', '2', ...client)).toMatch(/^ok .*running/);
  expect(await run('ports', '--id', '1', ...client)).toMatch(/^fail .*in use .*is member 2/);
  expect(await run('ports', '--listen', '127.0.0.1:0')).toMatch(/^ok .*free/);
  expect(await run('ports', '--listen', '192.0.2.1:7401')).toMatch(/^fail .*EADDRNOTAVAIL/);
});

test('a peer that has not started is a warning, and one without a route is a failure', async () => {
  const members = `2=${await serveStatus()},3=127.0.0.1:${await freePort()},4=224.0.0.1:1`;
  expect(await run('reachability', '--members', members)).toMatch(/^ok .*\nwarn .*\nfail member 4/);
});

test('reports the limit, the clock alarms and the connections of a running server', async () => {
  const members = [{ id: 3, addresses: { tcp: '127.0.0.1:1' }, connected: false, lastError: 'x' }];
  const alarms = [{ kind: 'clock-skew', message: 'skewed' }];
  const client = ['--listen', await serveStatus({ members, alarms })];
  expect(await run('descriptors', ...client)).toMatch(/^fail the running node may open 200/);
  expect(await run('clock', ...client)).toMatch(/^fail skewed/);
  expect(await run('reachability', ...client)).toBe('fail member 3 at 127.0.0.1:1: x');
});

const member = ['--id', '1', '--client', '127.0.0.1:0', '--listen', '127.0.0.1:0'];

test('fails a lease that `start` would refuse', async () => {
  const args = [...member, '--data', directory, '--lease', '900:0.001'];
  expect(await run('settings', ...args)).toMatch(/^fail .*lease/);
  expect(await run('settings', ...args, '--election-timeout-ms', '1000')).toMatch(/^ok /);
});

test('fails the data directory of another member or group', async () => {
  const members = { 1: `127.0.0.1:${await freePort()}` };
  const options = { id: 1, group: 'default', members, dataDir: directory, logger: silentLogger };
  await (await startNode({ ...options, machine: new KeyValueMachine(1_024) })).close();
  const args = [...member, '--data', directory];
  expect(await run('settings', ...args)).toMatch(/^ok /);
  expect(await run('settings', ...args, '--id', '2')).toMatch(/^fail .*replica 1, not 2/);
  expect(await run('settings', ...args, '--group', 'x')).toMatch(/^fail .*"default", not "x"/);
});

test.for(['fsync', 'free-space'])('%s fails if --data is a file or a broken link', async (name) => {
  const [file, link] = [join(directory, 'file'), join(directory, 'link')];
  fs.writeFileSync(file, '');
  fs.symlinkSync(join(directory, 'unmounted'), link);
  for (const data of [file, link]) expect(await run(name, '--data', data)).toMatch(/^fail /);
});

test('fails two flags with the same port, unless their hosts differ', async () => {
  const port = await freePort();
  const args = ['--client', `127.0.0.1:${port}`, '--admin'];
  for (const host of ['127.0.0.1', '0.0.0.0']) {
    expect(await run('ports', ...args, `${host}:${port}`)).toMatch(/^fail --client and --admin/);
  }
  expect(await run('ports', ...args, `[::1]:${port}`)).toMatch(/^ok --client/);
});

test('does not pass a clock that it has not compared with another member', async () => {
  const second = ['--member', await serveStatus()];
  expect(await run('clock', '--id', '2', ...second)).toMatch(/^skipped /);
  expect(await run('clock', '--member', await serveStatus({ clockMs: undefined }))).toMatch(
    /^skipped /,
  );
  expect(await run('clock', ...second, '--members', '3=127.0.0.1:1')).toMatch(/skipped member 3/);
});

test('does not pass a clock if the round trip is too slow to measure it', async () => {
  let nowMs = Date.now();
  const toJSON = () => {
    nowMs += 2_000;
    return nowMs;
  };
  vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const address = await serveStatus({ clockMs: { toJSON } });
  expect(await run('clock', '--member', address)).toMatch(/^skipped member 2 is 999 ± 1001 ms/);
});

test('skips reachability beside a server that knows no members yet', async () => {
  expect(await run('reachability', '--listen', await serveStatus())).toMatch(/^skipped /);
});
