/** What `rsl-bench child <role>` runs. Each child loads only the code of its own role. */
import { serve } from './child.ts';

export async function runChild(role: string | undefined, setupJson = '{}'): Promise<void> {
  const setup = JSON.parse(setupJson) as never;
  switch (role) {
    case 'replica':
      return serve((await import('./parts/replica.ts')).replicaAnswers);
    case 'client':
      return serve((await import('./parts/client.ts')).clientAnswers);
    case 'pipe':
      return serve((await import('./yardstick/pipe.ts')).pipeAnswers);
    case 'pipe-writer':
      return serve((await import('./yardstick/writer.ts')).writerAnswers);
    case 'log-thread':
      return (await import('./yardstick/log-thread.ts')).writeForEver();
    case 'large-state-replica':
      return serve(new (await import('./scenarios/shared/replica.ts')).LargeStateReplica(setup));
    case 'block-replicas':
      return serve(new (await import('./scenarios/block/replicas.ts')).Replicas(setup));
    case 'behind':
      return serve((await import('./scenarios/behind/main.ts')).childFunctions);
    case 'groups':
      return serve((await import('./scenarios/groups/main.ts')).childFunctions);
    default:
      throw new Error(`there is no child role named ${role}`);
  }
}
