/** Disks, a network and a clock in memory, on which a deploy takes no real time. */
import {
  MemoryClientNetwork,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  MemorySnapshotDisk,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';

export class MemoryHosts {
  readonly clock = new SimulatedClock();
  readonly #random = new SeededRandom(1);
  readonly #network = new MemoryNetwork();
  readonly #clientNetwork = new MemoryClientNetwork();
  readonly addresses: readonly string[];
  readonly #disks: readonly { log: MemoryDisk; snapshots: MemorySnapshotDisk }[];

  constructor(size: number) {
    this.addresses = Array.from({ length: size }, (_, i) => `host${i + 1}:7001`);
    this.#disks = this.addresses.map(() => ({
      log: new MemoryDisk(),
      snapshots: new MemorySnapshotDisk(),
    }));
  }

  /** The options of `startNode` for member `id`. */
  nodeOptions(id: number) {
    const [address, disks] = [this.addresses[id - 1], this.#disks[id - 1]];
    if (address === undefined || disks === undefined) throw new Error(`there is no host ${id}`);
    return {
      id,
      members: Object.fromEntries(this.addresses.map((memory, i) => [i + 1, { memory }])),
      clock: this.clock,
      random: this.#random,
      log: memoryLog({ disk: disks.log }),
      snapshots: { store: memorySnapshots(disks.snapshots) },
      transport: memoryTransport(this.#network, address),
      clients: this.#clientNetwork.listener(address),
    };
  }

  /** The options of `connect`. */
  clientOptions() {
    const { clock } = this;
    const transport = this.#clientNetwork.connector(clock);
    return { addresses: this.addresses, clock, random: this.#random, transport };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.schedule(ms, resolve));
  }

  dispose(): void {
    this.clock.cancelTimers();
  }
}
