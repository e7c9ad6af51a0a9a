/** Tests the handler's routes, access rules and refusals over HTTP. */
import { once } from 'node:events';
import * as http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type AdminOptions, adminHandler } from '@rsl/admin';
import { silentLogger } from '@rsl/core';
import { hashPassword } from '@rsl/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { counter, responseTo, serve, startSingleNode, startWithoutGroup } from '../fixture.ts';

const save = '/api/save-snapshot';
const asAdmin: AdminOptions = {
  authenticate: () => ({ name: 'root', role: 'admin' }),
  logger: silentLogger,
};
const statuses = async (...responses: Promise<{ status: number | undefined }>[]) =>
  (await Promise.all(responses)).map(({ status }) => status);

test('a replica without a node reports its versions', async () => {
  const { replica } = await startSingleNode();
  const { get } = await serve(adminHandler({ replica }));
  expect(JSON.parse((await get('/status')).body).members[0].report.versions).toMatchObject({
    runtime: `Node ${process.versions.node}`,
    packages: { '@rsl/core': expect.any(String) },
  });
});

test('without options, anyone may read and nobody may act', async () => {
  const node = await startSingleNode();
  const { get, post } = await serve(adminHandler(node));
  await expect
    .poll(async () => JSON.parse((await get('/status')).body))
    .toMatchObject({ state: 'leader', health: { kind: 'healthy' } });
  expect((await get('/status')).body).not.toContain(node.status().store);
  expect(JSON.parse((await get('/api/dashboard')).body).actions).toEqual([]);
  expect(await statuses(get('/livez'), get('/readyz'), post(save))).toEqual([200, 200, 403]);
  await node.close();
  await expect.poll(() => statuses(get('/livez'), get('/readyz'))).toEqual([503, 503]);
  expect((await get('/status')).body).toContain('Member 1 has stopped');
});

test('/can-stop refuses to stop the only voter, and passes on a positive answer', async () => {
  const node = await startSingleNode();
  const { get } = await serve(adminHandler(node));
  const refusal = await get('/can-stop');
  expect([refusal.status, JSON.parse(refusal.body).canStop]).toEqual([503, false]);
  const canStop = vi.spyOn(node.replica, 'canStop');
  canStop.mockResolvedValue({ canStop: true, message: '' });
  const requests = ['2', '0', '65536', ''].map((id) => get(`/can-stop?id=${id}`));
  expect(await statuses(...requests)).toEqual([200, 400, 400, 400]);
  expect(canStop.mock.calls).toEqual([[2]]);
});

test('a node without a group is live but not ready, and reveals no address', async () => {
  const members = { 1: '127.0.0.1:1', 2: '127.0.0.1:2' };
  const { get } = await serve(adminHandler(await startWithoutGroup({ members })));
  const [live, ready] = await Promise.all([get('/livez'), get('/readyz')]);
  expect([live.status, ready.status]).toEqual([200, 503]);
  expect(ready.body).not.toContain('127.0.0.1');
});

test('a removed member is not ready, although it can still read', async () => {
  const { replica } = await startSingleNode();
  const { get } = await serve(adminHandler({ replica }));
  const status = replica.status();
  const members = status.members.map((member) => ({ ...member, id: 2 }));
  vi.spyOn(replica, 'status').mockReturnValue({ ...status, members });
  expect(await statuses(get('/livez'), get('/readyz'))).toEqual([200, 503]);
});

test("the node's users and roles apply, also after a reload", async () => {
  const hash = await hashPassword('pass:wörd');
  const node = await startSingleNode({ users: `root admin ${hash}\napp read-write ${hash}` });
  const { get, post } = await serve(adminHandler(node));
  const as = (name: string, password = 'pass:wörd') => ({
    authorization: `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`,
  });
  for (const path of ['/status', '/metrics', '/api/dashboard'])
    expect(await statuses(get(path), get(path, as('app')))).toEqual([401, 200]);
  expect((await get('/status', as('app', 'x'))).headers['www-authenticate']).toMatch(/^Basic/);
  expect(await statuses(get('/readyz'), post(save, '', as('app')))).toEqual([200, 403]);
  expect((await post(save, '', as('root'))).body).toContain('saved a snapshot');
  node.reloadUsers(`app read-write ${hash}`);
  expect((await post(save, '', as('root'))).status).toBe(401);
});

test('a node with TLS refuses anonymous readers', async () => {
  const { replica } = await startSingleNode();
  const unknown = { fingerprint: undefined, expiresAt: undefined, caExpiresAt: undefined };
  const tlsStatus = () => ({ mode: 'tls-only', ...unknown }) as const;
  const { get } = await serve(adminHandler({ replica, tlsStatus }));
  expect(await statuses(get('/status'), get('/metrics'), get('/livez'))).toEqual([401, 401, 200]);
});

test('a hook that refuses, throws or returns nonsense grants nothing', async () => {
  const node = await startSingleNode();
  const hooks = [() => undefined, () => Promise.reject(new Error('x')), () => true as never];
  const requests = hooks.map(async (authenticate) =>
    (await serve(adminHandler(node, { ...asAdmin, authenticate }))).get('/status'),
  );
  expect(await statuses(...requests)).toEqual([401, 500, 500]);
});

