/** Tests how often progress events are emitted. */
import type { OpenContext } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { ProgressReporter } from '../src/service/progress.ts';
import { sampleMeta } from './sample-content.ts';

const mebibyte = 1024 * 1024;
const meta = sampleMeta(1, 1);

function createFixture() {
  const events: string[] = [];
  const reporter = new ProgressReporter((event) => {
    if ('bytes' in event) events.push(`${event.kind} ${event.bytes / mebibyte}`);
  }, {} as OpenContext);
  return { events, reporter };
}

test('a save and a copy that overlap each report every 16 MiB', () => {
  const { events, reporter } = createFixture();
  for (let i = 0; i < 20; i += 1) {
    reporter.report({ kind: 'saving', slot: 1, bytes: i * mebibyte });
    reporter.report({ kind: 'copying', meta, bytes: (64 + i) * mebibyte });
  }
  expect(events).toEqual(['saving 0', 'copying 64', 'saving 16', 'copying 80']);
});

test('a resumed or restarted copy reports at once', () => {
  const { events, reporter } = createFixture();
  reporter.report({ kind: 'copying', meta, bytes: 0 });
  reporter.end('copying');
  reporter.report({ kind: 'copying', meta, bytes: mebibyte });
  reporter.report({ kind: 'copying', meta, bytes: 0 });
  expect(events).toEqual(['copying 0', 'copying 1', 'copying 0']);
});
