/** Tests how a start reads the marker of a slot that the previous process did not finish. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchSlots } from './slot-watchdog.ts';

// The message advises skipping the slot, and skipping a wrong one would lose its commands.
test.each([
  ['1234 1234\n', [1234]],
  ['1234 1634\n', []],
  ['12', []],
  ['', []],
])('names a slot only if the marker is intact: %j', (text, slots) => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  fs.writeFileSync(join(dataDir, 'executing-slot'), text);
  const error = vi.fn();
  watchSlots(dataDir, { ...silentLogger, error });
  expect(error.mock.calls.map(([fields]) => fields.slot)).toEqual(slots);
});
