/** Explores scenarios on a new thread, so that its module hooks affect nothing else. */
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { applyMutant, type Mutant } from '../mutants/mutant.ts';
import type { Scenario } from './model/scenario.ts';
import type { Counts, Failure } from './search/explore.ts';

export interface Job {
  /** Explored in this order, up to the first failure. */
  readonly scenarios: readonly Scenario[];
  readonly memoryMbMax: number;
  readonly mutant?: Mutant;
  /** If a contract fails, reports that, and then goes on without contracts. */
  readonly looksBeyondContracts?: boolean;
}

/** The options of source-hooks.ts. */
export interface HookOptions {
  readonly exposesPrivateFields: boolean;
  readonly replacement: { readonly url: string; readonly source: string } | undefined;
}

export interface WorkerData extends Job {
  readonly hooks: HookOptions;
}

export interface Report {
  readonly scenario: string;
  readonly counts: Counts;
  readonly failure: Failure | undefined;
  /** Why the exploration did not finish, for example for lack of memory. */
  readonly error?: string;
  readonly seconds: number;
}

const loader = new URL('../repo/build/run-sources.mjs', import.meta.url).href;

export async function runJob(job: Job, onReport?: (report: Report) => void): Promise<Report[]> {
  const replacement = job.mutant && (await replacementFor(job.mutant));
  const data: WorkerData = { ...job, hooks: { exposesPrivateFields: true, replacement } };
  // The search checks its own use of memory. This limit only leaves it room to do so.
  const heapMb = 2 * job.memoryMbMax + 256;
  return runThread(new URL('worker.ts', import.meta.url), data, heapMb, onReport);
}

/** Runs a TypeScript file on the sources, and resolves with the messages that it has posted. */
export function runThread<Message>(
  file: URL,
  workerData: unknown,
  maxOldGenerationSizeMb: number,
  onMessage?: (message: Message) => void,
): Promise<Message[]> {
  const execArgv = ['--conditions=@rsl/source', '--import', loader];
  const worker = new Worker(file, {
    execArgv,
    workerData,
    // Most objects are replicas that live for one event. A large nursery makes those cheap.
    resourceLimits: { maxOldGenerationSizeMb, maxYoungGenerationSizeMb: 192 },
  });
  const messages: Message[] = [];
  worker.on('message', (message: Message) => {
    messages.push(message);
    onMessage?.(message);
  });
  return new Promise((resolve, reject) => {
    worker.once('error', reject).once('exit', () => resolve(messages));
  });
}

export async function replacementFor(mutant: Mutant): Promise<HookOptions['replacement']> {
  const { default: stripTypes } = await import('ts-blank-space');
  const url = new URL(`../../${mutant.file}`, import.meta.url);
  return { url: url.href, source: stripTypes(applyMutant(readFileSync(url, 'utf8'), mutant)) };
}
