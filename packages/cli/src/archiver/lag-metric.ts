/** Serves the archive's lag to Prometheus. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { RslError } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';

const connectionsMax = 16;
const name = 'rsl_archive_lag_seconds';

/** `completeAtMs` returns when the archive was last complete, or undefined if it never was. */
export async function serveLagMetric(
  listen: HostPort,
  completeAtMs: () => number | undefined,
): Promise<Server> {
  const server = createServer({ requestTimeout: 10_000 }, (request, response) => {
    if (request.url !== '/metrics') return void response.writeHead(404).end();
    const atMs = completeAtMs();
    // An archiver that keeps restarting must not look as if it had just caught up.
    const lag = atMs === undefined ? '+Inf' : Math.max(0, Date.now() - atMs) / 1_000;
    response
      .writeHead(200, { 'content-type': 'text/plain; version=0.0.4' })
      .end(
        `# HELP ${name} The time since the archive last had every acknowledged command.\n` +
          `# TYPE ${name} gauge\n${name} ${lag}\n`,
      );
  });
  server.maxConnections = connectionsMax;
  server.setTimeout(10_000);
  await once(server.listen(listen), 'listening').catch((cause: Error) => {
    throw new RslError('RSL_LISTEN_FAILED', `${cause.message}; change --metrics`, { cause });
  });
  return server;
}
