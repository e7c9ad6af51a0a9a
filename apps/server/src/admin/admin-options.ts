/** The options of `start` and `join` that configure the admin port. */
import { type Command, InvalidArgumentError } from 'commander';
import { parseHostPort } from 'rsl/internal';

export function addAdminOptions(command: Command): void {
  const adminHelp = 'listen address for metrics, health checks and the dashboard';
  const hostHelp = 'another host name under which browsers reach --admin; repeatable';
  command
    .option('--admin <host:port>', adminHelp, parseHostPort)
    .option('--admin-host <name>', hostHelp, collectHostName, []);
}

function collectHostName(name: string, previous: readonly string[]): string[] {
  if (/^[\w.-]+$/.test(name)) return [...previous, name];
  throw new InvalidArgumentError('Expected a host name without a port, such as rsl.example.com.');
}
