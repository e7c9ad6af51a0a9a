/** Tests the lock on each system, and that taking it has no effect on the rest of the process. */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import net from 'node:net';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findLockHolder, lockDirectory } from './directory-lock.ts';

test('Node still resolves symbolic links after a lock is taken, as `import` needs', async () => {
  const directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-lock-')));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  fs.mkdirSync(join(directory, 'target'));
  fs.symlinkSync('target', join(directory, 'link'));
  for (const name of ['first.js', 'second.js'])
    fs.writeFileSync(join(directory, 'target', name), '');
  const { resolve } = createRequire(join(directory, 'main.js'));
  // An earlier test in this process may have left Node in the faulty state. A stat resets that.
  fs.statSync(directory);
  resolve('./target/first.js');

  const lock = await lockDirectory(directory);
  const resolved = resolve('./link/second.js');
  await lock.release();

  expect(resolved).toBe(join(directory, 'target', 'second.js'));
});

test.each([
  ['linux', 't'],
  ['darwin', 't'],
  ['darwin', 't'.repeat(120)],
] as const)('on %s, locks a path that is too long for a socket address', async (name, temp) => {
  const root = fs.mkdtempSync(join(tmpdir(), 'rsl-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [directory, sibling] = ['a', 'b'].map((last) => join(root, 'é '.repeat(60), last)) as [
    string,
    string,
  ];
  for (const path of [directory, sibling, join(root, temp)])
    fs.mkdirSync(path, { recursive: true });
  vi.spyOn(os, 'platform').mockReturnValue(name);
  vi.spyOn(os, 'tmpdir').mockReturnValue(join(root, temp));

  const lock = await lockDirectory(directory);
  await expect(lockDirectory(directory)).rejects.toThrow(`is used by process ${process.pid}`);
  expect(await findLockHolder(directory)).toBe(`process ${process.pid}`);
  await (await lockDirectory(sibling)).release();
  await lock.release();
  expect(await findLockHolder(directory)).toBeUndefined();
  await (await lockDirectory(directory)).release();
  expect(fs.readdirSync(join(root, temp))).toEqual([]);
});

test('on macOS, a locked file counts even if the socket refuses connections', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-lock-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  vi.spyOn(os, 'platform').mockReturnValue('darwin');
  await (await lockDirectory(directory)).release();
  vi.spyOn(fs, 'openSync').mockImplementationOnce(() => {
    throw Object.assign(new Error('locked'), { code: 'EAGAIN' });
  });
  await expect(lockDirectory(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
});

/** Listens like a contender that has linked its socket as `name`. */
async function listenAs(directory: string, name: string) {
  const server = net.createServer((socket) => socket.end('1'));
  await new Promise<void>((resolve) => server.listen(join(directory, 'other'), resolve));
  onTestFinished(() => void server.close());
  return { server, link: () => fs.linkSync(join(directory, 'other'), join(directory, name)) };
}

test('yields to a contender that links first, and leaves nothing once that one has died', async ({
  skip,
}) => {
  if (process.platform !== 'linux') skip('needs Linux');
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-lock-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const other = await listenAs(directory, 'lock.1');
  const { linkSync } = fs;
  vi.spyOn(fs, 'linkSync').mockImplementationOnce((from, to) => {
    other.link();
    linkSync(from, to);
  });
  await expect(lockDirectory(directory)).rejects.toThrow('is used by process 1;');
  expect(fs.readdirSync(directory).sort()).toEqual(['lock.1', 'other']);

  await new Promise((resolve) => other.server.close(resolve));
  await (await lockDirectory(directory)).release();
  expect(fs.readdirSync(directory)).toEqual([]);
});
