/** Tests the format and the rate limit of the default logger. */
import { expect, test, vi } from 'vitest';
import { LogSink } from './log-sink.ts';
import { resolveLogger, stderrLogger } from './stderr-logger.ts';

test('writes one line per warning or error, with causes, and at a bounded rate', () => {
  const write = vi.spyOn(LogSink.prototype, 'write').mockReturnValue();
  const now = vi.spyOn(performance, 'now').mockReturnValue(1e12);
  const lines = (): string[] => write.mock.calls.splice(0).map(([line]) => String(line).slice(25));
  const logger = resolveLogger(stderrLogger, 'bank', 2);
  // The count covers the whole process, and so includes earlier test files.
  const droppedBefore = logger.droppedLines ?? 0;
  logger.info({}, 'started');
  for (let i = 0; i < 60; i += 1) logger.warn({}, 'slow');
  expect(lines()).toHaveLength(50);
  logger.error({ err: new Error('no\nspace', { cause: new Error('EIO') }), slot: 7 }, 'failed');
  now.mockReturnValue(1e12 + 10_000);
  logger.warn({}, 'slow');
  expect(lines()).toEqual([
    'rsl error [group bank, replica 2]: failed: no space: EIO (slot=7)',
    'rsl warning [group bank, replica 2]: slow (10 earlier lines were dropped)',
  ]);
  expect(logger.droppedLines).toBe(droppedBefore + 10);
});
