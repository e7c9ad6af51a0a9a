/** Checks whether a history of concurrent operations is linearizable (Herlihy and Wing, 1990). */
import { BacktrackingList } from './backtracking-list.ts';

/** One client call and its result. */
export interface Operation<Input, Output> {
  readonly client: number | string;
  readonly input: Input;
  /** Undefined if the outcome is unknown: the call may take effect any time later, or never. */
  readonly output: Output | undefined;
  readonly startMs: number;
  /** When the output arrived. Ignored if the output is undefined. */
  readonly endMs: number | undefined;
}

/** The sequential specification that a history is checked against. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns whether the operation can produce `output` in `state`, and the resulting state. An
   * undefined output matches anything. States are immutable; return `state` itself if unchanged.
   */
  step(
    state: State,
    input: Input,
    output: Output | undefined,
  ): { readonly ok: boolean; readonly state: State };
  /** Optimization: true if the operation never changes the state. False is always a safe answer. */
  isRead?(input: Input, output: Output): boolean;
  /**
   * Optimization: true if the operation is valid in every state and its resulting state does not
   * depend on the previous state.
   */
  overwrites?(input: Input): boolean;
  /**
   * Optimization: true if no order of the remaining operations (sorted by start time) is valid from
   * `state`, so that the search can backtrack early. False is always a safe answer.
   */
  isDeadEnd?(state: State, remaining: RemainingOperations<Input, Output>): boolean;
  /** States with equal keys are equivalent. By default, states are compared with `===`. */
  key?(state: State): string | number | boolean | null;
  /** Inputs with equal keys are equivalent. By default, inputs are compared with `===`. */
  inputKey?(input: Input): string;
}

/** The operations that have not been linearized yet. */
export interface RemainingOperations<Input, Output> {
  /** Operations with an output. All of them must be linearized. */
  readonly known: Iterable<Operation<Input, Output>>;
  /** Operations with an unknown outcome. Any of them may be left out. */
  readonly unknown: Iterable<Operation<Input, Output>>;
}

/** Options for `checkLinearizability`. */
export interface LinearizabilityOptions<Input> {
  /**
   * Returns the name of the object that an input acts on, such as a key in a key-value store. Each
   * object is checked separately.
   */
  readonly objectOf?: (input: Input) => string;
  /** The verdict is `unknown` after this many `step` calls on one object. Default: 2,000,000. */
  readonly stepsMax?: number;
}

/** The verdict when no sequential order of the operations explains their outputs. */
export interface LinearizabilityViolation<State, Input, Output> {
  readonly verdict: 'violation';
  readonly object: string;
  /** The longest valid order that was found. */
  readonly linearized: readonly Operation<Input, Output>[];
  /** The state after `linearized`. */
  readonly state: State;
  /** The candidates for the next operation, none of which leads to a valid order. */
  readonly impossible: readonly Operation<Input, Output>[];
}

/** The verdict on a history; `unknown` if the search exceeded `stepsMax`. */
export type LinearizabilityResult<State, Input, Output> =
  | { readonly verdict: 'linearizable'; readonly steps: number }
  | { readonly verdict: 'unknown'; readonly objects: readonly string[]; readonly steps: number }
  | LinearizabilityViolation<State, Input, Output>;

const defaultStepsMax = 2_000_000;

/**
 * Searches for a sequential order that respects real time and explains every output, using Wing and
 * Gong's algorithm with Lowe's memoization. Verdicts other than `unknown` are exact. Throws a
 * RangeError if an operation has an output but no valid end time.
 */
export function checkLinearizability<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  options: LinearizabilityOptions<Input> = {},
): LinearizabilityResult<State, Input, Output> {
  const { objectOf = () => '', stepsMax = defaultStepsMax } = options;
  const inconclusive: string[] = [];
  let steps = 0;
  for (const [object, operations] of operationsByObject(history, objectOf)) {
    const search = new Search(model, operations, stepsMax);
    const verdict = search.run();
    steps += search.steps;
    if (verdict === 'violation') return { verdict, object, ...search.furthest };
    if (verdict === 'unknown') inconclusive.push(object);
  }
  if (inconclusive.length > 0) return { verdict: 'unknown', objects: inconclusive, steps };
  return { verdict: 'linearizable', steps };
}

function operationsByObject<Input, Output>(
  history: readonly Operation<Input, Output>[],
  objectOf: (input: Input) => string,
): Map<string, Operation<Input, Output>[]> {
  const byObject = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    const object = objectOf(operation.input);
    const operations = byObject.get(object);
    if (operations === undefined) byObject.set(object, [operation]);
    else operations.push(operation);
  }
  return byObject;
}

