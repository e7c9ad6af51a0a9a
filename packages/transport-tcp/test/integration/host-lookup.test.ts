/** A lookup that never finishes must delay neither the closing of its socket nor the exit. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lookUpHost } from '@rsl/peering';
import { expect, onTestFinished, test } from 'vitest';

test('the helper answers like dns.lookup', async () => {
  const lookUp = (host: string) =>
    new Promise((resolve) => void lookUpHost(host, {}, (...answer) => resolve(answer)));
  expect(await lookUp('127.1')).toEqual([null, '127.0.0.1', 4]);
  expect(await lookUp('a..b')).toMatchObject([{ syscall: 'getaddrinfo' }, '']);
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
