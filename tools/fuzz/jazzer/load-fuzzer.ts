/**
 * Loads the native part of Jazzer.js. Its Linux binary asks for newer system libraries than Debian
 * 12 has, and its package has no sources to compile. It needs nothing new from those libraries, so
 * on such a system a copy is loaded that asks for the older versions.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

type Run = (input: Uint8Array) => void | Promise<void>;

export interface Fuzzer {
  readonly coverageTracker: { createModuleCounters(count: number): Uint8Array };
  startFuzzing(run: Run, args: string[], onSignal: () => void): Promise<void>;
  startFuzzingAsync(run: Run, args: string[]): Promise<void>;
}

const require = createRequire(import.meta.url);

export function loadFuzzer(): Fuzzer {
  const name = `fuzzer-${process.platform}-${process.arch}.node`;
  const addon = require.resolve(`@jazzer.js/fuzzer/prebuilds/${name}`);
  try {
    require(addon);
  } catch (error) {
    if (!/version `GLIBC.*' not found/.test(String(error))) throw error;
    const folder = mkdtempSync(join(tmpdir(), 'rsl-fuzz-'));
    writeFileSync(join(folder, name), forOlderLibraries(readFileSync(addon)));
    const exports: unknown = require(join(folder, name));
    require.cache[addon] = Object.assign(new Module(addon), { exports, loaded: true });
    rmSync(folder, { recursive: true });
  }
  return (require('@jazzer.js/fuzzer') as { fuzzer: Fuzzer }).fuzzer;
}

function forOlderLibraries(elf: Buffer): Buffer {
  // These functions differ from the older ones only in accepting binary numbers, such as 0b1.
  for (const name of ['strtol', 'strtoul']) elf.write(`${name}\0`, find(elf, `__isoc23_${name}\0`));
  replaceVersion(elf, 'GLIBC_2.38', process.arch === 'x64' ? 'GLIBC_2.2.5' : 'GLIBC_2.17');
  // The only symbol of this version is a marker that is never called.
  replaceVersion(elf, 'GLIBCXX_3.4.32', 'GLIBCXX_3.4');
  return elf;
}

/** A required version starts with the hash of its name (4 bytes). Bytes 8 to 11 locate the name. */
function replaceVersion(elf: Buffer, version: string, replacement: string): void {
  const [to, from] = [find(elf, elfHashOf(version)), find(elf, elfHashOf(replacement))];
  for (const field of [0, 8]) elf.copy(elf, to + field, from + field, from + field + 4);
}

/** The hash function of the System V ABI. */
function elfHashOf(name: string): Buffer {
  let hash = 0;
  for (const byte of Buffer.from(name)) {
    hash = (hash << 4) + byte;
    hash = (hash ^ ((hash >>> 24) & 0xf0)) & 0x0fff_ffff;
  }
  return Buffer.from(Uint32Array.of(hash).buffer);
}

function find(elf: Buffer, part: string | Buffer): number {
  const offset = elf.indexOf(part);
  if (offset >= 0) return offset;
  throw new Error('cannot adapt this version of Jazzer.js; fuzz on a system with glibc 2.38');
}
