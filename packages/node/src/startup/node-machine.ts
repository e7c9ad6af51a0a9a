/** Connects the machine of a node to the copies of its releases, where it can have any. */
import { hasMethod } from '@rsl/client/internal';
import { type Factory, InvalidOptionError, type Logger, type PeerAddress } from '@rsl/core';
import type { Machine } from '@rsl/machine';
import { moduleOf } from '@rsl/machine/internal';
import { keepReleases } from '@rsl/releases';
import { isLoopback, parseAddress } from '@rsl/transport-tcp';
import type { NodeMachine, NodeOptions } from '../api.ts';

/** Returns the machine to run. Creates no files. */
export async function prepareMachine(
  options: NodeOptions,
  members: readonly PeerAddress[],
  logger: Logger,
  host?: { readonly dataDir: string },
): Promise<NodeMachine> {
  const { clock, dataDir, slotTimeoutMs } = options;
  if (!hasMethod(options.machine, 'create') || hasMethod(options.machine, 'execute'))
    return options.machine;
  const machine = options.machine as Machine;
  checkCanBeDeployed(machine, options, members);
  if (moduleOf(machine) === undefined) return machine;
  const log = options.log as Partial<Factory<unknown>> | undefined;
  if (dataDir === undefined && log?.isInMemory !== true) throw dataDirError('with a durable log');
  const hasWatchdog = clock === undefined;
  return keepReleases(machine, { dataDir, hasWatchdog, host, logger, slotTimeoutMs });
}

/** Without stored copies, a group's code can never change, which is acceptable only in tests. */
function checkCanBeDeployed(
  machine: Machine,
  { dataDir, listen }: NodeOptions,
  members: readonly PeerAddress[],
): void {
  const listed = members
    .flatMap(({ addresses }) => Object.entries(addresses))
    .flatMap(([transport, text]) => (transport === 'memory' ? [] : text));
  const address = [listen, ...listed].find((text) => {
    const host = parseAddress(text ?? '')?.host;
    return host !== undefined && !isLoopback(host);
  });
  if (address === undefined) return;
  const because = `on a real network (${address})`;
  if (moduleOf(machine) === undefined) {
    const problem = `needs a module ${because}, or its code could never change`;
    const advice = 'add `module: import.meta.url` to defineMachine, and pass its result unchanged';
    throw new InvalidOptionError('machine', `${problem}; ${advice}`);
  }
  if (dataDir === undefined) throw dataDirError(because);
}

function dataDirError(because: string): InvalidOptionError {
  const problem = `is required ${because}, to keep the code of the machine's earlier releases`;
  return new InvalidOptionError('dataDir', `${problem}; give each node its own directory`);
}
