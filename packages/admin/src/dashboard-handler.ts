/** `dashboardHandler`: serves the dashboard of a group that runs in other processes. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { RequestListener } from 'node:http';
import type { DashboardSource } from './api.ts';
import { coalesce } from './coalesce.ts';
import { Actions } from './http/actions.ts';
import { HttpError, send } from './http/reply.ts';
import { Router } from './http/router.ts';
import { createDashboardRoutes } from './http/routes.ts';

/**
 * Returns a request listener for `rsl dashboard`. Whoever knows its random `path` acts as the
 * source's user, and any other path gets status 404. A cookie would not do, because browsers send
 * it to every port of a host, including those of other local users.
 */
export function dashboardHandler(source: DashboardSource): RequestListener & { path: string } {
  const basePath = `/${randomBytes(24).toString('base64url')}`;
  const overview = coalesce(() => source.overview());
  const routes = createDashboardRoutes(overview, new Actions(source, overview, source.logger));
  const access = { basePath, hosts: () => source.hosts, authenticate: async () => source.user() };
  const router = new Router(new Map(routes), access, source.logger);
  const refusal = new HttpError(404, 'Open the whole URL that `rsl dashboard` has printed.').reply;
  const secret = Buffer.from(basePath);
  const listener: RequestListener = (request, response) => {
    const given = Buffer.alloc(secret.length);
    given.write(request.url ?? '');
    if (timingSafeEqual(given, secret)) router.listener(request, response);
    else send(request, response, refusal);
  };
  return Object.assign(listener, { path: `${basePath}/` });
}
