/** Runs `status`, `can-stop` and `dashboard` against nodes that have no code for them. */
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { TestHosts } from '@rsl/fixtures/node/test-hosts.ts';
import { connectAdmin, hashPassword } from '@rsl/node';
import type { GroupOverview } from '@rsl/node/internal';
import { parseAddress } from '@rsl/transport-tcp';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { serveDashboard } from '../../src/status/dashboard-command.ts';

const coreVersion: string = createRequire(import.meta.url)('@rsl/core/package.json').version;
const longWait = { timeout: 120_000 };
afterEach(() => void (process.exitCode = undefined));

test('status and can-stop show a group on hosts', async () => {
  const hosts = await TestHosts.start(3);
  await hosts.createGroup('shop', 1n);
  const at = ['--group', 'shop', '--address', hosts.places.address(1)];
  expect(await rslJson('can-stop', '3', '--wait', '120', ...at)).toMatchObject({ canStop: true });
  const runtime = `Node ${process.versions.node}`;
  const versions = { runtime, packages: { '@rsl/core': coreVersion } };
  const reported = { report: { disk: { usedBytes: expect.any(Number) }, versions } };
  const overview = { health: { kind: 'healthy' }, members: [reported, reported, reported] };
  await expect.poll(() => rslJson('status', ...at), longWait).toMatchObject({ overview });
  expect(process.exitCode).toBe(0);

  await hosts.host(3).close();
  await expect.poll(() => rsl('status', ...at), longWait).toContain('sees it: degraded');
  const rows = (await rsl('status', ...at)).split('\n');
  const rowOf = (id: number) => rows.find((row) => row.startsWith(`${id} `));
  expect(rowOf(1)).toContain(`${coreVersion}  ${runtime}`);
  expect(rowOf(3)).not.toContain(runtime);
  expect(process.exitCode).toBe(3);
  expect(await rsl('can-stop', ...at)).toContain('Member 1 must not be stopped');
  expect(process.exitCode).toBe(3);
  await rsl('status', '--address', hosts.places.address(3));
  expect(process.exitCode).toBe(1);
});

test('all members show that one with an empty log does not vote until it is renewed', async () => {
  const [group, ids, options] = [await TestGroup.create(3), [1, 2, 3], { renewsLostStores: false }];
  const at = (id: number) => ['--address', group.address(id)];
  await group.startWithAccount(ids, options);
  await rsl('can-stop', '3', '--wait', '120', ...at(1));
  await rsl('status', ...at(1)); // Member 1 now has a report of the process that is about to end.
  await group.wipe(3);
  await group.start(3, ids, options);
  for (const id of ids) {
    expect(await rslJson('can-stop', '2', ...at(id))).toMatchObject({ canStop: false });
    await expect
      .poll(() => rsl('status', ...at(id)), longWait)
      .toMatch(
        /\n3 +voter +non-voter +no .*member 3: alarm needs-renewal: .*`rsl members renew 3`/s,
      );
    expect(await rsl('members', 'list', ...at(id))).toContain('not voting until renewed: 3');
  }

  await rsl('members', 'renew', '3', ...at(3));
  expect(await rslJson('can-stop', '2', '--wait', '120', ...at(1))).toMatchObject({
    canStop: true,
  });
  await expect.poll(() => rsl('status', ...at(1)), longWait).toContain('sees it: healthy');
  expect(await rsl('members', 'list', ...at(1))).not.toContain('renewed');
});

test('the dashboard outlives the only member that it was given, and then still acts', async () => {
  const group = await TestGroup.create(3);
  await group.startWithAccount([1, 2, 3]);
  const address = [parseAddress(group.address(1))].filter((each) => each !== undefined);
  const flags = { address, group: 'default', json: false };
  const listen = { host: '0.0.0.0', port: 0 };
  await expect(serveDashboard({ ...flags, listen })).rejects.toThrow('--allow-remote');
  const { close, url } = await serveDashboard(flags);
  onTestFinished(close);
  const load = async () =>
    (await (await fetch(`${url}api/dashboard`)).json()) as { overview: GroupOverview };
  expect(await load()).toMatchObject({ overview: { self: 1 }, user: { role: 'admin' } });

  await group.stop(1);
  const overview = { health: { kind: 'degraded' }, members: [{ isReachable: false }, {}, {}] };
  await expect.poll(load, longWait).toMatchObject({ overview });
  const headers = { 'content-type': 'application/json' };
  const post = async (name: string, body: string) =>
    (await fetch(`${url}api/${name}`, { method: 'POST', headers, body })).text();
  expect(await post('save-snapshot', '{}')).toMatch(/Member [23] saved a snapshot/);
  expect(await post('remove-member', '{"id":1}')).toContain('Member 1 was removed');

  await group.stop(2, 3);
  expect(await load()).toEqual({ message: expect.stringContaining('no node answers') });
});

