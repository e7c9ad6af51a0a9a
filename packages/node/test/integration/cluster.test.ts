/** Tests a node in a worker of `node:cluster`, whose primary normally owns a worker's sockets. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import { join } from 'node:path';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { findLockHolder } from '@rsl/storage/directory-lock';
import { expect, test } from 'vitest';

test('a disconnected worker keeps its locks and its port while its node runs', async () => {
  const group = await TestGroup.create(1);
  const dataDir = group.dataDir(1);
  const address = group.address(1);
  const options = JSON.stringify({ id: 1, members: { 1: address }, dataDir });
  const primary = fork(new URL('cluster-child.ts', import.meta.url), [options]);
  const exited = once(primary, 'exit');
  try {
    expect((await Promise.race([once(primary, 'message'), exited]))[0]).toBe('disconnected');
    for (const name of ['log', 'snapshots'])
      expect(await findLockHolder(join(dataDir, name))).toBeDefined();
    await expect(group.start(1, [1])).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    const socket = net.connect(Number(address.split(':')[1]), '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  } finally {
    if (primary.connected) primary.disconnect();
    await exited;
  }
});
