/** Warns about options of `startNode` that are valid, but have no effect on this node. */
import { hasMethod } from '@rsl/client/internal';
import type { Logger } from '@rsl/core';
import type { NodeOptions } from '../api.ts';
import type { Network } from './network.ts';

const isCustom = (listenerOrTransport: unknown): boolean => hasMethod(listenerOrTransport, 'open');
const isPlainStateMachine = (machine: unknown): boolean => hasMethod(machine, 'execute');

export function warnOfIgnoredOptions(
  options: NodeOptions,
  network: Pick<Network, 'clients'>,
  logger: Logger,
): void {
  const warn = (option: string, reason: string): void =>
    logger.warn({ event: 'ignored-option', option }, `ignoring \`${option}\`: ${reason}`);
  if (network.clients === undefined) {
    const reason = 'this node serves no clients';
    if (options.users !== undefined) warn('users', reason);
    if (Object.keys(options.clients ?? {}).length > 0)
      warn('clients', `${reason}, because it has no client address`);
  }
  for (const option of ['holdEffects', 'queryTimeoutMs', 'store'] as const)
    if (options[option] !== undefined && isPlainStateMachine(options.machine))
      warn(option, 'it applies only to a definition from defineMachine');
  const hasDefaultListener = network.clients !== undefined && !isCustom(options.clients);
  if (options.allowPlaintext === true && isCustom(options.transport) && !hasDefaultListener)
    warn('allowPlaintext', 'it does not apply to a custom `transport` or `clients`');
}
