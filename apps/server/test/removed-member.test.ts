/** What the certificate of a removed member gets from the Redis port. */
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { createUsers, hashPassword } from '@rsl/client';
import { type MemberStatus, silentLogger } from '@rsl/core';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { tlsAcceptor } from '@rsl/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerUnderTest } from './server-under-test.ts';

const group = 'default';
const authority = await createAuthority();
const certificateOf = (id: number) => issueMemberCertificate(authority, { group, id });
const usersFile = `root admin ${await hashPassword('sesame', { cost: 10 })}`;
const logIn = ['AUTH', 'root', 'sesame'];

/** Starts a server with the certificate of `id`, which takes `ids` for the members. */
async function start(id: number, ids: readonly number[]) {
  const options = await certificateOf(id);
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
  return { connectAs, passwordChecks, setMembers };
}

test('a non-member learns nothing, and cannot log in', async () => {
  const { connectAs, passwordChecks } = await start(1, [1, 2]);
  const client = await connectAs(3);
  const refused = { text: expect.stringMatching(/^NOPERM/) };
  const attempts = [logIn, ['HELLO', 3, ...logIn], ['INFO']];
  expect(await client.pipeline(...attempts)).toEqual([refused, refused, refused]);
  expect(passwordChecks).not.toHaveBeenCalled();
});

test('the removal of a member ends the logins with its certificate, and no others', async () => {
  const { connectAs, setMembers } = await start(1, [1, 2, 3]);
  const [staying, removed, joining] = [await connectAs(2), await connectAs(3), await connectAs(4)];
  for (const client of [staying, removed]) expect(await client.call(...logIn)).toBe('OK');
  setMembers([1, 2]);
  expect(await removed.call('PING')).toBeUndefined();
  expect(await staying.call('PING')).toBe('PONG');
  expect(await joining.call('GET', 'k')).toEqual({ text: expect.stringMatching(/^NOPERM/) });
});

test("a member's certificate and a password can create the group", async () => {
  const { connectAs } = await start(1, []);
  expect(await (await connectAs(2)).call(...logIn)).toBe('OK');
});
