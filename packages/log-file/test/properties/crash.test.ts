import fs from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createFileSystem } from '../../src/format/file-system.ts';
import { CrashFileSystem, type SurvivalPredicate } from '../crash-file-system.ts';
import { openAndRecover, seededRandom, createTempDirectory } from '../fixture.ts';
import { type Action, historyArbitrary, HistoryRunner } from './history.ts';
import {
  writeDiffAt,
  type DiskImage,
  crashImageAt,
  tearWrite,
  writeDiskImage,
} from './crash-images.ts';
import { LogModel, highestRoundOf } from './model.ts';
import { propertyTimeoutMs, runParameters } from './runs.ts';

const allLost: SurvivalPredicate = () => false;
const allThere: SurvivalPredicate = () => true;

interface Life {
  readonly files: CrashFileSystem;
  readonly model: LogModel;
}

async function live(actions: readonly Action[]): Promise<Life> {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const player = new HistoryRunner(directory, files);
  await player.open();
  for (const action of actions) await player.run(action);
  await player.close();
  fs.rmSync(directory, { recursive: true });
  return { files, model: player.model };
}

/**
 * Opens what a crash has left: all that was durable is there, nothing else than what was appended,
 * and the log works on. Gives the second life, which may crash in its turn.
 */
async function reopen(contents: DiskImage, durable: number, model: LogModel): Promise<Life> {
  const directory = writeDiskImage(contents);
  const files = new CrashFileSystem(directory);
  const probe = new HistoryRunner(directory, files, new Recovered(model, durable));
  await probe.open();
  for (const slot of [0, 1, 2]) {
    await probe.run({ kind: 'read', ahead: slot, slots: 9 });
  }
  probe.append([
    { kind: 'vote', ahead: 1, round: 2, length: 4_000 },
    { kind: 'decided', ahead: 0 },
  ]);
  probe.append([{ kind: 'promise' }]);
  await probe.run({ kind: 'reopen' });
  await probe.close();
  fs.rmSync(directory, { recursive: true });
  return { files, model: probe.model };
}

/** What a log must give back of which at least `durable` groups were durable. */
class Recovered extends LogModel {
  #durable: number | undefined;
  constructor(of: LogModel, durable: number) {
    super();
    this.copyFrom(of);
    this.#durable = durable;
  }

  override expectRecovered(...[records, firstSlot, all]: Parameters<LogModel['expectRecovered']>) {
    if (this.#durable === undefined) return super.expectRecovered(records, firstSlot, all);
    const kept = LogModel.countRecoveredGroups(records);
    expect(kept, 'groups that are there').toBeGreaterThanOrEqual(this.#durable);
    this.expectFirstSlot(firstSlot, this.#durable);
    this.#durable = undefined;
    super.expectRecovered(records, firstSlot, kept);
    this.rollBackTo(kept, firstSlot);
  }
}

async function checked(where: string, run: () => Promise<unknown>): Promise<void> {
  try {
    await run();
  } catch (error) {
    throw new Error(`${where}: ${String(error)}`, { cause: error });
  }
}

test(
  'whatever a crash leaves of any history, what was durable is there and nothing else',
  async () => {
    const seeds = fc.nat({ max: 2 ** 31 });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(25), seeds, async (actions, seed) => {
        const { files, model } = await live(actions);
        const random = seededRandom(seed);
        const some: SurvivalPredicate = () => random.nextInt(2) === 0;
        for (const [at, step] of files.steps.entries()) {
          if (step.kind === 'note') continue;
          const survives = [allLost, some, allThere][random.nextInt(3)] ?? some;
          await checked(`crash at step ${at}, ${step.kind}`, async () => {
            const { contents, durable } = crashImageAt(files, at, survives, some);
            const second = await reopen(contents, durable, model);
            await crashAgain(second, durable, random.nextInt(second.files.steps.length), some);
          });
        }
      }),
      runParameters(401, 6),
    );
  },
  propertyTimeoutMs,
);

/** A second crash, in the middle of recovering from the first or soon after. */
async function crashAgain(
  life: Life,
  durable: number,
  at: number,
  some: SurvivalPredicate,
): Promise<void> {
  const { contents, durable: then } = crashImageAt(life.files, at, some, some);
  await reopen(contents, Math.max(durable, then), life.model);
}

test(
  'a write that is torn at any byte is there as a whole or not at all',
  async () => {
    const parts = fc.nat({ max: 100 }).map((n) => n / 100);
    await fc.assert(
      fc.asyncProperty(historyArbitrary(20), parts, async (actions, part) => {
        const { files, model } = await live(actions);
        for (const [at, step] of files.steps.entries()) {
          if (step.kind !== 'write') continue;
          const changes = writeDiffAt(files, at);
          if (changes === undefined) continue;
          const { durable } = crashImageAt(files, at, allLost, allThere);
          await checked(`torn at step ${at}, part ${part}`, () =>
            reopen(tearWrite(changes, part), durable, model),
          );
        }
      }),
      runParameters(402, 8),
    );
  },
  propertyTimeoutMs,
);

test('a promise that a vote raised outlives the slot of that vote', async () => {
  // The slot is forgotten while its segment is still there.
  const model = new LogModel();
  const player = new HistoryRunner(
    createTempDirectory(),
    Object.assign(createFileSystem('none'), { note() {} }),
    model,
  );
  await player.open();
  player.append([{ kind: 'vote', ahead: 0, round: 1, length: 0 }]);
  await player.run({ kind: 'truncate', by: 1 });
  player.append([]);
  await player.close();
  const { records, log } = await openAndRecover(player.directory);
  await log.close();
  expect(highestRoundOf(records)).toBe(1);
});
