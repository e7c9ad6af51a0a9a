/** Checks each HTTP request's method, origin and user, and passes the request to its route. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { hostname } from 'node:os';
import type { AdminOptions, AdminTarget } from '../api.ts';
import { authenticateRequest } from './authentication.ts';
import { checkBodySize } from './body.ts';
import { findRequestForgery } from './forgery.ts';
import { HttpError, json, type Reply } from './reply.ts';
import type { Route } from './routes.ts';

export class Router {
  readonly #routes: ReadonlyMap<string, Route>;
  readonly #target: AdminTarget;
  readonly #options: AdminOptions;
  readonly #basePath: string;

  constructor(routes: ReadonlyMap<string, Route>, target: AdminTarget, options: AdminOptions) {
    this.#routes = routes;
    this.#target = target;
    this.#options = options;
    this.#basePath = (options.basePath ?? '').replace(/\/$/, '');
  }

  /** Runs the request's route and returns the reply. Rejects with an HttpError on refusal. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    checkBodySize(request);
    const [path = '', query] = (request.url ?? '').split('?');
    const base = this.#basePath;
    const routePath = path.startsWith(base) ? path.slice(base.length) || '/' : '';
    const route = this.#routes.get(routePath);
    if (route === undefined) {
      const paths = ['/', '/status', '/can-stop', '/metrics', '/livez', '/readyz'];
      const list = paths.map((each) => base + each).join(', ');
      throw new HttpError(404, `There is no such path. Try ${list}.`);
    }
    const methods = route.kind === 'action' ? ['POST'] : ['GET', 'HEAD'];
    if (!methods.includes(request.method ?? ''))
      throw new HttpError(405, `Use the method ${methods[0]}.`, { allow: methods.join(', ') });
    // Health probes are open to anyone.
    if (route.kind === 'probe') return route.run();
    // Refuse unknown host names and cross-site requests. Metrics scrapers are exempt, because they
    // may use any host name from service discovery.
    const forgery =
      route.kind === 'scrape' ? undefined : findRequestForgery(request, this.#allowedHosts());
    if (forgery !== undefined) throw new HttpError(403, forgery);
    const redirect = routePath === '/' ? redirectToTrailingSlash(request) : undefined;
    if (redirect !== undefined) return redirect;
    const user = await authenticateRequest(request, response, this.#target, this.#options);
    this.#options.onAuthenticated?.(request, user);
    if (route.kind === 'action' && user.role !== 'admin')
      throw new HttpError(
        403,
        `This action needs the role admin, but ${user.name} is ${user.role}.`,
      );
    return route.run({ request, query: new URLSearchParams(query), user });
  }

  #allowedHosts(): string[] {
    const { members, peers } = this.#target.replica.status();
    const addresses = [...members, ...peers].flatMap((peer) => Object.values(peer.addresses));
    return [...(this.#options.hosts ?? []), hostname(), ...addresses];
  }
}

/**
 * Returns a redirect if the page's URL lacks a trailing slash, which the dashboard's relative URLs
 * need. Prefers `originalUrl`, because Express strips the mount path from `url`.
 */
function redirectToTrailingSlash(
  request: IncomingMessage & { originalUrl?: string },
): Reply | undefined {
  const [path = ''] = (request.originalUrl ?? request.url ?? '').split('?');
  if (path.endsWith('/')) return undefined;
  const location = `./${path.slice(path.lastIndexOf('/') + 1)}/`;
  return { ...json({ message: `See ${location}` }), status: 307, headers: { location } };
}
