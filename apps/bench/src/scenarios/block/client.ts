/** The light load with which `bench block` measures latency. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Replica } from '@rsl/core';
import type { Invocation } from '@rsl/machine';
import { roundTo } from '../../math.ts';

const probesInFlight = 8;
const timeoutMs = 60_000;

export interface ProbeStats {
  readonly acknowledged: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Keeps a few commands in flight and records their latency. */
export class LatencyProbe {
  readonly #replica: Replica<Invocation, unknown>;
  readonly #latenciesMs: number[] = [];
  #errors = 0;
  #isRunning = true;

  constructor(replica: Replica<Invocation, unknown>) {
    this.#replica = replica;
    for (let i = 0; i < probesInFlight; i += 1) void this.#run();
  }

  stop(): ProbeStats {
    this.#isRunning = false;
    const sorted = this.#latenciesMs.toSorted((a, b) => a - b);
    const at = (q: number): number => roundTo(sorted[Math.floor(q * (sorted.length - 1))] ?? 0, 1);
    const acknowledged = sorted.length;
    return { acknowledged, errors: this.#errors, p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(1) };
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      const sentAtMs = performance.now();
      try {
        await this.#replica.propose({ name: 'add' }, { timeoutMs });
        if (this.#isRunning) this.#latenciesMs.push(performance.now() - sentAtMs);
      } catch {
        this.#errors += 1;
        await sleep(10);
      }
    }
  }
}
