/** Tests that the marker of commit 0fd7b2993 is read. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readMarker } from './slot-marker.ts';

const marker = { slot: 7, attempts: 1, hasWaited: false, isReplay: false, handler: '', place: '' };

test.each([
  ['7 7\n', marker],
  ['7 7 replay\nadd\n', { ...marker, isReplay: true, handler: 'add' }],
  ['7 7\nadd\nremove\n', marker],
  ['7 8\nadd\n', undefined],
])('reads the early marker %j', (text, expected) => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-marker-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  fs.writeFileSync(join(dataDir, 'executing-slot'), text);
  expect(readMarker(dataDir)).toEqual(expected);
});
