/** Checks each HTTP request's method, origin and user, and passes the request to its route. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '@rsl/core';
import type { AdminUser } from '../api.ts';
import { checkBodySize } from './body.ts';
import { findRequestForgery } from './forgery.ts';
import { HttpError, json, type Reply, send } from './reply.ts';
import type { Route } from './routes.ts';

export interface Access {
  readonly basePath: string;
  /** The names that the Host header may have. */
  hosts(): readonly string[];
  /** Rejects with an HttpError if the sender is unknown. */
  authenticate(request: IncomingMessage, response: ServerResponse): Promise<AdminUser>;
}

export class Router {
  readonly #routes: ReadonlyMap<string, Route>;
  readonly #access: Access;
  readonly #logger: Logger;

  constructor(routes: ReadonlyMap<string, Route>, access: Access, logger: Logger) {
    this.#routes = routes;
    this.#access = access;
    this.#logger = logger;
  }

  readonly listener = (request: IncomingMessage, response: ServerResponse): void => {
    const onError = (err: unknown): Reply => {
      if (err instanceof HttpError) return err.reply;
      this.#logger.error({ err }, 'failed to answer an admin request');
      return new HttpError(500, "The request failed. The server's log has the cause.").reply;
    };
    this.answer(request, response)
      .catch(onError)
      .then((reply) => send(request, response, reply))
      .catch((error: unknown) => {
        onError(error);
        request.socket?.destroy();
      });
  };

  /** Runs the request's route and returns the reply. Rejects with an HttpError on refusal. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    checkBodySize(request);
    const [path = '', query] = (request.url ?? '').split('?');
    const base = this.#access.basePath.replace(/\/$/, '');
    const routePath = path.startsWith(base) ? path.slice(base.length) || '/' : '';
    const route = this.#routes.get(routePath);
    if (route === undefined) {
      const paths = ['/', '/status', '/can-stop', '/metrics', '/livez', '/readyz'];
      const list = paths.flatMap((each) => (this.#routes.has(each) ? base + each : [])).join(', ');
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
      route.kind === 'scrape' ? undefined : findRequestForgery(request, this.#access.hosts());
    if (forgery !== undefined) throw new HttpError(403, forgery);
    const redirect = routePath === '/' ? redirectToTrailingSlash(request) : undefined;
    if (redirect !== undefined) return redirect;
    const user = await this.#access.authenticate(request, response);
    if (route.kind === 'action' && user.role !== 'admin')
      throw new HttpError(
        403,
        `This action needs the role admin, but ${user.name} is ${user.role}.`,
      );
    return route.run({ request, query: new URLSearchParams(query), user });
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
