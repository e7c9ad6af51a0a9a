/** The V8 settings that the server applies by itself, unless the operator has chosen them. */
import { setFlagsFromString } from 'node:v8';
import { afterEach, expect, test, vi } from 'vitest';
import { reduceFullGcFrequency } from '../../src/memory/heap-growth.ts';
import { raiseHeapLimit } from '../../src/memory/heap-limit.ts';
import { avoidMemoryReducer } from '../../src/memory/memory-reducer.ts';

const GiB = 2 ** 30;

vi.mock('node:os', () => ({ totalmem: () => 2 ** 40 }));
vi.mock('node:v8', () => ({
  setFlagsFromString: vi.fn(),
  getHeapStatistics: () => ({ heap_size_limit: 2 ** 32, used_heap_size: 2 ** 26 }),
}));

afterEach(() => void vi.useRealTimers());

/** Runs `apply` in a stand-in for the process. Returns the command line that it executes. */
function runWith(changes: object, apply: () => void): string | undefined {
  const execve = vi.fn<(file: string, args: string[]) => void>();
  const command = { execPath: 'node', execArgv: ['--a'], argv: ['node', 'main.js'], env: {} };
  vi.stubGlobal('process', { ...command, execve, constrainedMemory: () => 16 * GiB, ...changes });
  try {
    apply();
  } finally {
    vi.unstubAllGlobals();
  }
  return execve.mock.lastCall?.[1].join(' ');
}

test.for([
  [2, 9_381],
  [100, 16_384],
] as const)('--max-memory %igb gets a heap of %i MiB in a container of 16 GiB', ([size, heap]) => {
  const line = runWith({}, () => raiseHeapLimit(size * GiB));
  expect(line).toBe(`node --max-old-space-size=${heap} --a main.js`);
});

test.for([
  ['it is large enough', 0.5, {}],
  ['a flag sets it', 2, { execArgv: ['--max-old-space-size=99'] }],
  ['NODE_OPTIONS sets it', 2, { env: { NODE_OPTIONS: '--max_old_space_size=99' } }],
  ['the container has no more memory', 2, { constrainedMemory: () => 4 * GiB }],
  ['the process has an IPC channel', 2, { connected: true }],
] as const)('keeps the heap limit if %s', ([, size, changes]) => {
  expect(runWith(changes, () => raiseHeapLimit(size * GiB))).toBeUndefined();
});

test('sets the growth of the heap only if the operator has not', () => {
  vi.useFakeTimers();
  runWith({ execArgv: ['--heap-growing-percent=10'] }, reduceFullGcFrequency);
  expect(setFlagsFromString).not.toHaveBeenCalled();
  runWith({}, reduceFullGcFrequency);
  expect(setFlagsFromString).toHaveBeenCalledWith('--heap-growing-percent=200');
});

test.for([
  [[], [['--memory-reducer-gc-count=0']]],
  [['--memory-reducer'], []],
] as const)('avoids the memory reducer, given the flags %j', ([execArgv, calls]) => {
  vi.mocked(setFlagsFromString).mockClear();
  runWith({ execArgv }, avoidMemoryReducer);
  expect(vi.mocked(setFlagsFromString).mock.calls).toEqual(calls);
});

test('keeps the heap limit after reading settings that cannot be read again', async () => {
  vi.resetModules();
  const { readOptionFile } = await import('rsl/internal');
  const { raiseHeapLimit: raise } = await import('../../src/memory/heap-limit.ts');
  readOptionFile('--config', import.meta.filename);
  expect(runWith({}, () => raise(2 * GiB))).toBeDefined();
  readOptionFile('--config', '/dev/null');
  expect(runWith({}, () => raise(2 * GiB))).toBeUndefined();
});
