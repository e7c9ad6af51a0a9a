/** Runs a node's side effects with the library's runner, and functions that misbehave at random. */
import { type Replica, RslError, silentLogger } from '@rsl/core';
import type { EffectContext, EffectReplica, EffectRunner, SetAside } from '@rsl/machine';
import { MachineCodec, type Report, updateKinds } from '@rsl/machine/internal';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import { withCommandId } from '../recording-state-machine.ts';
import type { HostProcess } from '../system/host.ts';
import {
  effectLimits,
  type Publication,
  randomPublication,
  toTopicCommand,
} from './publication.ts';
import { keyOfEffect } from './topic-definition.ts';
import type { TopicMachine } from './topic-machine.ts';

export interface EffectHandlersOptions {
  readonly replica: Replica;
  readonly machine: TopicMachine;
  readonly process: HostProcess;
  readonly checkers: CheckerSet;
  readonly random: SeededRandom;
  /** Attempts fail, hang, time out and send commands only while this returns true. */
  readonly isFaultPhase: () => boolean;
  /** Kills this process if the effect is one that does so. */
  readonly tryKill: (label: number) => boolean;
  readonly nextCommandId: () => number;
}

type Context = EffectContext<{ publish(publication: Publication): Promise<unknown> }>;

interface Attempt {
  readonly label: number;
  /** False once the log has recorded its abort, after which no death is blamed on it. */
  isSolo: boolean;
  readonly signal: AbortSignal;
  readonly timeoutAtMs: number;
}

const behaviors = ['succeed', 'succeed', 'send', 'reject', 'throw', 'slow', 'hang'] as const;
const codec = new MachineCodec();

export class EffectHandlers {
  readonly runner: EffectRunner;
  readonly setAside: SetAside;
  readonly #options: EffectHandlersOptions;
  /** The attempts that have not settled, except for some that have timed out. */
  readonly #running = new Set<Attempt>();
  /** The event in which the last barriers or reports ended, and when the first of them began. */
  #confirmed = { step: -1, since: 0 };
  /** Is replaced when this replica stops leading. */
  #leadership = {};
  /** By label, the last attempt that the runner has reported to run alone. */
  readonly #soloAttempts = new Map<number, unknown>();

