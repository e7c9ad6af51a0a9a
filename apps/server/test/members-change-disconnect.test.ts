import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { membersActions } from '../src/members/members-actions.ts';
import { exitCodeOf } from '../src/cli/failure.ts';

test('who loses the server that makes a change is not told that nothing has changed', async () => {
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
  const lost: unknown = await membersActions.changeMembers(remove).catch((error: unknown) => error);
  expect(exitCodeOf(lost)).toBe(3);
  server.close();
  await once(server, 'close');
  const never: unknown = await membersActions
    .changeMembers(remove)
    .catch((error: unknown) => error);
  expect(exitCodeOf(never)).toBe(1);
});
