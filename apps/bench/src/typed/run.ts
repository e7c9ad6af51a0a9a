/**
 * `rsl-bench --api typed`: measures calls to a state machine built with `defineMachine`, both from
 * the leader's process and from a remote client. For comparison, it measures a second group whose
 * commands are raw bytes. Each kind of call is a separate *load*, and loads run one at a time.
 */
import { writeFileSync } from 'node:fs';
import { profileDuring } from '../processes/probe.ts';
import type { RunOptions } from '../run.ts';
import type { Trace } from '../stages/breakdown.ts';
import { toTraceEvents } from '../stages/trace-events.ts';
import { withTestbed } from '../testbed.ts';
import type { Measurement } from '../workload.ts';
import { type LoadMeasurement, NodeGroup } from './node-group.ts';
import {
  type ByLoad,
  summarizeTypedRuns,
  type TracedLoad,
  type TypedSummary,
  typedLoadNames,
  typedLoads,
} from './summary.ts';

/** Each group has its own processes, so that one's workload cannot deoptimize the other's code. */
type Groups = Readonly<Record<'bytes' | 'typed', NodeGroup>>;

export function measureTypedApi(options: RunOptions): Promise<TypedSummary> {
  const { directory, profile, traceFile, workload } = options;
  return withTestbed(async (testbed) => {
    const bytes = await NodeGroup.start(testbed, { api: 'bytes', workload });
    const typed = await NodeGroup.start(testbed, { api: 'typed', workload });
    const groups = { bytes, typed };
    // The warm-up, profiled and traced runs contribute errors to the report, but no throughput.
    const warmUp = await runLoads(groups, workload.warmUpMs / typedLoadNames.length);
    const unmeasured: Measurement[] = Object.values(warmUp);
    const runs = [];
    while (runs.length < options.runs) runs.push(await runLoads(groups, workload.measureMs));
    if (profile !== undefined)
      unmeasured.push(...(await profileLoads(groups, profile, workload.measureMs)));
    const traces: Record<string, Trace> = {};
    const traced: TracedLoad[] = [];
    for (const name of typedLoadNames.filter((each) => typedLoads[each].options === 'none')) {
      const { api, load, title } = typedLoads[name];
      const trace = (traces[title] = await groups[api].trace(load, workload.measureMs));
      unmeasured.push(...trace.measurements);
      const threadCores = runs.at(-1)?.[name].threadCores ?? {};
      traced.push({ name, breakdown: trace.breakdown, threadCores });
    }
    if (traceFile !== undefined) writeFileSync(traceFile, toTraceEvents(traces));
    const mismatches = await Promise.all([bytes, typed].map((g) => g.findStateMismatches()));
    const stateErrors = mismatches.flat().map((firstError) => ({ errors: 1, firstError }));
    return summarizeTypedRuns(workload, runs, [...unmeasured, ...stateErrors], traced);
  }, directory);
}

/** Runs each load for `ms`. */
async function runLoads(groups: Groups, ms: number): Promise<ByLoad<LoadMeasurement>> {
  const entries = [];
  for (const name of typedLoadNames) {
    const { api, load, options } = typedLoads[name];
    entries.push([name, await groups[api].measure(load, ms, options)]);
  }
  return Object.fromEntries(entries) as ByLoad<LoadMeasurement>;
}

/** Runs each load once more, and writes a CPU profile of each process that takes part in it. */
async function profileLoads(groups: Groups, directory: string, ms: number) {
  const measurements = [];
  for (const name of typedLoadNames) {
    const { api, load, options } = typedLoads[name];
    const group = groups[api];
    const roles = await group.nodes.findRoles();
    const processes = load === 'leader' ? roles : { ...roles, client: group.client };
    const files = { directory, prefix: `${name}-` };
    measurements.push(
      await profileDuring(processes, files, () => group.measure(load, ms, options)),
    );
  }
  return measurements;
}
