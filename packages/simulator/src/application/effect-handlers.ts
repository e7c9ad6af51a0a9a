/** Runs a node's side effects with the library's runner, and functions that misbehave at random. */
import { type Replica, silentLogger } from '@rsl/core';
import type { EffectContext, EffectReplica, EffectRunner } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import { withCommandId } from '../recording-state-machine.ts';
import type { HostProcess } from '../system/host.ts';
import { effectLimits, type TopicMachine, toTopicCommand } from './topic-machine.ts';

export interface EffectHandlersOptions {
  readonly replica: Replica;
  readonly machine: TopicMachine;
  readonly process: HostProcess;
  readonly checkers: CheckerSet;
  readonly random: SeededRandom;
  /** Attempts fail, hang and time out only while this returns true. */
  readonly isFaultPhase: () => boolean;
  readonly nextCommandId: () => number;
}

interface Attempt {
  readonly signal: AbortSignal;
  readonly timeoutAtMs: number;
}

const behaviors = ['succeed', 'succeed', 'succeed', 'fail', 'fail', 'slow', 'hang'] as const;

export class EffectHandlers {
  readonly runner: EffectRunner;
  readonly #options: EffectHandlersOptions;
  /** The attempts that have not settled, except for some that have timed out. */
  readonly #running = new Set<Attempt>();
  /** The event in which the runner's last barrier ended, and the completions before it began. */
  #lastBarrier: { readonly endStep: number; readonly completedCount: number } | undefined;

  constructor(options: EffectHandlersOptions) {
    const { checkers, machine, process, replica } = options;
    this.#options = options;
    this.runner = machine.instance.runEffects(this.#wrapReplica(), {
      handlers: { notify: (label: number, context: EffectContext) => this.#run(label, context) },
      clock: process,
      logger: silentLogger,
    });
    // These listeners run after those of the runner.
    const checkAborted = (): void => checkers.runGuarded(() => this.#checkAllAreAborted());
    replica.on('following', checkAborted);
    replica.ended.addEventListener('abort', checkAborted);
  }

  /** Notes the runner's barriers, and gives its commands the prefixes that the machines expect. */
  #wrapReplica(): EffectReplica {
    const { checkers, nextCommandId, process, replica } = this.#options;
    const prefix = (command: Uint8Array): Buffer =>
      withCommandId(nextCommandId(), toTopicCommand(command));
    return {
      ended: replica.ended,
      limits: replica.limits,
      status: () => replica.status(),
      on: (event, listener) => replica.on(event, listener),
      propose: () => Promise.reject(new Error('the simulated effects call no commands')),
      proposeMany: (commands, ...rest) => replica.proposeMany(commands.map(prefix), ...rest),
      barrier: async (level, options) => {
        const { completedCount } = checkers.effects;
        const slot = await replica.barrier(level, options);
        this.#lastBarrier = { endStep: process.host.world.steps, completedCount };
        return slot;
      },
    };
  }

  #run(label: number, { id, signal }: EffectContext): Promise<void> {
    const { checkers, isFaultPhase, process, random } = this.#options;
    const attempt = { signal, timeoutAtMs: process.nowMs() + effectLimits.timeoutMs };
    this.#running.add(attempt);
    checkers.runGuarded(() => this.#checkStart(label, id));
    const behavior = isFaultPhase() ? random.pick(behaviors) : 'succeed';
    return new Promise((resolve, reject) => {
      if (behavior === 'hang') return;
      const settle = (): void => {
        this.#running.delete(attempt);
        if (behavior === 'fail') return reject(new Error('an effect that fails'));
        checkers.effects.onSucceeded(label);
        resolve();
      };
      const durationMsMax = behavior === 'slow' ? 2 * effectLimits.timeoutMs : 30;
      process.schedule(random.nextInt(durationMsMax), settle);
    });
  }

  #checkStart(label: number, id: string): void {
    const { checkers, process, replica } = this.#options;
    // Only a barrier that has just ended excuses a completion that was executed while it ran.
    const hasBarrier = this.#lastBarrier?.endStep === process.host.world.steps;
    const { completedCount } = (hasBarrier ? this.#lastBarrier : undefined) ?? checkers.effects;
    checkers.effects.onAttempt(replica.id, label, id, completedCount);
    for (const attempt of this.#running)
      if (attempt.signal.aborted && attempt.timeoutAtMs <= process.nowMs())
        this.#running.delete(attempt);
    check(this.#running.size <= effectLimits.concurrencyMax, () => {
      return `replica ${replica.id} runs ${this.#running.size} effects at a time`;
    });
    check(!replica.ended.aborted, () => `replica ${replica.id} ran an effect after it stopped`);
  }

  #checkAllAreAborted(): void {
    check(
      [...this.#running].every(({ signal }) => signal.aborted),
      () => `replica ${this.#options.replica.id} no longer leads, but did not abort an effect`,
    );
  }
}
