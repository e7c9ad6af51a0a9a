import { join } from 'node:path';
import { Latencies } from './load/latencies.ts';
import type { ClientView } from './microscope/spans.ts';
import type { ClientAnswers } from './parts/client.ts';
import { Part } from './parts/part.ts';
import type { Seen, Workload } from './workload.ts';

/** The processes that make the load, as if they were one. */
export class Clients {
  readonly #workload: Workload;
  readonly #parts: readonly Part<ClientAnswers>[];

  constructor(workload: Workload) {
    this.#workload = workload;
    this.#parts = Array.from({ length: workload.clients }, () => new Part('client'));
  }

  /** Resolves once commands are on their way. */
  async open(addresses: readonly string[]): Promise<void> {
    const workload = this.#workload;
    await this.#each((part, i) => part.ask('open', { addresses, workload, number: i }));
  }

  async begin(): Promise<void> {
    await this.#each((part) => part.ask('begin'));
  }

  /** Since `begin`. */
  async seen(): Promise<Seen> {
    return together(await this.#each((part) => part.ask('seen')));
  }

  /** Since the last such call, which costs next to nothing. */
  async perSecond(): Promise<number> {
    return sum(await this.#each((part) => part.ask('perSecond')));
  }

  async watch(): Promise<void> {
    await this.#each((part) => part.ask('watch'));
  }

  /** Ends that. */
  async watched(): Promise<ClientView> {
    const views = await this.#each((part) => part.ask('watched'));
    return {
      commands: views.flatMap(({ commands }) => commands),
      collections: views.flatMap(({ collections }) => collections),
    };
  }

  async beginProfile(): Promise<void> {
    await this.#each((part) => part.ask('beginProfile'));
  }

  async endProfile(directory: string): Promise<void> {
    await this.#each((part, i) => {
      const name = this.#parts.length === 1 ? 'client' : `client-${i + 1}`;
      return part.ask('endProfile', join(directory, `${name}.cpuprofile`));
    });
  }

  /** Leaves nothing in the group. Gives how many keys had another value than they must have. */
  async finish(): Promise<number> {
    return sum(await this.#each((part) => part.ask('finish')));
  }

  async kill(): Promise<void> {
    await this.#each((part) => part.end());
  }

  #each<T>(ask: (part: Part<ClientAnswers>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#parts.map(ask));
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
    cores: Number(sum(all.map(({ cores }) => cores)).toFixed(2)),
  };
}

const sum = (of: readonly number[]): number => of.reduce((all, one) => all + one, 0);
