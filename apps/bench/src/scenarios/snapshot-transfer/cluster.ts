/** Three replica processes, with proxies between the lagging follower and the other two. */
import { join } from 'node:path';
import { withInternalOptions } from '@rsl/core/internal';
import { findFreeAddresses } from '../../free-ports.ts';
import { ReplicaProcess } from '../shared/replica-process.ts';
import type { LargeStateReplicaOptions } from '../shared/types.ts';
import { CountingProxy } from './proxy.ts';

export const followerId = 3;
/** The replicas that can send the snapshot to the follower. */
export const sourceIds = [1, 2];
export const valueBytes = 1_024;

const ids = [...sourceIds, followerId];
/** The size of each replica's cache of recent log values. */
const cacheBytesMax = 64 * 1024;
/** Saving is not being measured, so replicas save snapshots only on request, at full speed. */
const manualSaves = { everySlots: 0, everyBytes: 0, everyExecutionMs: 0, saveBytesPerSecondMax: 0 };

/** The proxies between the follower and one source. Either side may dial, so there are two. */
interface ProxyPair {
  readonly toSource: CountingProxy;
  readonly toFollower: CountingProxy;
}

export class ProxiedCluster {
  readonly #folder: string;
  readonly #pairs = new Map<number, ProxyPair>();
  readonly #replicas = new Map<number, ReplicaProcess>();
  #addresses: readonly string[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  async open(): Promise<void> {
    this.#addresses = await findFreeAddresses(ids.length);
    for (const id of sourceIds) {
      const toSource = await CountingProxy.open(this.#addressOf(id));
      const toFollower = await CountingProxy.open(this.#addressOf(followerId));
      this.#pairs.set(id, { toSource, toFollower });
    }
    for (const id of ids) this.start(id);
  }

  start(id: number): ReplicaProcess {
    const replica = new ReplicaProcess(this.#optionsFor(id));
    this.#replicas.set(id, replica);
    return replica;
  }

  replica(id: number): ReplicaProcess {
    return this.#replicas.get(id) as ReplicaProcess;
  }

  /** The bytes that the follower has received from replica `id`. */
  bytesReceivedFrom(id: number): number {
    const { toFollower, toSource } = this.#pairs.get(id) as ProxyPair;
    return toSource.bytes.fromTarget + toFollower.bytes.toTarget;
  }

  get bytesReceived(): number {
    return sourceIds.reduce((sum, id) => sum + this.bytesReceivedFrom(id), 0);
  }

  resetConnections(): void {
    for (const proxy of this.#proxies) proxy.resetConnections();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#replicas.values()].map((replica) => replica.kill()));
    for (const proxy of this.#proxies) proxy.close();
  }

  get #proxies(): CountingProxy[] {
    return [...this.#pairs.values()].flatMap((pair) => [pair.toFollower, pair.toSource]);
  }

  #addressOf(id: number): string {
    return this.#addresses[ids.indexOf(id)] as string;
  }

  #optionsFor(id: number): LargeStateReplicaOptions {
    const pair = this.#pairs.get(id); // Undefined for the follower.
    const routes =
      pair === undefined
        ? Object.fromEntries([...this.#pairs].map(([peer, p]) => [peer, p.toSource.address]))
        : { [followerId]: pair.toFollower.address };
    return {
      id,
      folder: join(this.#folder, String(id)),
      members: ids.map((peer) => ({ id: peer, addresses: { tcp: this.#addressOf(peer) } })),
      listen: this.#addressOf(id),
      routes,
      valueBytes,
      limits: { cacheBytesMax },
      // The log is truncated as far as possible, so that the follower needs the snapshot.
      snapshots: withInternalOptions({
        ...manualSaves,
        keep: 1,
        spareSnapshots: 0,
        retainSlots: 0,
      }),
    };
  }
}
