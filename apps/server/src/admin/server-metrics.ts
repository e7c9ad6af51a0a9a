/** The `rsl_server_*` metrics, which describe the keys and the Redis clients. */
import { Counter, Gauge, type Registry } from 'prom-client';
import type { ServerContext } from '../server-commands/command-types.ts';
import { reportedMaxMemoryOf } from '../state/memory-limits.ts';

export function registerServerMetrics(registry: Registry, server: ServerContext): void {
  const { counters, limits, machine, refusals, replica } = server;
  const labels = { group: replica.status().group, replica: replica.id };
  const add = (name: string, help: string, read: () => number | Record<string, number>): void => {
    const collect = (): void => {
      const value = read();
      // A counter has no `set` method, so reset it and then increment it to the current value.
      metric.reset();
      if (typeof value === 'number') return metric.inc(labels, value);
      for (const [reason, count] of Object.entries(value)) metric.inc({ ...labels, reason }, count);
    };
    const labelNames = ['group', 'replica', 'reason'];
    const options = {
      name: `rsl_server_${name}`,
      help,
      labelNames,
      collect,
      registers: [registry],
    };
    const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
  };
  add('keys', 'The number of keys.', () => machine.keyspace.size);
  add('memory_used_bytes', 'The estimated size of the data.', () => machine.keyspace.totalBytes);
  add('memory_max_bytes', "The group's limit on the size of the data.", () =>
    reportedMaxMemoryOf(replica.status().settings),
  );
  add('connections', 'Open connections of Redis clients.', () => counters.connections);
  add('connections_max', 'The value of --max-connections.', () => limits.connectionsMax);
  add('commands_total', 'Redis commands received, including reads.', () => counters.commands);
  add('refusals_total', 'Redis commands and clients that were refused.', () => ({
    ...machine.refusals,
    ...refusals.counts,
  }));
}
