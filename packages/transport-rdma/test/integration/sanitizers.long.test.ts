/** Runs the C++ tests in native/test under AddressSanitizer and UndefinedBehaviorSanitizer. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compile } from '@rsl/addon/build';
import { afterAll, expect, test } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';

const sanitizerFlags = ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'];
const folder = mkdtempSync(join(tmpdir(), 'rsl-rdma-'));
const nativeFolder = fileURLToPath(new URL('../../native/', import.meta.url));

afterAll(() => rmSync(folder, { recursive: true }));

/** Compiles and runs a program from native/test, and returns its output. */
function runNativeTest(name: string, ...args: readonly string[]): string {
  const program = join(folder, name);
  const sources = [`test/${name}.cc`, 'endpoint.cc', 'endpoint-open.cc'];
  compile({
    sources: sources.map((source) => join(nativeFolder, source)),
    output: program,
    flags: [...sanitizerFlags, '-DRSL_CONTRACTS', '-ldl', '-pthread'],
  });
  return execFileSync(program, [buildFakeVerbs(sanitizerFlags), ...args], { encoding: 'utf8' });
}

test('a failure of any verbs call causes no hang, leak or invalid memory access', {
  timeout: 600_000,
}, () => {
  const [, failedCalls] = /^(\d+) calls have failed/.exec(runNativeTest('faults')) ?? [];
  expect(Number(failedCalls)).toBeGreaterThan(100);
});

test('the device can be removed at any point, and is used again when it returns', {
  timeout: 600_000,
}, () => {
  const [, removalPoints] = /^removed at (\d+) moments/.exec(runNativeTest('removal')) ?? [];
  expect(Number(removalPoints)).toBeGreaterThan(20);
});

test('arbitrary bytes from a peer are delivered or close its lane', { timeout: 600_000 }, () => {
  const seed = process.env['RSL_PROPERTY_SEED'] === 'fresh' ? Date.now() % 1_000_000 : 1;
  expect(runNativeTest('fuzz', '200', String(seed))).toMatch(/messages received, \d+ lanes closed/);
});
