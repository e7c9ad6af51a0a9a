/** Replays the seeds and the committed corpus of every target, and tests the harness itself. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Checker, perform } from '../checker.ts';
import { filesIn, type Job, nameOf, pathOf, runJob } from '../job.ts';
import { target as faulty } from '../test/faulty.ts';

const folder = mkdtempSync(join(tmpdir(), 'rsl-fuzz-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Time is not checked, because it depends on the machine. */
const replay = (job: Pick<Job, 'targets' | 'inputs'>) =>
  runJob({ folder, resources: ['memory'], ...job });

const inputFor = (fault: string): Buffer => Buffer.from(fault.padEnd(1_024));

function fileFor(fault: string): string {
  writeFileSync(join(folder, fault), inputFor(fault));
  return join(folder, fault);
}

test('the seeds and the committed corpus of every target have no finding', async () => {
  const targets = filesIn(pathOf('targets'));
  const reports = await replay({ targets });
  expect(reports.flatMap(({ finding }) => finding ?? [])).toEqual([]);
  expect(reports.filter(({ executions }) => executions > 0)).toHaveLength(targets.length);
  const corpora = filesIn(pathOf('corpus')).map((path) => basename(path));
  expect(targets.map(nameOf)).toEqual(expect.arrayContaining(corpora));
});

test.each([
  ['type-error', 'untyped error'],
  ['async-error', 'untyped error'],
  ['changed-value', 'wrong result'],
  ['refused-encoding', 'wrong result'],
  ['cpu', 'time'],
])('reports the fault %s as: %s', async (fault, kind) => {
  const checker = new Checker(faulty, kind === 'time' ? ['time'] : []);
  await expect(async () => perform(checker.check(inputFor(fault)))).rejects.toMatchObject({ kind });
});

test('reports crashes and excess memory, with the input that caused them', async () => {
  const harmless = ['none', 'refusal', 'async-refusal', 'unmeasured-cost', 'cost-in-one-run'];
  const costly = ['heap', 'heap-then-refusal', 'async-heap', 'buffer', 'garbage'];
  const faults = [...harmless, ...costly, 'exit'];
  // Each fault gets a target of its own, so that one process can run them all.
  const targets = faults.map((fault) => {
    const source = `import { target as faulty } from ${JSON.stringify(pathOf('test/faulty.ts'))};
      const input = Buffer.from(${JSON.stringify(inputFor(fault).toString())});
      export const target = { ...faulty, run: (_, measure) => faulty.run(input, measure) };`;
    writeFileSync(join(folder, `${fault}-target.ts`), source);
    return join(folder, `${fault}-target.ts`);
  });
  const findings = (await replay({ targets, inputs: [fileFor('none')] })).map((r) => r.finding);
  expect(findings.map((finding) => finding?.kind)).toEqual([
    ...harmless.map(() => undefined),
    ...costly.map(() => 'memory'),
    'crash',
  ]);
  for (const finding of findings.slice(harmless.length)) {
    expect(readFileSync(finding?.file ?? '')).toEqual(inputFor('none'));
  }
});

test('reports a seed that the decoder refuses', async () => {
  const [report] = await replay({ targets: [pathOf('test/faulty.ts')] });
  expect(report?.finding?.message).toContain('seed 0 was refused');
});
