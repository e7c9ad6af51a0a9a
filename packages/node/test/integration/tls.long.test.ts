/** Nodes and clients over TLS: rotation and migration under load, passwords, and refusals. */
import { inspect } from 'node:util';
import { createAuthority, issueClientCertificate, issueMemberCertificate } from '@rsl/certificates';
import { silentLogger } from '@rsl/core';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { type BankNode, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { tcpConnector } from '@rsl/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ConnectOptions, connect, hashPassword, startNode } from '../../src/index.ts';

const ids = [1, 2, 3];
const [oldCa, newCa] = [await createAuthority(), await createAuthority()];
const memberTls = (id: number, ca = oldCa) => issueMemberCertificate(ca, { group: 'default', id });
const clientTls = (ca = oldCa) =>
  issueClientCertificate(ca, { group: 'default', name: 'app', role: 'read-write' });

function connectTo(addresses: string[], options: Partial<ConnectOptions<typeof bank>>) {
  const client = connect<typeof bank>({ addresses, logger: silentLogger, ...options });
  onTestFinished(() => client.close());
  return client;
}

/** Keeps each caller depositing. `stop` rejects if a command failed, or else returns the sum. */
function startLoad(callers: readonly Pick<BankNode, 'commands'>[]) {
  let isRunning = true;
  let sum = 0n;
  const loops = Promise.all(
    [...callers, ...callers].map(async ({ commands }) => {
      while (isRunning) {
        await commands.deposit({ id: 'alice', amount: 1n }, patiently);
        sum += 1n;
      }
    }),
  );
  loops.catch(() => {}); // `stop` reports it.
  return async function stop(): Promise<bigint> {
    isRunning = false;
    await loops;
    return sum;
  };
}

test('rotating the CA and all certificates under load fails no command', async () => {
  const group = await TestGroup.create();
  for (const id of ids) {
    const isolation = id === 2 ? 'thread' : 'inline';
    await group.start(id, ids, {
      tls: { ...(await memberTls(id)), authorize: () => true },
      isolation,
    });
  }
  await group.node(1).createGroup();
  const nodes = ids.map((id) => group.node(id));
  const client = connectTo(Object.values(group.members(...ids)), { tls: await clientTls() });
  const relayed = connectTo([group.address(2)], { tls: await clientTls(), connectTo: 'any' });
  await client.commands.open('alice', patiently);
  const everyone = [...nodes, client, relayed];
  const stop = startLoad(everyone);

  for (const party of everyone) await party.reloadTls({ ca: [oldCa.cert, newCa.cert] });
  for (const party of everyone) {
    const { cert, key } = await ('id' in party ? memberTls(party.id, newCa) : clientTls(newCa));
    await party.reloadTls({ cert, key });
  }
  await Promise.all(everyone.map((party) => party.reloadTls({ ca: newCa.cert })));
  for (const party of everyone) await party.commands.tag({ id: 'alice', tag: 'new' }, patiently);

  const sum = await stop();
  expect(sum).toBeGreaterThan(0n);
  for (const id of ids) expect(await group.balanceOn(id)).toBe(sum);
  expect(group.warnings.filter((text) => text.includes('certificate'))).toEqual([]);
  expect(inspect(everyone, { depth: 8 })).not.toContain('PRIVATE KEY');

  const outdated = connectTo([group.address(2)], {
    tls: { ...(await clientTls()), ca: newCa.cert },
  });
  await expect(outdated.commands.open('bob', patiently)).rejects.toMatchObject({
    code: 'RSL_CLIENT_REFUSED',
    message: expect.stringMatching(/^TLS prevents .* neither signed by a trusted CA/s),
  });
});

test('a running group moves from plaintext to TLS one member at a time', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(ids);
  for (const id of ids) {
    const stop = startLoad(ids.filter((other) => other !== id).map((other) => group.node(other)));
    await group.stop(id);
    await group.start(id, ids, { tls: { ...(await memberTls(id)), mode: 'dial-plaintext' } });
    await group.balanceOn(id);
    await stop();
  }
  const before = (await group.balanceOn(1)) ?? 0n;
  const stop = startLoad(ids.map((id) => group.node(id)));
  for (const mode of ['dial-tls', 'tls-only'] as const)
    for (const id of ids) await group.node(id).reloadTls({ mode });
  const sum = await stop();
  for (const id of ids) expect(await group.balanceOn(id)).toBe(before + sum);
  expect(group.warnings.filter((text) => text.includes('it uses plaintext'))).toEqual([]);
  const plaintext = connectTo([group.address(1)], {});
  await expect(plaintext.queries.balance('alice', patiently)).rejects.toThrow(/accepts only TLS/);
});

