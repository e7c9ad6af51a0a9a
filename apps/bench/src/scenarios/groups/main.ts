/** `bench groups`: measures many groups in one process, first idle and then under load. */
import { withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import { type BackendKind, openBackend } from './backend.ts';
import { measureIdle } from './idle.ts';
import { measureSaturatedGroups } from './loaded.ts';

interface Options {
  readonly groups: number; // The number of idle groups.
  readonly seconds: number; // How long the idle groups are observed.
  readonly loaded: number; // The number of groups under load.
  readonly rounds: number; // The number of measurements under load.
  readonly backend: BackendKind;
}

const cpuPercentMax = 5;
/** The memory allowed for one idle group of three replicas. */
const residentBytesMax = 3 * 128 * 1024;
/** The limit on the median latency of a command that wakes an idle group. */
const wakeMsMax = 100;
/** The minimum total throughput of many groups, relative to that of a single group. */
const ratioMin = 0.8;

/** Enlarges V8's young generation, so that minor GCs do not keep copying the pending commands. */
const largeYoungSpaceFlag = '--max-semi-space-size=64';

export async function run(options: Options): Promise<Verdict> {
  // Each measurement runs in a new process, so that its garbage cannot slow down the next one.
  const idle = await withTestbed((testbed) =>
    testbed.start<Child>('groups', { nodeFlags: [] }).rpc.idle(options, testbed.directory),
  );
  const loaded = await withTestbed((testbed) =>
    testbed
      .start<Child>('groups', { nodeFlags: [largeYoungSpaceFlag] })
      .rpc.loaded(options, testbed.directory),
  );
  const targets = { cpuPercentMax, residentBytesMax, wakeMsMax, ratioMin };
  const verdict = {
    // Using too much memory fails the run. Missing a speed target only marks it as slow.
    isCorrect: idle.residentBytes <= residentBytesMax,
    isFast:
      idle.cpuPercent < cpuPercentMax && idle.wakeMs.p50 <= wakeMsMax && loaded.ratio >= ratioMin,
  };
  console.log(JSON.stringify({ backend: options.backend, idle, loaded, targets, ...verdict }));
  return verdict;
}

export const childFunctions = {
  idle: async ({ groups, backend, seconds }: Options, directory: string) =>
    measureIdle(await openBackend(backend, directory), groups, seconds),
  loaded: async ({ loaded: groupCount, backend, rounds }: Options, directory: string) =>
    measureSaturatedGroups(await openBackend(backend, directory), groupCount, rounds),
};

type Child = typeof childFunctions;
