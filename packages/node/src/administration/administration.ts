/** Checks the role and the arguments of a client's request, and runs its operation. */
import type { Administer } from '@rsl/client';
import { InvalidOptionError, type Logger, type PeerAddress, RslError } from '@rsl/core';
import { checkRole } from '@rsl/core/internal';
import { checkOptionNames } from '@rsl/core/protocol';
import { type Operation, type OperationContext, operations } from './operations.ts';
import { RemoteReaders } from './remote-readers.ts';

const operationsByName = new Map<string, unknown>(Object.entries(operations));

export function createAdministration(
  node: OperationContext['node'] & Pick<OperationContext, 'replica'>,
  listedMembers: readonly PeerAddress[],
  logger: Logger,
): Administer {
  const { replica } = node;
  const readers = new RemoteReaders(logger);
  const shared = { node, replica, listedMembers, readers, progress: { lagging: [] } };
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
    if (operation.role === 'admin' && name !== 'snapshot.read')
      logger.info(
        { event: 'admin-operation', operation: name, args, user },
        'running an operation',
      );
    const client = { name: user ?? 'anonymous', role: request.role };
    return operation.run({ ...shared, client, call: { timeoutMs, signal } }, args);
  };
}
