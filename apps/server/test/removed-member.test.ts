/** What the certificate of a removed member gets from the Redis port and from the subcommands. */
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { createUsers, hashPassword } from '@rsl/client';
import { type MemberStatus, silentLogger } from '@rsl/core';
import { tlsAcceptor } from '@rsl/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withAdminClient } from '../src/cli-common/admin-client.ts';
import { guardPassword } from '../src/status/non-members.ts';
import { RedisClient } from './redis-client.ts';
import { ServerUnderTest } from './server-under-test.ts';

const group = 'default';
const authority = await createAuthority();
const certificateOf = (id: number) => issueMemberCertificate(authority, { group, id });
const usersFile = `root admin ${await hashPassword('sesame', { cost: 10 })}`;
const logIn = ['AUTH', 'root', 'sesame'];

/** Starts a server with the certificate of `id`, which takes `ids` for the members. */
async function start(id: number, ids: readonly number[], requiresClientCertificate = true) {
  const options = { ...(await certificateOf(id)), requiresClientCertificate };
  const tls = tlsAcceptor({ tls: options, group, logger: silentLogger, acceptsMembers: true });
  const users = createUsers(usersFile);
  const passwordChecks = vi.spyOn(users, 'authenticate');
  const server = await ServerUnderTest.start({ guestMsMax: 600_000 }, undefined, { tls, users });
  onTestFinished(() => server.close());
  const { port, replica } = server;
  const status = replica.status();
  const setMembers = (memberIds: readonly number[]): void => {
    const members = memberIds.map((each) => ({ ...(status.members[0] as MemberStatus), id: each }));
    replica.status = () => ({ ...status, members });
    replica.emit('configuration', { membership: { members } } as never);
  };
  setMembers(ids);
  const connectAs = async (memberId: number): Promise<RedisClient> =>
    RedisClient.connectTls(port, await certificateOf(memberId));
  return { connectAs, passwordChecks, port, replica, setMembers };
}

test('a non-member learns only what it needs to join, and cannot log in', async () => {
  const { connectAs, passwordChecks } = await start(1, [1, 2]);
  const client = await connectAs(3);
  expect(JSON.parse((await client.call('RSL.STATUS')) as string)).toEqual({
    group: 'fake',
    self: 1,
    leader: 1,
    members: [1, 2].map((id) => ({ id, addresses: { tcp: '127.0.0.1:7001' } })),
    server: { clockMs: expect.any(Number) },
  });
  const refused = { text: expect.stringMatching(/^NOPERM/) };
  const attempts = [logIn, ['HELLO', 3, ...logIn], ['GET', 'k']];
  expect(await client.pipeline(...attempts)).toEqual([refused, refused, refused]);
  expect(passwordChecks).not.toHaveBeenCalled();
});

test('a non-member cannot ask about the health of the group', async () => {
  const { connectAs, replica } = await start(1, [1, 2]);
  const canStop = vi.spyOn(replica, 'canStop');
  const refused = { text: expect.stringMatching(/^NOPERM .* not a member/) };
  const client = await connectAs(3);
  expect(await client.pipeline(['RSL.CAN-STOP'], ['RSL.GROUP'])).toEqual([refused, refused]);
  expect(canStop).not.toHaveBeenCalled();
});

test("a slow command extends the time of a member's certificate, but only once", async () => {
  const { connectAs, replica } = await start(1, [1, 2]);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const [member, outsider] = [await connectAs(2), await connectAs(3)];
  await outsider.call('RSL.CAN-STOP');
  vi.spyOn(replica, 'canStop').mockImplementationOnce(async () => {
    vi.advanceTimersByTime(620_000);
    return { canStop: true, message: 'Slow.' };
  });
  expect(await member.call('RSL.CAN-STOP')).toContain('Slow.');
  expect(await outsider.call('RSL.MEMBER-IDS')).toBeUndefined();
  expect(await member.call('RSL.CAN-STOP')).toContain('About member 1.');
  vi.advanceTimersByTime(35_000);
  expect(await member.call('RSL.MEMBER-IDS')).toBeUndefined();
});

test('the removal of a member ends the logins with its certificate, and no others', async () => {
  const { connectAs, setMembers } = await start(1, [1, 2, 3]);
  const [staying, removed, joining] = [await connectAs(2), await connectAs(3), await connectAs(4)];
  for (const client of [staying, removed]) expect(await client.call(...logIn)).toBe('OK');
  expect(await joining.call('RSL.MEMBER-IDS')).toBe('[1,2,3]');
  setMembers([1, 2]);
  expect(await removed.call('PING')).toBeUndefined();
  expect(await staying.call('PING')).toBe('PONG');
  expect(await joining.call('RSL.MEMBER-IDS')).toBe('[1,2]');
});

test("a member's certificate and a password can create the group", async () => {
  const { connectAs } = await start(1, []);
  expect(await (await connectAs(2)).call(...logIn)).toBe('OK');
});

test.each([
  ['has missed its removal', [1, 2, 3]],
  ['claims to be the only member', [3]],
])('`status` sends no password to a removed member that %s', async (_, claimedIds) => {
  const removed = await start(3, claimedIds, false);
  const servers = [removed, removed, await start(1, [1, 2], false), await start(2, [1, 2], false)];
  const credentials = { username: 'root', password: 'sesame' };
  const tls = { ca: authority.cert };
  const addresses = servers.map(({ port }) => ({ host: '127.0.0.1', port, tls, credentials }));
  const replies = (await guardPassword(addresses, 60_000)).map((address) =>
    withAdminClient(address, (server) => server.request('PING')).then(String, String),
  );
  const refused = expect.stringMatching(/do not list member 3/);
  expect(await Promise.all(replies)).toEqual([refused, refused, 'PONG', 'PONG']);
  expect(removed.passwordChecks).not.toHaveBeenCalled();
});
