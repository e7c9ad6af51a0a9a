/** Property tests of crash recovery after random histories. */
import fs from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createFileSystem } from '../../../src/format/file-system.ts';
import { CrashFileSystem, type SurvivalPredicate } from '../../crash-file-system.ts';
import { openAndRecover, seededRandom, createTempDirectory } from '../../fixture.ts';
import { type Action, historyArbitrary, HistoryRunner } from '../../properties/history.ts';
import {
  writeDiffAt,
  type DiskImage,
  crashImageAt,
  tearWrite,
  writeDiskImage,
} from '../../properties/crash-images.ts';
import { LogModel, highestRoundOf } from '../../properties/model.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';

const allLost: SurvivalPredicate = () => false;
const noneLost: SurvivalPredicate = () => true;

interface Recording {
  readonly files: CrashFileSystem;
  readonly model: LogModel;
}

async function recordHistory(actions: readonly Action[]): Promise<Recording> {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const runner = new HistoryRunner(directory, files);
  await runner.open();
  for (const action of actions) await runner.run(action);
  await runner.close();
  fs.rmSync(directory, { recursive: true });
  return { files, model: runner.model };
}

/**
 * Opens a crash image, and checks that it has every durable append, has nothing that was not
 * appended, and accepts new appends. Returns a recording of this run, so that it can crash too.
 */
async function reopen(contents: DiskImage, durable: number, model: LogModel): Promise<Recording> {
  const directory = writeDiskImage(contents);
  const files = new CrashFileSystem(directory);
  const runner = new HistoryRunner(directory, files, new CrashedLogModel(model, durable));
  await runner.open();
  for (const slot of [0, 1, 2]) {
    await runner.run({ kind: 'read', ahead: slot, slots: 9 });
  }
  runner.append([
    { kind: 'vote', ahead: 1, round: 2, length: 4_000 },
    { kind: 'decided', ahead: 0 },
  ]);
  runner.append([{ kind: 'promise' }]);
  await runner.run({ kind: 'reopen' });
  await runner.close();
  fs.rmSync(directory, { recursive: true });
  return { files, model: runner.model };
}

/** A model that accepts, on the first recovery, any prefix of at least `durable` groups. */
class CrashedLogModel extends LogModel {
  #durable: number | undefined;
  constructor(source: LogModel, durable: number) {
    super();
    this.copyFrom(source);
    this.#durable = durable;
  }

  override expectRecovered(
    ...[records, firstSlot, groupCount]: Parameters<LogModel['expectRecovered']>
  ) {
    if (this.#durable === undefined) return super.expectRecovered(records, firstSlot, groupCount);
    const recoveredCount = LogModel.countRecoveredGroups(records);
    expect(recoveredCount, 'recovered groups').toBeGreaterThanOrEqual(this.#durable);
    this.expectFirstSlot(firstSlot, this.#durable);
    this.#durable = undefined;
    super.expectRecovered(records, firstSlot, recoveredCount);
    this.rollBackTo(recoveredCount, firstSlot);
  }
}

async function withLabel(label: string, run: () => Promise<unknown>): Promise<void> {
  try {
    await run();
  } catch (error) {
    throw new Error(`${label}: ${String(error)}`, { cause: error });
  }
}

test(
  'recovers every durable append, and nothing that was not appended, after any crash',
  async () => {
    const seeds = fc.nat({ max: 2 ** 31 });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(25), seeds, async (actions, seed) => {
        const { files, model } = await recordHistory(actions);
        const random = seededRandom(seed);
        const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
        for (const [crashStep, step] of files.steps.entries()) {
          if (step.kind === 'note') continue;
          const survives = [allLost, randomlyLost, noneLost][random.nextInt(3)] ?? randomlyLost;
          await withLabel(`crash at step ${crashStep}, ${step.kind}`, async () => {
            const { contents, durable } = crashImageAt(files, crashStep, survives, randomlyLost);
            const second = await reopen(contents, durable, model);
            await crashAgain(
              second,
              durable,
              random.nextInt(second.files.steps.length),
              randomlyLost,
            );
          });
        }
      }),
      runParameters(401, 2),
    );
  },
  propertyTimeoutMs,
);

/** Checks a second crash, during or soon after the recovery from the first. */
async function crashAgain(
  recording: Recording,
  durable: number,
  crashStep: number,
  randomlyLost: SurvivalPredicate,
): Promise<void> {
  const { contents, durable: durableAtCrash } = crashImageAt(
    recording.files,
    crashStep,
    randomlyLost,
    randomlyLost,
  );
  await reopen(contents, Math.max(durable, durableAtCrash), recording.model);
}

test(
  'recovers an append completely or not at all if its write is torn at any byte',
  async () => {
    const fractions = fc.nat({ max: 100 }).map((n) => n / 100);
    await fc.assert(
      fc.asyncProperty(historyArbitrary(20), fractions, async (actions, fraction) => {
        const { files, model } = await recordHistory(actions);
        for (const [crashStep, step] of files.steps.entries()) {
          if (step.kind !== 'write') continue;
          const diff = writeDiffAt(files, crashStep);
          if (diff === undefined) continue;
          const { durable } = crashImageAt(files, crashStep, allLost, noneLost);
          await withLabel(`torn at step ${crashStep}, fraction ${fraction}`, () =>
            reopen(tearWrite(diff, fraction), durable, model),
          );
        }
      }),
      runParameters(402, 3),
    );
  },
  propertyTimeoutMs,
);

test("retains the promise raised by a vote after the vote's slot is truncated", async () => {
  // The slot is truncated, but its segment is not reclaimed.
  const model = new LogModel();
  const runner = new HistoryRunner(
    createTempDirectory(),
    Object.assign(createFileSystem('none'), { note() {} }),
    model,
  );
  await runner.open();
  runner.append([{ kind: 'vote', ahead: 0, round: 1, length: 0 }]);
  await runner.run({ kind: 'truncate', by: 1 });
  runner.append([]);
  await runner.close();
  const { records, log } = await openAndRecover(runner.directory);
  await log.close();
  expect(highestRoundOf(records)).toBe(1);
});
