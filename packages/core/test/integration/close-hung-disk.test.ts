/** End-to-end tests of closing a replica whose disk hangs. */
import { Cluster, clusterMode, wait } from '@rsl/fixtures/core/cluster.ts';
import { expect, onTestFinished, test } from 'vitest';
import { fakeSnapshots, FakeSnapshotsService } from '../fake-snapshots.ts';

/** Never finishes closing, like the real service while it saves to a hung disk. */
class SavingService extends FakeSnapshotsService {
  override close(): Promise<void> {
    return new Promise(() => {});
  }
}

test.each([
  [false, false],
  [false, true],
  [true, false],
  [true, true],
])('close rejects if a write hangs (worker: %s, saving: %s)', async (useWorker, isSaving) => {
  clusterMode.useWorker = useWorker;
  const cluster = await new Cluster({
    replicas: 1,
    snapshots: () => (isSaving ? fakeSnapshots(new SavingService()) : undefined),
    timings: { diskStallMsMax: 4_000 },
  }).createGroup();
  onTestFinished(async () => {
    clusterMode.useWorker = false;
    await cluster.close();
  });
  const replica = await cluster.leader();
  cluster.replicas.delete(replica.id);
  cluster.hangDisk(replica.id);
  await wait(2_500);
  const outcome = replica.close({ transfer: false }).catch((error: unknown) => error);
  await wait(isSaving ? 7_000 : 6_000);
  expect(await outcome).toMatchObject({ code: 'RSL_STORAGE_STALLED' });
});