test('a node with users accepts a password without a certificate on its client port', async () => {
  const group = await TestGroup.create();
  const users = `app read-write ${await hashPassword('correct horse', { cost: 10 })}`;
  const members = { 1: { tcp: group.address(1), client: group.address(2) } };
  const tls = await memberTls(1);
  const node = await group.startWithAccount([1], { members, tls, users });
  await node.reloadTls({ ...(await memberTls(1, newCa)) });
  const options = { tls: { ca: newCa.cert }, resolve: () => group.address(2) };
  const auth = { username: 'app', password: 'correct horse' };
  const client = connectTo(['db1.invalid:1'], { ...options, auth });
  expect(await client.queries.balance('alice', patiently)).toBe(5n);
  const anonymous = connectTo(['db1.invalid:1'], options);
  await expect(anonymous.queries.balance('alice', patiently)).rejects.toThrow(/requires/);
});

test('rejects `tls` if a replaced part would stay unencrypted', async () => {
  const group = await TestGroup.create();
  const tls = await memberTls(1);
  const replaced = { log: memoryLog(), transport: memoryTransport(new MemoryNetwork(), 'a') };
  await expect(startNode({ ...group.options(1, [1]), ...replaced, tls })).rejects.toThrow(
    /^tls: cannot encrypt the traffic of a custom `transport`/,
  );
  await expect(startNode({ ...group.options(1, [1]), transport: { tls } })).rejects.toThrow(
    /^transport.tls: pass tls directly/,
  );
  expect(() => connect({ addresses: ['a:1'], transport: tcpConnector(), tls })).toThrow(/^tls: /);
  await group.startWithAccount([1], { ...replaced, clients: { tls } });
  const client = connectTo([group.address(1)], { tls: await clientTls() });
  expect(await client.queries.balance('alice', patiently)).toBe(5n);
});

test('a client sends nothing to the certificate of a member that was removed', async () => {
  const group = await TestGroup.create();
  const users = `app read-write ${await hashPassword('correct horse', { cost: 10 })}`;
  for (const id of [1, 2]) await group.start(id, [1, 2], { tls: await memberTls(id), users });
  await group.node(1).createGroup();
  const auth = { username: 'app', password: 'correct horse' };
  const client = connectTo([group.address(1), group.address(2)], { tls: { ca: oldCa.cert }, auth });
  await client.commands.open('alice', patiently);
  await group.node(1).members.remove(2, patiently);
  await group.stop(2);
  await client.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  await group.stop(1);

  // The removed member now poses as a server, and no real member is left to prefer.
  const impostor = await group.start(2, [2], {
    tls: await memberTls(2),
    users: `other read-only ${await hashPassword('x', { cost: 10 })}`,
    dataDir: group.dataDir(3),
  });
  const checks = vi.spyOn(impostor.users ?? expect.unreachable(), 'authenticate');
  await vi.waitFor(
    () =>
      expect(client.queries.balance('alice', { timeoutMs: 100 })).rejects.toThrow(
        /certificate of member 2, but configuration 2 has only the members 1\./,
      ),
    { timeout: patiently.timeoutMs },
  );
  expect(checks).not.toHaveBeenCalled();
});
