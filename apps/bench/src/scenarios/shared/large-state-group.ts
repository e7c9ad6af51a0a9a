/** The group of the benchmarks that save and transfer snapshots. */
import { type Member, ProcessGroup } from '../../process-group.ts';
import type { Testbed } from '../../testbed.ts';
import { waitFor } from '../../wait-for.ts';
import type { LargeStateReplica } from './large-state-replica.ts';
import type { LargeStateOptions } from './types.ts';

export type LargeStateGroup = ProcessGroup<LargeStateReplica>;
export type ReplicaProcess = Member<LargeStateReplica>;

/** The malloc settings that docs/guide/operations.md recommends for large states. */
const mallocTunables = [
  'glibc.malloc.hugetlb=1',
  'glibc.malloc.mmap_threshold=33554432',
  'glibc.malloc.trim_threshold=268435456',
];
const env = { GLIBC_TUNABLES: mallocTunables.join(':'), ...process.env };

/** Starts the processes. Their replicas start only when `open` is called. */
export const startLargeStateGroup = (
  testbed: Testbed,
  addresses: readonly string[],
  setup: LargeStateOptions,
): LargeStateGroup => new ProcessGroup(testbed, 'large-state-replica', addresses, { setup, env });

/** Waits until all running replicas reach the slot that `ahead` has executed. */
export async function waitForCatchUp(group: LargeStateGroup, ahead: ReplicaProcess): Promise<void> {
  const { executedThrough } = await ahead.rpc.status();
  await group.callAll(({ id, rpc }) =>
    waitFor(
      `replica ${id} to execute slot ${executedThrough}`,
      async () => (await rpc.status()).executedThrough >= executedThrough,
      { timeoutMs: 600_000 },
    ),
  );
}