test('a node whose certificate is not that of a known member gets no password', async () => {
  const group = await TestGroup.create(1);
  const authority = await createAuthority();
  const certificate = await issueMemberCertificate(authority, { group: 'default', id: 1 });
  const users = `root admin ${await hashPassword('sesame', { cost: 10 })}`;
  await group.start(1, [1], { tls: { ...certificate, requiresClientCertificate: false }, users });
  const auth = { username: 'root', password: 'wrong' };
  const options = { address: group.address(1), tls: { ca: authority.cert }, auth };
  await expect(connectAdmin({ ...options, memberIds: [2, 3] })).rejects.toThrow('not a member');
  await expect(connectAdmin({ ...options, memberIds: [1] })).rejects.toMatchObject({
    code: 'RSL_AUTH_FAILED',
  });
});

/** Starts members 1 and 2, and node 3, which is not a member but has a valid certificate. */
async function startWithOutsider() {
  const group = await TestGroup.create(3);
  const authority = await createAuthority();
  const write = (name: string, contents: string): string => {
    writeFileSync(join(group.folder, name), contents, { mode: 0o600 });
    return join(group.folder, name);
  };
  const issue = (id: number) => issueMemberCertificate(authority, { group: 'default', id });
  for (const id of [1, 2, 3]) {
    const tls = { ...(await issue(id)), requiresClientCertificate: false };
    // Node 3 has another password, so that it logs each login.
    const users = `root admin ${await hashPassword(id === 3 ? 'other' : 'sesame', { cost: 10 })}`;
    await group.start(id, id === 3 ? [3] : [1, 2], { tls, users });
  }
  await group.node(1).createGroup();
  await group.balanceOn(1);
  const [tlsCa, passwordFile] = [write('ca', authority.cert), write('password', 'sesame')];
  const { cert, key } = await issue(2);
  return {
    group,
    memberTls: { ca: authority.cert, cert, key },
    login: { tlsCa, user: 'root', passwordFile },
    password: [`--tls-ca=${tlsCa}`, '--user=root', `--password-file=${passwordFile}`],
    member: [
      `--tls-ca=${tlsCa}`,
      `--tls-cert=${write('crt', cert)}`,
      `--tls-key=${write('key', key)}`,
    ],
  };
}

const refusedLogins = ({ warnings }: TestGroup): string[] =>
  warnings.filter((text) => /^3: .*(login|authenticat)/.test(text));

test('no subcommand logs in at an outsider once a member has answered', async () => {
  const { group, login, password } = await startWithOutsider();
  const addresses = [1, 3, 2].map((id) => group.address(id));
  const flags = [`--address=${addresses.join()}`, ...password];
  await rsl('status', ...flags);
  expect(await rslJson('members', 'list', ...flags)).toMatchObject({ members: { length: 2 } });
  expect(await rslJson('snapshot', 'pause', '--node=2', ...flags)).toMatchObject({ self: 2 });
  const address = addresses.flatMap((each) => parseAddress(each) ?? []);
  const { close } = await serveDashboard({ address, group: 'default', json: false, ...login });
  onTestFinished(close);
  expect(refusedLogins(group)).toEqual([]);

  const first = rsl('members', 'list', `--address=${group.address(3)}`, ...password);
  await expect(first).rejects.toMatchObject({ code: 'RSL_AUTH_FAILED' });
  await expect.poll(() => refusedLogins(group)).toHaveLength(1);
});

test("a member's certificate can read the status, but cannot use the machine", async () => {
  const { group, member, password } = await startWithOutsider();
  const flags = [`--address=${group.address(1)}`, ...member];
  expect(await rslJson('members', 'list', ...flags)).toMatchObject({ members: { length: 2 } });
  for (const call of [
    ['call', 'open'],
    ['query', 'balance'],
    ['watch', 'balance'],
  ])
    for (const login of [[], password])
      await expect(rsl(...call, '"alice"', ...flags, ...login)).rejects.toMatchObject({
        code: 'RSL_PERMISSION_DENIED',
        message: expect.stringContaining('identifies member 2, not a client'),
      });
  expect(await group.balanceOn(1)).toBeUndefined();
});

test("a member's certificate reads any amount of status, until the member is removed", async () => {
  const { group, memberTls: tls } = await startWithOutsider();
  const connect = async () => {
    const connection = await connectAdmin({ address: group.address(1), tls });
    onTestFinished(() => connection.close());
    return connection;
  };
  const member = await connect();
  for (let bytes = 0; bytes < 64 * 1024;)
    bytes += JSON.stringify(await member.call('node.status')).length;

  await group.node(1).members.remove(2, { timeoutMs: longWait.timeout });
  const identify = () => member.call('node.identity').catch((error: unknown) => error);
  await expect.poll(identify, longWait).toBeInstanceOf(Error);
  const removed = await connect();
  await expect(removed.call('node.status')).rejects.toThrow('not in the group');
});
