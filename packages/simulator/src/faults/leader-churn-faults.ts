/**
 * Blocks a leader's outbound traffic, then its inbound traffic too. Soon after a successor is
 * elected, crashes the successor and reconnects the old leader. The old leader then holds votes for
 * values that no peer has seen.
 */
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';
import type { NetworkFaults } from './network-faults.ts';

interface IsolatedLeader {
  readonly leader: SimProcess;
  readonly atMs: number;
  readonly blockInboundAfterMs: number;
}

const isolationMs = 3_000;
const postponeCrashPercent = 70;
/** The percent chance per tick of isolating the leader, indexed by `faultProfile.leaderChurn`. */
const churnPercent = [0, 5, 10, 30] as const;

export class LeaderChurnFaults {
  readonly #context: FaultContext;
  readonly #network: NetworkFaults;
  #isolated: IsolatedLeader | undefined;
  #nextIsolationAtMs = 0;

  constructor(context: FaultContext, network: NetworkFaults) {
    this.#context = context;
    this.#network = network;
  }

  /**
   * Starts or continues the fault. Call this often, to crash a successor soon after its election.
   */
  tick(): void {
    const { isFaultPhase, faultProfile, random, world } = this.#context;
    if (!isFaultPhase || faultProfile.leaderChurn === 0) return;
    const { nowMs } = world;
    if (this.#isolated === undefined) {
      const [leader] = this.#context.leaders();
      if (leader === undefined || nowMs < this.#nextIsolationAtMs) return;
      if (!random.chance(churnPercent[faultProfile.leaderChurn])) return;
      this.#context.recordFault('leaderChurn', leader.id);
      const blockInboundAfterMs = 20 + random.nextInt(100);
      this.#isolated = { leader, atMs: nowMs, blockInboundAfterMs };
      this.#network.isolate(leader, isolationMs, 'out');
      return;
    }
    this.#advance(this.#isolated, nowMs);
  }

  heal(): void {
    this.#isolated = undefined;
  }

  #advance({ leader, atMs, blockInboundAfterMs }: IsolatedLeader, nowMs: number): void {
    const { random } = this.#context;
    const remainingMs = atMs + isolationMs - nowMs;
    if (nowMs - atMs > blockInboundAfterMs && remainingMs > 0)
      this.#network.isolate(leader, remainingMs, 'in');
    const successor = this.#context.leaders().find((process) => process !== leader);
    if (successor === undefined && remainingMs > 0) return;
    if (successor !== undefined && random.chance(postponeCrashPercent)) return;
    if (successor) this.#context.crash(successor, 300 + random.nextInt(1_000));
    this.#context.network.healLinks();
    this.#isolated = undefined;
    this.#nextIsolationAtMs = nowMs + 300 + random.nextInt(1_500);
  }
}
