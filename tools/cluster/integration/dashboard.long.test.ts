/** Uses the dashboard in Chromium, against `npm start` and against the admin port of a server. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GroupOverview, MemberOverview, MemberReport } from '@rsl/node/internal';
import pWaitFor from 'p-wait-for';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { waitOptions } from '../deadline.ts';
import { localHosts } from '../hosts.ts';
import { clientPorts, type LocalCluster, startCluster, stopCluster } from '../local-cluster.ts';
import { freePortRange } from '../ports.ts';
import { createGroup, createServers, portsPerServer, type ServerProcess } from '../servers.ts';
import { createPage } from './browser.ts';

const directory = mkdtempSync(join(tmpdir(), 'rsl-dashboard-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('npm start', () => {
  const ids = [1, 2, 3];
  let cluster: LocalCluster;
  const start = async (): Promise<void> => {
    cluster = await startCluster(join(directory, 'demo'), () => {}, ['--', '--log-level', 'warn']);
  };
  beforeAll(start);
  afterAll(() => stopCluster(cluster));

  async function post(
    path: string,
    headers: object,
    body = '{"id":1}',
  ): Promise<number | undefined> {
    const options = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
    const sent = request(cluster.dashboardUrl + path, options).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return response.resume().statusCode;
  }

  test.for(['demo/kill', 'api/remove-member'])(
    '%s refuses forged and invalid requests',
    async (path) => {
      expect(await post(path, { origin: 'http://evil.example' })).toBe(403);
      expect(await post(path, { host: 'evil.example', origin: 'http://evil.example' })).toBe(403);
      expect(await post(path, { 'content-type': 'text/plain' })).toBeOneOf([403, 415]);
      expect(await post(path, {}, ' '.repeat(5_000))).toBe(413);
      expect(await post(path, {}, 'null')).toBe(400);
    },
  );

  test('the URL // is a bad request', async () => {
    expect((await fetch(`${cluster.dashboardUrl}/`)).status).toBe(400);
  });

  test('shows a failover, transfers leadership, and outlives all replicas', async (context) => {
    const ui = await createPage(context);
    await ui.page.goto(cluster.dashboardUrl);
    await ui.waitForBanner('Healthy');
    expect(await ui.rows().count()).toBe(3);
    await ui.button('Start load').click();
    await ui
      .panel('Throughput')
      .getByText(/^Executed ([1-9]\d+|[\d.]+K)/)
      .waitFor();
    await ui.button('Stop load').click();
    await ui.expectAccessible();

    const first = await ui.waitForLeader(ids);
    await ui.button('Kill the leader').click();
    const second = await ui.waitForLeader(ids.filter((id) => id !== first));
    await ui.rows(first).getByText('Unreachable', { exact: true }).waitFor();
    await ui.panel('Timeline').getByText(`Member ${second} became the leader`).first().waitFor();

    const third = ids.find((id) => id !== first && id !== second) as number;
    await ui.button(`Make leader: member ${third}`).press('Enter');
    await ui.dialog.waitFor();
    await ui.page.keyboard.press('Tab');
    await ui.page.keyboard.press('Enter');
    await ui.dialog.waitFor({ state: 'hidden' });
    await ui.waitForLeader([third]);
    // The button has the focus again, and keeps it although an update has disabled it.
    expect(await ui.page.locator(':focus').getAttribute('aria-label')).toBe(
      `Make leader: member ${third}`,
    );

    await ui.button(`Kill member ${third}`).click();
    await ui.waitForBanner('Unavailable');
    await ui.expectToFitPhone();
    await ui.button(`Kill member ${second}`).click();
    await ui.waitForBanner('Stale data');
    await ui.page.reload();
    for (const id of ids) await ui.button(`Restart member ${id}`).dblclick();
    await ui.waitForBanner('Healthy');
    expect(ui.errors).toEqual([]);
  });

  test('a removed member can be added again, even in the next run of the demo', async (context) => {
    const ui = await createPage(context);
    await ui.page.goto(cluster.dashboardUrl);
    const address = await ui.rows(3).getByRole('rowheader').getByText('127.0.0.1').innerText();
    await ui.button('Remove member 3').click();
    await ui.dialog.getByText(/2 voters and need 2 .* one more failure will stop it/).waitFor();
    await ui.confirm('Remove member');
    await ui.page.getByText('2 of 2', { exact: true }).waitFor();

    await ui.page.goto('about:blank');
    await stopCluster(cluster);
    await start();
    await ui.page.goto(cluster.dashboardUrl);
    await ui.button('Add member').click();
    await ui.dialog.getByLabel('Peer address').fill(address);
    await ui.expectAccessible();
    await ui.confirm('Add member');
    await ui.page.getByText('3 of 3', { exact: true }).waitFor();
    expect(ui.errors).toEqual([]);
  });

  test('reports a restart that fails', async (context) => {
    expect(await post('demo/kill', {})).toBe(200);
    const blocker = createServer().listen(clientPorts[0], '127.0.0.1');
    context.onTestFinished(() => void blocker.close());
    await once(blocker, 'listening');
    expect(await post('demo/restart', {})).toBe(500);
  });

  test('refuses to start too few replicas for the existing group', async () => {
    await stopCluster(cluster);
    const lines: string[] = [];
    const started = startCluster(join(directory, 'demo'), (line: string) => void lines.push(line), [
      '--replicas',
      '1',
    ]);
    await expect(started).rejects.toThrow('code 1');
    expect(lines.join()).toContain('Raise --replicas');
  });

  test('the replicas stop if the demo is killed', async () => {
    await stopCluster(cluster);
    const { child } = await startCluster(join(directory, 'killed'), () => {}, ['--replicas', '1']);
    const socket = connect(clientPorts[0], '127.0.0.1');
    socket.write('PING\r\n');
    await once(socket, 'data');
    child.kill('SIGKILL');
    expect(await once(socket, 'close')).toEqual([false]);
  });
});

describe('the admin port of a server', () => {
  let server: ServerProcess;
  let url: string;
  beforeAll(async () => {
    const firstPort = await freePortRange(portsPerServer + 1);
    const address = `127.0.0.1:${firstPort + portsPerServer}`;
    const options = { hosts: localHosts(1), directory, firstPort, extraArgs: ['--admin', address] };
    [server] = createServers(options) as [ServerProcess];
    server.start();
    await createGroup([server]);
    url = `http://${address}/`;
    const isReady = () =>
      fetch(`${url}readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    await pWaitFor(isReady, waitOptions('the server to be ready'));
  });
  afterAll(() => server.kill());

  test('saves a snapshot, shows a refusal, and notices a server that hangs', async (context) => {
    const ui = await createPage(context);
    await ui.page.goto(url);
    await ui.button('Save snapshot').click();
    await ui.confirm('Save snapshot');
    await ui.panel('Timeline').getByText('snapshot').first().waitFor();
    expect(await ui.panel('Local demo').count()).toBe(0);
    expect(ui.errors).toEqual([]);

    await ui.button('Remove member 1').click();
    await ui.dialog.getByText('A group needs at least one voter.').waitFor();
    expect(await ui.button('Remove member').isDisabled()).toBe(true);
    await ui.button('Cancel').click();
    await ui.button('Add member').click();
    await ui.dialog.getByLabel('ID', { exact: true }).fill('1');
    await ui.dialog.getByLabel('Peer address').fill('127.0.0.1:1');
    await ui.dialog.getByRole('button', { name: 'Add member' }).click();
    expect(await ui.dialog.getByRole('alert').innerText()).toContain('already');
    await ui.page.keyboard.press('Escape');

    server.signal('SIGSTOP');
    context.onTestFinished(() => server.signal('SIGCONT'));
    await ui.waitForBanner('Stale data');
    await ui.banner.getByText('If member 1 is down, open another member’s dashboard.').waitFor();
    expect(await ui.button('Save snapshot').isDisabled()).toBe(true);
    server.signal('SIGCONT');
    await ui.waitForBanner('Healthy');
  });

  test('the page works under a prefix, with a password in its URL', async (context) => {
    const ui = await createPage(context);
    let refusal: number | undefined;
    const proxy = createServer(({ url: path = '', headers }, response) => {
      if (headers.authorization !== `Basic ${btoa('ann:secret')}`) {
        response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
      } else if (refusal !== undefined || !path.startsWith('/prefix/')) {
        response.writeHead(refusal ?? 404).end();
      } else {
        request(path.replace('/prefix/', url), (reply) =>
          reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
        ).end();
      }
    });
    const port = await freePortRange(1);
    await once(proxy.listen(port, '127.0.0.1'), 'listening');
    context.onTestFinished(() => void proxy.close());
    await ui.page.goto(`http://ann:secret@127.0.0.1:${port}/prefix/`);
    await ui.waitForBanner('Healthy');
    expect(ui.errors).toEqual([]);
    refusal = 403;
    await ui.waitForBanner('Access denied');
    refusal = 401;
    await ui.waitForBanner('Not signed in');
  });

  test('shows a read-only user the faults of 31 members, in both themes', async (context) => {
    const ui = await createPage(context);
    const data = (await (await fetch(`${url}api/dashboard`)).json()) as { overview: GroupOverview };
    const member = { ...(data.overview.members[0] as MemberOverview), problem: undefined };
    const ids = Array.from({ length: 31 }, (_, i) => i + 1);
    const report = { ...(member.report as MemberReport), state: 'follower' as const };
    const copy = { kind: 'copying', slot: 9, bytes: 1024, bytesTotal: 4096 } as const;
    const faults: Record<number, Partial<MemberOverview>> = {
      2: { isVoting: false, problem: 'is behind the leader' },
      3: { report: undefined, reportAgeMs: undefined, address: `${'long'.repeat(15)}:7401` },
      4: { isStale: true, reportAgeMs: 90_000 },
      5: { report: { ...report, certificateExpiresAtMs: data.overview.atMs - 1 } },
      6: { report: { ...report, alarms: [{ kind: 'disk-low', message: 'Free some space.' }] } },
      7: { report: { ...report, snapshotOperations: [copy] } },
      8: { executedThrough: 150, lagSlots: 50, catchUp: { fromSlot: 100, targetSlot: 200 } },
      9: { role: 'non-member' },
      10: {
        isReachable: false,
        address: '<i>address</i>',
        lastError: '<i>error</i>',
        reportAgeMs: 0,
      },
    };
    const members = ids.map((id) => ({ ...member, id, report, ...faults[id] }));
    const json = { ...data, overview: { ...data.overview, members }, actions: [] };
    await ui.page.route('**/api/dashboard*', (route) => route.fulfill({ json }));
    await ui.page.emulateMedia({ colorScheme: 'dark' });
    await ui.page.goto(url);

    expect(await ui.rows(2).innerText()).toMatch(/Not voting\s+It is behind the leader/);
    expect(await ui.rows(3).innerText()).toContain('No report');
    expect(await ui.rows(4).innerText()).toMatch(/Stale\s+Last report 1 min ago/);
    expect(await ui.rows(5).innerText()).toContain('Expired');
    expect(await ui.rows(10).innerText()).toMatch(/<i>address.*<i>error/s);
    expect(await ui.page.getByText('30 members, configuration').count()).toBe(1);
    expect(await ui.panel('Alarms').innerText()).toMatch(/Member 6: disk-low\s+Free some space/);
    expect(await ui.panel('In progress').innerText()).toMatch(
      /7 is copying.*25%.*8 is catching.*50%/s,
    );
    expect(await ui.panel('Slot window').innerText()).toContain('50 slots to execute');
    expect(await ui.panel('Members').getByRole('button').count()).toBe(0);
    await ui.expectToFitPhone();
    await ui.expectAccessible();
    await ui.button('Light theme').click();
    await ui.page.reload();
    expect(await ui.page.locator('html').getAttribute('data-theme')).toBe('light');
    expect(ui.errors).toEqual([]);
  });
});
