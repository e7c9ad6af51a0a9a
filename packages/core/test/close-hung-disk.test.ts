/** End-to-end tests of closing a replica whose disk hangs. */
import { expect, onTestFinished, test } from 'vitest';
import { Cluster, clusterMode, wait } from './cluster.ts';

test.each([false, true])('close rejects if a write hangs (worker: %s)', async (useWorker) => {
  clusterMode.useWorker = useWorker;
  const cluster = await new Cluster({
    replicas: 1,
    timings: { diskStallMsMax: 4_000 },
  }).bootstrap();
  onTestFinished(async () => {
    clusterMode.useWorker = false;
    await cluster.close();
  });
  const replica = await cluster.leader();
  cluster.replicas.delete(replica.id);
  cluster.hangDisk(replica.id);
  await wait(2_500);
  const outcome = replica.close({ transfer: false }).catch((error: unknown) => error);
  await wait(6_000);
  expect(await outcome).toMatchObject({ code: 'RSL_STORAGE_STALLED' });
});
