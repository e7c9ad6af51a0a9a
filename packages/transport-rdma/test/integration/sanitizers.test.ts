import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compile } from '@rsl/addon/build';
import { afterAll, expect, test } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';

const sanitized = ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'];
const folder = mkdtempSync(join(tmpdir(), 'rsl-rdma-'));
const native = fileURLToPath(new URL('../../native/', import.meta.url));

afterAll(() => rmSync(folder, { recursive: true }));

/** What a program of native/test prints; it is built with the endpoint and sanitizers. */
function output(name: string, ...args: readonly string[]): string {
  const program = join(folder, name);
  const sources = [`test/${name}.cc`, 'endpoint.cc', 'endpoint-open.cc'];
  compile({
    sources: sources.map((source) => join(native, source)),
    output: program,
    flags: [...sanitized, '-ldl', '-pthread'],
  });
  return execFileSync(program, [buildFakeVerbs(sanitized), ...args], { encoding: 'utf8' });
}

test('whatever call of verbs fails, nothing hangs, leaks or is touched', {
  timeout: 600_000,
}, () => {
  const [, failed] = /^(\d+) calls have failed/.exec(output('faults')) ?? [];
  expect(Number(failed)).toBeGreaterThan(100);
});

test('a device may be removed at any moment, and is used again once it is back', {
  timeout: 600_000,
}, () => {
  const [, moments] = /^removed at (\d+) moments/.exec(output('removal')) ?? [];
  expect(Number(moments)).toBeGreaterThan(20);
});

test('any bytes of a stranger end its lane, or are data', { timeout: 600_000 }, () => {
  const seed = process.env['RSL_PROPERTY_SEED'] === 'fresh' ? Date.now() % 1_000_000 : 1;
  expect(output('fuzz', '200', String(seed))).toMatch(/messages heard, \d+ lanes ended/);
});
