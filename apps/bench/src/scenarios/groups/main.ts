/** `rsl-bench groups`: measures many idle groups and many loaded groups in one process. */
import { ChildRpc } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { type BackendKind, type GroupBackend, openBackend } from './backend.ts';
import { measureIdle } from './idle.ts';
import { measureLoaded } from './loaded.ts';

interface Options {
  readonly groups: number;
  readonly seconds: number;
  /** The number of loaded groups. `groups` is the number of idle groups. */
  readonly loaded: number;
  readonly rounds: number;
  readonly backend: BackendKind;
}

const cpuPercentMax = 5;
/** Per group of three replicas. */
const residentBytesMax = 3 * 128 * 1024;
const wakeMsMax = 100;
/** The minimum total throughput of many groups, relative to that of a single group. */
const ratioMin = 0.8;

/** With a small young generation, each minor GC would copy the many pending commands again. */
const largeYoungSpaceFlag = '--max-semi-space-size=64';

export async function run(options: Options): Promise<Verdict> {
  const idle = await runInChild([], ({ rpc }) => rpc.idle(options));
  const loaded = await runInChild([largeYoungSpaceFlag], ({ rpc }) => rpc.loaded(options));
  const targets = { cpuPercentMax, residentBytesMax, wakeMsMax, ratioMin };
  const verdict = {
    isCorrect: idle.residentBytes <= residentBytesMax,
    isFast:
      idle.cpuPercent < cpuPercentMax && idle.wakeMs.p50 <= wakeMsMax && loaded.ratio >= ratioMin,
  };
  console.log(JSON.stringify({ backend: options.backend, idle, loaded, targets, ...verdict }));
  return verdict;
}

/** Each measurement gets a new process, because leftover heap from one would slow the next. */
async function runInChild<T>(
  nodeFlags: readonly string[],
  call: (child: ChildRpc<typeof childFunctions>) => Promise<T>,
): Promise<T> {
  const child = new ChildRpc<typeof childFunctions>('groups', { nodeFlags });
  try {
    return await call(child);
  } finally {
    await child.kill();
  }
}

export const childFunctions = {
  idle: ({ groups, backend, seconds }: Options) =>
    withBackend(backend, (opened) => measureIdle(opened, groups, seconds)),
  loaded: ({ loaded, backend, rounds }: Options) =>
    withBackend(backend, (opened) => measureLoaded(opened, loaded, rounds)),
};

async function withBackend<T>(
  kind: BackendKind,
  measure: (backend: GroupBackend) => Promise<T>,
): Promise<T> {
  const backend = await openBackend(kind);
  try {
    return await measure(backend);
  } finally {
    await backend.close();
  }
}
