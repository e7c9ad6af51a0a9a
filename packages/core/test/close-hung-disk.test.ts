/** End-to-end tests of closing a replica whose disk hangs. */
import { expect, onTestFinished, test } from 'vitest';
import type { Layer, LayerCodec } from '../src/ports/layer.ts';
import { Cluster, clusterMode, wait } from './cluster.ts';

/** Never finishes closing, like the snapshot layer while it saves to a hung disk. */
const savingLayer: Layer = {
  name: 'saving',
  channel: 200,
  engine: { open: async () => ({ codec: {} as LayerCodec, wrap: (inner) => inner }) },
  application: {
    open: async () => ({
      async start() {},
      onRequest() {},
      onExecuted() {},
      close: () => new Promise(() => {}),
    }),
  },
};

test.each([
  [false, false],
  [false, true],
  [true, false],
  [true, true],
])('close rejects if a write hangs (worker: %s, saving: %s)', async (useWorker, isSaving) => {
  clusterMode.useWorker = useWorker;
  const cluster = await new Cluster({
    replicas: 1,
    layers: () => (isSaving ? [savingLayer] : []),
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
