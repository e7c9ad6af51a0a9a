/** Calls the commands and queries of a machine from `defineMachine` through a remote client. */
import type { ProposeOptions } from '@rsl/core';
import type { Commands, Invocation, Machine, Queries, Watches } from '@rsl/machine';
import { CallCoalescer, createCallProxy, MachineCodec } from '@rsl/machine/internal';
import { type Client, RunningClient } from './client.ts';

/**
 * Returns typed functions that call the commands and queries of machine `M`, and watch its queries.
 * The client must use `machineCodec()`. To create both the client and these functions, use
 * `connect`.
 */
export function machineCalls<M extends Machine>(
  client: Client<Invocation, unknown>,
): { readonly commands: Commands<M>; readonly queries: Queries<M>; readonly watch: Watches<M> } {
  return {
    commands: createCallProxy(proposerOf(client)) as Commands<M>,
    queries: createCallProxy((call, options) => client.query(call, options)) as Queries<M>,
    watch: createCallProxy((call, options) => client.watch(call, options), 'watch') as Watches<M>,
  };
}

/** Returns a function like `client.propose` that packs a burst of calls into multicalls. */
function proposerOf(client: Client<Invocation, unknown>) {
  return client instanceof RunningClient && client.codec instanceof MachineCodec
    ? new CallCoalescer(client.multicallTarget, client.codec).propose
    : (call: Invocation, options?: ProposeOptions) => client.propose(call, options);
}
