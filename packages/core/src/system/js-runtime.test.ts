/** Tests how the JavaScript runtime is named, and which versions and flags are refused. */
import { afterEach, expect, test, vi } from 'vitest';
import { asRslError } from '../errors/as-rsl-error.ts';
import { jsRuntime } from './js-runtime.ts';

afterEach(() => void vi.unstubAllGlobals());

test.each([
  [{}, 'Node 20.20.2 (V8 11.3) on darwin-arm64'],
  [{ bun: '1.5.0' }, 'Bun 1.5.0 on darwin-arm64'],
  [{ deno: '2.9.6' }, 'Deno 2.9.6 on darwin-arm64'],
])('names the runtime, the system and the processor (%o)', (other, expected) => {
  const versions = { node: '20.20.2', v8: '11.3.244.8-node.38', ...other };
  vi.stubGlobal('process', { ...process, versions, platform: 'darwin', arch: 'arm64' });
  expect(jsRuntime.describe()).toContain(`${expected} with time zone `);
});

const checkVersion = (versions: object) => () => {
  vi.stubGlobal('process', { ...process, versions });
  jsRuntime.checkVersion();
};

test.each(['18.20.4', '20.20.2', '24.16.0', '25.9.0'])('refuses Node %s', (node) => {
  expect(checkVersion({ node })).toThrow(`Node ${node} is not supported; use Node 26 or later`);
});

test.each([
  { node: '26.0.0' },
  { node: '27.0.0-nightly2027' },
  { node: '22.6.0', bun: '1.5.0' },
  { node: '22.6.0', deno: '2.9.6' },
])('accepts %o', (versions) => {
  expect(checkVersion(versions)).not.toThrow();
});

test('files cannot be synced under the permission model, even if all is allowed', () => {
  jsRuntime.checkCanSyncFiles();
  vi.stubGlobal('process', { ...process, permission: { has: () => true } });
  expect(() => jsRuntime.checkCanSyncFiles()).toThrow(/forbids fsync.*without --permission/);
});

test('a call that the permission model denies is not an internal error', () => {
  const fields = { code: 'ERR_ACCESS_DENIED', permission: 'WorkerThreads', resource: '' };
  expect(asRslError(Object.assign(new Error('restricted'), fields))).toMatchObject({
    code: 'RSL_UNSUPPORTED_ENVIRONMENT',
    message: expect.stringMatching(/\(WorkerThreads\).*without --permission/),
  });
});
