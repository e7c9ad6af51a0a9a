import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildRpc } from '../child.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { BaselineReplicaFunctions } from './replica.ts';
import type { BaselineClientFunctions } from './client.ts';

/**
 * What the machine can do at this minute: the same bytes by way of as many processes, as many of
 * them on their way, as durable, and nothing else.
 */
export async function measureBaseline(workload: Workload, directory: string): Promise<Measurement> {
  const { measureMs, replicas, store, warmUpMs } = workload;
  const pipes = Array.from(
    { length: replicas },
    () => new ChildRpc<BaselineReplicaFunctions>('baseline-replica'),
  );
  const writer = new ChildRpc<BaselineClientFunctions>('baseline-client');
  try {
    const ports = await Promise.all(
      pipes.map((pipe, i) => {
        const folder = join(directory, `pipe-${i + 1}`);
        mkdirSync(folder, { recursive: true });
        return pipe.rpc.open({ folder, store });
      }),
    );
    await pipes[0]?.rpc.connectToFollowers(ports.slice(1));
    await writer.rpc.start({ port: ports[0] as number, workload });
    await sleep(warmUpMs);
    await writer.rpc.resetStats();
    await sleep(measureMs);
    return await writer.rpc.measurement();
  } finally {
    await Promise.all([writer, ...pipes].map((child) => child.kill()));
  }
}
