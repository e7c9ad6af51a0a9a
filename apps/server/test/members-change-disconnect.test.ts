/** The exit code of `rsl-server members` when the connection to the server fails. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { membersActions } from '../src/members/members-actions.ts';
import { exitCodeOf } from '../src/cli-common/failure.ts';

test('exits with 3 if disconnected during a change, and with 1 if it cannot connect', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      if (String(bytes).includes('LIST')) socket.write('$4\r\nnull\r\n');
      else socket.destroy();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = { host: '127.0.0.1', port };
  const remove = { client, force: false, name: 'remove', args: ['3'], timeoutMs: 1_000 };
  const disconnectError: unknown = await membersActions
    .changeMembers(remove)
    .catch((error: unknown) => error);
  expect(exitCodeOf(disconnectError)).toBe(3);
  server.close();
  await once(server, 'close');
  const connectError: unknown = await membersActions
    .changeMembers(remove)
    .catch((error: unknown) => error);
  expect(exitCodeOf(connectError)).toBe(1);
});
