import { join } from 'node:path';
import { Child } from './child.ts';
import { Latencies } from './load/latencies.ts';
import type { ClientView } from './microscope/spans.ts';
import type { ClientAnswers } from './parts/client.ts';
import type { Seen, Workload } from './workload.ts';

/** The processes that make the load, as if they were one. */
export class Clients {
  readonly #workload: Workload;
  readonly #children: readonly Child<ClientAnswers>[];

  constructor(workload: Workload) {
    this.#workload = workload;
    this.#children = Array.from({ length: workload.clients }, () => new Child('client'));
  }

  /** Resolves once commands are on their way. */
  async open(addresses: readonly string[]): Promise<void> {
    const workload = this.#workload;
    await this.#each((child, i) => child.rpc.open({ addresses, workload, number: i }));
  }

  async begin(): Promise<void> {
    await this.#each((child) => child.rpc.begin());
  }

  /** Since `begin`. */
  async seen(): Promise<Seen> {
    return together(await this.#each((child) => child.rpc.seen()));
  }

  /** Since the last such call, which costs next to nothing. */
  async perSecond(): Promise<number> {
    return sum(await this.#each((child) => child.rpc.perSecond()));
  }

  async watch(): Promise<void> {
    await this.#each((child) => child.rpc.watch());
  }

  /** Ends that. */
  async watched(): Promise<ClientView> {
    const views = await this.#each((child) => child.rpc.watched());
    return {
      commands: views.flatMap(({ commands }) => commands),
      collections: views.flatMap(({ collections }) => collections),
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

  #each<T>(ask: (child: Child<ClientAnswers>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#children.map(ask));
  }
}

/** Over the longest of their times, which differ by the turn of a process: never too fast. */
export function together(all: readonly Seen[]): Seen {
  const tenthsCount = Math.min(...all.map(({ tenths }) => tenths.length));
  return {
    ms: Math.max(...all.map(({ ms }) => ms)),
    done: sum(all.map(({ done }) => done)),
    errors: sum(all.map(({ errors }) => errors)),
    firstError: all.find(({ firstError }) => firstError !== undefined)?.firstError,
    tenths: Array.from({ length: tenthsCount }, (_, i) =>
      sum(all.map(({ tenths }) => tenths[i] ?? 0)),
    ),
    latencies: Latencies.of(all.map(({ latencies }) => latencies)).packed,
    duePerSecond: sum(all.map(({ duePerSecond = 0 }) => duePerSecond)),
    cores: Number(sum(all.map(({ cores }) => cores)).toFixed(2)),
  };
}

const sum = (of: readonly number[]): number => of.reduce((all, one) => all + one, 0);
