/** Tests how `rsl users` writes its file. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hashPassword } from '@rsl/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { removeUser } from '../src/users/users-actions.ts';

test('syncs the directory, so that a power loss cannot bring back a removed user', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-users-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const usersFile = join(directory, 'users');
  const hash = await hashPassword('a long password');
  fs.writeFileSync(usersFile, `ann admin ${hash}\nbob admin ${hash}\n`);
  const durableContents: string[] = [];
  vi.spyOn(fs, 'fsyncSync').mockImplementation((fd) => {
    if (fs.fstatSync(fd).ino === fs.statSync(directory).ino)
      durableContents.push(fs.readFileSync(usersFile, 'utf8'));
  });
  removeUser('bob', { usersFile });
  expect(durableContents).toEqual([`ann admin ${hash}\n`]);
});
