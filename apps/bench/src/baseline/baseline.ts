/**
 * Measures the baseline: this machine's best performance without consensus. It replicates raw bytes
 * with the same number of processes, bytes in flight and durability as the real workload.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { withTestbed } from '../testbed.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { BaselineClientFunctions } from './client.ts';
import type { BaselineReplicaFunctions } from './replica.ts';

export function measureBaseline(workload: Workload, directory?: string): Promise<Measurement> {
  const { measureMs, store, warmUpMs } = workload;
  return withTestbed(async (testbed) => {
    const startReplica = () => testbed.start<BaselineReplicaFunctions>('baseline-replica');
    const replicas = Array.from({ length: workload.replicas }, startReplica);
    const client = testbed.start<BaselineClientFunctions>('baseline-client');
    const ports = await Promise.all(
      replicas.map(({ rpc }, i) => rpc.open({ file: join(testbed.directory, `${i + 1}`), store })),
    );
    await replicas[0]?.rpc.connectToFollowers(ports.slice(1));
    await client.rpc.start({ port: ports[0] as number, workload });
    await sleep(warmUpMs);
    await client.rpc.resetStats();
    await sleep(measureMs);
    return await client.rpc.measurement();
  }, directory);
}
