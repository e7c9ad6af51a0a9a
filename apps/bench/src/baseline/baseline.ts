/**
 * Measures the baseline: this machine's best performance without consensus. It replicates raw bytes
 * with the same number of processes, bytes in flight and durability as the real workload.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildRpc } from '../child.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { BaselineClientFunctions } from './client.ts';
import type { BaselineReplicaFunctions } from './replica.ts';

const startReplicaProcess = () => new ChildRpc<BaselineReplicaFunctions>('baseline-replica');

export async function measureBaseline(workload: Workload, directory: string): Promise<Measurement> {
  const { measureMs, store, warmUpMs } = workload;
  const replicas = Array.from({ length: workload.replicas }, startReplicaProcess);
  const client = new ChildRpc<BaselineClientFunctions>('baseline-client');
  try {
    const ports = await Promise.all(
      replicas.map((replica, i) => {
        const folder = join(directory, `baseline-${i + 1}`);
        mkdirSync(folder, { recursive: true });
        return replica.rpc.open({ folder, store });
      }),
    );
    await replicas[0]?.rpc.connectToFollowers(ports.slice(1));
    await client.rpc.start({ port: ports[0] as number, workload });
    await sleep(warmUpMs);
    await client.rpc.resetStats();
    await sleep(measureMs);
    return await client.rpc.measurement();
  } finally {
    await Promise.all([client, ...replicas].map((child) => child.kill()));
  }
}
