/** Measures the operations of one section of `rsl-bench breadth`, and checks their results. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect, isDeepStrictEqual } from 'node:util';
import { probeFunctions } from '../processes/probe.ts';
import { formatOutcome, type Measured, type Outcome } from './outcome.ts';
import { ratioTargets } from './targets.ts';
import { cpuUs, type Meter, type Sample } from './timing.ts';

export interface SectionSettings {
  readonly name: string;
  /** A regular expression for "section: operation". */
  readonly filter: string;
  readonly scale: number;
  /** If true, the run only checks that the operations work. */
  readonly isSmall: boolean;
  /** An empty directory, which the parent process deletes. */
  readonly directory: string;
  /** The directory for CPU profiles. */
  readonly profile: string | undefined;
}

export interface Operation {
  readonly rsl: Meter;
  /** The same work in plain JavaScript, or in the nearest plain tool. */
  readonly floor: Meter;
  /** The result that `rsl` must have. Defaults to that of `floor`. Undefined is never right. */
  readonly expected?: unknown;
  readonly unit?: Measured['unit'];
}

const roundUs = 50_000;

export const formatCount = (count: number): string => count.toLocaleString('en');

export class Section {
  readonly outcomes: Outcome[] = [];
  readonly #settings: SectionSettings;
  readonly #filter: RegExp;
  #pathCount = 0;

  constructor(settings: SectionSettings) {
    this.#settings = settings;
    this.#filter = new RegExp(settings.filter, 'i');
  }

  /** Applies `--scale` to a size. */
  scaled(size: number): number {
    return Math.ceil(size * this.#settings.scale);
  }

  /** Returns a path that does not exist yet. */
  newPath(): string {
    return join(this.#settings.directory, String((this.#pathCount += 1)));
  }

  isSelected(operation: string): boolean {
    return this.#filter.test(`${this.#settings.name}: ${operation}`);
  }

  /** Does nothing if the filter excludes the operation. A failure is reported, and not thrown. */
  async measure(name: string, operation: Operation): Promise<void> {
    if (!this.isSelected(name)) return;
    const { isSmall } = this.#settings;
    const title = `${this.#settings.name}: ${name}`;
    const budgetUs = isSmall ? 0 : roundUs;
    try {
      const own = await this.#takeSample(title, operation.rsl, budgetUs);
      const plain = await operation.floor(budgetUs);
      checkResult(own.result, operation.expected ?? plain.result);
      const [rsl, floor, ratio] = [
        round(own.cost),
        round(plain.cost),
        round(own.cost / plain.cost),
      ];
      const { unit = 'us' } = operation;
      const ratioMax = this.#settings.scale === 1 && !isSmall ? ratioTargets.get(title) : undefined;
      this.report({ kind: 'measured', title, unit, rsl, floor, ratio, ratioMax });
    } catch (error) {
      this.report({ kind: 'failed', title, reason: String(error) });
    }
  }

  report(outcome: Outcome): void {
    this.outcomes.push(outcome);
    console.log(formatOutcome(outcome));
  }

  async #takeSample(title: string, meter: Meter, budgetUs: number): Promise<Sample> {
    const { isSmall, profile } = this.#settings;
    const endProfile = (directory: string): Promise<void> =>
      probeFunctions.endProfile(directory, title.replace(/\W+/g, '-'));
    const begin = async (): Promise<void> => {
      if (!isSmall) await waitUntilIdle();
      if (profile !== undefined) await probeFunctions.beginProfile();
    };
    const beginAgain = async (): Promise<void> => {
      if (profile !== undefined) await endProfile(profile);
      await begin();
    };
    await begin();
    try {
      return await meter(budgetUs, beginAgain);
    } finally {
      if (profile !== undefined) await endProfile(profile);
    }
  }
}

const round = (value: number): number => Number(value.toPrecision(3));

function checkResult(result: unknown, expected: unknown): void {
  if (result === undefined) throw new Error('the operation has no result to check');
  if (isDeepStrictEqual(result, expected)) return;
  const show = (value: unknown): string => inspect(value, { breakLength: Infinity }).slice(0, 200);
  throw new Error(`the result is ${show(result)}, but should be ${show(expected)}`);
}

/** Waits for the end of background work, such as filling a new log file with zeros. */
async function waitUntilIdle(): Promise<void> {
  for (let polls = 0, idlePolls = 0; polls < 50 && idlePolls < 2; polls += 1) {
    const startUs = cpuUs();
    await sleep(25);
    idlePolls = cpuUs() - startUs < 2_500 ? idlePolls + 1 : 0;
  }
}
