/**
 * One search through the states of a group, in the order of the fewest steps that reach them.
 *
 * A message can arrive at any time after it was sent, any number of times, or never. A step that
 * adds no new message or fact therefore neither enables nor disables anything at another replica,
 * and its place among their steps does not matter. Such a step is *silent*. A *group state* holds,
 * for each replica, the set of all states that it can reach through silent steps, and stands for
 * every combination of those states. The search branches only on the steps that are not silent.
 */
import { isArrival, type Output } from '../model/events.ts';
import type { FactSet, FactSets } from './fact-sets.ts';
import type { Outputs } from './local-graph.ts';
import type { Move, Operation, StateSet, StateSets } from './state-sets.ts';

/** Replicas are identified by their index here, which is their ID minus 1. */
export interface GroupState {
  readonly sets: StateSet[];
  facts: FactSet;
  /** The state before this one, and the replica and the move that led here. */
  readonly parent: GroupState | undefined;
  readonly replica: number;
  readonly move: number;
}

/** A move that violates an invariant, through `claim` or else through its facts. */
export interface Finding {
  readonly state: GroupState;
  readonly replica: number;
  readonly move: Move;
  readonly claim: number | undefined;
  /** The number of steps in the whole trace. */
  readonly cost: number;
}

/** How an operation changed the set of one replica. */
export interface Derivation {
  readonly replica: number;
  readonly operation: Operation;
  readonly before: StateSet;
  readonly after: StateSet;
}

export interface SearchOptions {
  readonly replicas: readonly StateSets[];
  readonly factSets: FactSets;
  readonly outputs: Outputs;
  /** The outputs of the scenario's setup. */
  readonly firstOutputs: readonly number[];
  readonly checkMemory: () => void;
}

/** The replica at which an output arrives, and the number of that event there. */
interface Route {
  readonly replica: number;
  readonly event: number;
}

export class Search {
  transitionCount = 0;
  readonly #options: SearchOptions;
  readonly #visited = new Set<string>();
  readonly #routes: (Route | 'fact' | undefined)[] = [];
  #finding: Finding | undefined;
  /** Set while `derivationsOf` runs. */
  #derivations: Derivation[] | undefined;

  constructor(options: SearchOptions) {
    this.#options = options;
  }

  get stateCount(): number {
    return this.#visited.size;
  }

