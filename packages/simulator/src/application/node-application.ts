/**
 * Starts the watches and side effects of a node. `startNode` does this only for a machine from
 * `defineMachine`, and the simulator gives it a byte-level state machine.
 */
import { createLocalWatchers } from '@rsl/client/internal';
import { RslError, silentLogger } from '@rsl/core';
import { machineCodec } from '@rsl/machine';
import { check } from '../checkers/check.ts';
import type { Application } from '../nodes/process.ts';
import type { SimMachine } from '../sim-machine.ts';
import { EffectHandlers, type EffectHandlersOptions } from './effect-handlers.ts';
import { WatchConsumer } from './watch-consumer.ts';

export interface NodeApplicationOptions extends Omit<EffectHandlersOptions, 'machine'> {
  readonly machine: SimMachine;
  readonly hasWatches: boolean;
  readonly isPaused: () => boolean;
  /** Returns true if an injected fault explains an error with this code. */
  readonly isExpected: (code: string) => boolean;
}

export class NodeApplication implements Application {
  readonly consumer: WatchConsumer | undefined;
  readonly #effects: EffectHandlers;
  readonly #options: NodeApplicationOptions;
  #isResolving = false;
  #watchesEnded: Promise<void> | undefined;

  constructor(options: NodeApplicationOptions) {
    const { checkers, hasWatches, isExpected, isPaused, machine, process, random, replica } =
      options;
    this.#options = options;
    this.#effects = new EffectHandlers({ ...options, machine: machine.topics });
    if (!hasWatches) return;
    const watchers = createLocalWatchers(
      replica,
      { query: (bytes) => machine.query(bytes), changes: machine.changes, codec: machineCodec() },
      { clock: process, logger: silentLogger },
    );
    const hasFailed = (): boolean =>
      replica.ended.aborted && (replica.ended.reason as RslError).code !== 'RSL_CLOSED';
    this.consumer = new WatchConsumer({
      place: `on replica ${replica.id}`,
      process,
      open: (query, callOptions) => watchers.open(query, callOptions),
      mayFailWith: (code) =>
        code === 'RSL_CLOSED' ? hasFailed() : code === 'RSL_DIVERGED' && isExpected(code),
      lateConfirmationsMax: 1, // The replica runs one confirmation at a time.
      checkers: () => checkers,
      isPaused,
      random,
    });
    replica.ended.addEventListener('abort', () => {
      this.#watchesEnded = this.consumer?.expectClose();
    });
  }

  get hasWorkSetAside(): boolean {
    return this.#options.machine.topics.hasWorkSetAside;
  }

  /** Call regularly during faults. */
  tick(): void {
    if (this.#options.random.chance(1) && this.hasWorkSetAside) this.resolveSetAsideWork();
  }

  /** Retries or drops each item that is set aside, as an operator would. */
  resolveSetAsideWork(): void {
    const { checkers, process, random } = this.#options;
    const { setAside } = this.#effects;
    if (this.#isResolving) return;
    this.#isResolving = true;
    const resolve = async (): Promise<void> => {
      const ids = (await setAside.list({ timeoutMs: 4_000 })).map(({ id }) => id);
      await (random.chance(40) ? setAside.retry(ids) : setAside.drop(ids, { force: true }));
    };
    const onError = (error: unknown): void =>
      checkers.runGuarded(() => check(error instanceof RslError, () => String(error)));
    void process
      .call(resolve)
      .catch(onError)
      .then(() => (this.#isResolving = false));
  }

  drain(): Promise<void> | undefined {
    return this.#effects.runner.drain();
  }

  get ended(): Promise<void> | undefined {
    return this.#watchesEnded;
  }
}
