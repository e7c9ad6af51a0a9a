/** Turns a finding, which is a path through sets of states, into one sequence of steps. */
import type { Step } from '../model/scenario.ts';
import type { LocalGraph, LocalState, Transition } from './local-graph.ts';
import { type Derivation, type Finding, setOf } from './search.ts';
import { forEachStep, outputsOf, type StateSet } from './state-sets.ts';

interface LocalStep {
  readonly from: LocalState;
  readonly event: number;
}

/** A step, and the index of the derivation from which on it is possible. */
interface TimedStep {
  readonly time: number;
  readonly step: Step;
}

/** `derivations` lead to the finding's state. */
export function traceOf(
  { claim, move, replica: culprit, state }: Finding,
  derivations: readonly Derivation[],
  graphs: readonly LocalGraph[],
): Step[] {
  const lastCost = claim === undefined ? move.cost : move.claims?.get(claim);
  const last = findStep(setOf(state, culprit), ({ claims, outputs }, cost) => {
    const hasClaim = claim === undefined || claims.includes(claim);
    return hasClaim && cost === lastCost && outputs === move.outputs;
  }) as LocalStep;
  const timed = graphs.flatMap((graph, replica) => {
    const set = setOf(state, replica);
    const cheapest = [...set.costs].find(([, cost]) => cost === set.costMin)?.[0] as LocalState;
    return stepsTo(replica === culprit ? last.from : cheapest, set, graph, derivations);
  });
  const steps = timed.sort((a, b) => a.time - b.time).map(({ step }) => step);
  return [...steps, stepOf(graphs[culprit] as LocalGraph, last)];
}

/** Walks back from `goal`, a state in `lastSet`, to the replica's first state. */
function stepsTo(
  goal: LocalState,
  lastSet: StateSet,
  graph: LocalGraph,
  derivations: readonly Derivation[],
): TimedStep[] {
  const steps: TimedStep[] = [];
  let [state, set, time] = [goal, lastSet, derivations.length - 1];
  for (let cost = set.costs.get(state) as number; cost > 0;) {
    while (time >= 0 && derivations[time]?.replica !== graph.id - 1) time -= 1;
    const derivation = derivations[time];
    const mayHaveStayed = derivation !== undefined && derivation.operation.kind !== 'take';
    if (mayHaveStayed && derivation.before.costs.get(state) === cost) {
      [set, time] = [derivation.before, time - 1];
      continue;
    }
    const leadsHere = ({ target }: Transition, after: number): boolean =>
      target === state && after === cost;
    const inner = findStep(
      set,
      (step, after) => leadsHere(step, after) && step.outputs.length === 0,
    );
    let found = inner;
    if (found === undefined && derivation !== undefined) {
      const taken = outputsOf(derivation.before, derivation.operation);
      set = derivation.before;
      found = findStep(
        set,
        (step, after) => leadsHere(step, after) && taken.includes(step.outputs),
      );
    }
    if (found === undefined) throw new Error(`no step leads to a state of replica ${graph.id}`);
    steps.unshift({ time, step: stepOf(graph, found) });
    if (inner === undefined) time -= 1;
    [state, cost] = [found.from, cost - 1];
  }
  return steps;
}

function findStep(
  set: StateSet,
  matches: (step: Transition, cost: number) => boolean,
): LocalStep | undefined {
  let found: LocalStep | undefined;
  forEachStep(set, (step, cost, from, event) => {
    if (matches(step, cost)) found ??= { from, event };
  });
  return found;
}

const stepOf = ({ events, id }: LocalGraph, { event }: LocalStep): Step => [
  id,
  events.at(event).text,
];
