/** Checks the outcomes reported to callers against what was actually executed. */
import type { Outcome } from '../../errors/errors.ts';
import { check } from './check.ts';

/** Where a command was executed. */
export interface CommandPosition {
  readonly slot: number;
  readonly offset: number;
}

/** No command runs twice. An acknowledged one has run, and a `not-executed` one never runs. */
export class OutcomeChecker {
  readonly #executed = new Map<number, CommandPosition>();
  readonly #acknowledged = new Set<number>();
  readonly #notExecuted = new Set<number>();
  /** The number of failed commands that may or may not have executed. */
  unknown = 0;

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  get notExecuted(): number {
    return this.#notExecuted.size;
  }

  get executed(): number {
    return this.#executed.size;
  }

  /** Called when the first replica executes the command. */
  onExecuted(command: number, position: CommandPosition): void {
    const previous = this.#executed.get(command);
    check(previous === undefined, () => {
      return `command ${command} executed twice: ${format(previous)} and ${format(position)}`;
    });
    check(!this.#notExecuted.has(command), () => {
      return `command ${command} executed at ${format(position)} after a not-executed outcome`;
    });
    this.#executed.set(command, position);
  }

  /** Records an acknowledgement and returns where the command was executed. */
  onResult(command: number): CommandPosition {
    const position = this.#executed.get(command);
    check(position !== undefined, () => `command ${command} was acknowledged but not executed`);
    check(!this.#acknowledged.has(command), () => `command ${command} was acknowledged twice`);
    this.#acknowledged.add(command);
    return position as CommandPosition;
  }

  onError(command: number, outcome: Outcome): void {
    if (outcome !== 'not-executed') {
      this.unknown += 1;
      return;
    }
    check(!this.#executed.has(command), () => {
      const where = format(this.#executed.get(command));
      return `command ${command} has a not-executed outcome, but executed at ${where}`;
    });
    this.#notExecuted.add(command);
  }
}

const format = (position: CommandPosition | undefined): string =>
  position === undefined ? 'nowhere' : `slot ${position.slot}, offset ${position.offset}`;
