/** Tests how the C++ log uses its file: signals, bad pages, and the writes to a disk. */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { compile } from '@rsl/addon/build';
import { beforeAll, expect, test } from 'vitest';
import { layout } from '../../src/layout.ts';
import { createTempFilePath } from '../fixture.ts';

const program = createTempFilePath(tmpdir());

beforeAll(() => {
  const sources = [fileURLToPath(new URL('../system-calls.cc', import.meta.url))];
  compile({ sources, output: program, flags: ['-O0', '-pthread'] });
}, /* no time limit */ 0);

function run(scenario: string, variant: string) {
  const options = { encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' } as const;
  const result = spawnSync(program, [createTempFilePath(), scenario, variant], options);
  return { end: result.signal ?? result.status, lines: result.stdout.split('\n').filter(Boolean) };
}

// On a disk, a record fills its block, so its own write replaces that bad page.
test.each([
  ['memory', 2],
  ['old-kernel', 2],
  ['disk', 1],
])('replaces bad pages as it writes (%s)', (variant, pages) => {
  expect(run('bad-pages', variant)).toEqual({ end: 0, lines: [`cleared ${pages}`] });
});

test('a commit fails if its records were lost by the sync that replaces a bad page', () => {
  expect(run('failed-sync', 'disk')).toEqual({ end: 0, lines: ['failed'] });
});

// A process that survives goes on to write to bad pages, which shows that the log still can.
test.each([
  ['sent', 'none', 'SIGBUS', []],
  ['sent', 'ignore', 0, ['cleared 2']],
  ['sent', 'always', 0, ['handled', 'handled', 'cleared 2']],
  ['sent', 'once', 'SIGBUS', ['handled']],
  ['fault', 'none', 'SIGBUS', []],
  ['fault', 'ignore', 'SIGBUS', []],
  ['fault', 'once', 'SIGBUS', ['handled']],
])(
  'leaves the effect of another SIGBUS unchanged (%s, handler: %s)',
  (kind, handler, end, lines) => {
    expect(run(kind, handler)).toEqual({ end, lines });
  },
);

test('on a disk, a commit writes only its own block and three sectors', () => {
  const { end, lines } = run('writes', 'disk');
  expect(end).toBe(0);
  const [records, ...others] = lines.map((line) => line.split(' ').map(Number));
  expect(records).toEqual([layout.retainedAt + 3 * layout.blockBytes, layout.blockBytes]);
  expect(others.map(([at]) => at)).toEqual([
    layout.header0At,
    layout.commitWordAAt,
    layout.commitWordBAt,
  ]);
  for (const [, bytes] of others) expect(bytes).toBeLessThanOrEqual(512);
});
