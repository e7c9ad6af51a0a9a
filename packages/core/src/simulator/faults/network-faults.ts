import type { ReplicaId } from '../../paxos/membership.ts';
import type { FaultContext } from './fault-context.ts';

const percent = {
  loss: [0, 1, 5, 20],
  duplicate: [0, 1, 5, 15],
  delay: [0, 1, 4, 20],
} as const;

/** 1a, 1b, 2b and grant on the wire: what must be durable before it leaves. */
const revealing = new Set([1, 2, 4, 12]);

/** One name for each direction between two replicas. */
const wayOf = (from: ReplicaId, to: ReplicaId): number => from * 2 ** 16 + to;

/** What happens to frames, connections and the ways between replicas. */
export class NetworkFaults {
  readonly #field: FaultContext;
  /** By their ways: until when nothing comes through. */
  readonly #cuts = new Map<number, number>();
  /** By their ways: until when it is slow, and by how much. */
  readonly #slow = new Map<number, { readonly untilMs: number; readonly byMs: number }>();

  constructor(field: FaultContext) {
    this.#field = field;
    field.network.isReachable = (a, b) => !(this.isBlocked(a, b) && this.isBlocked(b, a));
  }

  /** When a frame arrives: never, or more than once. */
  deliveryDelays(from: ReplicaId, to: ReplicaId, frame: Uint8Array): readonly number[] {
    const { random, isFaultPhase, faultProfile, allProcesses } = this.#field;
    const sender = allProcesses[from - 1];
    const waitsMs = sender?.blockedMs ?? 0;
    if (!isFaultPhase) return [waitsMs + 0.1];
    this.#reveal(from, frame);
    if (this.isBlocked(from, to)) return [];
    if (random.chance(percent.loss[faultProfile.loss])) {
      this.#field.recordFault('loss', from);
      return [];
    }
    const arrivals = [waitsMs + this.#delayMs(from, to)];
    if (random.chance(percent.duplicate[faultProfile.duplicate])) {
      this.#field.recordFault('duplicate', from);
      arrivals.push(waitsMs + this.#delayMs(from, to));
    }
    return arrivals;
  }

  isBlocked(from: ReplicaId, to: ReplicaId): boolean {
    return (this.#cuts.get(wayOf(from, to)) ?? 0) > this.#field.world.nowMs;
  }

  /** Nothing of it is heard, or it hears nothing, for so long. */
  isolate(id: ReplicaId, forMs: number, way: 'in' | 'out' | 'both'): void {
    for (const { id: other } of this.#field.processes) {
      if (other === id) continue;
      if (way !== 'in') this.#cut(id, other, forMs);
      if (way !== 'out') this.#cut(other, id, forMs);
    }
    this.#settle(forMs);
  }

  healPartitions(): void {
    this.#cuts.clear();
    this.#field.network.updateConnections();
  }

  tick(): void {
    const { random } = this.#field;
    if (this.#field.shouldInject('isolate')) this.#cutSome('both');
    if (this.#field.shouldInject('oneWayPartition'))
      this.#cutSome(random.chance(50) ? 'in' : 'out');
    if (this.#field.shouldInject('partition')) this.#split();
    if (this.#field.shouldInject('flap')) this.#flap(3 + random.nextInt(15));
    if (this.#field.shouldInject('connectionReset')) this.#break();
    if (this.#field.shouldInject('slowLink')) this.#slowDown();
  }

  heal(): void {
    this.#slow.clear();
    this.healPartitions();
  }

  #delayMs(from: ReplicaId, to: ReplicaId): number {
    const { random, faultProfile, world } = this.#field;
    const slow = this.#slow.get(wayOf(from, to));
    let delayMs = 0.1 + random.nextInt(20) / 10;
    if (slow !== undefined && slow.untilMs > world.nowMs) delayMs += slow.byMs;
    if (random.chance(percent.delay[faultProfile.delay])) {
      this.#field.recordFault('delay', from);
      delayMs += random.nextInt(1_500);
    }
    if (faultProfile.heavyTail > 0) {
      // Each further doubling is half as likely: the mean does not tell what to expect.
      for (let i = 0; i < 9 && random.chance(50); i += 1) delayMs *= 2;
      if (delayMs > 200) this.#field.recordFault('heavyTail', from);
    }
    return delayMs;
  }

  #reveal(from: ReplicaId, frame: Uint8Array): void {
    const { random, faultProfile, world, allProcesses } = this.#field;
    if (faultProfile.crashAfterSend === 0 || frame[2] !== 0 || !revealing.has(frame[3] ?? 0))
      return;
    const sender = allProcesses[from - 1];
    if (sender === undefined || random.nextInt(1_000) >= 2 * faultProfile.crashAfterSend) return;
    world.schedule(0.05, () => {
      if (!this.#field.isFaultPhase || !sender.isUp) return;
      this.#field.recordFault('crashAfterSend', from);
      this.#field.crash(sender, 1 + random.nextInt(50), 0);
    });
  }

  #cutSome(way: 'in' | 'out' | 'both'): void {
    const { random, processes } = this.#field;
    const { id } = this.#field.pickVictim();
    const forMs = 100 + random.nextInt(2_500);
    for (const { id: other } of processes) {
      if (other === id || random.chance(25)) continue;
      if (way !== 'in') this.#cut(id, other, forMs);
      if (way !== 'out') this.#cut(other, id, forMs);
    }
    this.#field.recordFault(way === 'both' ? 'isolate' : 'oneWayPartition', id);
    this.#settle(forMs);
  }

  #split(): void {
    const { random, processes } = this.#field;
    const forMs = 100 + random.nextInt(3_000);
    const side = new Set(processes.filter(() => random.chance(50)).map(({ id }) => id));
    for (const { id: a } of processes) {
      for (const { id: b } of processes) if (side.has(a) !== side.has(b)) this.#cut(a, b, forMs);
    }
    this.#field.recordFault('partition', side.size);
    this.#settle(forMs);
  }

  #flap(times: number): void {
    const { random, world } = this.#field;
    const { id } = this.#field.pickVictim();
    this.#field.recordFault('flap', id);
    const again = (left: number): void => {
      if (left === 0 || !this.#field.isFaultPhase) return;
      this.isolate(id, 30 + random.nextInt(200), 'both');
      world.schedule(60 + random.nextInt(500), () => again(left - 1));
    };
    again(times);
  }

  #break(): void {
    const { random, network, processes } = this.#field;
    const { id } = this.#field.pickVictim();
    const other = random.pick(processes).id;
    if (other === id) return;
    this.#field.recordFault('connectionReset', id);
    network.disconnect(id, other);
    this.#settle(random.nextInt(300));
  }

  #slowDown(): void {
    const { random, world, processes } = this.#field;
    const { id } = this.#field.pickVictim();
    const untilMs = world.nowMs + 500 + random.nextInt(4_000);
    this.#field.recordFault('slowLink', id);
    for (const { id: other } of processes) {
      if (random.chance(50)) continue;
      this.#slow.set(wayOf(id, other), { untilMs, byMs: 5 + random.nextInt(400) });
      if (random.chance(50))
        this.#slow.set(wayOf(other, id), { untilMs, byMs: random.nextInt(400) });
    }
  }

  #cut(from: ReplicaId, to: ReplicaId, forMs: number): void {
    this.#cuts.set(wayOf(from, to), this.#field.world.nowMs + forMs);
  }

  /** Connections break now if they must, and come back once the time is over. */
  #settle(forMs: number): void {
    const { network, world } = this.#field;
    network.updateConnections();
    world.schedule(forMs, () => network.updateConnections());
  }
}
