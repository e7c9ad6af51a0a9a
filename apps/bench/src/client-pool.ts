/** Controls the client processes that generate the load, and merges their results. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ChildRpc } from './child.ts';
import { LatencyHistogram } from './load/latency-histogram.ts';
import { sum } from './math.ts';
import type { ClientFunctions } from './processes/client.ts';
import { mergeSamples } from './stages/recorder.ts';
import type { Testbed } from './testbed.ts';
import type { Measurement, Workload } from './workload.ts';

export class ClientPool {
  readonly #workload: Workload;
  readonly #children: readonly ChildRpc<ClientFunctions>[];

  constructor(testbed: Testbed, workload: Workload) {
    this.#workload = workload;
    this.#children = Array.from({ length: workload.clients }, () => testbed.start('client'));
  }

  async start(addresses: readonly string[]): Promise<void> {
    const workload = this.#workload;
    await this.#callAll((child, i) => child.rpc.start({ addresses, workload, index: i }));
  }

  /** Measures the next `ms` of the load. */
  async measure(ms: number): Promise<Measurement> {
    await this.#callAll((child) => child.rpc.resetStats());
    await sleep(ms);
    return mergeMeasurements(await this.#callAll((child) => child.rpc.measurement()));
  }

  /** The processes by name: `client`, or `client-N` if there are several. */
  get byName(): Record<string, ChildRpc<ClientFunctions>> {
    const nameOf = (i: number): string =>
      this.#workload.clients > 1 ? `client-${i + 1}` : 'client';
    return Object.fromEntries(this.#children.map((child, i) => [nameOf(i), child]));
  }

  /**
   * Stops the load. If the clients wrote keys to an `rsl-server` group, verifies and deletes the
   * keys. Returns the number of keys that had a wrong value.
   */
  async finish(): Promise<number> {
    return sum(await this.#callAll((child) => child.rpc.finish()));
  }

  async kill(): Promise<void> {
    await this.#callAll((child) => child.kill());
  }

  #callAll<T>(call: (child: ChildRpc<ClientFunctions>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#children.map(call));
  }
}

/**
 * Combines the measurements of several clients. Their durations differ slightly, so the result uses
 * the longest, to avoid overstating throughput.
 */
export function mergeMeasurements(parts: readonly Measurement[]): Measurement {
  const length = Math.min(...parts.map(({ completedPer100Ms }) => completedPer100Ms.length));
  return {
    ms: Math.max(...parts.map(({ ms }) => ms)),
    completed: sum(parts.map(({ completed }) => completed)),
    errors: sum(parts.map(({ errors }) => errors)),
    firstError: parts.find(({ firstError }) => firstError !== undefined)?.firstError,
    completedPer100Ms: Array.from({ length }, (_, i) =>
      sum(parts.map(({ completedPer100Ms }) => completedPer100Ms[i] ?? 0)),
    ),
    latencies: LatencyHistogram.merge(parts.map(({ latencies }) => latencies)).encoded,
    sample: mergeSamples(parts.flatMap(({ sample }) => sample ?? [])),
    offeredPerSecond: sum(parts.map(({ offeredPerSecond = 0 }) => offeredPerSecond)),
    cores: sum(parts.map(({ cores }) => cores)),
  };
}
