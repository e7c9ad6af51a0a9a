import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { probeRdma, rdma } from '../src/index.ts';
import { createPortContext } from './context.ts';
import { buildFakeVerbs } from './fake-verbs.ts';

afterEach(() => vi.unstubAllEnvs());

let libraryFolder: string;
beforeEach(() => void (libraryFolder = buildFakeVerbs()));

const command = fileURLToPath(new URL('../src/probe-command.ts', import.meta.url));

test('a machine that has everything tells its devices', () => {
  expect(probeRdma({ libraryFolder, listen: '127.0.0.1:7001' })).toEqual({
    ok: true,
    devices: [
      { name: 'fake0', port: 1, linkLayer: 'ethernet', state: 'active', addresses: ['127.0.0.1'] },
    ],
  });
});

test('what is missing is told apart, with what to do; an opening says the same', async () => {
  for (const [lacking, code, remedy] of [
    ['uverbs', 'no-kernel-module', /modprobe -a ib_uverbs rdma_ucm/],
    ['rdma_ucm', 'no-kernel-module', /modprobe -a ib_uverbs rdma_ucm/],
    ['device', 'no-device', /rdma link add/],
    ['permission', 'no-permission', /read and write \/dev\/infiniband/],
    ['memory', 'locked-memory', /^7766016 bytes .*ulimit -l/],
  ] as const) {
    vi.stubEnv('RSL_FAKE_VERBS', lacking);
    const found = probeRdma({ libraryFolder });
    expect(found).toEqual({ ok: false, code, message: expect.stringMatching(remedy) });
    const options = { libraryFolder, listen: '127.0.0.1:0', sharedKey: 'known to all members' };
    await expect(rdma(options).open(createPortContext()), lacking).rejects.toMatchObject({
      code: 'RSL_DEVICE_UNAVAILABLE',
      message: `no RDMA on 127.0.0.1:0: ${found.ok ? '' : found.message}`,
    });
  }
});

test('a port that is down is a reason of its own', () => {
  vi.stubEnv('RSL_FAKE_VERBS', 'cable');
  expect(probeRdma({ libraryFolder })).toMatchObject({ ok: false, code: 'no-active-port' });
});

test('so are an address of no device, and libraries that are not there', () => {
  const elsewhere = probeRdma({ libraryFolder, listen: '10.9.0.1:7001' });
  expect(elsewhere).toMatchObject({ ok: false, code: 'wrong-address' });
  const without = probeRdma({ libraryFolder: '/nowhere' });
  expect(without).toMatchObject({ ok: false, code: 'no-library' });
});

/** What the command says on a machine of another kind. */
function printedOn(about: 'arch' | 'platform', value: string): unknown {
  const pretend = `Object.defineProperty(process, '${about}', { value: '${value}' })`;
  const first = ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`];
  const { stdout } = spawnSync(process.execPath, [...process.execArgv, ...first, command], {
    encoding: 'utf8',
  });
  return JSON.parse(stdout);
}

test('where there is no addon it says so, and how to get one', () => {
  const message = expect.stringContaining('has no native addon for linux-mips; build it with');
  expect(printedOn('arch', 'mips')).toEqual({ ok: false, code: 'no-addon', message });
  const elsewhere = { ok: false, code: 'unsupported-platform' };
  expect(printedOn('platform', 'darwin')).toMatchObject(elsewhere);
});

test('the command prints what was found; its exit code says whether all is there', () => {
  const env = { ...process.env, LD_LIBRARY_PATH: libraryFolder };
  const run = [...process.execArgv, command];
  const found = spawnSync(process.execPath, run, { env, encoding: 'utf8' });
  expect(JSON.parse(found.stdout)).toMatchObject({ ok: true, devices: [{ name: 'fake0' }] });
  expect(found.status).toBe(0);
  const missing = spawnSync(process.execPath, run, { env: { ...env, RSL_FAKE_VERBS: 'device' } });
  expect(missing.status).toBe(1);
  expect(spawnSync(process.execPath, [...run, 'db1:7001']).status).toBe(2);
});
