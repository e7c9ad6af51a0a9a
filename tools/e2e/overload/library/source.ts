/** Spreads a load over one or more processes, and sums up their calls. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { hangTimeoutMs, waitUntil } from '../../../cluster/deadline.ts';
import { median } from '../../../cluster/servers.ts';
import type { Load } from './callers.ts';
import type { Child } from './group.ts';

/** The calls that have ended in some period. */
export interface Summary {
  readonly results: number;
  readonly perSecond: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly slowestMs: number;
  readonly errors: Readonly<Record<string, number>>;
}

export class Source {
  readonly #children: readonly Child[];
  #summedUpAtMs = performance.now();

  constructor(children: readonly Child[]) {
    this.#children = children;
  }

  async offer(load: Load, perSecond: number): Promise<void> {
    await this.#each((child) => child.call('offer', load, this.#shareOf(perSecond)));
  }

  async callInTurn(load: Load, callers: number, requests: number): Promise<void> {
    const shares = [this.#shareOf(callers), this.#shareOf(requests)] as const;
    await this.#each((child) => child.call('callInTurn', load, ...shares));
  }

  /** Resolves once all requests have ended. */
  async stop(): Promise<void> {
    await this.#each((child) => child.call('stop'));
    await waitUntil('the last calls', async () =>
      (await this.#each((child) => child.call('isIdle'))).every(Boolean),
    );
  }

  /** Sums up the calls that have ended since the previous summary. */
  async sumUp(): Promise<Summary> {
    const tallies = await this.#each((child) => child.call('takeTally'));
    const elapsedMs = performance.now() - this.#summedUpAtMs;
    this.#summedUpAtMs += elapsedMs;
    const latenciesMs = tallies.flatMap((tally) => tally.latenciesMs);
    const errors: Record<string, number> = {};
    for (const [code, count] of tallies.flatMap((tally) => Object.entries(tally.errors)))
      errors[code] = (errors[code] ?? 0) + count;
    const results = latenciesMs.length;
    const perSecond = Math.round((1_000 * results) / elapsedMs);
    const [medianMs, slowestMs] = [median(latenciesMs), Math.max(0, ...latenciesMs)];
    const p99Ms = latenciesMs.sort((a, b) => a - b)[Math.ceil(0.99 * results) - 1] ?? Number.NaN;
    return { results, perSecond, medianMs, p99Ms, slowestMs, errors };
  }

  /** Sums up the calls that end in the next `ms`. */
  async measure(ms: number): Promise<Summary> {
    await this.sumUp();
    await delay(ms);
    return this.sumUp();
  }

  /**
   * Returns the results per second for enough patient callers to keep the group busy. It is the
   * median of three periods, because a single slow period would make the overload too small.
   */
  async measureCapacity(call: Load['call']): Promise<number> {
    const load = { call, timeoutMs: hangTimeoutMs, attempts: 1 };
    await this.callInTurn(load, 200, 200); // Connects the clients, and warms up the code.
    const calling = this.callInTurn(load, 600, Infinity);
    await delay(2_000);
    const periods: Summary[] = [];
    while (periods.length < 3) periods.push(await this.measure(3_000));
    await Promise.all([this.stop(), calling]);
    for (const { errors } of periods)
      assert.deepEqual(errors, {}, 'calls failed during the measurement of the capacity');
    const rates = periods.map(({ perSecond }) => perSecond);
    console.log(`  results per second at full load: ${rates.join(', ')}`);
    return median(rates);
  }

  #shareOf(total: number): number {
    return Math.ceil(total / this.#children.length);
  }

  #each<T>(use: (child: Child) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#children.map(use));
  }
}