const shownOperationsMax = 12;

/** Formats the end of the longest valid order, and the operations that cannot follow it. */
export function explainViolation<State, Input, Output>(
  violation: LinearizabilityViolation<State, Input, Output>,
): string {
  const { object, linearized, state, impossible } = violation;
  const shown = linearized.slice(-shownOperationsMax);
  const omitted = linearized.length - shown.length;
  return [
    `${object === '' ? 'the history' : object} is not linearizable`,
    ...(omitted > 0 ? [`  after ${omitted} operations`] : []),
    ...shown.map((operation) => `  ${formatOperation(operation)}`),
    `  the state is ${JSON.stringify(state)}, and none of these can come next:`,
    ...impossible.map((operation) => `  ✗ ${formatOperation(operation)}`),
  ].join('\n');
}

function formatOperation(operation: Operation<unknown, unknown>): string {
  const { client, input, output, startMs, endMs } = operation;
  const interval = `${startMs.toFixed(3)} … ${output === undefined ? '' : (endMs ?? 0).toFixed(3)}`;
  const result = output === undefined ? 'unknown' : JSON.stringify(output);
  return `[${interval}] ${client}: ${JSON.stringify(input)} → ${result}`;
}

/** An edge of the search: the operation to linearize next, and the resulting state. */
interface Move<State> {
  readonly list: 'known' | 'unknown';
  readonly index: number;
  readonly state: State;
  /** True if the operation is a read. The search then tries no other move from the same node. */
  readonly isRead?: boolean;
}

interface SearchNode<State> {
  readonly state: State;
  readonly lastMove: Move<State> | undefined;
  /** The moves not tried yet. */
  readonly moves: Iterator<Move<State>>;
}

