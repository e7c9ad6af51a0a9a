/** The process that runs a job (see job.ts), and writes a report for each of its targets. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { Checker, Finding, type Outcome, perform, runOnce, type Task } from './checker.ts';
import { exactMeter, limitFor, type Meter } from './cost.ts';
import { lastInputWriter, readLastInput, saveFinding } from './input-files.ts';
import { filesIn, filesOf, type Job, nameOf, pathOf, type Report } from './job.ts';
import type { FuzzTarget } from './target.ts';

// The limits apply to production code. The fuzzer checks contracts in a second copy of the code.
Object.assign(globalThis, { CONTRACTS: false });

const remeasureInterval = 2_000;

class TargetRun {
  readonly #job: Job;
  readonly #path: string;
  readonly #target: FuzzTarget;
  readonly #files: ReturnType<typeof filesOf>;
  readonly #checker: Checker;
  readonly #saveInput: (input: Uint8Array) => void;
  #executions = 0;
  #isAsync = false;
  #coverage = (): Report['coverage'] => [];

  constructor(job: Job, path: string, target: FuzzTarget) {
    this.#job = job;
    this.#path = path;
    this.#target = target;
    this.#files = filesOf(job, path);
    this.#checker = new Checker(target, job.resources);
    this.#saveInput = lastInputWriter(this.#files.input);
  }

  async run(): Promise<void> {
    try {
      const inputs = await this.#replay();
      if (this.#job.seconds !== undefined) await this.#fuzz(inputs, this.#job.seconds);
      this.#writeReport({});
    } catch (error) {
      if (!(error instanceof Finding)) throw error;
      const file = saveFinding(this.#files.folder, readLastInput(this.#files.input));
      this.#writeReport({ finding: { kind: error.kind, message: error.message, file } });
    }
  }

  /** Runs the inputs that are known in advance, and returns them. */
  async #replay(): Promise<Uint8Array[]> {
    const seeds = this.#job.inputs === undefined ? await this.#target.seeds() : [];
    const files = this.#job.inputs ?? filesIn(pathOf(`corpus/${nameOf(this.#path)}`));
    const inputs = [...seeds, ...files.map((file) => readFileSync(file))];
    for (const [i, input] of inputs.entries()) {
      const result = perform(this.#check(input, exactMeter));
      this.#isAsync ||= result instanceof Promise;
      const { refusal } = await result;
      if (i < seeds.length && refusal !== undefined) {
        throw new Finding('wrong result', `seed ${i} was refused: ${inspect(refusal)}`);
      }
    }
    return inputs;
  }

  *#check(input: Uint8Array, meter?: Meter): Task<Outcome> {
    this.#saveInput(input);
    this.#executions += 1;
    return yield* this.#checker.check(input, meter);
  }

  async #fuzz(seeds: readonly Uint8Array[], seconds: number): Promise<void> {
    const jazzer = await import('./jazzer/jazzer.ts');
    const instrumented = await jazzer.importInstrumented(this.#path, this.#target.files);
    this.#coverage = jazzer.branchCoverage;
    const longest = Math.max(4_096, ...seeds.map(({ length }) => length));
    await jazzer.fuzz((input) => perform(this.#fuzzOne(input, instrumented, jazzer.rewardCost)), {
      seeds,
      seconds,
      folder: this.#files.folder,
      isAsync: this.#isAsync,
      inputBytesMax: this.#target.inputBytesMax ?? longest,
    });
    await perform(this.#checker.remeasureWorst());
  }

  *#fuzzOne(input: Uint8Array, instrumented: FuzzTarget, reward: (share: number) => void) {
    if (this.#executions % remeasureInterval === 0) yield* this.#checker.remeasureWorst();
    const { memory, bytes } = yield* this.#check(input);
    reward(memory / limitFor(bytes).memory);
    yield* runOnce(instrumented, input);
  }

  #writeReport(fields: Pick<Report, 'finding'>): void {
    const worst: Report['worst'] = {};
    for (const resource of this.#job.resources) {
      const record = this.#checker.worst[resource];
      if (record === undefined) continue;
      const file = join(this.#files.folder, `worst-${resource}`);
      writeFileSync(file, record.input);
      worst[resource] = { bytes: record.bytes, cost: record.cost, file };
    }
    const report = { executions: this.#executions, worst, coverage: this.#coverage(), ...fields };
    writeFileSync(this.#files.report, JSON.stringify(report satisfies Report));
  }
}

const job = JSON.parse(process.argv[2] ?? '') as Job;
for (const path of job.targets) {
  const { target } = (await import(pathToFileURL(path).href)) as { target: FuzzTarget };
  await new TargetRun(job, path, target).run();
}
// A target may have left a timer or a socket open.
process.exit(0);
