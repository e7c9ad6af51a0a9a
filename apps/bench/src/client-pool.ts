import { join } from 'node:path';
import { ChildRpc } from './child.ts';
import { LatencyHistogram } from './load/latency-histogram.ts';
import type { ClientTrace } from './tracing/spans.ts';
import type { ClientFunctions } from './processes/client.ts';
import type { Measurement, Workload } from './workload.ts';

/** The processes that make the load, as if they were one. */
export class ClientPool {
  readonly #workload: Workload;
  readonly #children: readonly ChildRpc<ClientFunctions>[];

  constructor(workload: Workload) {
    this.#workload = workload;
    this.#children = Array.from({ length: workload.clients }, () => new ChildRpc('client'));
  }

  /** Resolves once commands are on their way. */
  async start(addresses: readonly string[]): Promise<void> {
    const workload = this.#workload;
    await this.#each((child, i) => child.rpc.start({ addresses, workload, index: i }));
  }

  async resetStats(): Promise<void> {
    await this.#each((child) => child.rpc.resetStats());
  }

  /** Since `begin`. */
  async measurement(): Promise<Measurement> {
    return mergeMeasurements(await this.#each((child) => child.rpc.measurement()));
  }

  /** Since the last such call, which costs next to nothing. */
  async sampleThroughput(): Promise<number> {
    return sum(await this.#each((child) => child.rpc.sampleThroughput()));
  }

  async startTracing(): Promise<void> {
    await this.#each((child) => child.rpc.startTracing());
  }

  /** Ends that. */
  async stopTracing(): Promise<ClientTrace> {
    const views = await this.#each((child) => child.rpc.stopTracing());
    return {
      commands: views.flatMap(({ commands }) => commands),
      gcPauses: views.flatMap(({ gcPauses }) => gcPauses),
    };
  }

  async beginProfile(): Promise<void> {
    await this.#each((child) => child.rpc.beginProfile());
  }

  async endProfile(directory: string): Promise<void> {
    await this.#each((child, i) => {
      const name = this.#children.length === 1 ? 'client' : `client-${i + 1}`;
      return child.rpc.endProfile(join(directory, `${name}.cpuprofile`));
    });
  }

  /** Leaves nothing in the group. Gives how many keys had another value than they must have. */
  async finish(): Promise<number> {
    return sum(await this.#each((child) => child.rpc.finish()));
  }

  async kill(): Promise<void> {
    await this.#each((child) => child.kill());
  }

  #each<T>(ask: (child: ChildRpc<ClientFunctions>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#children.map(ask));
  }
}

/** Over the longest of their times, which differ by the turn of a process: never too fast. */
export function mergeMeasurements(all: readonly Measurement[]): Measurement {
  const tenthsCount = Math.min(...all.map(({ completedPer100Ms }) => completedPer100Ms.length));
  return {
    ms: Math.max(...all.map(({ ms }) => ms)),
    done: sum(all.map(({ done }) => done)),
    errors: sum(all.map(({ errors }) => errors)),
    firstError: all.find(({ firstError }) => firstError !== undefined)?.firstError,
    completedPer100Ms: Array.from({ length: tenthsCount }, (_, i) =>
      sum(all.map(({ completedPer100Ms }) => completedPer100Ms[i] ?? 0)),
    ),
    latencies: LatencyHistogram.merge(all.map(({ latencies }) => latencies)).encoded,
    offeredPerSecond: sum(all.map(({ offeredPerSecond = 0 }) => offeredPerSecond)),
    cores: Number(sum(all.map(({ cores }) => cores)).toFixed(2)),
  };
}

const sum = (of: readonly number[]): number => of.reduce((all, one) => all + one, 0);
