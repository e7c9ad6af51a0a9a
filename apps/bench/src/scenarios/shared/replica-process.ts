/** Starts and monitors replica processes for the benchmarks that save and transfer snapshots. */
import { mkdirSync } from 'node:fs';
import { ChildRpc } from '../../child.ts';
import { readResidentBytes } from '../../resident-bytes.ts';
import { waitFor } from '../../wait-for.ts';
import type { LargeStateReplica } from './large-state-replica.ts';
import type { LargeStateReplicaOptions } from './types.ts';

const sampleEveryMs = 20;

/** The malloc settings that docs/guide/operations.md recommends for large states. */
const mallocTunables = [
  'glibc.malloc.hugetlb=1',
  'glibc.malloc.mmap_threshold=33554432',
  'glibc.malloc.trim_threshold=268435456',
];
const env = { GLIBC_TUNABLES: mallocTunables.join(':'), ...process.env };

export class ReplicaProcess extends ChildRpc<LargeStateReplica> {
  readonly id: number;
  #isAlive = true;

  constructor(setup: LargeStateReplicaOptions) {
    mkdirSync(setup.folder, { recursive: true });
    super('large-state-replica', { setup, env });
    this.id = setup.id;
  }

  get residentBytes(): number {
    return readResidentBytes(this.pid);
  }

  /** Samples the resident set size. The returned function stops sampling and returns the peak. */
  trackPeakMemory(): () => number {
    let peak = this.residentBytes;
    const timer = setInterval(() => {
      if (this.#isAlive) peak = Math.max(peak, this.residentBytes);
    }, sampleEveryMs);
    return () => {
      clearInterval(timer);
      return peak;
    };
  }

  override kill(): Promise<void> {
    this.#isAlive = false;
    return super.kill();
  }
}

export function waitForLeader(replicas: readonly ReplicaProcess[]): Promise<ReplicaProcess> {
  return waitFor('the replicas to agree on a leader', async () => {
    const statuses = await Promise.all(replicas.map(({ rpc }) => rpc.status()));
    const leaders = new Set(statuses.map(({ leader }) => leader));
    if (leaders.size !== 1) return undefined;
    return replicas.find(({ id }, i) => leaders.has(id) && statuses[i]?.isLeader === true);
  });
}

/** Waits until the other replicas reach the slot that the first replica has executed. */
export async function waitForCatchUp([first, ...others]: readonly ReplicaProcess[]): Promise<void> {
  if (first === undefined) return;
  const { executedThrough } = await first.rpc.status();
  for (const { id, rpc } of others) {
    await waitFor(
      `replica ${id} to execute slot ${executedThrough}`,
      async () => (await rpc.status()).executedThrough >= executedThrough,
      { timeoutMs: 600_000 },
    );
  }
}
