/** Tests who may use the credentials behind `rsl dashboard`. */
import { dashboardHandler } from '@rsl/admin';
import { RslError, silentLogger } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { serve } from '../fixture.ts';

async function start(role: 'admin' | 'read-only') {
  const transferLeadership = vi.fn(async () => 2);
  const handler = dashboardHandler({
    replica: { id: 1, transferLeadership },
    overview: () => Promise.reject(new RslError('RSL_CLOSED', 'no member answers')),
    user: () => ({ name: 'ann', role }),
    hosts: [],
    logger: silentLogger,
  });
  const action = `${handler.path}api/transfer-leadership`;
  return { ...(await serve(handler)), action, path: handler.path, transferLeadership };
}

test('only a same-origin request with the secret path gets anything', async () => {
  const { action, get, path, post, transferLeadership } = await start('admin');
  const secret = path.slice(1, -1);
  expect(path).not.toBe((await start('admin')).path);
  for (const wrong of ['/', '/api/dashboard', path.slice(0, -2), `/x${path}`, `/?${path}`]) {
    const response = await get(wrong);
    expect(response.status).toBe(404);
    expect(JSON.stringify(response)).not.toContain(secret);
  }
  expect((await post('/api/transfer-leadership')).status).toBe(404);
  for (const headers of [{ origin: 'http://127.0.0.1:1' }, { host: 'evil.example' }])
    expect((await post(action, '{}', headers)).status).toBe(403);
  expect(transferLeadership).not.toHaveBeenCalled();
  expect((await get(path)).headers).toMatchObject({ 'referrer-policy': 'same-origin' });
  expect((await post(action)).body).toContain('Member 2 is now the leader');
});

test('actions need the admin role, and the page learns why there is no overview', async () => {
  const { action, get, path, post } = await start('read-only');
  expect((await post(action)).status).toBe(403);
  const body = expect.stringContaining('no member answers');
  expect(await get(`${path}api/dashboard`)).toMatchObject({ status: 503, body });
});
