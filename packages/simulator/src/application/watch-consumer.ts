/** Opens, reads and ends watches at random, on a node or in a remote client, and checks them. */
import { type CallOptions, RslError, type Slot } from '@rsl/core';
import type { Invocation, Watch } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { check, CheckFailedError } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { WatchProgress } from '../checkers/watches.ts';
import type { HostProcess } from '../system/host.ts';
import { watchedQueries } from './topic-machine.ts';

export interface WatchConsumerOptions {
  /** Says where the watches run, such as "on replica 2". */
  readonly place: string;
  readonly process: HostProcess;
  readonly open: (query: Invocation, options: CallOptions) => Watch<unknown>;
  /** Returns true if a watch may fail with this code, which is not one that all watches have. */
  readonly mayFailWith: (code: string) => boolean;
  /**
   * How many confirmations can arrive after a change without bringing it, because they were already
   * on their way. Each restarts the watch's timeout.
   */
  readonly lateConfirmationsMax: number;
  /** Returns the checkers of the group that answers the watches. */
  readonly checkers: () => CheckerSet;
  readonly isPaused: () => boolean;
  readonly random: SeededRandom;
}

interface OpenWatch {
  readonly progress: WatchProgress;
  readonly results: Watch<unknown>;
  readonly controller: AbortController;
  readonly quietMsMax: number;
  /** How long the consumer has waited for a result while the last one was outdated. */
  quietMs: number;
  /** Defined while the consumer is busy with a result. Ends that work. */
  resume: (() => void) | undefined;
  hasReturned: boolean;
}

const tickMs = 250;
/** A watch's timeout starts this long after a confirmation; see `Watch`. */
const confirmationLifeMs = 2_000;
const watchesMax = 2;
const commonErrorCodes = ['RSL_NOT_LEADER', 'RSL_OVERLOADED'];

export class WatchConsumer {
  readonly #options: WatchConsumerOptions;
  /** Each promise resolves when its watch has ended. */
  readonly #watches = new Map<OpenWatch, Promise<void>>();
  #isClosing = false;
  /** The values that all watches must reach. Defined until they have; see `expectNewestValues`. */
  #targets: ReadonlyMap<Invocation, Slot> | undefined;
  #wasRefused = false;

  constructor(options: WatchConsumerOptions) {
    this.#options = options;
    this.#scheduleTick();
  }

  /** From now on, keeps a watch open and ends none, until each has yielded the present value. */
  expectNewestValues(): void {
    const { watches } = this.#options.checkers();
    this.#targets = new Map(watchedQueries.map((query) => [query, watches.newestValueOf(query)]));
    this.#wasRefused = false;
    if (this.#watches.size === 0 && !this.#isGone) this.#open();
  }

  get isBehind(): boolean {
    if (this.#targets === undefined || this.#isGone) return false;
    // Other consumers may hold all the watches that a replica allows.
    if (this.#watches.size === 0) return !this.#wasRefused;
    return [...this.#watches.keys()].some(
      ({ progress: { last = -1, query } }) => last < (this.#targets?.get(query) ?? 0),
    );
  }

  /** Call before the node or client closes. Resolves once the close has ended every watch. */
  async expectClose(): Promise<void> {
    this.#isClosing = true;
    for (const { resume } of this.#watches.keys()) resume?.();
    await Promise.all(this.#watches.values());
  }

  get #isGone(): boolean {
    return this.#isClosing || this.#options.process.isKilled;
  }

  /** A pause of the process delays the ticks, so it does not count as waiting for a result. */
  #scheduleTick(): void {
    const { checkers, process } = this.#options;
    process.schedule(tickMs / process.host.clock.rate, () => {
      if (this.#isClosing) return;
      checkers().runGuarded(() => this.#onTick());
      this.#scheduleTick();
    });
  }

  #onTick(): void {
    const { isPaused, random } = this.#options;
    if (!this.isBehind) this.#targets = undefined;
    for (const watch of this.#watches.keys()) {
      this.#checkIsNotQuiet(watch);
      // End most watches during a pause, because their confirmations keep the group awake.
      if (this.#targets !== undefined || !random.chance(isPaused() ? 50 : 6)) continue;
      if (random.chance(50)) watch.controller.abort();
      else {
        watch.hasReturned = true;
        void watch.results.return();
      }
    }
    const mustOpen = this.#targets !== undefined && this.#watches.size === 0;
    const mayOpen = this.#targets === undefined && this.#watches.size < watchesMax && !isPaused();
    if (mustOpen || (mayOpen && random.chance(15))) this.#open();
  }

  #checkIsNotQuiet(watch: OpenWatch): void {
    const { description, last, query } = watch.progress;
    const newest = this.#options.checkers().watches.newestValueOf(query);
    watch.quietMs = last === newest || watch.resume !== undefined ? 0 : watch.quietMs + tickMs;
    if (watch.quietMs <= watch.quietMsMax) return;
    const problem = `has neither yielded nor failed for ${watch.quietMs} ms`;
    const values = `its last result is ${last}, but the value is ${newest}`;
    throw new CheckFailedError('liveness', `${description} ${problem}; ${values}`);
  }

  #open(): void {
    const { checkers, lateConfirmationsMax, open, place, process, random } = this.#options;
    const query = random.pick(watchedQueries);
    const timeoutMs = random.pick([100, 1_000, 10_000]);
    const controller = new AbortController();
    const description = `a watch of ${query.name}(${JSON.stringify(query.args) ?? ''}) ${place}`;
    const watch: OpenWatch = {
      progress: checkers().watches.begin(description, query),
      results: open(query, { signal: controller.signal, timeoutMs }),
      controller,
      quietMsMax: (1 + lateConfirmationsMax) * (confirmationLifeMs + timeoutMs) + 2 * tickMs,
      quietMs: 0,
      resume: undefined,
      hasReturned: false,
    };
    const ended = process
      .enter(() => this.#consume(watch, random.pick([0, 0, 100, 2_000])))
      .then(
        () => checkers().runGuarded(() => this.#checkEnd(watch)),
        (error: unknown) => checkers().runGuarded(() => this.#checkError(watch, error)),
      )
      .finally(() => this.#watches.delete(watch));
    this.#watches.set(watch, ended);
  }

  /** The consumer is busy for up to `busyMsMax` after each result. */
  async #consume(watch: OpenWatch, busyMsMax: number): Promise<void> {
    const { checkers, process, random } = this.#options;
    for await (const value of watch.results) {
      checkers().watches.onResult(watch.progress, value as Slot);
      watch.quietMs = 0;
      if (busyMsMax === 0 || this.#isClosing || this.#targets !== undefined) continue;
      await new Promise<void>((resume) => {
        watch.resume = resume;
        process.schedule(random.nextInt(busyMsMax), resume);
      });
      watch.resume = undefined;
    }
  }

  #checkEnd({ hasReturned, progress }: OpenWatch): void {
    check(hasReturned || this.#isClosing, () => `${progress.description} ended without a reason`);
  }

  #checkError({ controller, progress }: OpenWatch, error: unknown): void {
    if (!(error instanceof RslError)) throw error;
    const { code, message } = error;
    const isDocumented =
      code === 'RSL_ABORTED'
        ? controller.signal.aborted
        : commonErrorCodes.includes(code) || this.#options.mayFailWith(code);
    check(isDocumented, () => `${progress.description} failed with ${code}: ${message}`);
    this.#wasRefused ||= code === 'RSL_OVERLOADED';
  }
}
