/** Tests the default logger, and the wrapper around any other logger. */
import { afterEach, expect, test, vi } from 'vitest';
import { silentLogger } from './silent-logger.ts';
import { resolveLogger, stderrLogger } from './stderr-logger.ts';

afterEach(() => void vi.restoreAllMocks());

test('writes one line per warning or error, with causes, and at a bounded rate', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const now = vi.spyOn(performance, 'now').mockReturnValue(1e12);
  const lines = (): string[] =>
    write.mock.calls.splice(0).map(([line]) => String(line).slice(25, -1));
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

test('drops lines while stderr has too much output queued, and reports them later', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const queued = vi.spyOn(process.stderr, 'writableLength', 'get').mockReturnValue(1024 * 1024);
  vi.spyOn(performance, 'now').mockReturnValue(2e12);
  for (let i = 0; i < 3; i += 1) stderrLogger.warn({}, 'dropped');
  queued.mockReturnValue(0);
  stderrLogger.warn({}, 'written');
  expect(write.mock.calls.map(([line]) => line)).toEqual([
    expect.stringContaining('written (3 earlier lines were dropped)'),
  ]);
});

test('counts the calls for which a logger throws or rejects, and reports them later', async () => {
  const warn = vi.fn();
  const logger = resolveLogger({
    ...silentLogger,
    warn,
    info: (): unknown => Promise.reject(new Error('EPIPE')),
    error() {
      throw new Error('EPIPE');
    },
  });
  expect(() => logger.error({}, 'lost')).not.toThrow();
  logger.info({}, 'lost');
  await Promise.resolve();
  expect(logger.droppedLines).toBe(2);
  logger.warn({}, 'written');
  expect(warn.mock.calls.map(([fields]) => fields as object)).toEqual([
    {},
    { event: 'log-lines-dropped', dropped: 2 },
  ]);
});
