/** Tests passwords and certificate roles on nodes with real files, TCP and TLS. */
import { inspect } from 'node:util';
import { createAuthority, issueClientCertificate, issueMemberCertificate } from '@rsl/certificates';
import { silentLogger } from '@rsl/core';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test } from 'vitest';
import { type ConnectOptions, connect, hashPassword } from '../../src/index.ts';

const password = 'correct horse';
const hash = await hashPassword(password, { cost: 10 });
const users = `ann read-write ${hash}\nviewer read-only ${hash}\n`;
const authority = await createAuthority();
const tls = await issueMemberCertificate(authority, { group: 'default', id: 1 });
const certificateOf = (role: 'read-only' | 'read-write') =>
  issueClientCertificate(authority, { group: 'default', name: 'app', role });
const deposit = { id: 'alice', amount: 1n };
const authFailed = { code: 'RSL_AUTH_FAILED', outcome: 'not-executed' };
const denied = { code: 'RSL_PERMISSION_DENIED', outcome: 'not-executed' };

function connectTo(group: TestGroup, options: Partial<ConnectOptions<typeof bank>>) {
  const addresses = [group.address(1)];
  const client = connect<typeof bank>({ addresses, logger: silentLogger, ...options });
  onTestFinished(() => client.close());
  return client;
}

test.each(['inline', 'thread'] as const)(
  'a client logs in over TLS with a certificate or a password (%s)',
  async (isolation) => {
    const group = await TestGroup.create();
    const node = await group.startWithAccount([1], { tls, users, isolation });
    const onlyCa = { ca: tls.ca };
    const ann = connectTo(group, { tls: onlyCa, auth: { username: 'ann', password } });
    expect(await ann.commands.deposit(deposit, patiently)).toBe(6n);
    const app = connectTo(group, { tls: await certificateOf('read-write') });
    expect(await app.commands.deposit(deposit, patiently)).toBe(7n);

    const reader = connectTo(group, { tls: await certificateOf('read-only') });
    await expect(reader.commands.deposit(deposit, patiently)).rejects.toMatchObject(denied);
    const wrong = connectTo(group, { tls: onlyCa, auth: { username: 'ann', password: 'hunter2' } });
    await expect(wrong.commands.deposit(deposit, patiently)).rejects.toMatchObject(authFailed);
    const anonymous = connectTo(group, { tls: onlyCa });
    await expect(anonymous.status(patiently)).rejects.toMatchObject(authFailed);
    node.reloadUsers(`viewer read-only ${hash}`);
    await expect(ann.queries.balance('alice', patiently)).rejects.toMatchObject(authFailed);

    expect(await reader.queries.balance('alice', patiently)).toBe(7n);
    expect(group.warnings).toContain('1: refused a client that failed to authenticate');
    expect(group.warnings).toContain('1: refused a client that lacks a role');
    const shown = inspect([node, ann, node.status()], { showHidden: true, depth: 6 });
    expect(shown).not.toMatch(/horse|scrypt-sha256/);
  },
);

test.each(['inline', 'thread'] as const)(
  'without users, a TLS client without a certificate gets no role (%s)',
  async (isolation) => {
    const group = await TestGroup.create();
    const options = { isolation, tls: { ...tls, requiresClientCertificate: false } };
    const node = await group.startWithAccount([1], options);
    const client = connectTo(group, { tls: { ca: tls.ca }, auth: { username: 'ann', password } });
    await expect(client.status(patiently)).rejects.toMatchObject(authFailed);
    expect(() => node.reloadUsers(users)).toThrow('users: cannot be reloaded');
  },
);

test('a session survives a restart that enables users', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount([1]);
  const ann = connectTo(group, { auth: { username: 'ann', password } });
  await ann.commands.deposit(deposit, patiently);
  const { session } = ann.client;
  await group.stop(1);
  await expect(group.start(1, [1], { users: 'users.txt' })).rejects.toThrow("the file's contents");
  await group.start(1, [1], { users });
  expect(await ann.commands.deposit(deposit, patiently)).toBe(7n);
  expect(ann.client.session).toBe(session);
});

test('refuses to send a password to another machine in plaintext', () => {
  const options = { addresses: ['192.0.2.1:7001'], auth: { username: 'ann', password } };
  const message = 'the password would travel unencrypted to 192.0.2.1:7001';
  expect(() => connect(options)).toThrow(message);
  expect(() => connect({ ...options, tls: { ca: tls.ca, mode: 'dial-plaintext' } })).toThrow(
    message,
  );
});
