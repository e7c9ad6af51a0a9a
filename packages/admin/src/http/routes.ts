/** The paths that the handler serves, and who may request each. */
import type { IncomingMessage } from 'node:http';
import type { Registry } from 'prom-client';
import type { AdminTarget, AdminUser } from '../api.ts';
import { coalesce } from '../coalesce.ts';
import type { GroupMonitor } from '../monitor/group-monitor.ts';
import { createReadinessCheck } from '../monitor/readiness.ts';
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
  const findUnreadiness = createReadinessCheck(replica);
  const readyz = async (): Promise<Reply> => {
    const reason = await findUnreadiness();
    if (reason !== undefined) throw new HttpError(503, `${reason} See /status for details.`);
    return json({ message: 'ok' });
  };
  const metrics = coalesce(async () => ({
    contentType: registry.contentType,
    body: Buffer.from(await scrape(registry)),
  }));
  const dashboard = async ({ query, user }: Call): Promise<Reply> => {
    const afterMs = Number(query.get('after'));
    if (Number.isNaN(afterMs)) throw new HttpError(400, '`after` must be a time in milliseconds.');
    return json({
      overview: await monitor.recentOverview(),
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
    ['/can-stop', { kind: 'read', run: ({ query }) => answerCanStop(replica, query.get('id')) }],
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

/** A refusal has the status 503, so that `curl --fail` is enough to act on the answer. */
async function answerCanStop(replica: AdminTarget['replica'], id: string | null): Promise<Reply> {
  if (id !== null && !(/^[1-9]\d{0,4}$/.test(id) && Number(id) <= 65_535))
    throw new HttpError(400, '`id` must be a member ID from 1 to 65535.');
  if (replica.ended.aborted) throw new HttpError(503, 'The replica has stopped. Ask another.');
  const verdict = await replica.canStop(id === null ? undefined : Number(id));
  return { ...json(verdict), status: verdict.canStop ? 200 : 503 };
}
