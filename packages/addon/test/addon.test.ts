/** Tests building and loading native addons, and the errors for each way that can fail. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, test, vi } from 'vitest';
import { buildAddon, readNativePackage } from '../src/build.ts';
import { loadAddon } from '../src/index.ts';
import { installTestPackage } from './fixture.ts';

interface Sum {
  readonly sum: (bytes: Uint8Array) => number;
}

afterEach(() => vi.unstubAllEnvs());

test('loads the addon that is built before the tests run', () => {
  const { sum } = loadAddon<Sum>('@rsl/addon', import.meta.url);
  expect(sum(Uint8Array.of(1, 2, 3))).toBe(6);
  // A C++ exception becomes a JavaScript error instead of aborting the process.
  expect(() => sum(new Uint8Array())).toThrow(new RangeError('expected at least one byte'));
});

test('the addon stays loaded after the only thread that used it has exited', () => {
  const { file } = readNativePackage(path.resolve(import.meta.dirname, '..'));
  const code = `new worker_threads.Worker('require(process.env.ADDON)', { eval: true })
    .on('exit', () => console.log(fs.readFileSync('/proc/self/maps', 'utf8')))`;
  const env = { ...process.env, ADDON: file };
  expect(execFileSync(process.execPath, ['-e', code], { env, encoding: 'utf8' })).toContain(file);
});

test('loads the addon on several worker threads', async () => {
  const { file } = readNativePackage(path.resolve(import.meta.dirname, '..'));
  const code = `const { sum } = require(${JSON.stringify(file)});
    require('worker_threads').parentPort.postMessage(sum(Uint8Array.of(40, 2)));`;
  const results = [1, 2].map(
    () => new Promise((resolve) => new Worker(code, { eval: true }).once('message', resolve)),
  );
  expect(await Promise.all(results)).toEqual([42, 42]);
});

test('names the build command if the addon is missing, and loads it once built', () => {
  const bin = { 'rsl-tiny-build': 'build.js' };
  const { folder, moduleUrl } = installTestPackage({ bin });
  const build = path.join(folder, 'build.js');
  fs.writeFileSync(build, '');
  const load = (): Sum => loadAddon<Sum>('@rsl/tiny', moduleUrl);
  expect(load).toThrow(expect.objectContaining({ code: 'RSL_DEVICE_UNAVAILABLE' }));
  expect(load).toThrow(`build it with "node ${build}", which needs a C++ compiler`);

  buildAddon(readNativePackage(folder));
  expect(load().sum(Uint8Array.of(2, 2))).toBe(4);
});

test("reports the loader's error for an addon built for another platform", () => {
  const { folder, moduleUrl } = installTestPackage();
  const { file } = readNativePackage(folder);
  fs.mkdirSync(path.dirname(file));
  fs.writeFileSync(file, 'for another machine');
  const load = (): Sum => loadAddon<Sum>('@rsl/tiny', moduleUrl);
  expect(load).toThrow(expect.objectContaining({ code: 'RSL_DEVICE_UNAVAILABLE' }));
  expect(load).toThrow(/failed to load the native addon \(.*(too short|invalid ELF header)/);
});

test('gives bundler advice if the package cannot be resolved', () => {
  const { moduleUrl } = installTestPackage();
  expect(() => loadAddon('@rsl/other', moduleUrl)).toThrow(
    /mark the package as external in your bundler/,
  );
});

test('names the package for a missing compiler or header; other failures are internal', () => {
  const headers = { 'infiniband/none.h': 'libnone-dev' };
  const addon = readNativePackage(installTestPackage({ native: { headers } }).folder);
  vi.stubEnv('CXX', 'no-such-compiler');
  expect(() => buildAddon(addon)).toThrow(/no-such-compiler.*apt-get install g\+\+/);
  vi.unstubAllEnvs();

  const source = path.join(addon.folder, 'native', 'sum.cc');
  fs.writeFileSync(source, '#include <infiniband/none.h>\n');
  expect(() => buildAddon(addon)).toThrow(
    expect.objectContaining({ code: 'RSL_DEVICE_UNAVAILABLE' }),
  );
  expect(() => buildAddon(addon)).toThrow('apt-get install libnone-dev');

  fs.writeFileSync(source, 'int wrong = "words";\n');
  expect(() => buildAddon(addon)).toThrow(expect.objectContaining({ code: 'RSL_INTERNAL' }));
});

test.each(['darwin', 'win32'] as const)('refuses to build on %s', (platform) => {
  const addon = readNativePackage(installTestPackage().folder);
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  const message = expect.stringContaining(`@rsl/tiny needs Linux, but this system is ${platform}`);
  expect(() => buildAddon(addon)).toThrow(
    expect.objectContaining({ code: 'RSL_DEVICE_UNAVAILABLE', message }),
  );
});
