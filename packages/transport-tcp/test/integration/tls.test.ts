/** TLS with the `openssl` program, and in a replica that combines two transports. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lanes, silentLogger, startReplica } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import { tcp } from '../../src/index.ts';
import { closeAfterTest, closeEndpoints } from '../endpoint-helpers.ts';
import { workerLog } from '../fixtures/worker-log.ts';
import { closeAll, openTestPeer, until, waitUntilConnected } from '../peer-helpers.ts';
import { fingerprintOf, memberTls, untilLogged } from '../tls/helpers.ts';

afterEach(closeAll);
afterEach(closeEndpoints);

describe('with openssl', () => {
  const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
  beforeEach(({ skip }) => {
    if (!hasOpenssl) skip('needs the openssl program');
  });
  const cwd = mkdtempSync(join(tmpdir(), 'rsl-tls-'));
  afterAll(() => rmSync(cwd, { recursive: true }));
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');

  function issue(name: string, issuer: string | undefined, member?: number) {
    const args = [
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90',
      `-subj /CN=${name} -keyout ${name}.key -out ${name}.crt`,
      ...(issuer === undefined ? [] : [`-CA ${issuer}.crt -CAkey ${issuer}.key`]),
      `-addext basicConstraints=CA:${member === undefined}`,
      ...(member === undefined ? [] : [`-addext subjectAltName=URI:rsl:member/test/${member}`]),
    ];
    execFileSync('openssl', args.join(' ').split(' '), { cwd, stdio: 'pipe' });
    return { key: read(`${name}.key`), cert: read(`${name}.crt`) };
  }

  test('follows intermediate CAs, and can trust one of them alone', async () => {
    const root = issue('root', undefined).cert;
    const [ours, sibling] = [issue('ours', 'root').cert, issue('sibling', 'root').cert];
    const [first, second] = [issue('first', 'ours', 1), issue('second', 'sibling', 2)];
    const acceptor = await openTestPeer(1, {
      tls: { ...first, cert: first.cert + ours, ca: root },
    });
    const dialer = await openTestPeer(2, {
      tls: { ...second, cert: second.cert + sibling, ca: root },
    });
    dialer.setPeers(acceptor);
    await waitUntilConnected(acceptor, dialer);
    await acceptor.reloadTls({ ca: ours });
    await untilLogged(acceptor.logLines, /^closed the connection .*"CN=second" is neither signed/);
    await untilLogged(acceptor.logLines, /^refused .*"CN=second" is neither signed/);

    const third = await openTestPeer(3, { tls: { ...issue('third', 'ours', 3), ca: ours } });
    third.setPeers(acceptor);
    await waitUntilConnected(acceptor, third);

    // A member is not a CA, so it cannot issue a certificate for another member.
    const forged = issue('forged', 'third', 4);
    const cert = forged.cert + read('third.crt') + ours;
    // The first acceptor still refuses member 2, and its log would suppress a similar refusal.
    const other = await openTestPeer(1, { tls: { ...first, ca: ours } });
    // Member 4 does not list itself, and so starts without checking its own certificate.
    const members = { 1: { fingerprint: fingerprintOf(first) } };
    (await openTestPeer(4, { tls: { ...forged, cert, ca: ours, members } })).setPeers(other);
    await untilLogged(other.logLines, /"CN=forged" is neither signed/);
  });

  test('s_client completes a verified handshake', async () => {
    const { address } = await openTestPeer(1, { tls: await memberTls(1) });
    for (const [name, pem] of Object.entries(await memberTls(2)))
      writeFileSync(join(cwd, name), pem);
    const args = `s_client -connect ${address} -key key -cert cert -CAfile ca -ign_eof`;
    const child = spawn('openssl', args.split(' '), { cwd, stdio: ['pipe', 'pipe', 'ignore'] });
    let output = '';
    child.stdout.on('data', (bytes) => (output += String(bytes)));
    child.stdin.end('hello\n');
    await once(child, 'close');
    expect(output).toMatch(/TLSv1\.3[^]*Verify return code: 0 \(ok\)[^]*not an RSL handshake/);
  });
});

test('reloads the TLS settings of both lanes on a worker thread', async () => {
  const tls = await memberTls(1);
  const votes = tcp({ listen: '127.0.0.1:0', tls });
  const bulk = tcp({ listen: '127.0.0.1:0', tls });
  const peer = await openTestPeer(2, { tls: await memberTls(2) });
  const replica = await startReplica({
    group: 'test',
    self: 1,
    isolation: 'thread',
    stateMachine: new DigestMachine(),
    log: workerLog(),
    logger: silentLogger,
    transport: lanes({ votes, bulk }),
    peers: [{ id: 2, addresses: { tcp: peer.address } }],
  });
  closeAfterTest(replica);
  await until(() => peer.up.has(1), 'a lane is up');
  await Promise.all([votes, bulk].map((lane) => lane.reloadTls({ authorize: () => false })));
  const bothRefuse = /votes lane: .*hook refused.*; bulk lane: .*hook refused/;
  await until(() => bothRefuse.test(replica.status().peers[0]?.lastError ?? ''), 'both refuse');
});
