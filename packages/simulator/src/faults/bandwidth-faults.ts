/** Limits the bandwidth between replicas, and injects temporary drops in that bandwidth. */
import { type SeededRandom, SimulatedLinks } from '@rsl/testing';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

const KiB = 1024;
/** Twice the bandwidth that the largest simulated group needs under ordinary load. */
const bytesPerSecondMin = 128 * KiB;
const largeCommandsPerSecondMin = 16;

export class BandwidthFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  /** Undefined if the bandwidth is unlimited. */
  readonly #links: SimulatedLinks | undefined;
  /**
   * True if a sender's links share one bandwidth limit. False if the limit applies to each link.
   */
  readonly #isShared: boolean;
  readonly #normalBytesPerSecond: number;
  /** The bandwidth wherever no fault has lowered it. */
  #bytesPerSecond = Infinity;

  /** `commandBytesMax` is the size of the workload's largest commands. */
  constructor(context: FaultContext, isLimited: boolean, commandBytesMax: number) {
    const { network, world } = context;
    const random = context.random.fork('bandwidth');
    this.#context = context;
    this.#random = random;
    this.#isShared = random.chance(70);
    const lowest = Math.max(bytesPerSecondMin, largeCommandsPerSecondMin * commandBytesMax);
    this.#normalBytesPerSecond = lowest * random.pick([1, 1, 4, 16]);
    if (!isLimited) return;
    this.#links = new SimulatedLinks({
      nowMs: () => world.nowMs,
      schedule: (delayMs, run) => world.schedule(delayMs, run),
    });
    this.#links.latencyMs = random.pick([0, 0, 2]);
    this.#links.socketBufferBytes = random.pick([0, 8 * KiB, 4_096 * KiB]);
    network.links = this.#links;
    this.heal();
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (this.#links === undefined || !context.shouldInject('bandwidthDrop', random)) return;
    const links = this.#links;
    const victim = context.pickVictim();
    const bytesPerSecond = this.#bytesPerSecond / random.pick([4, 16, 128]);
    context.recordFault('bandwidthDrop', victim.id);
    const isInbound = random.chance(50);
    const affected = isInbound ? context.processes.filter((other) => other !== victim) : [victim];
    for (const { id } of affected) {
      if (isInbound) links.setLinkRate(id, victim.id, bytesPerSecond);
      else links.setSenderRate(id, bytesPerSecond);
    }
    context.world.schedule(500 + random.nextInt(5_000), () => {
      for (const sender of affected) this.#restoreBandwidth(sender);
    });
  }

  heal(): void {
    this.#setBandwidth(this.#normalBytesPerSecond);
  }

  /** Lowers the bandwidth of all replicas until `heal`, but not below what the workload needs. */
  slowDownTo(bytesPerSecond: number): void {
    const lowered = Math.max(bytesPerSecondMin, bytesPerSecond);
    this.#setBandwidth(Math.min(this.#normalBytesPerSecond, lowered));
  }

  /**
   * Estimates how long one replica would need to send all outstanding data. To leave a margin,
   * assumes half of the bandwidth. The data consists of the queued frames, a copy of each pending
   * command for every peer, and the slots that each replica has not executed. Future frames, such
   * as resends, are not included.
   */
  outstandingTransferMs(): number {
    const links = this.#links;
    if (links === undefined) return 0;
    const { processes } = this.#context;
    const furthestAhead = processes.reduce((a, b) => (b.disk.lastSlot > a.disk.lastSlot ? b : a));
    const { disk } = furthestAhead;
    let bytes = 0;
    for (const { id, recorder, replica } of processes) {
      bytes += links.backlogBytes(id) + processes.length * (replica?.status().pendingBytes ?? 0);
      const first = Math.max(disk.firstSlot, (recorder?.slot ?? 0) + 1);
      for (let slot = first; slot <= disk.lastSlot; slot += 1)
        bytes += disk.values.get(slot)?.value.bytes.length ?? 0;
    }
    return (1_000 * bytes) / (this.#bytesPerSecond / 2);
  }

  #setBandwidth(bytesPerSecond: number): void {
    this.#bytesPerSecond = bytesPerSecond;
    for (const sender of this.#context.allProcesses) this.#restoreBandwidth(sender);
  }

  #restoreBandwidth({ id }: SimProcess): void {
    this.#links?.setSenderRate(id, this.#isShared ? this.#bytesPerSecond : Infinity);
    for (const peer of this.#context.allProcesses)
      this.#links?.setLinkRate(id, peer.id, this.#isShared ? Infinity : this.#bytesPerSecond);
  }
}
