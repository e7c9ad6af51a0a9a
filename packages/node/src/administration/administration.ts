/** Checks the role and the arguments of a client's request, and runs its operation. */
import type { Administer } from '@rsl/client';
import { InvalidOptionError, type Logger, type PeerAddress, RslError } from '@rsl/core';
import { checkRole } from '@rsl/core/internal';
import { checkOptionNames } from '@rsl/core/protocol';
import { binaryOperations } from './connect-admin.ts';
import { LogServer } from './log-server.ts';
import { type Operation, type OperationContext, operations } from './operations.ts';
import { RemoteReaders } from './remote-readers.ts';

const operationsByName = new Map<string, unknown>(Object.entries(operations));

export function createAdministration(
  node: OperationContext['node'] & Pick<OperationContext, 'replica'>,
  listedMembers: readonly PeerAddress[],
  logger: Logger,
  dataDir?: string,
): Administer {
  const { replica } = node;
  const readers = new RemoteReaders(logger);
  const log = new LogServer(dataDir);
  const shared = { node, replica, listedMembers, log, readers, progress: { lagging: [] } };
  const loggedConnections = new WeakSet<AbortSignal>();
  return async (request) => {
    const { args, operation: name, signal, timeoutMs, user } = request;
    const operation = operationsByName.get(name) as Operation<object, unknown> | undefined;
    if (operation === undefined) {
      const problem = `this node has no operation ${JSON.stringify(name)}`;
      throw new InvalidOptionError('operation', `${problem}; use the node's version of rsl`);
    }
    if (operation.role !== 'any') {
      if (request.isNonMember) {
        const problem = `the certificate identifies ${user}, which is not in the group`;
        throw new RslError('RSL_PERMISSION_DENIED', `${problem}; use a client's certificate`);
      }
      checkRole(request.role, operation.role, `the operation ${name}`);
    }
    checkOptionNames(args, operation.argNames);
    // An archiver repeats these operations all the time, so log only the first of its connection.
    const isRepeated = binaryOperations.has(name) || name === 'log.status';
    const isLogged = operation.role === 'admin' && !(isRepeated && loggedConnections.has(signal));
    if (isLogged) loggedConnections.add(signal);
    if (isLogged)
      logger.info(
        { event: 'admin-operation', operation: name, args, user },
        'running an operation',
      );
    const client = { name: user ?? 'anonymous', role: request.role };
    return operation.run({ ...shared, client, call: { timeoutMs, signal } }, args);
  };
}
