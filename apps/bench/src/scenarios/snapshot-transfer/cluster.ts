/** Three replica processes, with proxies between the lagging follower and the other two. */
import { withInternalOptions } from '@rsl/core/internal';
import { findFreeAddresses } from '../../free-ports.ts';
import type { Testbed } from '../../testbed.ts';
import { type LargeStateGroup, startLargeStateGroup } from '../shared/large-state-group.ts';
import { CountingProxy } from './proxy.ts';

export const followerId = 3;
/** The replicas that can send the snapshot to the follower. */
export const sourceIds = [1, 2];
export const valueBytes = 1_024;

/** The size of each replica's cache of recent log values. */
const cacheBytesMax = 64 * 1024;
/** Saving is not being measured, so replicas save snapshots only on request, at full speed. */
const manualSaves = { everySlots: 0, everyBytes: 0, everyExecutionMs: 0, saveBytesPerSecondMax: 0 };
/** The log is truncated as far as possible, so that the follower needs the snapshot. */
const truncation = { keep: 1, spareSnapshots: 0, retainSlots: 0 };

/** The proxies between the follower and one source. Either side may dial, so there are two. */
interface ProxyPair {
  readonly toSource: CountingProxy;
  readonly toFollower: CountingProxy;
}

export class ProxiedCluster {
  readonly group: LargeStateGroup;
  readonly #pairs: ReadonlyMap<number, ProxyPair>;

  private constructor(group: LargeStateGroup, pairs: ReadonlyMap<number, ProxyPair>) {
    this.group = group;
    this.#pairs = pairs;
  }

  /** The proxies stay open until this process exits. */
  static async start(testbed: Testbed): Promise<ProxiedCluster> {
    const addresses = await findFreeAddresses(3);
    const pairs = new Map<number, ProxyPair>();
    const routes: Record<number, Record<number, string>> = {};
    for (const id of sourceIds) {
      const toSource = await CountingProxy.open(addresses[id - 1] as string);
      const toFollower = await CountingProxy.open(addresses[followerId - 1] as string);
      pairs.set(id, { toSource, toFollower });
      routes[id] = { [followerId]: toFollower.address };
      routes[followerId] = { ...routes[followerId], [id]: toSource.address };
    }
    const snapshots = withInternalOptions({ ...manualSaves, ...truncation });
    const options = { routes, valueBytes, limits: { cacheBytesMax }, snapshots };
    return new ProxiedCluster(startLargeStateGroup(testbed, addresses, options), pairs);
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
    for (const { toFollower, toSource } of this.#pairs.values()) {
      toFollower.resetConnections();
      toSource.resetConnections();
    }
  }
}