  constructor(options: EffectHandlersOptions) {
    const { checkers, machine, process, replica } = options;
    this.#options = options;
    const wrapped = this.#wrapReplica();
    this.setAside = machine.instance.setAside(wrapped);
    this.runner = machine.instance.runEffects(wrapped, {
      handlers: { notify: (label: number, context: Context) => this.#run(label, context) },
      clock: process,
      logger: silentLogger,
    });
    // These listeners run after those of the runner.
    const onDeposed = (): void => checkers.runGuarded(() => this.#onDeposed());
    replica.on('following', onDeposed);
    replica.ended.addEventListener('abort', onDeposed);
  }

  /** Notes barriers and reports, and gives commands the prefixes that the machines expect. */
  #wrapReplica(): EffectReplica {
    const { checkers, machine, nextCommandId, replica } = this.#options;
    const prefix = (command: Uint8Array): Buffer =>
      withCommandId(nextCommandId(), toTopicCommand(command));
    const checkOutcome = (prefixed: Buffer, error: unknown): void => {
      if (!this.#options.process.isKilled && error instanceof RslError)
        checkers.runGuarded(() => checkers.outcomes.onError(prefixed.readUInt32LE(), error));
    };
    const commandBytesMax = replica.limits.commandBytesMax - prefix(new Uint8Array(0)).length;
    return {
      ended: replica.ended,
      internals: replica.internals,
      limits: { ...replica.limits, commandBytesMax },
      status: () => replica.status(),
      on: (event, listener) => replica.on(event, listener),
      confirm: (options) => replica.confirm(options),
      propose: (call) => {
        const prefixed = prefix(machine.instance.codec.encodeCommand(call));
        const result = replica.propose(prefixed);
        result.catch((error: unknown) => checkOutcome(prefixed, error));
        return result;
      },
      proposeMany: (commands, outcomes) => {
        const [report = new Uint8Array(0)] = commands;
        const onExecuted = this.#onReport(codec.decodeAny(report, 0, report.length) as Report);
        const prefixed = commands.map(prefix);
        const error = (i: number, failure: RslError): void => {
          checkOutcome(prefixed[i] as Buffer, failure);
          outcomes.error(i, failure);
        };
        const result = (i: number, bytes: Uint8Array): void => {
          onExecuted();
          outcomes.result(i, bytes);
        };
        replica.proposeMany(prefixed, { error, result });
      },
      barrier: async (level, options) => {
        const { time } = checkers.effects;
        const slot = await replica.barrier(level, options);
        this.#onConfirmed(time);
        return slot;
      },
    };
  }

  /** Returns the function to call when the report has executed. */
  #onReport({ updates }: Report): () => void {
    const { checkers, machine, replica } = this.#options;
    const [{ time }, leadership] = [checkers.effects, this.#leadership];
    const ended = new Set<Set<object>>();
    const aborted: Attempt[] = [];
    for (const [kind, id, attempt] of updates) {
      const label = machine.labelOf(id);
      if (label === undefined) continue;
      const history = checkers.effects.historyOf(label);
      const { abandonedAttempt = 0, soloLeaderships } = history;
      if (kind === updateKinds.failed && replica.status().state !== 'leader')
        history.abandonedAttempt = Math.max(abandonedAttempt, attempt as number);
      if (kind === updateKinds.startedSolo) {
        this.#soloAttempts.set(label, attempt);
        soloLeaderships.add(leadership);
        ended.delete(soloLeaderships);
      } else if (kind === updateKinds.failed) {
        ended.add(soloLeaderships);
        aborted.push(...[...this.#running].filter((a) => a.label === label && a.signal.aborted));
      }
    }
    return () => {
      this.#onConfirmed(time);
      for (const attempt of aborted) attempt.isSolo = false;
      if (leadership === this.#leadership) for (const set of ended) set.delete(leadership);
    };
  }

  #onConfirmed(since: number): void {
    const step = this.#options.process.host.world.steps;
    if (this.#confirmed.step < step || this.#confirmed.since > since)
      this.#confirmed = { step, since };
  }

  #run(label: number, context: Context): Promise<void> {
    const { checkers, isFaultPhase, nextCommandId, process, random, tryKill } = this.#options;
    if (process.isKilled) return new Promise(() => {});
    const isSolo = this.#soloAttempts.get(label) === context.attempt;
    const timeoutAtMs = process.nowMs() + effectLimits.timeoutMs;
    const attempt = { label, isSolo, signal: context.signal, timeoutAtMs };
    checkers.runGuarded(() => this.#checkStart(attempt, context));
    const behavior = isFaultPhase() ? random.pick(behaviors) : 'succeed';
    if (behavior === 'throw') throw new Error('an effect that throws');
    this.#running.add(attempt);
    const run = async (): Promise<void> => {
      const durationMs = random.nextInt(behavior === 'slow' ? 2 * effectLimits.timeoutMs : 30);
      await new Promise<void>((resolve) => process.schedule(durationMs, resolve));
      if (tryKill(label) || behavior === 'hang') await new Promise(() => {});
      if (behavior === 'reject') throw new Error('an effect that fails');
      if (behavior === 'send')
        await context.commands.publish(randomPublication(random, nextCommandId));
      checkers.effects.historyOf(label).hasSucceeded = true;
    };
    return run().finally(() => this.#running.delete(attempt));
  }

  #checkStart(attempt: Attempt, context: Context): void {
    const { checkers, machine, process, replica } = this.#options;
    // Only a barrier or report that has just ended excuses what happened while it ran.
    const { since, step } = this.#confirmed;
    const knownUntil = step === process.host.world.steps ? since : checkers.effects.time;
    checkers.effects.onAttempt(replica.id, attempt.label, context, knownUntil);
    const { ended = 0 } = machine.model.data.items.find((i) => i.label === attempt.label) ?? {};
    // Only a first attempt may go uncounted.
    check(context.attempt === 1 || context.attempt > ended, () => {
      const subject = `attempt ${context.attempt} at effect ${attempt.label}`;
      return `replica ${replica.id} began ${subject}, after attempt ${ended} had ended`;
    });
    for (const other of this.#running)
      if (other.signal.aborted && other.timeoutAtMs <= process.nowMs()) this.#running.delete(other);
    const all = [...this.#running, attempt];
    const labels = all.map(({ label }) => label);
    const event = `replica ${replica.id} runs the effects ${labels.join(', ')}`;
    check(all.length <= effectLimits.concurrencyMax, () => `${event} at a time`);
    const isShared = all.length > 1 && all.some(({ isSolo }) => isSolo);
    check(!isShared, () => `${event}, although it has reported that one runs alone`);
    const keys = all.filter(({ signal }) => !signal.aborted).map(({ label }) => keyOfEffect(label));
    check(new Set(keys).size === keys.length, () => `${event}, which have the same key`);
    check(!replica.ended.aborted, () => `${event} after it stopped`);
  }

  #onDeposed(): void {
    this.#leadership = {};
    check(
      [...this.#running].every(({ signal }) => signal.aborted),
      () => `replica ${this.#options.replica.id} no longer leads, but did not abort an effect`,
    );
  }
}
