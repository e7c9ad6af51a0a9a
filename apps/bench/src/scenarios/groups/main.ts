// `rsl-bench groups`: runs many groups of three replicas in one process, and measures what idle
// groups cost and how the throughput of many loaded groups compares with that of one.
import { ChildRpc } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { measureIdle } from './idle.ts';
import { measureLoaded } from './loaded.ts';
import { openBackend, type GroupBackend, type BackendKind } from './backend.ts';

interface Options {
  readonly groups: number;
  readonly seconds: number;
  readonly loaded: number;
  readonly rounds: number;
  readonly backend: BackendKind;
}

const cpuPercentMax = 5;
/** Of a group, which is three replicas here. */
const residentBytesMax = 3 * 128 * 1024;
const wakeMsMax = 100;
const ratioMin = 0.8;

/** What waits in a hundred groups outlives a small nursery, and is copied again and again. */
const nursery = '--max-semi-space-size=64';

export async function run(options: Options): Promise<Verdict> {
  const idle = await inChild([], ({ rpc }) => rpc.idle(options));
  const loaded = await inChild([nursery], ({ rpc }) => rpc.loaded(options));
  const targets = { cpuPercentMax, residentBytesMax, wakeMsMax, ratioMin };
  const verdict = {
    isCorrect: idle.residentBytes <= residentBytesMax,
    isFast:
      idle.cpuPercent < cpuPercentMax && idle.wakeMs.p50 <= wakeMsMax && loaded.ratio >= ratioMin,
  };
  console.log(JSON.stringify({ backend: options.backend, idle, loaded, targets, ...verdict }));
  return verdict;
}

/** Each measurement gets a new process: the heap that idle groups leave slows down loaded ones. */
async function inChild<T>(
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
    withPlace(backend, (opened) => measureIdle(opened, groups, seconds)),
  loaded: ({ loaded, backend, rounds }: Options) =>
    withPlace(backend, (opened) => measureLoaded(opened, loaded, rounds)),
};

async function withPlace<T>(
  name: BackendKind,
  measure: (place: GroupBackend) => Promise<T>,
): Promise<T> {
  const place = await openBackend(name);
  try {
    return await measure(place);
  } finally {
    await place.close();
  }
}
