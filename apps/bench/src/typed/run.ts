/**
 * `rsl-bench --api typed`: measures calls to a state machine built with `defineMachine`, both from
 * the leader's process and from a remote client. For comparison, it measures a second group whose
 * commands are raw bytes. Each kind of call is a separate *load*, and loads run one at a time.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { profilerFunctions } from '../processes/profiler.ts';
import { type RunOptions, withTempDir } from '../run.ts';
import { createSetups, type LoadMeasurement, NodeGroup } from './node-group.ts';
import {
  type ByLoad,
  summarizeTypedRuns,
  type TypedSummary,
  typedLoadNames,
  typedLoads,
} from './summary.ts';

/** Each group has its own processes, so that one's workload cannot deoptimize the other's code. */
type Groups = Readonly<Record<'bytes' | 'typed', NodeGroup>>;

export function measureTypedApi(options: RunOptions): Promise<TypedSummary> {
  const { directory, profile, workload } = options;
  return withTempDir(directory, async (tempDir) => {
    const bytesSetups = await createSetups(workload, join(tempDir, 'bytes'));
    const typedSetups = await createSetups(workload, join(tempDir, 'typed'));
    const bytes = new NodeGroup('bytes', bytesSetups);
    const typed = new NodeGroup('typed', typedSetups);
    const groups = { bytes, typed };
    try {
      // The warm-up and profiling runs contribute errors to the report, but no timings.
      const warmUp = await runLoads(groups, workload.warmUpMs / typedLoadNames.length);
      const unmeasured = Object.values(warmUp);
      const runs = [];
      while (runs.length < options.runs) runs.push(await runLoads(groups, workload.measureMs));
      if (profile !== undefined)
        unmeasured.push(...(await profileLoads(groups, profile, workload.measureMs)));
      const mismatches = await Promise.all([bytes, typed].map((g) => g.findStateMismatches()));
      const stateErrors = mismatches.flat().map((firstError) => ({ errors: 1, firstError }));
      return summarizeTypedRuns(workload, runs, [...unmeasured, ...stateErrors]);
    } finally {
      await Promise.all([bytes.kill(), typed.kill()]);
    }
  });
}

/** Runs each load for `ms`. */
async function runLoads(groups: Groups, ms: number): Promise<ByLoad<LoadMeasurement>> {
  const entries = [];
  for (const name of typedLoadNames) {
    const { api, load } = typedLoads[name];
    entries.push([name, await groups[api].measure(load, ms)]);
  }
  return Object.fromEntries(entries) as ByLoad<LoadMeasurement>;
}

/** Runs each load once more, and writes a CPU profile of each process that takes part in it. */
async function profileLoads(groups: Groups, directory: string, ms: number) {
  mkdirSync(directory, { recursive: true });
  const measurements = [];
  for (const name of typedLoadNames) {
    const { api, load } = typedLoads[name];
    const group = groups[api];
    const leader = await group.findLeader();
    const roles = new Map<string, { readonly rpc: typeof profilerFunctions }>(
      group.nodes.map((node, i) => [node === leader ? 'leader' : `follower-${i + 1}`, node]),
    );
    if (load !== 'leader') roles.set('client', group.client);
    for (const { rpc } of roles.values()) await rpc.beginProfile();
    measurements.push(await group.measure(load, ms));
    for (const [role, { rpc }] of roles)
      await rpc.endProfile(join(directory, `${name}-${role}.cpuprofile`));
  }
  return measurements;
}
