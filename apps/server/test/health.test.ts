/** How INFO and server discovery use the replica's verdict on its group. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ServerUnderTest } from './server-under-test.ts';

let server: ServerUnderTest;

beforeEach(async () => void (server = await ServerUnderTest.start()));
afterEach(() => server.close());

test('INFO shows the verdict and the timeouts', async () => {
  const info = await (await server.client()).call('INFO', 'rsl');
  expect(info).toContain('rsl_health:healthy\r\nrsl_failures_tolerated:0\r\nrsl_voting:1\r\n');
  expect(info).toContain('rsl_vote_timeout_ms:400\r\n');
});

test('a server that is not voting names itself as master only if no other is better', async () => {
  const client = await server.client();
  const discover = () => client.call('SENTINEL', 'get-master-addr-by-name', 'any');
  const members = [
    { id: 1, isVoting: false, canStop: true, problem: 'has a full log', alarms: [] },
  ];
  server.replica.health = { kind: 'degraded', failuresTolerated: 0, message: '', members };
  expect(JSON.stringify(await discover())).toContain('ERR this server has a full log');
  server.replica.health = { ...server.replica.health, kind: 'unavailable' };
  expect(await discover()).toEqual(['127.0.0.1', `${server.port}`]);
});
