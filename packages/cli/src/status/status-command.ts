/** Defines `rsl status`, which shows the whole group as one or more servers see it. */
import type { HostPort } from '@rsl/transport-tcp';
import { type Command, InvalidArgumentError } from 'commander';
import type { ServerAddress } from '../common/admin-client.ts';
import { parseBoundedInteger, parseHostPort, ServerOption } from '../common/option-parsers.ts';

export interface StatusOptions {
  readonly client: readonly ServerAddress[];
  readonly json: boolean;
  /** How long to wait for the servers, in seconds. */
  readonly timeout: number;
}

export interface StatusActions {
  status(this: void, options: StatusOptions): Promise<void>;
}

const endpointsMax = 64;

const parseSeconds = (text: string): number => parseBoundedInteger(text, 1, 600);

export function addStatusCommand(root: Command, actions: StatusActions): void {
  root
    .command('status')
    .description('Shows the group. Exits with 0 if healthy, 3 if degraded, 1 if unavailable.')
    .addOption(
      new ServerOption('--client <list>', 'client addresses of servers: HOST:PORT,…; repeatable')
        .argParser(collectEndpoints)
        .makeOptionMandatory(),
    )
    .option('--json', 'print JSON instead of a table', false)
    .option('--timeout <seconds>', 'how long to wait for the servers', parseSeconds, 5)
    .action((options: StatusOptions) => actions.status(options));
}

function collectEndpoints(text: string, previous: readonly HostPort[] = []): readonly HostPort[] {
  const endpoints = [...previous, ...text.split(',').map((part) => parseHostPort(part.trim()))];
  if (endpoints.length <= endpointsMax) return endpoints;
  throw new InvalidArgumentError(`Expected at most ${endpointsMax} addresses.`);
}
