/** Calls the shop, at a fixed rate or from callers that wait, and records the outcomes. */
import { setTimeout as delay } from 'node:timers/promises';
import { type RslClient, RslError } from '@rsl/node';
import type { shop } from './shop.ts';

type Target = Pick<RslClient<typeof shop>, 'commands' | 'queries'>;

export interface Load {
  /** `order` and `search` are a costly command and query. `ping` and `sold` are cheap ones. */
  readonly call: 'order' | 'ping' | 'search' | 'sold';
  readonly timeoutMs: number;
  /** The most calls for one request. */
  readonly attempts: number;
}

export interface Tally {
  /** The latency of each call that had a result. */
  readonly latenciesMs: number[];
  /** The error code of each call that failed, with the number of such calls. */
  readonly errors: Record<string, number>;
}

const backoffMs = 100;
/** Each process numbers its calls in a range of its own. */
const idsPerProcess = 100_000_000;

export class Callers {
  readonly #targets: readonly Target[];
  #lastId: number;
  #tally: Tally = { latenciesMs: [], errors: {} };
  /** The orders that were not reported as `not-executed`, by the ID of the call. */
  readonly #outcomes = new Map<number, 'executed' | 'unknown'>();
  #pendingRequests = 0;
  #arrivals: NodeJS.Timeout | undefined;
  /** How many more requests the callers that wait may start. */
  #requestsLeft = 0;

  constructor(processIndex: number, targets: readonly Target[]) {
    this.#lastId = processIndex * idsPerProcess;
    this.#targets = targets;
  }

  /** Starts requests at a fixed rate, whatever happens to them. Replaces the previous rate. */
  offer(load: Load, perSecond: number): void {
    clearInterval(this.#arrivals);
    const startMs = performance.now();
    let started = 0;
    this.#arrivals = setInterval(() => {
      const due = ((performance.now() - startMs) * perSecond) / 1_000;
      for (; started < due; started += 1) void this.#request(load, started);
    }, 10);
  }

  /** Makes `requests` requests, from callers that each wait for one before they start the next. */
  async callInTurn(load: Load, callers: number, requests: number): Promise<void> {
    this.#requestsLeft = requests;
    const runCaller = async (_: unknown, caller: number): Promise<void> => {
      while (this.#requestsLeft-- > 0) await this.#request(load, caller);
    };
    await Promise.all(Array.from({ length: callers }, runCaller));
  }

  /** Makes `count` patient calls at once, spread over the targets. */
  async burst(name: 'hold' | 'step', count: number): Promise<void> {
    const call = (_: unknown, i: number): Promise<void> =>
      (this.#targets[i % this.#targets.length] as Target).commands[name](undefined, {
        timeoutMs: 300_000,
      });
    await Promise.all(Array.from({ length: count }, call));
  }

  /** Starts no more requests. */
  stop(): void {
    clearInterval(this.#arrivals);
    this.#requestsLeft = 0;
  }

  isIdle(): boolean {
    return this.#pendingRequests === 0;
  }

  /** Returns the calls that have ended since the previous tally. */
  takeTally(): Tally {
    const tally = this.#tally;
    this.#tally = { latenciesMs: [], errors: {} };
    return tally;
  }

  outcomes(): ReadonlyMap<number, 'executed' | 'unknown'> {
    return this.#outcomes;
  }

  /** Returns the memory of this process that is not garbage. It needs `--expose-gc`. */
  measureLiveMiB(): number {
    (globalThis.gc as () => void)();
    const { external, heapUsed } = process.memoryUsage();
    return (heapUsed + external) / 2 ** 20;
  }

  async #request(load: Load, caller: number): Promise<void> {
    const target = this.#targets[caller % this.#targets.length] as Target;
    const id = `order-${(this.#lastId += 1)}`;
    this.#pendingRequests += 1;
    for (let n = 1; !(await this.#tryCall(load, target, id)) && n < load.attempts; n += 1)
      await delay(backoffMs * 2 ** n * Math.random());
    this.#pendingRequests -= 1;
  }

  async #tryCall({ call, timeoutMs }: Load, target: Target, id: string): Promise<boolean> {
    const callId = (this.#lastId += 1);
    const startMs = performance.now();
    try {
      if (call === 'order') {
        await target.commands.order({ id, item: 'apple', count: 1, callId }, { timeoutMs });
        this.#outcomes.set(callId, 'executed');
      } else if (call === 'ping') await target.commands.ping(undefined, { timeoutMs });
      else await target.queries[call](id, { timeoutMs });
      this.#tally.latenciesMs.push(performance.now() - startMs);
      return true;
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      const { errors } = this.#tally;
      errors[error.code] = (errors[error.code] ?? 0) + 1;
      if (call === 'order' && error.outcome !== 'not-executed')
        this.#outcomes.set(callId, 'unknown');
      return false;
    }
  }
}
