/** Limits the bandwidth between replicas, and injects temporary drops in that bandwidth. */
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

const KiB = 1024;
/** Twice the bandwidth that the largest simulated group needs under ordinary load. */
const bytesPerSecondMin = 128 * KiB;
const largeCommandsPerSecondMin = 16;

export class BandwidthFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  readonly #isLimited: boolean;
  /**
   * True if a sender's links share one bandwidth limit. False if the limit applies to each link.
   */
  readonly #isShared: boolean;
  readonly #normalBytesPerSecond: number;
  /** The bandwidth wherever no fault has lowered it. */
  #bytesPerSecond = Infinity;

  /** `commandBytesMax` is the size of the workload's largest commands. */
  constructor(context: FaultContext, isLimited: boolean, commandBytesMax: number) {
    const random = context.random.fork('bandwidth');
    this.#context = context;
    this.#random = random;
    this.#isShared = random.chance(70);
    const lowest = Math.max(bytesPerSecondMin, largeCommandsPerSecondMin * commandBytesMax);
    this.#normalBytesPerSecond = isLimited ? lowest * random.pick([1, 1, 4, 16]) : Infinity;
    this.#isLimited = isLimited;
    context.network.socketBufferBytes = random.pick([2, 8, 64, 4_096, 4_096]) * KiB;
    this.heal();
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!this.#isLimited || !context.shouldInject('bandwidthDrop', random)) return;
    const victim = context.pickVictim();
    const bytesPerSecond = this.#bytesPerSecond / random.pick([4, 16, 128]);
    context.recordFault('bandwidthDrop', victim.id);
    const isInbound = random.chance(50);
    const affected = isInbound ? context.processes.filter((other) => other !== victim) : [victim];
    for (const { host } of affected) {
      const link = context.network.link(host, victim.host);
      (isInbound ? link.bandwidth : link.senderBandwidth).bytesPerSecond = bytesPerSecond;
    }
    context.world.schedule(500 + random.nextInt(5_000), () => {
      for (const sender of affected) this.#restoreBandwidth(sender);
    });
  }

  heal(): void {
    this.#setBandwidth(this.#normalBytesPerSecond);
    this.#setSinglePackets(false);
  }

  /** Lowers the bandwidth of all replicas until `heal`, but not below what the workload needs. */
  slowDownTo(bytesPerSecond: number): void {
    if (!this.#isLimited) return;
    const lowered = Math.max(bytesPerSecondMin, bytesPerSecond);
    this.#setBandwidth(Math.min(this.#normalBytesPerSecond, lowered));
  }

  /**
   * Gives each link its own limit until `heal`, however low. The links send single packets, because
   * a turn of several packets could outlast an election timeout, and a link on which nothing
   * arrives for that long cannot be told from a broken one.
   */
  throttleLinks(bytesPerSecond: number): void {
    this.#setBandwidth(bytesPerSecond, /* isShared */ false);
    this.#setSinglePackets(true);
  }

  /**
   * Estimates how long one replica would need to send all outstanding data. To leave a margin,
   * assumes half of the bandwidth. The data consists of the queued frames, a copy of each pending
   * command for every peer, and the slots that each replica has not executed. Future frames, such
   * as resends, are not included.
   */
  outstandingTransferMs(): number {
    if (this.#bytesPerSecond === Infinity) return 0;
    const { network, processes } = this.#context;
    const furthestAhead = processes.reduce((a, b) => (b.log.lastSlot > a.log.lastSlot ? b : a));
    const { log } = furthestAhead;
    let bytes = 0;
    for (const { ends } of network.connections) for (const end of ends) bytes += end.bufferedBytes;
    for (const { recorder, replica, transport } of processes) {
      const pendingBytes = replica?.status().pendingBytes ?? 0;
      bytes += processes.length * (transport.longestQueueBytes + pendingBytes);
      const first = Math.max(log.firstSlot, (recorder?.slot ?? 0) + 1);
      for (let slot = first; slot <= log.lastSlot; slot += 1)
        bytes += log.values.get(slot)?.value.bytes.length ?? 0;
    }
    return (1_000 * bytes) / (this.#bytesPerSecond / 2);
  }

  #setBandwidth(bytesPerSecond: number, isShared = this.#isShared): void {
    this.#bytesPerSecond = bytesPerSecond;
    for (const sender of this.#context.allProcesses) this.#restoreBandwidth(sender, isShared);
  }

  #setSinglePackets(isEnabled: boolean): void {
    const { allProcesses, network } = this.#context;
    for (const from of allProcesses)
      for (const to of allProcesses)
        network.link(from.host, to.host).sendsSinglePackets = isEnabled;
  }

  #restoreBandwidth({ host }: SimProcess, isShared = this.#isShared): void {
    for (const peer of this.#context.allProcesses) {
      const { bandwidth, senderBandwidth } = this.#context.network.link(host, peer.host);
      senderBandwidth.bytesPerSecond = isShared ? this.#bytesPerSecond : Infinity;
      bandwidth.bytesPerSecond = isShared ? Infinity : this.#bytesPerSecond;
    }
  }
}
