/** Injects faults into the frames and connections between replicas. */
import type { ReplicaId } from '@rsl/core';
import type { FaultContext } from './fault-context.ts';

/** The chance that a frame is affected, indexed by the level (intensity) of the fault. */
const frameFaultPercent = {
  loss: [0, 1, 5, 20],
  duplicate: [0, 1, 5, 15],
  delay: [0, 1, 4, 20],
} as const;

/**
 * Messages that wait for the log to be durable, by wire code: 1 is 1a, 2 is 1b, 4 is 2b, and 12 is
 * lease-grant.
 */
const kindsNeedingDurability = new Set([1, 2, 4, 12]);

/** Returns a key for one direction between two replicas. */
const directionKey = (from: ReplicaId, to: ReplicaId): number => from * 2 ** 16 + to;

export class NetworkFaults {
  readonly #context: FaultContext;
  /** The time until which each direction is blocked. */
  readonly #blockedUntilMs = new Map<number, number>();
  readonly #slowLinks = new Map<
    number,
    { readonly untilMs: number; readonly extraDelayMs: number }
  >();

  constructor(context: FaultContext) {
    this.#context = context;
    context.network.isReachable = (a, b) => !(this.isBlocked(a, b) && this.isBlocked(b, a));
  }

  /** Returns one delay per delivery. A lost frame has no deliveries; a duplicated frame has two. */
  deliveryDelays(from: ReplicaId, to: ReplicaId, frame: Uint8Array): readonly number[] {
    const { random, isFaultPhase, faultProfile, allProcesses } = this.#context;
    const sender = allProcesses[from - 1];
    const senderPauseMs = sender?.blockedMs ?? 0;
    if (!isFaultPhase) return [senderPauseMs + 0.1];
    this.#maybeCrashSender(from, frame);
    if (this.isBlocked(from, to)) return [];
    if (random.chance(frameFaultPercent.loss[faultProfile.loss])) {
      this.#context.recordFault('loss', from);
      return [];
    }
    const delays = [senderPauseMs + this.#delayMs(from, to)];
    if (random.chance(frameFaultPercent.duplicate[faultProfile.duplicate])) {
      this.#context.recordFault('duplicate', from);
      delays.push(senderPauseMs + this.#delayMs(from, to));
    }
    return delays;
  }

  isBlocked(from: ReplicaId, to: ReplicaId): boolean {
    return (this.#blockedUntilMs.get(directionKey(from, to)) ?? 0) > this.#context.world.nowMs;
  }

  /** Blocks a replica's inbound traffic, outbound traffic, or both. */
  isolate(id: ReplicaId, forMs: number, direction: 'in' | 'out' | 'both'): void {
    for (const { id: other } of this.#context.processes) {
      if (other === id) continue;
      if (direction !== 'in') this.#block(id, other, forMs);
      if (direction !== 'out') this.#block(other, id, forMs);
    }
    this.#updateConnections(forMs);
  }

  healPartitions(): void {
    this.#blockedUntilMs.clear();
    this.#context.network.updateConnections();
  }

  tick(): void {
    const { random } = this.#context;
    if (this.#context.shouldInject('isolate')) this.#isolateFromMostPeers('both');
    if (this.#context.shouldInject('oneWayPartition'))
      this.#isolateFromMostPeers(random.chance(50) ? 'in' : 'out');
    if (this.#context.shouldInject('partition')) this.#partition();
    if (this.#context.shouldInject('flap')) this.#flap(3 + random.nextInt(15));
    if (this.#context.shouldInject('connectionReset')) this.#resetConnection();
    if (this.#context.shouldInject('slowLink')) this.#slowDownLinks();
  }

  heal(): void {
    this.#slowLinks.clear();
    this.healPartitions();
  }

  #delayMs(from: ReplicaId, to: ReplicaId): number {
    const { random, faultProfile, world } = this.#context;
    const slow = this.#slowLinks.get(directionKey(from, to));
    let delayMs = 0.1 + random.nextInt(20) / 10;
    if (slow !== undefined && slow.untilMs > world.nowMs) delayMs += slow.extraDelayMs;
    if (random.chance(frameFaultPercent.delay[faultProfile.delay])) {
      this.#context.recordFault('delay', from);
      delayMs += random.nextInt(1_500);
    }
    if (faultProfile.heavyTail > 0) {
      // A heavy-tailed distribution: each further doubling is half as likely.
      for (let i = 0; i < 9 && random.chance(50); i += 1) delayMs *= 2;
      if (delayMs > 200) this.#context.recordFault('heavyTail', from);
    }
    return delayMs;
  }

  #maybeCrashSender(from: ReplicaId, frame: Uint8Array): void {
    const { random, faultProfile, world, allProcesses } = this.#context;
    // Byte 2 of a frame is its channel (0 for Paxos), and byte 3 is the message kind.
    const needsDurability = frame[2] === 0 && kindsNeedingDurability.has(frame[3] ?? 0);
    if (faultProfile.crashAfterSend === 0 || !needsDurability) return;
    const sender = allProcesses[from - 1];
    if (sender === undefined || random.nextInt(1_000) >= 2 * faultProfile.crashAfterSend) return;
    world.schedule(0.05, () => {
      if (!this.#context.isFaultPhase || !sender.isUp) return;
      this.#context.recordFault('crashAfterSend', from);
      this.#context.crash(sender, 1 + random.nextInt(50), /* appendsKept */ 0);
    });
  }

  #isolateFromMostPeers(direction: 'in' | 'out' | 'both'): void {
    const { random, processes } = this.#context;
    const { id } = this.#context.pickVictim();
    const forMs = 100 + random.nextInt(2_500);
    for (const { id: other } of processes) {
      if (other === id || random.chance(25)) continue;
      if (direction !== 'in') this.#block(id, other, forMs);
      if (direction !== 'out') this.#block(other, id, forMs);
    }
    this.#context.recordFault(direction === 'both' ? 'isolate' : 'oneWayPartition', id);
    this.#updateConnections(forMs);
  }

  #partition(): void {
    const { random, processes } = this.#context;
    const forMs = 100 + random.nextInt(3_000);
    const side = new Set(processes.filter(() => random.chance(50)).map(({ id }) => id));
    for (const { id: a } of processes) {
      for (const { id: b } of processes) if (side.has(a) !== side.has(b)) this.#block(a, b, forMs);
    }
    this.#context.recordFault('partition', side.size);
    this.#updateConnections(forMs);
  }

  #flap(times: number): void {
    const { random, world } = this.#context;
    const { id } = this.#context.pickVictim();
    this.#context.recordFault('flap', id);
    const flapOnce = (remaining: number): void => {
      if (remaining === 0 || !this.#context.isFaultPhase) return;
      this.isolate(id, 30 + random.nextInt(200), 'both');
      world.schedule(60 + random.nextInt(500), () => flapOnce(remaining - 1));
    };
    flapOnce(times);
  }

  #resetConnection(): void {
    const { random, network, processes } = this.#context;
    const { id } = this.#context.pickVictim();
    const other = random.pick(processes).id;
    if (other === id) return;
    this.#context.recordFault('connectionReset', id);
    network.disconnect(id, other);
    this.#updateConnections(random.nextInt(300));
  }

  #slowDownLinks(): void {
    const { random, world, processes } = this.#context;
    const { id } = this.#context.pickVictim();
    const untilMs = world.nowMs + 500 + random.nextInt(4_000);
    this.#context.recordFault('slowLink', id);
    for (const { id: other } of processes) {
      if (random.chance(50)) continue;
      this.#slowLinks.set(directionKey(id, other), {
        untilMs,
        extraDelayMs: 5 + random.nextInt(400),
      });
      if (random.chance(50))
        this.#slowLinks.set(directionKey(other, id), {
          untilMs,
          extraDelayMs: random.nextInt(400),
        });
    }
  }

  #block(from: ReplicaId, to: ReplicaId, forMs: number): void {
    this.#blockedUntilMs.set(directionKey(from, to), this.#context.world.nowMs + forMs);
  }

  /**
   * Drops connections that are blocked both ways. After `forMs`, restores any that are unblocked.
   */
  #updateConnections(forMs: number): void {
    const { network, world } = this.#context;
    network.updateConnections();
    world.schedule(forMs, () => network.updateConnections());
  }
}
