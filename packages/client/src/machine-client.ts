/** Calls the commands and queries of a machine from `defineMachine` through a remote client. */
import type { Commands, Invocation, Machine, Queries, Watches } from '@rsl/machine';
import { createCallProxy } from '@rsl/machine/internal';
import type { Client } from './client.ts';

/**
 * Returns typed functions that call the commands and queries of machine `M`, and watch its queries.
 * The client must use `machineCodec()`. To create both the client and these functions, use
 * `connect` from @rsl/node.
 */
export function machineCalls<M extends Machine>(
  client: Client<Invocation, unknown>,
): { readonly commands: Commands<M>; readonly queries: Queries<M>; readonly watch: Watches<M> } {
  return {
    commands: createCallProxy((call, options) => client.propose(call, options)) as Commands<M>,
    queries: createCallProxy((call, options) => client.query(call, options)) as Queries<M>,
    watch: createCallProxy((call, options) => client.watch(call, options), 'watch') as Watches<M>,
  };
}
