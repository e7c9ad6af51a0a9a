/** A lookup that never finishes must delay neither the closing of its socket nor the exit. */
import { createHook } from 'node:async_hooks';
import { execFileSync, spawn } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setEnvironmentData } from 'node:worker_threads';
import { closeUnusedResolver, enableLookupProcess, lookUpHost } from '@rsl/peering';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';

afterEach(() => setEnvironmentData('rsl-dns', false));

const lookUp = (host: string, call = lookUpHost) =>
  new Promise((resolve) => void call(host, {}, (...answer) => resolve(answer)));

test('by default, starts no process, and concurrent callers share one lookup', async () => {
  const started: string[] = [];
  const hook = createHook({ init: (_, type) => void started.push(type) }).enable();
  const answers = Promise.all([lookUp('127.1'), lookUp('127.1')]);
  hook.disable();
  expect(started.filter((type) => type !== 'PROMISE')).toEqual(['GETADDRINFOREQWRAP']);
  expect(await answers).toEqual(Array.from({ length: 2 }, () => [null, '127.0.0.1', 4]));
});

test('the helper answers like dns.lookup', async () => {
  enableLookupProcess();
  expect(await lookUp('127.1')).toEqual([null, '127.0.0.1', 4]);
  expect(await lookUp('a..b')).toMatchObject([{ syscall: 'getaddrinfo' }, '']);
});

test('uses a dns.lookup that was replaced before the library was loaded', async () => {
  const replaced = (...args: unknown[]): unknown =>
    Reflect.apply(args[2] as () => void, undefined, [null, '10.0.0.1', 4]);
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(replaced);
  onTestFinished(() => spy.mockRestore());
  vi.resetModules();
  const loaded = await import('@rsl/peering');
  expect(await lookUp('127.1', loaded.lookUpHost)).toEqual([null, '10.0.0.1', 4]);
});

test('looks names up directly if the helper crashes as it starts', async () => {
  enableLookupProcess();
  await closeUnusedResolver();
  const directory = mkdtempSync(join(tmpdir(), 'rsl-dns-'));
  const { execPath } = process;
  onTestFinished(() => {
    process.execPath = execPath;
    rmSync(directory, { recursive: true });
  });
  process.execPath = join(directory, 'node');
  writeFileSync(process.execPath, '#!/bin/sh\nexit 1\n', { mode: 0o700 });
  expect(await lookUp('127.1')).toEqual([null, '127.0.0.1', 4]);
  expect(await lookUp('127.2')).toEqual([null, '127.0.0.2', 4]);
});

const hasGlibc = JSON.stringify(process.report.getReport()).includes('glibcVersionRuntime');

test('a process exits while its lookups hang', async ({ skip }) => {
  if (!hasGlibc) skip('needs glibc');
  const directory = mkdtempSync(join(tmpdir(), 'rsl-dns-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // glibc reads this file for a name without dots, and opening a FIFO waits for a writer.
  const fifo = join(directory, 'aliases');
  execFileSync('mkfifo', [fifo]);
  const program = fileURLToPath(new URL('../fixtures/hung-lookup.ts', import.meta.url));
  const env = { ...process.env, HOSTALIASES: fifo, UV_THREADPOOL_SIZE: '1' };
  const child = spawn(process.execPath, [...process.execArgv, program], { env, stdio: 'inherit' });
  onTestFinished(() => void child.kill('SIGKILL'));
  expect(await once(child, 'exit')).toEqual([0, null]);
});
