/** Runs the built probe and benchmark programs on the device. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { packagePath } from '@rsl/fixtures/paths.ts';
import type { RdmaProbeResult } from '../../src/index.ts';
import type { Device } from './device.ts';
import { memlockLimitPrefix } from './faults.ts';

const MiB = 1024 * 1024;
const run = promisify(execFile);

/** The probe must describe the device, and diagnose a wrong address and a low memlock limit. */
export async function testProbe({ host, name }: Device): Promise<string> {
  const listen = `${host}:7001`;
  const result = await runProbe(listen);
  const device = { name, port: 1, linkLayer: 'ethernet', state: 'active' };
  assert.ok(result.ok);
  const [{ addresses, ...port } = { addresses: [] as string[] }, ...others] = result.devices;
  assert.deepEqual([port, others], [device, []]);
  assert.ok(addresses.includes(host), `${addresses.join()} includes ${host}`);
  const wrongAddress = await runProbe('10.8.0.1:7001');
  const lowMemlock = await runProbe(listen, memlockLimitPrefix(MiB));
  const codes = [wrongAddress, lowMemlock].map((outcome) => (outcome.ok ? 'ok' : outcome.code));
  assert.deepEqual(codes, ['wrong-address', 'locked-memory']);
  return `found ${name} with ${addresses.join(' and ')}; diagnosed ${codes.join(', ')}`;
}

/** `prefix` is a wrapper command, such as one that lowers resource limits. */
async function runProbe(listen: string, prefix: readonly string[] = []): Promise<RdmaProbeResult> {
  const program = packagePath('@rsl/transport-rdma', 'dist/production/probe-command.js');
  const [command, ...rest] = [...prefix, process.execPath, program, listen];
  const { code, stdout } = await run(command, rest).then(
    ({ stdout }) => ({ code: 0, stdout }),
    (error: { code: number; stdout: string }) => error,
  );
  const result = JSON.parse(stdout) as RdmaProbeResult;
  assert.equal(code, result.ok ? 0 : 1);
  return result;
}

/**
 * Checks that the program for real hardware works with the locked memory that the guide names. The
 * numbers of its benchmark are meaningless under emulation.
 */
export async function testBench({ host }: Device): Promise<string> {
  const program = join(dirname(process.argv[1] ?? ''), 'own-device.js');
  const shortRun = ['--in-flight', '8', '--warm-up', '0', '--seconds', '2', '--runs', '1'];
  const [command, ...args] = [...memlockLimitPrefix(64 * MiB), process.execPath, program, host];
  const { stdout } = await run(command, [...args, ...shortRun, '--json']);
  const lastLine = stdout.trim().split('\n').at(-1) ?? '';
  const { commandsPerSecond } = JSON.parse(lastLine) as { commandsPerSecond: number };
  assert.ok(commandsPerSecond > 0);
  return 'the conformance suite passed, and three replicas executed commands';
}
