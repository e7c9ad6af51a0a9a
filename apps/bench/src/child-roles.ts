/** The entry points of `rsl-bench child <role>`. A child loads only the code of its role. */
import { serveRpc } from './child.ts';

export async function runChild(role: string | undefined, setupJson = '{}'): Promise<void> {
  const setup = JSON.parse(setupJson) as never;
  switch (role) {
    case 'replica':
      return serveRpc((await import('./processes/replica.ts')).replicaFunctions);
    case 'client':
      return serveRpc((await import('./processes/client.ts')).clientFunctions);
    case 'bytes-node':
      return serveRpc((await import('./typed/processes.ts')).bytesNodeFunctions(setup));
    case 'bytes-client':
      return serveRpc((await import('./typed/processes.ts')).bytesClientFunctions(setup));
    case 'typed-node':
      return serveRpc((await import('./typed/processes.ts')).typedNodeFunctions(setup));
    case 'typed-client':
      return serveRpc((await import('./typed/processes.ts')).typedClientFunctions(setup));
    case 'baseline-replica':
      return serveRpc((await import('./baseline/replica.ts')).baselineReplicaFunctions);
    case 'baseline-client':
      return serveRpc((await import('./baseline/client.ts')).baselineClientFunctions);
    case 'counted-slots':
      return (await import('./scenarios/instructions/slots.ts')).runCountedSlots(setup);
    case 'counted-timers':
      return (await import('./scenarios/instructions/timers.ts')).runCountedTimers(setup);
    case 'log-thread':
      return (await import('./baseline/log-thread.ts')).runWriteLoop();
    case 'large-state-replica':
      return serveRpc(
        new (await import('./scenarios/shared/large-state-replica.ts')).LargeStateReplica(setup),
      );
    case 'blocking-replicas':
      return serveRpc(
        new (await import('./scenarios/block/blocking-replicas.ts')).BlockingReplicas(setup),
      );
    case 'snapshot-transfer':
      return serveRpc((await import('./scenarios/snapshot-transfer/main.ts')).childFunctions);
    case 'groups':
      return serveRpc((await import('./scenarios/groups/main.ts')).childFunctions);
    case 'shop-node':
      return serveRpc((await import('./scenarios/scaling/processes.ts')).nodeFunctions(setup));
    case 'shop-client':
      return serveRpc((await import('./scenarios/scaling/processes.ts')).clientFunctions(setup));
    case 'watched-node':
      return serveRpc((await import('./scenarios/watches/processes.ts')).nodeFunctions(setup));
    case 'watchers':
      return serveRpc((await import('./scenarios/watches/processes.ts')).watcherFunctions(setup));
    default:
      throw new Error(`unknown child role: ${role}`);
  }
}
