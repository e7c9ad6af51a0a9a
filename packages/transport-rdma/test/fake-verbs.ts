import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addonFlags, compile } from '@rsl/addon/build';

const folder = (name: string): string => fileURLToPath(new URL(`../${name}`, import.meta.url));
const sources = ['fake-verbs.cc', 'fake-device.h', 'fake-manager.h'].map((name) =>
  join(folder('native/test'), name),
);

/**
 * The folder of libraries that behave like verbs within one process, compiled if it is not there:
 * everything but the device is real. See native/test/fake-verbs.cc.
 */
export function buildFakeVerbs(flags: readonly string[] = []): string {
  const hash = createHash('sha256').update(flags.join(' '));
  for (const source of sources) hash.update(readFileSync(source));
  const place = join(folder('prebuilds'), `fake-${hash.digest('hex').slice(0, 16)}`);
  const library = join(place, 'libibverbs.so.1');
  if (existsSync(library)) return place;
  rmSync(place, { recursive: true, force: true });
  mkdirSync(place, { recursive: true });
  symlinkSync('libibverbs.so.1', join(place, 'librdmacm.so.1'));
  const [source = ''] = sources;
  compile({
    sources: [source],
    output: library,
    flags: ['-shared', '-fPIC', '-pthread', ...flags],
    headers: { 'infiniband/verbs.h': 'libibverbs-dev', 'rdma/rdma_cma.h': 'librdmacm-dev' },
  });
  return place;
}

/** Removes the device that all in this process have, and gives it back. */
export interface FakeDevice {
  remove(): void;
  restore(): void;
}

/** That of `buildFakeVerbs()`; see native/test/fake-switch.cc. */
export function loadFakeDevice(): FakeDevice {
  const output = join(buildFakeVerbs(), 'switch.node');
  compile({
    sources: [join(folder('native/test'), 'fake-switch.cc')],
    output,
    flags: [...addonFlags({ folder: folder('') }), join(buildFakeVerbs(), 'libibverbs.so.1')],
  });
  const module = { exports: {} as FakeDevice };
  process.dlopen(module, output);
  return module.exports;
}
