/** Holds the work for the next *turn*, which is one pass of the engine's event loop. */
import type { Input } from '../paxos/input.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { Lifecycle } from './lifecycle.ts';

export class Inbox {
  readonly #clock: Clock;
  readonly #lifecycle: Lifecycle;
  #isTurnScheduled = false;
  /** The protocol's inputs, oldest first. */
  inputs: Input[] = [];
  /** The last executed slot that the protocol knows of. */
  reportedExecutedThrough: Slot = 0;
  /** True if the next turn must run the periodic timer work. */
  isTickDue = false;
  /** The event loop's listener, which runs a turn. */
  onTurn = (): void => {};

  constructor(clock: Clock, lifecycle: Lifecycle) {
    this.#clock = clock;
    this.#lifecycle = lifecycle;
  }

  /** Queues an input for the protocol, without scheduling a turn. */
  push(input: Input): void {
    this.inputs.push(input);
  }

  scheduleTick(): void {
    this.isTickDue = true;
    this.scheduleTurn();
  }

  scheduleTurn(): void {
    if (this.#isTurnScheduled || this.#lifecycle.isStopped) return;
    this.#isTurnScheduled = true;
    this.#clock.defer(this.#runTurn);
  }

  readonly #runTurn = (): void => {
    this.#isTurnScheduled = false;
    if (!this.#lifecycle.isStopped) this.#lifecycle.runOrFail(this.onTurn);
  };
}
