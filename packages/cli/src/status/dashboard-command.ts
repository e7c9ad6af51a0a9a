/** `rsl dashboard`, which serves the dashboard of a running group on the operator's machine. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { InvalidOptionError, RslError } from '@rsl/core';
import { formatAddress, type HostPort, isLoopback } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { parseHostPort } from '../common/option-parsers.ts';
import { printJson, printLine } from '../common/output.ts';
import { type RemoteFlags, remoteCommand, toDialAddress } from '../common/remote.ts';
import { RemoteGroup } from './remote-group.ts';

type DashboardFlags = RemoteFlags & { readonly listen?: HostPort; readonly allowRemote?: true };

const connectionsMax = 256;

export function addDashboardCommand(root: Command): void {
  const listenHelp = 'where to serve the page (default: a free port of 127.0.0.1)';
  remoteCommand(root, 'dashboard')
    .description('Serves the dashboard of a running group, and prints its URL.')
    .option('--listen <host:port>', listenHelp, parseHostPort)
    .option('--allow-remote', 'allow a --listen address that other machines can reach')
    .action(async (flags: DashboardFlags) => {
      const { url } = await serveDashboard(flags);
      if (flags.json) printJson({ url });
      else printLine(`Open this URL, and keep it secret: it acts with your credentials.\n${url}`);
    });
}

/** Rejects unless a node answers now. Later on, the page itself reports such an outage. */
export async function serveDashboard(flags: DashboardFlags) {
  const { allowRemote = false, listen = { host: '127.0.0.1', port: 0 } } = flags;
  if (!allowRemote && !isLoopback(listen.host)) {
    const problem = `the secret URL would reach ${listen.host} unencrypted`;
    const advice = 'use an SSH tunnel, or pass --allow-remote on a fully trusted network';
    throw new InvalidOptionError('--listen', `${problem}; ${advice}`);
  }
  const { dashboardHandler } = await import('@rsl/admin');
  const group = new RemoteGroup(flags, [listen.host]);
  await group.overview();
  const handler = dashboardHandler(group);
  const server = createServer({ requestTimeout: 10_000 }, handler);
  server.maxConnections = connectionsMax;
  await once(server.listen(listen), 'listening').catch((cause: Error) => {
    group.close();
    throw new RslError('RSL_LISTEN_FAILED', `${cause.message}; change --listen`, { cause });
  });
  const { port } = server.address() as AddressInfo;
  const close = (): void => {
    server.close().closeAllConnections();
    group.close();
  };
  return {
    url: `http://${formatAddress(toDialAddress({ ...listen, port }))}${handler.path}`,
    close,
  };
}
