/** `adminHandler`: assembles the monitor, the metrics and the routes of one replica. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { InvalidOptionError } from '@rsl/core';
import { checkNoDuplicateCore, checkOptionNames, resolveLogger } from '@rsl/core/internal';
import * as v from 'valibot';
import type { AdminHandler, AdminOptions, AdminTarget } from './api.ts';
import { Actions } from './http/actions.ts';
import { HttpError, type Reply, send } from './http/reply.ts';
import { Router } from './http/router.ts';
import { createRoutes } from './http/routes.ts';
import { GroupMonitor } from './monitor/group-monitor.ts';
import { createRegistry } from './prometheus/registry.ts';

/**
 * A monitor exchanges status reports with a replica's peers. All handlers of a replica share one
 * monitor, because two would overwrite each other's reports.
 */
const monitors = new WeakMap<object, GroupMonitor>();

/**
 * Returns a request listener that serves `/metrics`, `/livez`, `/readyz`, `/status`, `/can-stop`,
 * and the dashboard at `/`. Throws RSL_INVALID_OPTION if an argument is invalid.
 *
 * ```js
 * createServer(adminHandler(node)).listen(9401, '127.0.0.1');
 * ```
 *
 * Call it once on every member. From then on, the member reports its disk usage, alarms and
 * measurements to its peers. The HTTP server is responsible for TLS and for limiting connections.
 */
export function adminHandler(target: AdminTarget, options: AdminOptions = {}): AdminHandler {
  checkArguments(target, options);
  const { replica } = target;
  checkNoDuplicateCore({ replica });
  const logger = resolveLogger(options.logger, replica.status().group, replica.id);
  const monitor = monitors.get(replica) ?? new GroupMonitor(target, options.version, logger);
  monitors.set(replica, monitor);
  monitor.version ??= options.version;
  const registry = createRegistry(target, monitor);
  const routes = createRoutes({ replica, monitor, registry, actions: new Actions(target, logger) });
  const router = new Router(routes, target, options);
  const onError = (err: unknown): Reply => {
    if (err instanceof HttpError) return err.reply;
    logger.error({ err }, 'failed to answer an admin request');
    return new HttpError(500, "The request failed. The server's log has the cause.").reply;
  };
  const listener = (request: IncomingMessage, response: ServerResponse): void => {
    router
      .answer(request, response)
      .catch(onError)
      .then((reply) => send(request, response, reply))
      .catch((error: unknown) => {
        onError(error);
        request.socket?.destroy();
      });
  };
  return Object.assign(listener, { registry, overview: monitor.overview });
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
