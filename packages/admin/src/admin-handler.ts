/** `adminHandler`: assembles the monitor, the metrics and the routes of one replica. */
import { hostname } from 'node:os';
import { InvalidOptionError } from '@rsl/core';
import { checkNoDuplicateCore } from '@rsl/core/internal';
import { checkOptionNames, resolveLogger } from '@rsl/core/protocol';
import { groupMonitorOf } from '@rsl/node/internal';
import * as v from 'valibot';
import type { AdminHandler, AdminOptions, AdminTarget } from './api.ts';
import { coalesce } from './coalesce.ts';
import { Actions } from './http/actions.ts';
import { authenticateRequest } from './http/authentication.ts';
import { type Access, Router } from './http/router.ts';
import { createDashboardRoutes, createMemberRoutes } from './http/routes.ts';
import { createRegistry } from './prometheus/registry.ts';

/**
 * Returns a request listener that serves `/metrics`, `/livez`, `/readyz`, `/status`, `/can-stop`,
 * and the dashboard at `/`. Throws RSL_INVALID_OPTION if an argument is invalid.
 *
 * ```js
 * createServer(adminHandler(node)).listen(9401, '127.0.0.1');
 * ```
 *
 * The HTTP server is responsible for TLS and for limiting connections.
 */
export function adminHandler(target: AdminTarget, options: AdminOptions = {}): AdminHandler {
  checkArguments(target, options);
  const { replica } = target;
  checkNoDuplicateCore({ replica });
  const logger = resolveLogger(options.logger, replica.status().group, replica.id);
  const monitor = groupMonitorOf(target);
  monitor.version ??= options.version;
  const registry = createRegistry(target, monitor);
  const overview = coalesce(() => monitor.overview('new'));
  const recentOverview = coalesce(() => monitor.overview('recent'));
  const routes = new Map([
    ...createDashboardRoutes(recentOverview, new Actions(target, recentOverview, logger)),
    ...createMemberRoutes(replica, overview, registry),
  ]);
  const access: Access = {
    basePath: options.basePath ?? '',
    hosts() {
      const { members, peers } = replica.status();
      const addresses = [...members, ...peers].flatMap((peer) => Object.values(peer.addresses));
      return [...(options.hosts ?? []), hostname(), ...addresses];
    },
    async authenticate(request, response) {
      const user = await authenticateRequest(request, response, target, options);
      options.onAuthenticated?.(request, user);
      return user;
    },
  };
  return Object.assign(new Router(routes, access, logger).listener, { registry, overview });
}

const matching = (pattern: RegExp) => v.pipe(v.string(), v.regex(pattern));

const optionRules: Record<keyof AdminOptions, readonly [v.GenericSchema, expected: string]> = {
  authenticate: [v.function(), 'a function'],
  onAuthenticated: [v.function(), 'a function'],
  basePath: [matching(/^\/[\w./~%-]*$/), "a path such as '/rsl'"],
  hosts: [v.array(matching(/^[\w.-]+(:\d+)?$/)), "host names such as ['rsl.example.com']"],
  version: [matching(/^[ -~]{1,64}$/), '1 to 64 ASCII characters'],
  logger: [v.object({}), 'a logger'],
};

function checkArguments(target: AdminTarget | undefined, options: AdminOptions): void {
  if (typeof target?.replica?.peerReports !== 'function')
    throw new InvalidOptionError(
      'node',
      'expected the result of `await startNode`, or { replica }',
    );
  checkOptionNames(options, optionRules);
  for (const [name, [schema, expected]] of Object.entries(optionRules)) {
    const { issues } = v.safeParse(v.optional(schema), options[name as keyof AdminOptions]);
    if (issues)
      throw new InvalidOptionError(name, `expected ${expected}, got ${issues[0].received}`);
  }
}
