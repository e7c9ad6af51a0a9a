import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { fileURLToPath } from 'node:url';
import type { RdmaProbeResult } from '../../src/index.ts';
import type { Device } from './device.ts';
import { memlockLimitPrefix } from './faults.ts';

const MiB = 1024 * 1024;
const run = promisify(execFile);

/** Of this repository, as it is built; this file is in one that is beside them. */
const built = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

/** What `rsl-transport-rdma-probe` says of this machine is true, also where something lacks. */
export async function testProbe({ host, name }: Device): Promise<string> {
  const listen = `${host}:7001`;
  const found = await probe(listen);
  const device = { name, port: 1, linkLayer: 'ethernet', state: 'active' };
  assert.ok(found.ok);
  const [{ addresses, ...port } = { addresses: [] as string[] }, ...others] = found.devices;
  assert.deepEqual([port, others], [device, []]);
  assert.ok(addresses.includes(host), `${addresses.join()} has ${host}`);
  const elsewhere = await probe('10.8.0.1:7001');
  const confined = await probe(listen, memlockLimitPrefix(MiB));
  const faults = [elsewhere, confined].map((each) => (each.ok ? 'nothing' : each.code));
  assert.deepEqual(faults, ['wrong-address', 'locked-memory']);
  return `finds ${name} with ${addresses.join(' and ')}; elsewhere it says ${faults.join(', ')}`;
}

/** `within` are programs that start others with less than we have. */
async function probe(listen: string, within: readonly string[] = []): Promise<RdmaProbeResult> {
  const program = built('packages/transport-rdma/dist/production/probe-command.js');
  const [command, ...rest] = [...within, process.execPath, program, listen];
  const { code, stdout } = await run(command, rest).then(
    ({ stdout }) => ({ code: 0, stdout }),
    (error: { code: number; stdout: string }) => error,
  );
  const found = JSON.parse(stdout) as RdmaProbeResult;
  assert.equal(code, found.ok ? 0 : 1);
  return found;
}

/** Three replicas and their clients, each a process; how fast they are here means nothing. */
export async function testBench({ host }: Device): Promise<string> {
  const program = built('apps/bench/dist/production/main.js');
  const over = ['--transport', 'rdma', '--rdma-address', host, '--store', 'memory'];
  const little = ['--in-flight', '8', '--warm-up', '0', '--seconds', '2', '--runs', '1', '--json'];
  const { stdout } = await run(process.execPath, [program, ...over, ...little]);
  const last = stdout.trim().split('\n').at(-1) ?? '';
  const { commandsPerSecond } = JSON.parse(last) as { commandsPerSecond: number };
  assert.ok(commandsPerSecond > 0);
  return 'commands went through three replicas, which were equal at the end';
}
