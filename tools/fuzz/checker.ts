/** Runs inputs through a target, detects findings, and records the most costly inputs. */
import { AssertionError } from 'node:assert';
import { inspect } from 'node:util';
import { exactMeter, limitFor, type Meter, quickMeter, type Resource } from './cost.ts';
import type { FuzzTarget, Measure } from './target.ts';

export type FindingKind = 'crash' | 'untyped error' | 'wrong result' | Resource;

export class Finding extends Error {
  readonly kind: FindingKind;

  constructor(kind: FindingKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The cost of one input. */
export interface Outcome {
  bytes: number;
  memory: number;
  time: number;
  /** The error with which the decoder refused the input, if it did. */
  refusal: unknown;
}

/** Work that yields its promises to `perform`, so that a synchronous target stays synchronous. */
export type Task<T> = Generator<Promise<void>, T, void>;

export function perform<T>(task: Task<T>, step = task.next()): T | Promise<T> {
  if (step.done) return step.value;
  return step.value.then(
    () => perform(task),
    (error: unknown) => perform(task, task.throw(error)),
  );
}

/** Runs an input once. Throws a Finding for any error other than a refusal. */
export function* runOnce(target: FuzzTarget, input: Uint8Array, meter?: Meter): Task<Outcome> {
  const outcome: Outcome = { bytes: input.length, memory: 0, time: 0, refusal: undefined };
  try {
    // The copy is for the target to modify.
    const result = target.run(new Uint8Array(input), measureInto(outcome, meter));
    if (result instanceof Promise) yield result;
  } catch (error) {
    if (error !== undefined && error === outcome.refusal && target.isRefusal(error)) return outcome;
    const isWrong = error instanceof AssertionError || target.isRefusal(error);
    throw new Finding(isWrong ? 'wrong result' : 'untyped error', inspect(error).slice(0, 4_000));
  }
  outcome.refusal = undefined;
  return outcome;
}

function measureInto(outcome: Outcome, meter: Meter | undefined): Measure {
  return <T>(step: () => T): T => {
    const stop = meter?.();
    const succeed = <R>(result: R): R => {
      const cost = stop?.();
      outcome.memory += cost?.memory ?? 0;
      outcome.time += cost?.time ?? 0;
      return result;
    };
    const fail = (error: unknown): never => {
      outcome.refusal = succeed(error);
      throw error;
    };
    try {
      const result = step();
      return result instanceof Promise ? (result.then(succeed, fail) as T) : succeed(result);
    } catch (error) {
      return fail(error);
    }
  };
}

export interface CostlyInput {
  readonly input: Uint8Array;
  readonly bytes: number;
  readonly cost: number;
}

/** A shorter input counts as this long, or the fixed cost of a call would hide all other costs. */
const comparedBytesMin = 1_024;

export const perByte = (cost: number, bytes: number): number =>
  cost / Math.max(bytes, comparedBytesMin);

/** A cost counts only if every run has it. Compiling and collecting garbage make some runs slow. */
const confirmationRuns = 12;

export class Checker {
  readonly #target: FuzzTarget;
  readonly #resources: readonly Resource[];
  /** The inputs with the highest cost per byte so far. */
  readonly worst: Partial<Record<Resource, CostlyInput>> = {};

  /** Only the costs of `resources` are checked, and only if the target `isBeforeLogin`. */
  constructor(target: FuzzTarget, resources: readonly Resource[]) {
    this.#target = target;
    this.#resources = target.isBeforeLogin === true ? resources : [];
  }

  /** Throws a Finding if the input has one. */
  *check(input: Uint8Array, meter: Meter = quickMeter): Task<Outcome> {
    const outcome = yield* runOnce(this.#target, input, meter);
    for (const resource of this.#resources) {
      const { bytes } = outcome;
      const limit = limitFor(bytes)[resource];
      const worst = this.worst[resource];
      const record = worst === undefined ? 0 : perByte(worst.cost, worst.bytes);
      const threshold = Math.min(limit, record / perByte(1, bytes));
      // A negative cost means that a garbage collection spoiled the measurement.
      if (outcome[resource] >= 0 && outcome[resource] <= threshold) continue;
      const cost = yield* this.#lowestCost(input, resource, threshold);
      outcome[resource] = cost;
      if (perByte(cost, bytes) > record) {
        this.worst[resource] = { input: new Uint8Array(input), bytes, cost };
      }
      if (cost > limit) {
        const [used, allowed] = [cost, limit].map((amount) => formatCost(resource, amount));
        throw new Finding(resource, `${bytes} bytes took ${used}, and the limit is ${allowed}`);
      }
    }
    return outcome;
  }

  /** Measures the worst inputs again, because they get cheaper once the code is optimized. */
  *remeasureWorst(): Task<void> {
    for (const resource of this.#resources) {
      const worst = this.worst[resource];
      if (worst === undefined) continue;
      this.worst[resource] = { ...worst, cost: yield* this.#lowestCost(worst.input, resource, 0) };
    }
  }

  /** Returns the lowest cost of several runs. Stops at the first cost within `threshold`. */
  *#lowestCost(input: Uint8Array, resource: Resource, threshold: number): Task<number> {
    let lowest = Number.POSITIVE_INFINITY;
    for (let run = 0; run < confirmationRuns && lowest > threshold; run += 1) {
      lowest = Math.min(lowest, (yield* runOnce(this.#target, input, exactMeter))[resource]);
    }
    return lowest;
  }
}

export const formatCost = (resource: Resource, amount: number): string =>
  `${Math.round(amount).toLocaleString('en')} ${resource === 'memory' ? 'bytes' : 'ns'}`;
