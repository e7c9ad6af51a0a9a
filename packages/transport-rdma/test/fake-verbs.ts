/** Builds and controls the fake RDMA libraries in native/test/fake-verbs.cc. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addonFlags, compile } from '@rsl/addon/build';

const packagePath = (name: string): string => fileURLToPath(new URL(`../${name}`, import.meta.url));
const sources = ['fake-verbs.cc', 'fake-device.h', 'fake-manager.h', 'fake-memory.h'].map((name) =>
  join(packagePath('native/test'), name),
);

/**
 * Returns the directory of the fake libibverbs and librdmacm, compiling them if necessary. They
 * connect endpoints within one process, so the real addon can run without a device.
 */
export function buildFakeVerbs(flags: readonly string[] = []): string {
  const hash = createHash('sha256').update(flags.join(' '));
  for (const source of sources) hash.update(readFileSync(source));
  const directory = join(packagePath('prebuilds'), `fake-${hash.digest('hex').slice(0, 16)}`);
  const library = join(directory, 'libibverbs.so.1');
  if (existsSync(library)) return directory;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  symlinkSync('libibverbs.so.1', join(directory, 'librdmacm.so.1'));
  const [source = ''] = sources;
  compile({
    sources: [source],
    output: library,
    flags: ['-shared', '-fPIC', '-pthread', ...flags],
    headers: { 'infiniband/verbs.h': 'libibverbs-dev', 'rdma/rdma_cma.h': 'librdmacm-dev' },
  });
  return directory;
}

/** Controls the fake device, which all transports in this process share. */
export interface FakeDevice {
  remove(): void;
  restore(): void;
  /** These move the address to another device, with and without an event. */
  failOverBond(): void;
  moveAddress(): void;
  /** These break the completion queues, which report it in an event or when they are polled. */
  failQueues(): void;
  failPolling(): void;
  /** Breaks the completion queues, and reports a fatal error of the device. */
  fail(): void;
  /** The traffic class of the latest connection, or -1 for the default. */
  trafficClass(): number;
}

/** Returns the device of `buildFakeVerbs()` without flags. See native/test/fake-switch.cc. */
export function loadFakeDevice(): FakeDevice {
  const output = join(buildFakeVerbs(), 'switch.node');
  compile({
    sources: [join(packagePath('native/test'), 'fake-switch.cc')],
    output,
    flags: [...addonFlags({ folder: packagePath('') }), join(buildFakeVerbs(), 'libibverbs.so.1')],
  });
  const module = { exports: {} as FakeDevice };
  process.dlopen(module, output);
  return module.exports;
}
