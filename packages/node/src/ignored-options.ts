/** Warns about options of `startNode` that are valid, but have no effect on this node. */
import type { Logger } from '@rsl/core';
import type { NodeOptions } from './api.ts';
import type { Network } from './network.ts';
import { hasMethod } from './options.ts';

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
  // A machine with `execute` is a plain state machine, not a definition from `defineMachine`.
  if (options.checks !== undefined && hasMethod(options.machine, 'execute'))
    warn('checks', 'it applies only to a definition from defineMachine');
  // An option with an `open` method is a custom listener or transport.
  const hasDefaultListener = network.clients !== undefined && !hasMethod(options.clients, 'open');
  if (
    options.allowPlaintext === true &&
    hasMethod(options.transport, 'open') &&
    !hasDefaultListener
  )
    warn('allowPlaintext', 'it does not apply to a custom `transport` or `clients`');
}
