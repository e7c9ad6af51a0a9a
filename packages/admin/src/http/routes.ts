/** The paths that the handler serves, and who may request each. */
import type { IncomingMessage } from 'node:http';
import { RslError } from '@rsl/core';
import type { Registry } from 'prom-client';
import type { AdminTarget, AdminUser } from '../api.ts';
import { coalesce } from '../coalesce.ts';
import type { GroupMonitor } from '../monitor/group-monitor.ts';
import type { DashboardData } from '../overview.ts';
import { scrape } from '../prometheus/registry.ts';
import type { Actions } from './actions.ts';
import { assetPaths, loadAsset } from './assets.ts';
import { readJson } from './body.ts';
import { HttpError, json, type Reply } from './reply.ts';

export interface Call {
  readonly request: IncomingMessage;
  readonly query: URLSearchParams;
  readonly user: AdminUser;
}

/**
 * A route's `kind` selects its access checks:
 * - `probe`: open to anyone, since load balancers and the kubelet have no credentials.
 * - `scrape`: needs a user with any role. Accepts any Host header, because a metrics scraper may
 *   use a name from service discovery.
 * - `read`: needs a user with any role, and an allowed Host header.
 * - `action`: needs the role `admin`, an allowed Host header, and a same-origin POST.
 */
export type Route =
  | { readonly kind: 'probe'; run(): Promise<Reply> }
  | { readonly kind: 'scrape' | 'read' | 'action'; run(call: Call): Promise<Reply> };

interface RouteDependencies {
  readonly replica: AdminTarget['replica'];
  readonly monitor: GroupMonitor;
  readonly registry: Registry;
  readonly actions: Actions;
}

export function createRoutes({
  actions,
  monitor,
  registry,
  replica,
}: RouteDependencies): Map<string, Route> {
  const livez = async (): Promise<Reply> => {
    if (replica.ended.aborted) throw new HttpError(503, 'The replica has stopped.');
    return json({ message: 'ok' });
  };
  const readyz = async (): Promise<Reply> => {
    const readError = await monitor.tryRead();
    const isMember = replica.status().members.some(({ id }) => id === replica.id);
    // A removed member can still read, so check the membership too.
    if (readError === undefined && !isMember)
      throw new HttpError(503, 'The replica is not a member of the group.');
    if (readError === undefined) return json({ message: 'ok' });
    // Reveal only the code: the message lists member addresses, and this route is open to anyone.
    const code = readError instanceof RslError ? readError.code : readError.name;
    throw new HttpError(503, `A linearizable read failed (${code}). See /status for the cause.`);
  };
  const metrics = coalesce(async () => ({
    contentType: registry.contentType,
    body: Buffer.from(await scrape(registry)),
  }));
  const dashboard = async ({ query, user }: Call): Promise<Reply> => {
    const afterMs = Number(query.get('after'));
    if (Number.isNaN(afterMs)) throw new HttpError(400, '`after` must be a time in milliseconds.');
    return json({
      overview: await monitor.overview(),
      samples: monitor.samples.filter(({ atMs }) => atMs > afterMs),
      events: monitor.timeline.events,
      user,
      actions: user.role === 'admin' ? actions.names : [],
    } satisfies DashboardData);
  };
  const routes = new Map<string, Route>([
    ['/livez', { kind: 'probe', run: livez }],
    ['/readyz', { kind: 'probe', run: readyz }],
    ['/metrics', { kind: 'scrape', run: metrics }],
    ['/status', { kind: 'read', run: async () => json(await monitor.overview()) }],
    ['/api/dashboard', { kind: 'read', run: dashboard }],
  ]);
  for (const path of assetPaths) routes.set(path, { kind: 'read', run: () => loadAsset(path) });
  for (const name of actions.names) {
    const run = async ({ request, user }: Call): Promise<Reply> =>
      json({ message: await actions.run(name, await readJson(request), user) });
    routes.set(`/api/${name}`, { kind: 'action', run });
  }
  return routes;
}
