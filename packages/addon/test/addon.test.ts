import fs from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { DeviceUnavailableError } from '@rsl/core';
import { afterEach, expect, test, vi } from 'vitest';
import { buildAddon, readNativePackage } from '../src/build.ts';
import { loadAddon } from '../src/index.ts';
import { installTestPackage } from './fixture.ts';

interface Sum {
  readonly sum: (bytes: Uint8Array) => number;
}

afterEach(() => vi.unstubAllEnvs());

test('the addon of a package of this repository is there before its tests', () => {
  const { sum } = loadAddon<Sum>('@rsl/addon', import.meta.url);
  expect(sum(Uint8Array.of(1, 2, 3))).toBe(6);
  // What C++ throws is an error in JavaScript, not the end of the process.
  expect(() => sum(new Uint8Array())).toThrow(new RangeError('nothing to add'));
});

test('each thread can load it', async () => {
  const { file } = readNativePackage(path.resolve(import.meta.dirname, '..'));
  const code = `const { sum } = require(${JSON.stringify(file)});
    require('worker_threads').parentPort.postMessage(sum(Uint8Array.of(40, 2)));`;
  const heard = [1, 2].map(
    () => new Promise((resolve) => new Worker(code, { eval: true }).once('message', resolve)),
  );
  expect(await Promise.all(heard)).toEqual([42, 42]);
});

test('where there is none, loading says which command builds it, and then it loads', () => {
  const bin = { 'rsl-tiny-build': 'build.js' };
  const { folder, moduleUrl } = installTestPackage({ bin });
  const build = path.join(folder, 'build.js');
  fs.writeFileSync(build, '');
  const load = (): Sum => loadAddon<Sum>('@rsl/tiny', moduleUrl);
  expect(load).toThrow(DeviceUnavailableError);
  expect(load).toThrow(`build it with "node ${build}", which needs a C++ compiler`);

  buildAddon(readNativePackage(folder));
  expect(load().sum(Uint8Array.of(2, 2))).toBe(4);
});

test('one for another machine is the same error, with the reason of the loader', () => {
  const { folder, moduleUrl } = installTestPackage();
  const { file } = readNativePackage(folder);
  fs.mkdirSync(path.dirname(file));
  fs.writeFileSync(file, 'for another machine');
  const load = (): Sum => loadAddon<Sum>('@rsl/tiny', moduleUrl);
  expect(load).toThrow(DeviceUnavailableError);
  expect(load).toThrow(/does not load here \(.*(too short|invalid ELF header)/);
});

test('code that was bundled without its package says so', () => {
  const { moduleUrl } = installTestPackage();
  expect(() => loadAddon('@rsl/other', moduleUrl)).toThrow(
    /tell your bundler to leave this package out/,
  );
});

test('a missing compiler or header is named with what to install; other faults are ours', () => {
  const headers = { 'infiniband/none.h': 'libnone-dev' };
  const addon = readNativePackage(installTestPackage({ native: { headers } }).folder);
  vi.stubEnv('CXX', 'no-such-compiler');
  expect(() => buildAddon(addon)).toThrow(/no-such-compiler.*apt-get install g\+\+/);
  vi.unstubAllEnvs();

  const source = path.join(addon.folder, 'native', 'sum.cc');
  fs.writeFileSync(source, '#include <infiniband/none.h>\n');
  expect(() => buildAddon(addon)).toThrow(DeviceUnavailableError);
  expect(() => buildAddon(addon)).toThrow('apt-get install libnone-dev');

  fs.writeFileSync(source, 'int wrong = "words";\n');
  expect(() => buildAddon(addon)).toThrow(expect.objectContaining({ code: 'RSL_INTERNAL' }));
});
