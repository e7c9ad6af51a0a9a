// Starts a throwaway group of three nodes in one process, for the other scripts in this folder.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNode } from '@rsl/node';

async function findFreeAddresses(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server) => `127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return addresses;
}

export async function startLocalGroup(options) {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-example-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  const [first, second, third] = await findFreeAddresses(3);
  const members = { 1: first, 2: second, 3: third };
  const nodes = await Promise.all(
    [1, 2, 3].map((id) => startNode({ id, members, dataDir: join(folder, `${id}`), ...options })),
  );
  await nodes[0].createGroup();
  return nodes;
}