class Search<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #stepsMax: number;
  readonly #known: BacktrackingList<Operation<Input, Output>>;
  readonly #unknown: BacktrackingList<Operation<Input, Output>>;
  readonly #inputKeys: readonly unknown[];
  readonly #visited = new Map<string, Set<unknown>>();
  #furthest: Omit<LinearizabilityViolation<State, Input, Output>, 'verdict' | 'object'>;
  #furthestKnownCount = -1;
  steps = 0;

  constructor(
    model: SequentialModel<State, Input, Output>,
    history: readonly Operation<Input, Output>[],
    stepsMax: number,
  ) {
    this.#model = model;
    this.#stepsMax = stepsMax;
    const sorted = history.toSorted((a, b) => a.startMs - b.startMs);
    for (const operation of sorted) validateOperation(operation);
    this.#known = new BacktrackingList(sorted.filter(({ output }) => output !== undefined));
    this.#unknown = new BacktrackingList(sorted.filter(({ output }) => output === undefined));
    this.#inputKeys = this.#unknown.all.map(({ input }) => model.inputKey?.(input) ?? input);
    this.#furthest = { linearized: [], state: model.initial, impossible: [] };
  }

  get furthest(): Omit<LinearizabilityViolation<State, Input, Output>, 'verdict' | 'object'> {
    return this.#furthest;
  }

  run(): 'linearizable' | 'violation' | 'unknown' {
    const path: SearchNode<State>[] = [this.#nodeAfter(undefined, this.#model.initial)];
    for (;;) {
      const node = path.at(-1);
      if (this.#known.isEmpty) return 'linearizable';
      if (node === undefined) return 'violation';
      if (this.steps > this.#stepsMax) return 'unknown';
      const { value: move, done } = node.moves.next();
      if (done === true) {
        this.#recordFurthest(path);
        path.pop();
        if (node.lastMove) this.#listOf(node.lastMove).putBack(node.lastMove.index);
        continue;
      }
      this.#listOf(move).take(move.index);
      if (
        move.isRead !== true &&
        (this.#testAndSetVisited(move.state) || this.#isDeadEnd(move.state))
      ) {
        this.#listOf(move).putBack(move.index);
      } else path.push(this.#nodeAfter(move, move.state));
    }
  }

  #nodeAfter(lastMove: Move<State> | undefined, state: State): SearchNode<State> {
    return { state, lastMove, moves: this.#movesFrom(state, lastMove?.list === 'unknown') };
  }

  #listOf(move: Move<State>): BacktrackingList<Operation<Input, Output>> {
    return move.list === 'known' ? this.#known : this.#unknown;
  }

  /**
   * Yields the valid moves. Skips an overwrite directly after an operation of unknown outcome. For
   * example, if `x = 1` timed out, there is no need to try `x = 1` followed by `x = 2`: trying
   * `x = 2` alone gives the same state.
   */
  *#movesFrom(state: State, isAfterUnknown: boolean): Generator<Move<State>> {
    const knownMoves: Move<State>[] = [];
    for (const [index, operation] of this.#knownCandidates()) {
      if (isAfterUnknown && this.#overwrites(operation)) continue;
      const { ok, state: after } = this.#step(state, operation);
      if (!ok) continue;
      // A read that is valid now can safely go next, because it does not change the state.
      if (this.#isRead(operation)) {
        yield { list: 'known', index, state, isRead: true };
        return;
      }
      knownMoves.push({ list: 'known', index, state: after });
    }
    yield* knownMoves;
    yield* this.#unknownMovesFrom(state, isAfterUnknown);
  }

  /**
   * Yields the operations with a known output that may come next. An operation may come next if no
   * remaining operation ended before it started.
   */
  *#knownCandidates(): Generator<readonly [number, Operation<Input, Output>]> {
    let earliestEndMs = Number.POSITIVE_INFINITY;
    for (const [index, operation] of this.#known.entries()) {
      if (operation.startMs > earliestEndMs) return;
      earliestEndMs = Math.min(earliestEndMs, operation.endMs ?? earliestEndMs);
      yield [index, operation];
    }
  }

  /**
   * Yields the moves for operations of unknown outcome, the most promising first. For example, if a
   * read that may come next returned 1, a timed-out `x = 1` is tried before a timed-out `x = 2`.
   */
  *#unknownMovesFrom(state: State, isAfterUnknown: boolean): Generator<Move<State>> {
    const known = [...this.#knownCandidates()].map(([, operation]) => operation);
    const earliestEndMs = Math.min(...known.map((operation) => operation.endMs ?? Infinity));
    const triedInputs = new Set<unknown>();
    const useful: Move<State>[] = [];
    const others: Move<State>[] = [];
    for (const [index, operation] of this.#unknown.entries()) {
      if (operation.startMs > earliestEndMs) break;
      // Unknown operations have no end time, so those with equal inputs are interchangeable.
      if (triedInputs.has(this.#inputKeys[index])) continue;
      triedInputs.add(this.#inputKeys[index]);
      if (isAfterUnknown && this.#overwrites(operation)) continue;
      const { ok, state: after } = this.#step(state, operation);
      if (!ok || this.#isSame(after, state)) continue;
      const isUseful = known.some((next) => this.#step(after, next).ok);
      (isUseful ? useful : others).push({ list: 'unknown', index, state: after });
    }
    yield* useful;
    yield* others;
  }

  #step(state: State, { input, output }: Operation<Input, Output>): { ok: boolean; state: State } {
    this.steps += 1;
    return this.#model.step(state, input, output);
  }

  #overwrites({ input }: Operation<Input, Output>): boolean {
    return this.#model.overwrites?.(input) === true;
  }

  #isRead({ input, output }: Operation<Input, Output>): boolean {
    return output !== undefined && this.#model.isRead?.(input, output) === true;
  }

  #isDeadEnd(state: State): boolean {
    const remaining = { known: this.#known.remaining(), unknown: this.#unknown.remaining() };
    return this.#model.isDeadEnd?.(state, remaining) === true;
  }

  #isSame(a: State, b: State): boolean {
    return a === b || (this.#model.key !== undefined && this.#keyOf(a) === this.#keyOf(b));
  }

  #keyOf(state: State): unknown {
    return this.#model.key === undefined ? state : this.#model.key(state);
  }

  /** Records this pair of state and linearized operations. Returns true if it was seen before. */
  #testAndSetVisited(state: State): boolean {
    const taken = `${this.#known.keyOfTakenSet()} ${this.#unknown.keyOfTakenSet()}`;
    const states = this.#visited.get(taken);
    const key = this.#keyOf(state);
    if (states === undefined) this.#visited.set(taken, new Set([key]));
    else if (states.has(key)) return true;
    else states.add(key);
    return false;
  }

  #recordFurthest(path: readonly SearchNode<State>[]): void {
    if (this.#known.takenCount <= this.#furthestKnownCount) return;
    this.#furthestKnownCount = this.#known.takenCount;
    const moves = path.flatMap(({ lastMove }) => lastMove ?? []);
    this.#furthest = {
      linearized: moves.flatMap((move) => this.#listOf(move).all[move.index] ?? []),
      state: path.at(-1)?.state ?? this.#model.initial,
      impossible: [...this.#knownCandidates()].map(([, operation]) => operation),
    };
  }
}

function validateOperation(operation: Operation<unknown, unknown>): void {
  const { output, startMs, endMs } = operation;
  if (output === undefined || (endMs !== undefined && endMs >= startMs)) return;
  throw new RangeError(`endMs is missing or before startMs: ${formatOperation(operation)}`);
}
