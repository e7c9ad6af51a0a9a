/** Tests how the marker of a slow slot is written, and how the next start reads it. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchSlots } from './slot-watchdog.ts';

// The message advises skipping the slot, and skipping a wrong one would lose its commands.
test.each([
  ['1234 1234\n', [1234]],
  ['1234 1634\n', []],
  ['1234 1234\npack\nshi', [1234]],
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

test.each([
  ['migration 2', true],
  ['migrationDone', false],
])('a start after an unfinished %s advises waiting before a skip: %s', (handler, expected) => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  fs.writeFileSync(join(dataDir, 'executing-slot'), `7 7\npack\n${handler}\n`);
  const error = vi.fn();
  watchSlots(dataDir, { ...silentLogger, error });
  expect(/let it finish.*skip: \[7\]/.test(error.mock.calls[0]?.[1])).toBe(expected);
});

test('the marker names the slow handlers of a slot, and goes when the slot ends', async () => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  const poll = (read: () => unknown) => expect.poll(read, { timeout: patiently.timeoutMs });
  const readMarker = () => fs.readFileSync(join(dataDir, 'executing-slot'), 'utf8');
  const { onExecuting, onHandler } = watchSlots(dataDir, silentLogger);
  onExecuting(7);
  onHandler('pack');
  await poll(readMarker).toBe('7 7\npack\n');
  onHandler('ship');
  await poll(readMarker).toBe('7 7\npack\nship\n');
  onExecuting(0);
  await poll(() => fs.readdirSync(dataDir)).toEqual([]);
});

test('the marker outlasts the starts that do not reach its slot', () => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  fs.writeFileSync(join(dataDir, 'executing-slot'), '7 7\n');
  watchSlots(dataDir, silentLogger);
  const { onExecuting, unfinishedSlot } = watchSlots(dataDir, silentLogger);
  expect(unfinishedSlot).toBe(7);
  onExecuting(7);
  onExecuting(0);
  expect(watchSlots(dataDir, silentLogger).unfinishedSlot).toBe(0);
});

// A skip relies on the marker as proof that the slot has never finished.
test.each([
  ['', true],
  ['7 7\n', false],
  ['7 7 replay\n', true],
  ['8 8\n', true],
])('after the marker %j, a hang in a replay counts as one: %s', async (text, expected) => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  const marker = join(dataDir, 'executing-slot');
  fs.writeFileSync(marker, text);
  const { onExecuting, onHandler } = watchSlots(dataDir, silentLogger);
  onExecuting(7, /* isReplay */ true);
  onHandler('pack');
  const readMarker = () => fs.readFileSync(marker, 'utf8');
  await expect.poll(readMarker, { timeout: patiently.timeoutMs }).toContain('pack');
  const next = watchSlots(dataDir, silentLogger);
  onExecuting(0);
  expect(next).toMatchObject({ unfinishedSlot: 7, hasFailedInReplay: expected });
});
