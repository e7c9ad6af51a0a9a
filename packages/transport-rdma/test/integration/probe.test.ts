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
    ['memory', 'locked-memory', /^7766016 bytes .*ulimit -l/],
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
