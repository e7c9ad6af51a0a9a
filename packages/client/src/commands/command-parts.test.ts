import { expect, test } from 'vitest';
import { partAt } from './command-parts.ts';

test.each([
  { commandBytes: 1_024, count: 8 },
  { commandBytes: 10_000, count: 1 },
])('a part holds $count of the commands of $commandBytes bytes', ({ commandBytes, count }) => {
  const offsets = Uint32Array.from({ length: 41 }, (_, i) => i * commandBytes);
  const commands = { bytes: new Uint8Array(40 * commandBytes), offsets };
  expect(partAt(commands, 3, {})).toEqual({ to: 3 + count, weight: 1 });
});
