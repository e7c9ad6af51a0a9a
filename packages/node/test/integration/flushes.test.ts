/** Tests that a node flushes its log on the systems on which O_DSYNC is not enough. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { expect, onTestFinished, test } from 'vitest';

const program = fileURLToPath(new URL('../flushing-process.ts', import.meta.url));
const preload = new URL('../record-flushes.mjs', import.meta.url).href;

test.each([
  ['darwin', 'node', 'file, F_FULLFSYNC, writer thread'],
  ['win32', 'node', 'file, FlushFileBuffers, writer thread'],
  ['darwin', 'host', 'shared file, F_FULLFSYNC, writer thread'],
  ['freebsd', 'node', 'file, fdatasync, writer thread'],
])('on %s, a %s flushes before each acknowledgement', async (...parameters) => {
  const [platform, kind, mode] = parameters;
  const folder = mkdtempSync(join(tmpdir(), 'rsl-flushes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // Under the name win32, Node takes the temporary directory from TEMP.
  const env = { ...process.env, PLATFORM: platform, TEMP: tmpdir(), TRACE: join(folder, 'trace') };
  const args = [program, kind, join(folder, 'data'), String(await freePort())];
  const flags = [...process.execArgv, '--import', preload];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, ...args], { env });

  const unflushed = new Map<string, string[]>();
  const flushed = new Set<string>();
  const acknowledged: boolean[] = [];
  for (const line of readFileSync(env.TRACE, 'utf8').split('\n')) {
    const [event, subject = '', ...commands] = line.split(' ');
    expect(event).not.toBe('O_DSYNC');
    const pending = unflushed.get(subject) ?? [];
    if (event === 'write') unflushed.set(subject, [...pending, ...commands]);
    if (event === 'acknowledge') acknowledged.push(flushed.has(subject));
    if (event !== 'flush') continue;
    for (const command of pending) flushed.add(command);
    unflushed.delete(subject);
  }
  expect(acknowledged).toEqual(Array(50).fill(true));
  expect(stdout).toBe(`${mode}\n`);
});
