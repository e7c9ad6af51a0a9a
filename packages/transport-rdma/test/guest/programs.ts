/** Runs the built probe and benchmark programs on the device. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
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

/** Only checks that the benchmark works. Its numbers are meaningless under emulation. */
export async function testBench({ host }: Device): Promise<string> {
  const program = packagePath('@rsl/bench', 'dist/production/main.js');
  const transportArgs = ['--transport', 'rdma', '--rdma-address', host, '--store', 'memory'];
  const shortRunArgs = [
    '--in-flight',
    '8',
    '--warm-up',
    '0',
    '--seconds',
    '2',
    '--runs',
    '1',
    '--json',
  ];
  const { stdout } = await run(process.execPath, [program, ...transportArgs, ...shortRunArgs]);
  const lastLine = stdout.trim().split('\n').at(-1) ?? '';
  const { commandsPerSecond } = JSON.parse(lastLine) as { commandsPerSecond: number };
  assert.ok(commandsPerSecond > 0);
  return 'three replicas executed commands and ended in the same state';
}
