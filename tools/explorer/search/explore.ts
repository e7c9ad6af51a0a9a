/** Explores one scenario to its end. The thread must have registered source-hooks.mjs. */
import { getHeapStatistics } from 'node:v8';
import { Cluster } from '../model/cluster.ts';
import { type Invariant, Violation } from '../model/invariants.ts';
import type { Scenario, Step } from '../model/scenario.ts';
import { FactSets } from './fact-sets.ts';
import { keyOf, LocalGraph, Numbering, type Outputs } from './local-graph.ts';
import { ObsoleteMessages } from './obsolete-messages.ts';
import { Search } from './search.ts';
import { StateSets } from './state-sets.ts';
import { traceOf } from './trace.ts';

export interface Failure {
  readonly invariant: Invariant;
  readonly message: string;
  /** A shortest trace, not counting the scenario's setup. */
  readonly steps: readonly Step[];
}

export interface Counts {
  /** The group states, each of which stands for many combinations of replica states. */
  readonly states: number;
  readonly transitions: number;
  /** The distinct states of single replicas, and the events that were run on the real code. */
  readonly replicaStates: number;
  readonly replicaEvents: number;
  /** The most slots that any execution decides. */
  readonly decidedSlots: number;
}

export const noCounts: Counts = {
  states: 0,
  transitions: 0,
  replicaStates: 0,
  replicaEvents: 0,
  decidedSlots: 0,
};

export interface Exploration {
  readonly counts: Counts;
  readonly failure: Failure | undefined;
  /** The states of each replica. */
  readonly graphs: readonly LocalGraph[];
}

/** Rejects if the heap grows beyond `memoryMbMax`. */
export async function explore(scenario: Scenario, memoryMbMax: number): Promise<Exploration> {
  const setupFailure = await failureOf(scenario, []);
  if (setupFailure !== undefined) return { counts: noCounts, failure: setupFailure, graphs: [] };
  const { arrivals, facts, group, histories } = await Cluster.start(scenario);
  const checkMemory = createMemoryCheck(scenario, memoryMbMax);
  const outputs: Outputs = new Numbering();
  const firstOutputs = [...facts, ...arrivals].map((item) => outputs.numberOf(keyOf(item), item));
  const graphs = [...histories].map(
    ([id, setup]) => new LocalGraph({ group, id, setup, outputs, checkMemory }),
  );
  const obsolete = graphs.map((graph) => new ObsoleteMessages(graph));
  const factSets = new FactSets(group.membership, outputs);
  for (;;) {
    const replicas = graphs.map(
      (graph, i) => new StateSets(graph, obsolete[i] as ObsoleteMessages),
    );
    const search = new Search({ replicas, factSets, outputs, firstOutputs, checkMemory });
    const finding = await search.run();
    const steps = finding && traceOf(finding, await search.derivationsOf(finding.state), graphs);
    let isComplete = true;
    for (const messages of obsolete) if (!(await messages.verify())) isComplete = false;
    if (!isComplete) continue;
    const failure = steps && (await failureOf(scenario, steps));
    if (steps !== undefined && failure === undefined)
      throw new Error(`the search found a trace that does not fail: ${JSON.stringify(steps)}`);
    return { counts: countsOf(search, graphs, factSets), failure, graphs };
  }
}

/** Runs the steps on new replicas, which confirms a finding without relying on the search. */
async function failureOf(scenario: Scenario, steps: readonly Step[]): Promise<Failure | undefined> {
  try {
    const cluster = await Cluster.start(scenario);
    for (const step of steps) if (!(await cluster.tryStep(step))) return undefined;
    return undefined;
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { invariant: error.invariant, message: error.message, steps };
  }
}

function countsOf(search: Search, graphs: readonly LocalGraph[], factSets: FactSets): Counts {
  return {
    states: search.stateCount,
    transitions: search.transitionCount,
    replicaStates: graphs.flatMap(({ states }) => states.filter((s) => s.isReached)).length,
    replicaEvents: graphs.reduce((sum, graph) => sum + graph.transitionCount, 0),
    decidedSlots: factSets.decidedSlotsMax,
  };
}

function createMemoryCheck({ name }: Scenario, memoryMbMax: number): () => void {
  let calls = 0;
  return () => {
    calls += 1;
    if (calls % 256 !== 1 || getHeapStatistics().used_heap_size <= memoryMbMax * 2 ** 20) return;
    const advice = 'raise --memory-mb, or narrow the bounds of the scenario';
    throw new Error(`exploring ${name} needs more than ${memoryMbMax} MB of memory; ${advice}`);
  };
}
