/** The three replica processes of `behind`, with proxies between the follower and the others. */
import { join } from 'node:path';
import { freeAddresses } from '../../free-ports.ts';
import type { Holding } from '../shared/holders.ts';
import { ReplicaProcess } from '../shared/replica-process.ts';
import type { Setup } from '../shared/types.ts';
import { Proxy } from './proxy.ts';

export const followerId = 3;
export const others = [1, 2];
export const valueBytes = 1_024;

const ids = [...others, followerId];
const cacheBytesMax = 64 * 1024;
/** Replicas save only on request, without a rate limit: saves end before the measurement. */
const manualSaves = { everySlots: 0, everyBytes: 0, saveBytesPerSecondMax: 0 };

/** Either side may dial: the follower through `out`, the other replica through `back`. */
interface Link {
  readonly out: Proxy;
  readonly back: Proxy;
}

export class Cluster {
  readonly #folder: string;
  readonly #holding: Holding;
  readonly #links = new Map<number, Link>();
  readonly #replicas = new Map<number, ReplicaProcess>();
  #addresses: readonly string[] = [];

  constructor(folder: string, holding: Holding) {
    this.#folder = folder;
    this.#holding = holding;
  }

  /** Opens the proxies and starts all processes. */
  async open(): Promise<void> {
    this.#addresses = await freeAddresses(ids.length);
    for (const id of others) {
      const out = await Proxy.open(this.#addressOf(id));
      const back = await Proxy.open(this.#addressOf(followerId));
      this.#links.set(id, { out, back });
    }
    for (const id of ids) this.start(id);
  }

  start(id: number): ReplicaProcess {
    const replica = new ReplicaProcess(this.#setupOf(id));
    this.#replicas.set(id, replica);
    return replica;
  }

  at(id: number): ReplicaProcess {
    return this.#replicas.get(id) as ReplicaProcess;
  }

  /** The bytes that the follower has received from replica `id`. */
  receivedFrom(id: number): number {
    const { back, out } = this.#links.get(id) as Link;
    return out.bytes.back + back.bytes.there;
  }

  /** The bytes that the follower has received in total. */
  get received(): number {
    return others.reduce((sum, id) => sum + this.receivedFrom(id), 0);
  }

  cutConnections(): void {
    for (const { back, out } of this.#links.values()) for (const one of [back, out]) one.cut();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#replicas.values()].map((replica) => replica.kill()));
    for (const { back, out } of this.#links.values()) for (const one of [back, out]) one.close();
  }

  #addressOf(id: number): string {
    return this.#addresses[ids.indexOf(id)] as string;
  }

  #setupOf(id: number): Setup {
    const link = this.#links.get(id);
    const routes =
      link === undefined
        ? Object.fromEntries([...this.#links].map(([other, { out }]) => [other, out.address]))
        : { [followerId]: link.back.address };
    return {
      id,
      folder: join(this.#folder, String(id)),
      members: ids.map((each) => ({ id: each, addresses: { tcp: this.#addressOf(each) } })),
      listen: this.#addressOf(id),
      routes,
      valueBytes,
      holding: this.#holding,
      limits: { cacheBytesMax },
      // The log is truncated as far as possible, so that the follower needs the snapshot.
      snapshots: { ...manualSaves, keep: 1, spareSnapshots: 0, retainSlots: 0 },
    };
  }
}
