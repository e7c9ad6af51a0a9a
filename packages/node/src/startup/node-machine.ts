/** Connects the machine of a node to the copies of its releases, where it can have any. */
import { hasMethod } from '@rsl/client/internal';
import { InvalidOptionError, type Logger, type PeerAddress } from '@rsl/core';
import type { Machine } from '@rsl/machine';
import { moduleOf, withCopies } from '@rsl/machine/internal';
import { isLoopback, parseAddress } from '@rsl/transport-tcp';
import type { NodeMachine, NodeOptions } from '../api.ts';
import { NodeWatchdog, openCopies, type SharedCopyFiles } from '@rsl/releases/internal';

/** Returns the machine to run. Creates no files. */
export async function prepareMachine(
  options: NodeOptions,
  members: readonly PeerAddress[],
  logger: Logger,
  host?: { readonly copyFiles: SharedCopyFiles; readonly dataDir: string },
): Promise<NodeMachine> {
  const { clock, dataDir } = options;
  if (!hasMethod(options.machine, 'create') || hasMethod(options.machine, 'execute'))
    return options.machine;
  const machine = options.machine as Machine;
  checkCanBeDeployed(machine, options, members);
  const copies = await openCopies(machine, dataDir, logger, host?.copyFiles);
  if (copies === undefined) return machine;
  if (dataDir === undefined || clock !== undefined) return withCopies(machine, copies);
  const watchdog = new NodeWatchdog(
    { dataDir, hostDir: host?.dataDir },
    logger,
    options.slotTimeoutMs,
  );
  return withCopies(machine, { ...copies, watchdog });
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
    const advice = 'add `module: import.meta.url` to defineMachine';
    throw new InvalidOptionError('machine', `${problem}; ${advice}`);
  }
  if (dataDir !== undefined) return;
  const problem = `is required ${because}, to keep the code of the machine's earlier releases`;
  throw new InvalidOptionError('dataDir', `${problem}; give each node its own directory`);
}
