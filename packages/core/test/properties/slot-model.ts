/** A reference model of slot execution: void batches, replicated time and sessions. */
import { type Ballot, compareBallots, zeroBallot } from '../../src/paxos/ballot.ts';
import { type SessionLimits, SessionsModel } from './sessions-model.ts';

export type ModelControlCommand =
  | { readonly kind: 'open'; readonly ttlMs: number }
  | { readonly kind: 'close'; readonly id: string }
  | { readonly kind: 'keep-alive'; readonly id: string; readonly acknowledged: number };

/** A sub-batch whose commands are plain strings. */
export type ModelSubBatch =
  | { readonly kind: 'plain'; readonly commands: readonly string[] }
  | { readonly kind: 'control'; readonly controls: readonly ModelControlCommand[] }
  | {
      readonly kind: 'session';
      readonly id: string;
      readonly first: number;
      readonly acknowledged: number;
      readonly commands: readonly string[];
    };

export interface ModelSlot {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly stampMs: number;
  readonly leaderTimeMs: number;
  readonly subBatches: readonly ModelSubBatch[];
}

/** A duplicate command, whose outcome is known only once the whole slot has executed. */
interface Duplicate {
  readonly key: string;
}

export class SlotModel {
  readonly sessions: SessionsModel;
  readonly #resultOf: (command: string) => string;
  #highestBallot: Ballot = zeroBallot;
  timeMs = 0;
  /** Every command passed to the state machine so far, in order. */
  readonly executed: string[] = [];
  readonly ended: string[] = [];
  /** The ID of every session ever opened. */
  readonly ids: string[] = [];

  constructor(limits: SessionLimits, resultOf: (command: string) => string) {
    this.sessions = new SessionsModel(limits);
    this.#resultOf = resultOf;
  }

  /** Returns the outcome of each command in the slot, or undefined if the batch is void. */
  run({
    slot,
    ballot,
    leaderTimeMs,
    stampMs,
    subBatches,
  }: ModelSlot): readonly string[] | undefined {
    if (compareBallots(ballot, this.#highestBallot) < 0) return undefined;
    const timeMs = Math.max(this.timeMs, stampMs);
    this.sessions.advanceTime(leaderTimeMs);
    this.#highestBallot = ballot;
    this.timeMs = timeMs;
    const execution = new SlotExecution(this.sessions, slot, this.#resultOf);
    for (const subBatch of subBatches) execution.plan(subBatch);
    this.executed.push(...execution.executed);
    this.ids.push(...execution.opened);
    const outcomes = execution.finish();
    const ended = [...execution.closed, ...this.sessions.expire()];
    this.ended.push(...ended.map((id) => `${id} at ${slot} ${timeMs}`));
    return outcomes;
  }
}

class SlotExecution {
  readonly #sessions: SessionsModel;
  readonly #slot: number;
  readonly #resultOf: (command: string) => string;
  readonly #outcomes: (string | Duplicate)[] = [];
  /** The sequences that execute in this slot, with their results. */
  readonly #begun = new Map<string, string>();
  /** The same results, in chunks. */
  readonly #chunks: { id: string; first: number; results: Buffer[] }[] = [];
  #isChunkOpen = false;
  readonly executed: string[] = [];
  readonly opened: string[] = [];
  readonly closed: string[] = [];

  constructor(sessions: SessionsModel, slot: number, resultOf: (command: string) => string) {
    this.#sessions = sessions;
    this.#slot = slot;
    this.#resultOf = resultOf;
  }

  plan(subBatch: ModelSubBatch): void {
    if (subBatch.kind === 'plain') {
      this.executed.push(...subBatch.commands);
      this.#outcomes.push(...subBatch.commands.map(this.#resultOf));
    } else if (subBatch.kind === 'control') {
      for (const control of subBatch.controls) this.#outcomes.push(this.#applyControl(control));
    } else if (this.#sessions.touch(subBatch.id)) {
      this.#sessions.acknowledge(subBatch.id, subBatch.acknowledged);
      this.#isChunkOpen = false;
      for (const [i, command] of subBatch.commands.entries()) {
        this.#outcomes.push(this.#planCommand(subBatch.id, subBatch.first + i, command));
      }
    } else {
      this.#outcomes.push(...subBatch.commands.map(() => 'RSL_SESSION_EXPIRED'));
    }
  }

  finish(): readonly string[] {
    for (const { id, first, results } of this.#chunks) {
      if (this.#sessions.open.has(id)) this.#sessions.finish(id, first, results);
    }
    return this.#outcomes.map((outcome) =>
      typeof outcome === 'string' ? outcome : (this.#begun.get(outcome.key) ?? 'RSL_RESULT_GONE'),
    );
  }

  #applyControl(control: ModelControlCommand): string {
    if (control.kind === 'open') {
      const offset = this.#outcomes.length;
      if (!this.#sessions.add(this.#slot, offset, control.ttlMs)) return 'RSL_OVERLOADED';
      const id = `${this.#slot}.${offset}`;
      this.opened.push(id);
      return id;
    }
    if (!this.#sessions.touch(control.id)) return 'RSL_SESSION_EXPIRED';
    if (control.kind === 'keep-alive') this.#sessions.acknowledge(control.id, control.acknowledged);
    else {
      this.#sessions.close(control.id);
      this.closed.push(control.id);
    }
    return '';
  }

  #planCommand(id: string, sequence: number, command: string): string | Duplicate {
    const key = `${id} ${sequence}`;
    const { acknowledged, executed } = this.#sessions.sessionOf(id);
    const isAcknowledged = sequence <= acknowledged;
    if (!isAcknowledged && this.#begun.has(key)) return { key };
    const status = this.#sessions.statusOf(id, sequence);
    if (status === 'gone') return 'RSL_RESULT_GONE';
    if (status === 'window-full') return 'RSL_OVERLOADED';
    const retained = executed.get(sequence);
    if (status === 'executed') return retained ? Buffer.from(retained).toString() : { key };
    const result = this.#resultOf(command);
    // A command that arrives after a higher one forms a chunk of its own.
    const begun = this.#chunks.filter((chunk) => chunk.id === id);
    const lasts = [...executed.keys(), ...begun.map((c) => c.first + c.results.length - 1)];
    if (!this.#isChunkOpen) this.#chunks.push({ id, first: sequence, results: [] });
    this.#chunks.at(-1)?.results.push(Buffer.from(result));
    this.#isChunkOpen = lasts.every((last) => last < sequence);
    this.#begun.set(key, result);
    this.executed.push(command);
    return result;
  }
}