test('cross-site requests and rebound host names perform no action', async () => {
  // Only an instance may have a host name without also having a module.
  const machine = counter.create() as never;
  const node = await startWithoutGroup({ machine, members: { 1: 'db1.example:7001' } });
  await node.createGroup();
  const { get, origin, post } = await serve(adminHandler(node, { ...asAdmin, hosts: ['proxy'] }));
  for (const headers of [
    { origin: 'http://evil.example' },
    { origin: 'null' },
    { origin: 'http://127.0.0.1:1' },
    { 'sec-fetch-site': 'same-site' },
    { host: 'evil.example', origin: 'http://evil.example', 'sec-fetch-site': 'same-origin' },
    { host: 'localhost.evil.example' },
    { host: '127.0.0.1.evil.example' },
  ])
    expect((await post(save, '{}', headers)).status, JSON.stringify(headers)).toBe(403);
  const asForm = post(save, '{}', { 'content-type': 'text/plain;application/json' });
  const rebound = get('/status', { host: 'evil.example' });
  expect(await statuses(asForm, get(save), rebound)).toEqual([415, 405, 403]);
  expect(node.snapshots.list).toEqual([]);
  for (const headers of [
    { origin },
    { host: 'proxy:80' },
    { host: 'DB1.example' },
    { host: '[::1]' },
  ])
    expect((await post(save, '{}', headers)).status, JSON.stringify(headers)).toBe(200);
});

test('a bad request gets a status and a message that explain the problem', async () => {
  const { get, post } = await serve(adminHandler(await startSingleNode(), asAdmin));
  const large = ' '.repeat(5_000);
  for (const [response, status, message] of [
    [get('/../package.json'), 404, 'no such path'],
    [post('/status'), 405, 'GET'],
    [post(save, '{'), 400, 'not valid JSON'],
    [post(save, '[]'), 400, 'array'],
    [post(save, large), 413, '4096'],
    [post(save, large, { 'transfer-encoding': 'chunked' }), 413, '4096'],
    [post('/api/transfer-leadership', '{"id":2}'), 400, '{ to }'],
    [post('/api/transfer-leadership', '{"to":2}'), 409, 'RSL_TRANSFER_FAILED'],
    [post('/api/add-member', '{"id":2,"address":"x"}'), 400, 'host:port'],
    [post('/api/remove-member', '{"id":1}'), 409, 'RSL_ILLEGAL_CHANGE'],
    [post('/api/add-member', '{"id":1,"address":"127.0.0.1:7001"}'), 200, 'a member already'],
    [post('/api/remove-member', '{"id":9}'), 200, 'There is no member 9'],
  ] as const)
    expect(await response).toMatchObject({ status, body: expect.stringContaining(message) });
});

test('a body that never ends gets 408', async () => {
  const { open, server } = await serve(adminHandler(await startSingleNode(), asAdmin));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const request = open('POST', save, { 'content-type': 'application/json' });
  const response = responseTo(request);
  request.write('{');
  await once(server, 'request');
  await vi.advanceTimersByTimeAsync(5_000);
  expect(await response).toMatchObject({ status: 408, headers: { connection: 'close' } });
});

test('an HTTP/2 stream is closed once its body is refused', async () => {
  const handler = adminHandler(await startSingleNode(), asAdmin);
  const server = http2.createServer(handler as never).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => client.destroy());
  const headers = { ':method': 'POST', ':path': save, 'content-type': 'application/json' };
  const request = client.request(headers);
  request.write(' '.repeat(10_000));
  let body = '';
  request.on('data', (chunk) => (body += chunk));
  const [stream] = await once(server, 'stream');
  await Promise.all([once(stream, 'close'), once(request, 'end')]);
  expect(body).toContain('exceeds 4096 bytes');
});

test('a body that a framework has consumed is reported as such', async () => {
  const handler = adminHandler(await startSingleNode(), asAdmin);
  const { post } = await serve((request, response) => {
    void json(request).then(() => handler(request, response));
  });
  expect(await post(save)).toMatchObject({
    status: 500,
    body: expect.stringContaining('request.body'),
  });
});

test('a burst of requests shares a few checks', async () => {
  const node = await startSingleNode();
  const handler = adminHandler(node);
  const checkHealth = vi.spyOn(node.replica, 'checkHealth');
  await Promise.all(Array.from({ length: 100 }, () => handler.overview()));
  expect(checkHealth).toHaveBeenCalledTimes(2);
});

test('works under a prefix, and behind middleware that has parsed the body', async () => {
  const handler = adminHandler(await startSingleNode(), { ...asAdmin, basePath: '/ops/rsl' });
  const { get, post } = await serve((request, response) => {
    if (request.method === 'GET') handler(request, response);
    else void json(request).then((body) => handler(Object.assign(request, { body }), response));
  });
  const requests = [get('/ops/rsl/livez'), get('/livez'), post(`/ops/rsl${save}`)];
  expect(await statuses(...requests)).toEqual([200, 404, 200]);
  expect((await get('/ops/rsl')).headers.location).toBe('./rsl/');
});

test('invalid arguments are rejected', async () => {
  const node = await startSingleNode();
  expect(() => adminHandler(node.replica as never)).toThrow('{ replica }');
  expect(() => adminHandler(node, { host: [] } as never)).toThrow('hosts');
  expect(() => adminHandler(node, { hosts: ['http://a'] })).toThrow('got "http://a"');
  expect(() => adminHandler(node, { basePath: 'rsl' })).toThrow("such as '/rsl'");
});
