/** Checks that inspection agrees with recovery after random crashes and random corruption. */
import fs from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CrashFileSystem, type SurvivalPredicate } from '../crash-file-system.ts';
import { type Action, historyArbitrary, HistoryRunner } from '../properties/history.ts';
import {
  type DiskImage,
  readDiskImage,
  crashImageAt,
  writeDiskImage,
} from '../properties/crash-images.ts';
import { propertyTimeoutMs, runParameters } from '../properties/runs.ts';
import { openAndRecover, seededRandom, createTempDirectory } from '../fixture.ts';
import {
  expectReportMatchesLog,
  inspectReadOnly,
  type InspectionResult,
} from '../inspect/fixture.ts';

async function recordHistory(actions: readonly Action[]) {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const runner = new HistoryRunner(directory, files);
  await runner.open();
  for (const action of actions) await runner.run(action);
  await runner.close();
  const contents = readDiskImage(directory);
  fs.rmSync(directory, { recursive: true });
  return { contents, files };
}

const codeOf = (error: unknown): unknown => (error as { code?: unknown }).code;

/** Inspects the image, then opens it, and checks that the results agree. */
async function expectAgreement(
  contents: DiskImage,
): Promise<InspectionResult['report'] | undefined> {
  const directory = writeDiskImage(contents);
  try {
    return await compareInspectionWithRecovery(directory);
  } finally {
    fs.rmSync(directory, { recursive: true });
  }
}

async function compareInspectionWithRecovery(
  directory: string,
): Promise<InspectionResult['report'] | undefined> {
  const inspected = await inspectReadOnly(directory).catch(codeOf);
  const opened = await openAndRecover(directory).catch(codeOf);
  if (typeof inspected === 'string') {
    if (inspected === 'RSL_WRONG_STORE') expect(opened).toBe('RSL_WRONG_STORE');
    // The directory has no log yet, so opening creates one.
    else expect([inspected, typeof opened]).toEqual(['RSL_INVALID_OPTION', 'object']);
    return undefined;
  }
  const { report } = inspected as InspectionResult;
  if (typeof opened === 'string') {
    // If neither the identity nor a segment is readable, the files may be another program's.
    const looksForeign = report.identity === undefined && opened === 'RSL_WRONG_STORE';
    if (!looksForeign) expect(opened).toBe('RSL_LOG_CORRUPT');
    expect(report.damageCount).toBeGreaterThan(0);
    return report;
  }
  const { log, records } = opened as Awaited<ReturnType<typeof openAndRecover>>;
  const structuralDamage = report.damage.filter(
    ({ problem }) => !/^the value of slot \d+ fails/.test(problem),
  );
  if (structuralDamage.length > 0) {
    // Recovery must have replaced the unreadable write group, which leaves only corrupt values.
    await log.close();
    const { damage } = (await inspectReadOnly(directory)).report;
    expect(damage.filter(({ problem }) => !/^the value of slot \d+ fails/.test(problem))).toEqual(
      [],
    );
    return report;
  }
  if (report.damageCount === 0) expect(log.info().damaged.size).toBe(0);
  if (log.info().created) expect(report.identity).toBeUndefined();
  else {
    const { position } = await log.recover(() => {});
    expectReportMatchesLog(report, 'test', log, records, position);
  }
  await log.close();
  return report;
}

test(
  'reports no damage after any crash, and the same state as recovery',
  async () => {
    let torn = 0;
    const seeds = fc.nat({ max: 2 ** 31 });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(20), seeds, async (actions, seed) => {
        const { files } = await recordHistory(actions);
        const random = seededRandom(seed);
        const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
        for (const [crashStep, step] of files.steps.entries()) {
          if (step.kind === 'note') continue;
          const report = await expectAgreement(
            crashImageAt(files, crashStep, randomlyLost, randomlyLost).contents,
          );
          expect(report?.damage ?? []).toEqual([]);
          if (report?.tail?.torn === true) torn += 1;
        }
      }),
      runParameters(701, 20),
    );
    expect(torn).toBeGreaterThan(20);
  },
  propertyTimeoutMs,
);

const fraction = fc.nat({ max: 9_999 }).map((n) => n / 10_000);
const corruptionArbitrary = fc.record({
  file: fc.nat({ max: 3 }),
  position: fraction,
  bit: fc.nat({ max: 8 }),
});

/** Flips a bit, or zeroes a sector if `bit` is 8. `position` is a fraction of the used bytes. */
function corrupt(
  contents: DiskImage,
  { file, position, bit }: { file: number; position: number; bit: number },
) {
  const names = [...contents.keys()].filter((name) => /\.log$|^identity$/.test(name)).toSorted();
  const bytes = contents.get(names[file % names.length] as string) as Buffer;
  const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const offset = Math.floor(position * usedBytes);
  if (bit < 8) bytes[offset] = (bytes[offset] as number) ^ (1 << bit);
  else {
    const sector = offset - (offset % 512);
    bytes.fill(0, sector, Math.min(sector + 512, bytes.length));
  }
}

test(
  'reports damage if and only if recovery finds it',
  async () => {
    const counts = { intact: 0, damaged: 0, several: 0 };
    const casesArbitrary = fc.array(fc.array(corruptionArbitrary, { minLength: 1, maxLength: 4 }), {
      minLength: 1,
      maxLength: 40,
      size: 'max',
    });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(25), casesArbitrary, async (actions, cases) => {
        const { contents } = await recordHistory(actions);
        for (const corruptions of cases) {
          const corrupted: DiskImage = new Map([...contents].map(([n, b]) => [n, Buffer.from(b)]));
          for (const corruption of corruptions) corrupt(corrupted, corruption);
          const report = await expectAgreement(corrupted);
          if (report === undefined) continue;
          counts[report.damageCount === 0 ? 'intact' : 'damaged'] += 1;
          if (report.damageCount > 1) counts.several += 1;
        }
      }),
      runParameters(702, 20),
    );
    expect(counts.intact).toBeGreaterThan(20);
    expect(counts.damaged).toBeGreaterThan(100);
    expect(counts.several).toBeGreaterThan(50);
  },
  propertyTimeoutMs,
);
