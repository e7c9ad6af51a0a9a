/** The paths that the handler serves, and who may request each. */
import type { IncomingMessage } from 'node:http';
import { RslError } from '@rsl/core';
import type { GroupOverview } from '@rsl/node/internal';
import type { Registry } from 'prom-client';
import type { AdminTarget, AdminUser } from '../api.ts';
import { coalesce } from '../coalesce.ts';
import { scrape } from '../prometheus/registry.ts';
import { createReadinessCheck } from '../readiness.ts';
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

export function createMemberRoutes(
  replica: AdminTarget['replica'],
  overview: () => Promise<GroupOverview>,
  registry: Registry,
): [string, Route][] {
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
  return [
    ['/livez', { kind: 'probe', run: livez }],
    ['/readyz', { kind: 'probe', run: readyz }],
    ['/metrics', { kind: 'scrape', run: metrics }],
    ['/status', { kind: 'read', run: async () => json(await overview()) }],
    ['/can-stop', { kind: 'read', run: ({ query }) => answerCanStop(replica, query.get('id')) }],
  ];
}

export function createDashboardRoutes(
  getOverview: () => Promise<GroupOverview>,
  actions: Actions,
): [string, Route][] {
  const dashboard = async ({ user }: Call): Promise<Reply> => {
    const overview = await getOverview().catch((error: unknown) => {
      throw error instanceof RslError ? new HttpError(503, `${error.message}.`) : error;
    });
    return json({ overview, user, actions: user.role === 'admin' ? actions.names : [] });
  };
  const routes: [string, Route][] = [['/api/dashboard', { kind: 'read', run: dashboard }]];
  for (const path of assetPaths) routes.push([path, { kind: 'read', run: () => loadAsset(path) }]);
  for (const name of actions.names) {
    const run = async ({ request, user }: Call): Promise<Reply> =>
      json({ message: await actions.run(name, await readJson(request), user) });
    routes.push([`/api/${name}`, { kind: 'action', run }]);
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
