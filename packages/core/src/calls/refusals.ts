/** The conditions in which a replica refuses new calls at once, in the order of their checks. */
import type { CommandList } from '../api/api.ts';
import type { RslError } from '../errors/errors.ts';
import { logFullError } from '../errors/log-full.ts';
import { closedError } from '../errors/stopped-replica.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import { controlMarker, type ProposalTag } from '../proposals/proposal-ring.ts';
import type { SessionKey } from '../sessions/session-key.ts';
import type { SessionState } from '../sessions/session-state.ts';

export interface RefusalsOptions {
  readonly stateMachine: Pick<StateMachine, 'freesMemory'>;
  readonly findSession: (key: SessionKey) => SessionState | undefined;
  readonly hasSnapshots: boolean;
}

export class Refusals {
  isClosing = false;
  /** Set once the replica has stopped. `failure` is undefined after a normal close. */
  closed: { readonly failure: RslError | undefined } | undefined;
  /** Set while the engine has found that the state may be wrong. */
  divergence: RslError | undefined;
  /** Set while this replica lacks the group's release, or the group's first release has failed. */
  release: RslError | undefined;
  /** Set while the heap of any voter is full. */
  fullHeap: RslError | undefined;
  readonly #options: RefusalsOptions;

  constructor(options: RefusalsOptions) {
    this.#options = options;
  }

  throwIfClosed(): void {
    if (this.closed !== undefined) throw closedError(this.closed.failure);
    if (this.isClosing) throw closedError(undefined);
  }

  /**
   * Throws if the replica is closed, its state may have diverged, or no release can run on it.
   * Commands are refused as well as reads, because their results also expose the state.
   */
  checkRead(): void {
    this.throwIfClosed();
    if (this.divergence !== undefined) throw this.divergence;
    if (this.release !== undefined) throw this.release;
  }

  checkCommands(commands: CommandList, tag: ProposalTag | undefined, isLogFull: boolean): void {
    this.throwIfClosed();
    // The library's own commands are allowed even after a divergence.
    if (this.divergence !== undefined && tag?.session !== controlMarker) throw this.divergence;
    if (this.release !== undefined) throw this.release;
    if (this.fullHeap !== undefined && !this.#allFitFullHeap(commands, tag)) throw this.fullHeap;
    if (isLogFull) throw logFullError(this.#options.hasSnapshots);
  }

  #allFitFullHeap(commands: CommandList, tag: ProposalTag | undefined): boolean {
    for (let i = 0, count = commandCountOf(commands); i < count; i += 1) {
      const sequence = (tag?.firstSessionSequence ?? 0) + i;
      if (!this.fitsFullHeap(commandAt(commands, i), tag?.session, sequence)) return false;
    }
    return true;
  }

  /** True for the library's own commands, retries that only get a result, and freeing commands. */
  fitsFullHeap(command: Uint8Array, session: ProposalTag['session'], sequence: number): boolean {
    if (session === controlMarker) return true;
    if (session !== undefined && this.#hasExecuted(session, sequence)) return true;
    try {
      return this.#options.stateMachine.freesMemory?.(command) === true;
    } catch {
      return false;
    }
  }

  /** Returns the error for this command of a session if it does not free memory, if any. */
  heapRefusalOf(session: SessionKey, sequence: number): RslError | undefined {
    const { fullHeap } = this;
    return fullHeap === undefined || this.#hasExecuted(session, sequence) ? undefined : fullHeap;
  }

  #hasExecuted(session: SessionKey, sequence: number): boolean {
    const status = this.#options.findSession(session)?.statusOf(sequence);
    return status === 'executed' || status === 'gone';
  }
}
