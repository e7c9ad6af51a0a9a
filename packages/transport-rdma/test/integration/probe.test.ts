/** `probeRdma` and its command line program, with the fake verbs. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { probeRdma, rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';

afterEach(() => vi.unstubAllEnvs());

let libraryFolder: string;
beforeEach(() => void (libraryFolder = buildFakeVerbs()));

const command = fileURLToPath(new URL('../../src/probe-command.ts', import.meta.url));

test('lists the devices if all prerequisites are met', () => {
  expect(probeRdma(withInternalOptions({ libraryFolder, listen: '127.0.0.1:7001' }))).toEqual({
    ok: true,
    devices: [
      { name: 'fake0', port: 1, linkLayer: 'ethernet', state: 'active', addresses: ['127.0.0.1'] },
    ],
  });
});

test('reports each missing prerequisite with its fix, as opening a transport does', async () => {
  for (const [missingPart, code, remedy] of [
    ['uverbs', 'no-kernel-module', /modprobe -a ib_uverbs rdma_ucm/],
    ['rdma_ucm', 'no-kernel-module', /modprobe -a ib_uverbs rdma_ucm/],
    ['device', 'no-device', /rdma link add/],
    ['permission', 'no-permission', /read and write \/dev\/infiniband/],
    ['memory', 'locked-memory', /^6193152 bytes .*ulimit -l/],
    ['queue pairs', 'device-failed', /^creating queue pair 1: Operation not supported; .*dmesg/],
    ['iwarp', 'unsupported-device', /^siw0 is an iWARP device; use an InfiniBand or RoCE/],
    ['efa', 'unsupported-device', /^efa_0 is a device without reliable connections, such as EFA/],
  ] as const) {
    vi.stubEnv('RSL_FAKE_VERBS', missingPart);
    const result = probeRdma(withInternalOptions({ libraryFolder }));
    expect(result).toEqual({ ok: false, code, message: expect.stringMatching(remedy) });
    const options = { libraryFolder, listen: '127.0.0.1:0', sharedKey: 'known to all members' };
    await expect(
      rdma(withInternalOptions(options)).open(createPortContext()),
      missingPart,
    ).rejects.toMatchObject({
      code: 'RSL_DEVICE_UNAVAILABLE',
      message: `RDMA is unavailable on 127.0.0.1:0: ${result.ok ? '' : result.message}`,
    });
  }
});

test('reports that no port is active', () => {
  vi.stubEnv('RSL_FAKE_VERBS', 'cable');
  expect(probeRdma(withInternalOptions({ libraryFolder }))).toMatchObject({
    ok: false,
    code: 'no-active-port',
  });
});

const probeListener = (options: object = {}) =>
  probeRdma(withInternalOptions({ libraryFolder, listen: '127.0.0.1:7001', ...options }));

test('refuses a listener whose own port is down, although another port is active', () => {
  vi.stubEnv('RSL_FAKE_VERBS', 'cable in second port');
  const message = expect.stringMatching(/^port 1 of fake0 is not active; connect a cable/);
  expect(probeListener()).toEqual({ ok: false, code: 'no-active-port', message });
});

test('skips a device that it cannot open, but names it if the address is not found', () => {
  vi.stubEnv('RSL_FAKE_VERBS', 'forbidden second device');
  expect(probeListener()).toMatchObject({ ok: true, devices: [{ name: 'fake0' }] });
  const message = expect.stringContaining('opening fake1: Permission denied');
  expect(probeListener({ listen: '10.9.0.1:1' })).toMatchObject({ code: 'wrong-address', message });
});

test.each([4_096, 65_536])('the defaults fit in 8 MiB with pages of %i bytes', (pageBytes) => {
  vi.stubEnv('RSL_FAKE_LOCKED_BYTES', `${8 * 2 ** 20}`);
  vi.stubEnv('RSL_FAKE_PAGE_BYTES', `${pageBytes}`);
  expect(probeListener()).toMatchObject({ ok: true });
  // The buffers of this many lanes fit, but their queues do not.
  expect(probeListener({ lanesMax: 31 })).toMatchObject({ code: 'locked-memory' });
});

test('reports an address that belongs to no device, and missing libraries', () => {
  const wrongAddress = probeRdma(withInternalOptions({ libraryFolder, listen: '10.9.0.1:7001' }));
  expect(wrongAddress).toMatchObject({ ok: false, code: 'wrong-address' });
  const withoutLibraries = probeRdma(withInternalOptions({ libraryFolder: '/nowhere' }));
  expect(withoutLibraries).toMatchObject({ ok: false, code: 'no-library' });
});

/** Returns the output of the command with `process.arch` or `process.platform` overridden. */
function runCommandWith(property: 'arch' | 'platform', value: string): unknown {
  const override = `Object.defineProperty(process, '${property}', { value: '${value}' })`;
  const preload = ['--import', `data:text/javascript,${encodeURIComponent(override)}`];
  const { stdout } = spawnSync(process.execPath, [...process.execArgv, ...preload, command], {
    encoding: 'utf8',
  });
  return JSON.parse(stdout);
}

test('reports a missing addon and how to build it, or an unsupported platform', () => {
  const message = expect.stringContaining('has no native addon for linux-mips; build it with');
  expect(runCommandWith('arch', 'mips')).toEqual({ ok: false, code: 'no-addon', message });
  const needsLinux = expect.stringContaining('needs Linux, but this system is darwin');
  const unsupported = { ok: false, code: 'unsupported-platform', message: needsLinux };
  expect(runCommandWith('platform', 'darwin')).toMatchObject(unsupported);
});

test('the command prints its result, and reports success or failure in its exit code', () => {
  const env = { ...process.env, LD_LIBRARY_PATH: libraryFolder };
  const args = [...process.execArgv, command];
  const result = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
  expect(JSON.parse(result.stdout)).toMatchObject({ ok: true, devices: [{ name: 'fake0' }] });
  expect(result.status).toBe(0);
  const missing = spawnSync(process.execPath, args, { env: { ...env, RSL_FAKE_VERBS: 'device' } });
  expect(missing.status).toBe(1);
  expect(spawnSync(process.execPath, [...args, 'db1:7001']).status).toBe(2);
});
