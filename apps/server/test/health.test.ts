/** How `can-stop`, INFO and server discovery use the replica's verdict on its group. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { waitForVerdict } from '../src/status/can-stop-command.ts';
import { ServerUnderTest } from './server-under-test.ts';

let server: ServerUnderTest;

beforeEach(async () => void (server = await ServerUnderTest.start()));
afterEach(() => server.close());

const askCanStop = (id: number | undefined, wait: number) =>
  waitForVerdict(id, { client: { host: '127.0.0.1', port: server.port }, wait });

test('can-stop asks about the server itself, or about the given member', async () => {
  expect(await askCanStop(undefined, 0)).toEqual({ canStop: false, message: 'About member 1.' });
  expect(await askCanStop(2, 0)).toEqual({ canStop: true, message: 'About member 2.' });
  await expect(askCanStop(65_536, 600)).rejects.toThrow('a member ID from 1 to 65535');
});

test('can-stop --wait asks again until the answer is yes', async () => {
  vi.spyOn(server.replica, 'canStop').mockResolvedValueOnce({ canStop: false, message: '' });
  expect(await askCanStop(2, 600)).toMatchObject({ canStop: true });
});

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
