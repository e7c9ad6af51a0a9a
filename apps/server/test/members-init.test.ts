/** The request that `rsl-server init` sends to the server. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseMemberList } from '../src/members/member-list.ts';
import { membersActions } from '../src/members/members-actions.ts';

test.each([
  '1=127.0.0.1:7401,2=127.0.0.1:7402/127.0.0.1:7502',
  '1=rdma:10.0.0.1:7401,2=rdma:10.0.0.2:7401/10.0.0.2:7502',
])('passes the member list %s on unchanged', async (list) => {
  let request = '';
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      request += String(bytes);
      if (/(PING|TIMEOUT\r\n\$\d+\r\n\d+)\r\n$/.test(request)) socket.write('$2\r\n{}\r\n');
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await membersActions.init({ client, members: parseMemberList(list), timeoutMs: 60_000 });
  expect(request.split('\r\n')).toContain(list);
});
