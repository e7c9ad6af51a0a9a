import type { ReplicaId } from '../../paxos/membership.ts';
import type { FaultContext } from './fault-context.ts';
import type { NetworkFaults } from './network-faults.ts';

interface Deposed {
  readonly id: ReplicaId;
  readonly atMs: number;
  readonly deafAfterMs: number;
}

const lastsMs = 3_000;
const percent = [0, 5, 10, 30] as const;

/**
 * A leader is cut off, first one way; as soon as its heir leads, that dies and the old one is back,
 * with whatever it has voted for alone.
 */
export class LeaderChurnFaults {
  readonly #field: FaultContext;
  readonly #network: NetworkFaults;
  #deposed: Deposed | undefined;
  #nextAtMs = 0;

  constructor(field: FaultContext, network: NetworkFaults) {
    this.#field = field;
    this.#network = network;
  }

  /** More often than other faults: an heir must not live long. */
  tick(): void {
    const { isFaultPhase, faultProfile, random, world } = this.#field;
    if (!isFaultPhase || faultProfile.leaderChurn === 0) return;
    const { nowMs } = world;
    if (this.#deposed === undefined) {
      const [leader] = this.#field.leaders();
      if (leader === undefined || nowMs < this.#nextAtMs) return;
      if (!random.chance(percent[faultProfile.leaderChurn])) return;
      this.#field.recordFault('leaderChurn', leader.id);
      this.#deposed = { id: leader.id, atMs: nowMs, deafAfterMs: 20 + random.nextInt(100) };
      this.#network.isolate(leader.id, lastsMs, 'out');
      return;
    }
    this.#goOn(this.#deposed, nowMs);
  }

  heal(): void {
    this.#deposed = undefined;
  }

  #goOn({ id, atMs, deafAfterMs }: Deposed, nowMs: number): void {
    const { random } = this.#field;
    const leftMs = atMs + lastsMs - nowMs;
    if (nowMs - atMs > deafAfterMs && leftMs > 0) this.#network.isolate(id, leftMs, 'in');
    const heir = this.#field.leaders().find((process) => process.id !== id);
    if (heir === undefined ? leftMs > 0 : random.chance(70)) return;
    if (heir !== undefined) this.#field.crash(heir, 300 + random.nextInt(1_000), random.nextInt(3));
    this.#network.healPartitions();
    this.#deposed = undefined;
    this.#nextAtMs = nowMs + 300 + random.nextInt(1_500);
  }
}
