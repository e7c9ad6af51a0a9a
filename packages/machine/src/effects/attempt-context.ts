/**
 * The context of one attempt at a side effect. Its `signal` is created on first use, because that
 * takes longer than the rest of an attempt.
 */
import type { EffectContext } from '../definition/effect.ts';
import type { Job } from './job.ts';

export class AttemptContext implements EffectContext {
  /** An own property, so that a spread copies it. A getter in an object literal is slower. */
  static readonly #signalProperty = {
    enumerable: true,
    get(this: AttemptContext): AbortSignal {
      return this.#controller.signal;
    },
  };
  readonly id: string;
  readonly attempt: number;
  readonly recordedAtMs: number;
  readonly commands: unknown;
  declare readonly signal: AbortSignal;
  readonly #controller: AbortController;

  constructor(id: string, job: Job, controller: AbortController, commands: unknown) {
    this.id = id;
    this.attempt = job.attempt;
    this.recordedAtMs = job.effect.timeMs;
    this.commands = commands;
    this.#controller = controller;
    Object.defineProperty(this, 'signal', AttemptContext.#signalProperty);
  }
}
