/** Measures the CPU time of an operation, in all threads of this process and in the kernel. */
import { times } from './machines/rows.ts';

export interface Sample {
  /** The cost of one operation, usually in microseconds. */
  readonly cost: number;
  /** Shows that the operation has done its work. */
  readonly result: unknown;
}

/**
 * Takes a sample. `budgetUs` is the least CPU time of each round of calls. A meter with a long
 * set-up calls `onPrepared` after it.
 */
export type Meter = (budgetUs: number, onPrepared?: () => Promise<void>) => Promise<Sample>;

interface RepeatOptions<T> {
  /** How many operations one call performs. */
  readonly count?: number;
  /** Turns the result of the first call into that of the sample, before any other call starts. */
  readonly observe?: (result: T) => unknown;
}

interface AsyncRepeatOptions<T> extends RepeatOptions<T> {
  /** How many calls run at the same time. Commands then share the cost of a slot. */
  readonly width?: number;
  /** V8 needs more than the default to optimize the code for calls that each take a slot. */
  readonly rounds?: number;
}

export function cpuUs(): number {
  const { system, user } = process.cpuUsage();
  return system + user;
}

/** For a call that can run only once. `observe` is not timed. */
export const once =
  <T>(run: () => Promise<T>, observe: (result: T) => unknown = (result) => result): Meter =>
  async () => {
    const startUs = cpuUs();
    const result = await run();
    return { cost: cpuUs() - startUs, result: await observe(result) };
  };

/** `run` receives the number of earlier calls. */
export const repeat =
  <T>(run: (n: number) => Promise<T>, options: AsyncRepeatOptions<T> = {}): Meter =>
  async (budgetUs) => {
    const { count = 1, observe = structuredClone, rounds = 4, width = 1 } = options;
    const result: unknown = await observe(await run(0));
    let n = 1;
    const runOne = (): Promise<T> => run(n++);
    const runSteps = async (steps: number): Promise<void> => {
      for (let i = 0; i < steps; i += 1)
        await (width === 1 ? runOne() : Promise.all(times(width, runOne)));
    };
    return { cost: (await bestStepUs(runSteps, rounds, budgetUs)) / width / count, result };
  };

/** Like `repeat`, without the cost of a promise for each call. */
export const repeatSync =
  <T>(run: (n: number) => T, options: RepeatOptions<T> = {}): Meter =>
  async (budgetUs) => {
    const { count = 1, observe = structuredClone } = options;
    const result: unknown = await observe(run(0));
    let n = 1;
    const runSteps = async (steps: number): Promise<void> => {
      for (let i = 0; i < steps; i += 1) run(n++);
    };
    return { cost: (await bestStepUs(runSteps, /* rounds */ 2, budgetUs / 4)) / count, result };
  };

/** Returns the time of a step in the fastest round. Round 0 is a warm-up. */
async function bestStepUs(
  runSteps: (steps: number) => Promise<void>,
  rounds: number,
  budgetUs: number,
): Promise<number> {
  let bestUs = Infinity;
  for (let round = budgetUs === 0 ? 1 : 0; round <= rounds; round += 1) {
    const startUs = cpuUs();
    let [steps, usedUs] = [0, 0];
    // Reading the clock is a system call, so run more steps at a time until they take 1 ms.
    for (let batch = 1; usedUs <= budgetUs; batch *= usedUs < 1_000 ? 2 : 1) {
      await runSteps(batch);
      steps += batch;
      usedUs = cpuUs() - startUs;
    }
    if (round === 0) continue;
    bestUs = Math.min(bestUs, usedUs / steps);
    if (bestUs > 3 * budgetUs) break;
  }
  return bestUs;
}

/** Multiplies the cost that `meter` measures. */
export const multiplied =
  (factor: number, meter: Meter): Meter =>
  async (budgetUs) => {
    const { cost, result } = await meter(budgetUs);
    return { cost: factor * cost, result };
  };

/** Runs `setUp`, which is not timed, and then the meter that it returns. */
export const prepared =
  (setUp: () => Promise<Meter>): Meter =>
  async (budgetUs, onPrepared) => {
    const meter = await setUp();
    await onPrepared?.();
    return meter(budgetUs);
  };

/** The least that sending a value to another process costs. */
export const throughJson = <T>(value: T): T =>
  value === undefined ? value : (JSON.parse(JSON.stringify(value)) as T);
