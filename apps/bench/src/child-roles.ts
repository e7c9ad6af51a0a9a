/** The entry points of `rsl-bench child <role>`. A child loads only the code of its role. */

/**
 * Each role receives its setup, and returns the functions to serve over RPC, if any. `never` lets
 * each role declare its own type of setup.
 */
export type Roles = Readonly<Record<string, (setup: never) => Promise<object | void>>>;

const typed = () => import('./typed/processes.ts');

export const roles: Roles = {
  replica: async (setup) => (await import('./processes/replica.ts')).replicaFunctions(setup),
  client: async () => (await import('./processes/client.ts')).clientFunctions,
  'bytes-node': async (setup) => (await typed()).bytesNodeFunctions(setup),
  'bytes-client': async (setup) => (await typed()).bytesClientFunctions(setup),
  'typed-node': async (setup) => (await typed()).typedNodeFunctions(setup),
  'typed-client': async (setup) => (await typed()).typedClientFunctions(setup),
  'baseline-replica': async () => (await import('./baseline/replica.ts')).baselineReplicaFunctions,
  'baseline-client': async () => (await import('./baseline/client.ts')).baselineClientFunctions,
  'breadth-section': async () => (await import('./breadth/section-process.ts')).sectionFunctions,
  'log-thread': async () => (await import('./baseline/log-thread.ts')).runWriteLoop(),
};
