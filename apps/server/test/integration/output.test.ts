/** A server whose stdout blocks or fails keeps serving, counts the lost lines, and can stop. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { spawnServer } from '@rsl/fixtures/server/server-process.ts';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';

const { O_NONBLOCK, O_RDWR } = fs.constants;

function createDirectory(): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-output-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

/** Runs a group of one until it has executed a write. Returns INFO and the exit code. */
async function serveAndStop(directory: string, output: string) {
  const [peerPort, port] = [await freePort(), await freePort()];
  const args = ['start', '--id', '1', '--members', `1=127.0.0.1:${peerPort}`];
  args.push('--client', `127.0.0.1:${port}`, '--data', join(directory, 'data'));
  const fd = fs.openSync(output, 'w');
  const child = spawnServer([...args, '--shared-key-file', 'unused'], ['ignore', fd, fd]);
  fs.closeSync(fd);
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = new Promise((resolve) => child.once('exit', resolve));
  const redis = new Redis({ port, maxRetriesPerRequest: null }).on('error', () => {});
  onTestFinished(() => redis.disconnect());
  await rsl('create-group', '--address', `127.0.0.1:${peerPort}`);
  await redis.set('key', 'value');
  const info = await redis.info('stats');
  redis.disconnect();
  child.kill('SIGTERM');
  return { info, exitCode: await exited };
}

test('a pipe that is full from the start', async () => {
  const directory = createDirectory();
  const fifo = join(directory, 'output');
  execFileSync('mkfifo', [fifo]);
  const fd = fs.openSync(fifo, O_RDWR | O_NONBLOCK);
  onTestFinished(() => fs.closeSync(fd));
  expect(() => {
    for (;;) fs.writeSync(fd, Buffer.alloc(4_096));
  }).toThrow('EAGAIN');
  expect((await serveAndStop(directory, fifo)).exitCode).toBe(0);
});

test('a full disk', async ({ skip }) => {
  if (!fs.existsSync('/dev/full')) skip('needs /dev/full');
  const { exitCode, info } = await serveAndStop(createDirectory(), '/dev/full');
  expect(info).toMatch(/rsl_log_lines_dropped:[1-9]/);
  expect(exitCode).toBe(0);
});

test('a file gets every line, including the last one', async () => {
  const directory = createDirectory();
  const file = join(directory, 'output');
  expect((await serveAndStop(directory, file)).info).toContain('rsl_log_lines_dropped:0');
  const lines = (): unknown[] =>
    fs
      .readFileSync(file, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line): unknown => JSON.parse(line));
  await expect.poll(() => lines().at(-1)).toMatchObject({ event: 'stopped' });
  expect(lines()[0]).toMatchObject({ event: 'ignored-option', option: '--shared-key-file' });
});