  /** Returns a violation with the fewest steps, or undefined if there is none. */
  async run(): Promise<Finding | undefined> {
    const first = await this.#firstState();
    this.#visited.add(keyOf(first));
    const byCost: GroupState[][] = [[first]];
    for (let cost = 0; cost < byCost.length; cost += 1) {
      for (const state of byCost[cost] ?? []) {
        // Every violation that is still to be found takes at least one step more than `state`.
        if (this.#finding !== undefined && this.#finding.cost <= cost + 1) return this.#finding;
        this.#options.checkMemory();
        for (const next of await this.#successorsOf(state)) {
          this.transitionCount += 1;
          const key = keyOf(next);
          if (this.#visited.has(key)) continue;
          this.#visited.add(key);
          (byCost[costOf(next)] ??= []).push(next);
        }
      }
      byCost[cost] = [];
    }
    return this.#finding;
  }

  /** Repeats the moves that led to `state`, and lists every change of a set, in order. */
  async derivationsOf(state: GroupState): Promise<Derivation[]> {
    const derivations = state.parent === undefined ? [] : await this.derivationsOf(state.parent);
    this.#derivations = derivations;
    if (state.parent === undefined) await this.#firstState();
    else await this.#takeMove(state.parent, state.replica, state.move);
    this.#derivations = undefined;
    return derivations;
  }

  async #firstState(): Promise<GroupState> {
    const { factSets, firstOutputs, replicas } = this.#options;
    const sets: StateSet[] = [];
    for (const replica of replicas) sets.push(await replica.first());
    const state = { sets, facts: factSets.of([]), parent: undefined, replica: 0, move: 0 };
    await this.#publish(state, firstOutputs);
    return state;
  }

  async #successorsOf(state: GroupState): Promise<GroupState[]> {
    const successors: GroupState[] = [];
    for (const [replica, { moves }] of state.sets.entries()) {
      for (const [index, move] of moves.entries()) {
        if (!this.#checkMove(state, replica, move)) continue;
        const isSilent = this.#isSilent(state, move) ?? (await this.#findIfSilent(state, move));
        if (!isSilent) successors.push(await this.#takeMove(state, replica, index));
      }
    }
    return successors;
  }

  /** Records any violation by the move. Returns false if its facts violate an invariant. */
  #checkMove(state: GroupState, replica: number, move: Move): boolean {
    const { factSets } = this.#options;
    let { facts } = state;
    for (const output of move.outputs)
      if (this.#routeOf(output) === 'fact') facts = factSets.add(facts, output);
    if (facts.log.violation !== undefined) {
      this.#report({ state, replica, move, claim: undefined }, move.cost);
      return false;
    }
    if (move.claims === undefined) return true;
    for (const [claim, cost] of move.claims)
      if (!factSets.supports(facts, claim)) this.#report({ state, replica, move, claim }, cost);
    return true;
  }

  /** `ownCost` is the number of steps of the replica that violates the invariant. */
  #report(finding: Omit<Finding, 'cost'>, ownCost: number): void {
    const { replica, state } = finding;
    const cost = costOf(state) - setOf(state, replica).costMin + ownCost;
    if (cost < (this.#finding?.cost ?? Infinity)) this.#finding = { ...finding, cost };
  }

  async #takeMove(parent: GroupState, replica: number, move: number): Promise<GroupState> {
    const state = { sets: [...parent.sets], facts: parent.facts, parent, replica, move };
    await this.#apply(state, replica, { kind: 'take', moves: [move] });
    await this.#publish(state, (setOf(parent, replica).moves[move] as Move).outputs);
    return state;
  }

  /** Adds facts to `state` and messages to its inboxes. Then takes all silent steps. */
  async #publish(state: GroupState, outputs: readonly number[]): Promise<void> {
    for (const output of outputs) {
      const route = this.#routeOf(output);
      if (route === 'fact') state.facts = this.#options.factSets.add(state.facts, output);
      else if (await this.#needs(state, route))
        await this.#apply(state, route.replica, { kind: 'receive', event: route.event });
    }
    for (let replica = 0; replica < state.sets.length;) {
      const silent: number[] = [];
      const { moves } = setOf(state, replica);
      for (let index = 0; index < moves.length; index += 1) {
        const move = moves[index] as Move;
        if (!move.addsStates) continue;
        const isSilent = this.#isSilent(state, move) ?? (await this.#findIfSilent(state, move));
        if (isSilent) silent.push(index);
      }
      if (silent.length === 0) replica += 1;
      else await this.#apply(state, replica, { kind: 'allow', moves: silent });
    }
  }

  async #apply(state: GroupState, replica: number, operation: Operation): Promise<void> {
    const before = setOf(state, replica);
    const after = await (this.#options.replicas[replica] as StateSets).apply(before, operation);
    this.#derivations?.push({ replica, operation, before, after });
    state.sets[replica] = after;
  }

  #needs(state: GroupState, { event, replica }: Route): Promise<boolean> {
    return (this.#options.replicas[replica] as StateSets).needs(setOf(state, replica), event);
  }

  /** Returns undefined if the answer is not remembered. This saves an `await` in most cases. */
  #isSilent(state: GroupState, { outputs }: Move): boolean | undefined {
    for (const output of outputs) {
      const route = this.#routeOf(output);
      const isNew =
        route === 'fact'
          ? this.#options.factSets.add(state.facts, output) !== state.facts
          : setOf(state, route.replica).needsEvent[route.event];
      if (isNew === undefined) return undefined;
      if (isNew) return false;
    }
    return true;
  }

  async #findIfSilent(state: GroupState, move: Move): Promise<boolean> {
    for (const output of move.outputs) {
      const route = this.#routeOf(output);
      if (route !== 'fact') await this.#needs(state, route);
    }
    return this.#isSilent(state, move) === true;
  }

  #routeOf(output: number): Route | 'fact' {
    const known = this.#routes[output];
    if (known !== undefined) return known;
    const item = this.#options.outputs.at(output) as Output;
    if (!isArrival(item)) return (this.#routes[output] = 'fact');
    const replica = item.to - 1;
    const { events } = (this.#options.replicas[replica] as StateSets).graph;
    return (this.#routes[output] = { replica, event: events.numberOf(item.text, item) });
  }
}

export const setOf = ({ sets }: GroupState, replica: number): StateSet => sets[replica] as StateSet;

/** Packs the numbers of the sets into a short string, with two characters for each. */
function keyOf({ facts, sets }: GroupState): string {
  const halves = [facts.number >>> 16, facts.number];
  for (const { number } of sets) halves.push(number >>> 16, number);
  return String.fromCharCode(...halves);
}

/** The fewest steps that lead to any combination of states in the group state. */
const costOf = ({ sets }: GroupState): number => sets.reduce((sum, set) => sum + set.costMin, 0);
