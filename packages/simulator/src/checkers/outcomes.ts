/**
 * Checks the outcomes reported to callers. No command may execute twice, an acknowledged command
 * must have executed, and a command that failed with the outcome `not-executed` must never execute.
 * The commands of one replica must execute in order, unless its leader changes.
 */
import type { RslError } from '@rsl/core';
import { noCommandId } from '../recording-state-machine.ts';
import { check } from './check.ts';

export interface CommandPosition {
  readonly slot: number;
  readonly offset: number;
  /** True if the log holds a refusal in place of the command. */
  readonly isRefusal?: boolean;
}

/** What a replica has proposed since the leader may last have changed. IDs rise over time. */
interface Origin {
  /** True once one of these commands has a result, so that the replica knows the current leader. */
  knowsLeader: boolean;
  highestExecutedId: number;
}

export class OutcomeChecker {
  readonly #executed = new Map<number, CommandPosition>();
  readonly #acknowledged = new Set<number>();
  readonly #notExecuted = new Set<number>();
  readonly #skipped = new Set<number>();
  /** How many calls have failed with RSL_SLOT_SKIPPED. */
  skippedCallCount = 0;
  /** Totals for the commands that are too short to hold an ID, and so cannot be told apart. */
  readonly #withoutId = { allowedToExecute: 0, executed: 0, acknowledged: 0 };
  /** The number of failed commands that may or may not have executed. */
  unknownCount = 0;
  #inheritedCount = 0;
  /** True once a group that replaces this one has acknowledged a command. */
  isSuperseded = false;
  readonly #origins = new Map<object, Origin>();
  readonly #proposals = new Map<number, { readonly origin: Origin; readonly isOrdered: boolean }>();

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  get notExecuted(): number {
    return this.#notExecuted.size;
  }

  get executed(): number {
    return this.#executed.size - this.#inheritedCount;
  }

  /** Counts the executed commands that were created before the one with this ID. */
  countExecutedBefore(commandId: number): number {
    return [...this.#executed.keys()].filter((id) => id < commandId).length;
  }

  commandsThrough(slot: number): Map<number, CommandPosition> {
    return new Map([...this.#executed].filter(([, position]) => position.slot <= slot));
  }

  /** Records the commands in a new group's initial state, which must not execute again. */
  inherit(commands: ReadonlyMap<number, CommandPosition>): void {
    for (const [id, position] of commands) this.#executed.set(id, position);
    this.#inheritedCount = commands.size;
  }

  /** Records an execution. Called only for the first replica that reaches `position`. */
  onExecuted(commandId: number, position: CommandPosition): void {
    if (commandId === noCommandId) return this.countCommandWithoutId('executed');
    const previous = this.#executed.get(commandId);
    check(previous === undefined, () => {
      return `command ${commandId} executed twice: ${format(previous)} and ${format(position)}`;
    });
    check(!this.#notExecuted.has(commandId), () => {
      return `command ${commandId} executed at ${format(position)} after a not-executed outcome`;
    });
    check(!this.#skipped.has(commandId), () => {
      return `command ${commandId} executed at ${format(position)} after it was skipped`;
    });
    this.#executed.set(commandId, position);
    const proposal = this.#proposals.get(commandId);
    if (proposal === undefined) return;
    const { isOrdered, origin } = proposal;
    check(!isOrdered || commandId > origin.highestExecutedId, () => {
      return `command ${commandId} executed after the later command ${origin.highestExecutedId}`;
    });
    origin.highestExecutedId = Math.max(origin.highestExecutedId, commandId);
  }

  /** Records a command of a skipped slot, which may not execute in any other slot either. */
  onSkipped(commandId: number): void {
    if (commandId === noCommandId) return;
    check(!this.#executed.has(commandId), () => {
      const where = format(this.#executed.get(commandId));
      return `command ${commandId} was skipped, but executed at ${where}`;
    });
    this.#skipped.add(commandId);
  }

  /** Requires a command to execute before the later ones of `replica`. */
  expectOrder(commandId: number, replica: object): void {
    const origin = this.#origins.get(replica) ?? { knowsLeader: false, highestExecutedId: 0 };
    this.#origins.set(replica, origin);
    this.#proposals.set(commandId, { origin, isOrdered: origin.knowsLeader });
  }

  /** Call whenever the leader may change, which can reorder the commands so far. */
  forgetOrder(): void {
    this.#origins.clear();
    this.#proposals.clear();
  }

  /** Counts an event for a command that has no ID, and checks that the totals are consistent. */
  countCommandWithoutId(event: 'proposed' | 'executed' | 'acknowledged' | 'not-executed'): void {
    const counts = this.#withoutId;
    if (event === 'proposed') counts.allowedToExecute += 1;
    else if (event === 'not-executed') counts.allowedToExecute -= 1;
    else counts[event] += 1;
    check(
      counts.acknowledged <= counts.executed && counts.executed <= counts.allowedToExecute,
      () => {
        return `inconsistent counts of commands without an ID: ${JSON.stringify(counts)}`;
      },
    );
  }

  /** Records an acknowledgement and returns where the command was executed. */
  onResult(commandId: number): CommandPosition {
    check(!this.isSuperseded, () => `a group that was replaced acknowledged command ${commandId}`);
    const position = this.#executed.get(commandId);
    check(position !== undefined, () => `command ${commandId} was acknowledged but not executed`);
    check(!this.#acknowledged.has(commandId), () => `command ${commandId} was acknowledged twice`);
    this.#acknowledged.add(commandId);
    const { origin } = this.#proposals.get(commandId) ?? {};
    if (origin !== undefined) origin.knowsLeader = true;
    return position as CommandPosition;
  }

  onError(commandId: number, error: Pick<RslError, 'outcome'> & { readonly code?: string }): void {
    const { code, outcome } = error;
    // A command that the state machine refuses is reported as `not-executed`, but may still be in
    // `#executed`, because the simulator records a command before the state machine decodes it.
    const isRefused = code === 'RSL_COMMAND_UNREADABLE' || code === 'RSL_EFFECT_BACKLOG_FULL';
    const position = this.#executed.get(commandId);
    if (position !== undefined && (isRefused || position.isRefusal === true)) return;
    if (code === 'RSL_COMMAND_EXCEPTION') {
      const isExecuted = this.#executed.has(commandId);
      return check(isExecuted, () => `command ${commandId} threw, but was not executed`);
    }
    if (code === 'RSL_SLOT_SKIPPED') {
      check(this.#skipped.has(commandId), () => `command ${commandId} was in no skipped slot`);
      this.skippedCallCount += 1;
    }
    if (outcome !== 'not-executed') {
      this.unknownCount += 1;
      return;
    }
    check(!this.#executed.has(commandId), () => {
      const where = format(this.#executed.get(commandId));
      return `command ${commandId} has a not-executed outcome, but executed at ${where}`;
    });
    this.#notExecuted.add(commandId);
  }
}

const format = (position: CommandPosition | undefined): string =>
  position === undefined ? 'nowhere' : `slot ${position.slot}, offset ${position.offset}`;
