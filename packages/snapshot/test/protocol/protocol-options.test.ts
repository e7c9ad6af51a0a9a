/** Tests the defaults and documentation of the snapshot protocol options. */
import { readFileSync } from 'node:fs';
import { documentPath } from '@rsl/fixtures/paths.ts';
import { defaultSnapshotsOptions } from '../../src/options.ts';
import { defaultLimits } from '@rsl/core';
import { expect, test } from 'vitest';
import {
  resolveProtocolOptions,
  defaultProtocolOptions,
  clampToLimits,
} from '../../src/protocol/protocol-options.ts';

test('omitted options take their defaults', () => {
  expect(resolveProtocolOptions()).toEqual(defaultProtocolOptions);
  expect(resolveProtocolOptions({ queryIntervalMs: 5 })).toEqual({
    ...defaultProtocolOptions,
    queryIntervalMs: 5,
  });
});

test('clamps the chunk size to the frame limit, and the window to the send queue limit', () => {
  const clamp = (frameKiB: number, queueKiB: number): number[] => {
    const limits = { frameBytesMax: frameKiB * 1024, sendQueueBytesMax: queueKiB * 1024 };
    const { chunkBytes, windowChunks } = clampToLimits(defaultProtocolOptions, limits);
    return [chunkBytes / 1024, windowChunks];
  };
  expect(clampToLimits(defaultProtocolOptions, defaultLimits)).toEqual(defaultProtocolOptions);
  expect(clamp(128, 16_384)).toEqual([64, 12]);
  expect(clamp(8_192, 8_192)).toEqual([1_024, 6]);
  expect(clamp(128, 128)).toEqual([64, 1]);
});

test('every option is in docs/reference/limits.md with its default', () => {
  const document = readFileSync(documentPath('reference/limits.md'), 'utf8');
  const units: Readonly<Record<string, number>> = { KiB: 1024, MiB: 1024 * 1024 };
  const row = /^\| `([A-Za-z]+)` \| ([0-9,]+)(?: (KiB|MiB|ms))? \| /gm;
  const rows = [...document.matchAll(row)].map(([, name = '', digits = '', unit = '']) => {
    return [name, Number(digits.replaceAll(',', '')) * (units[unit] ?? 1)] as const;
  });
  expect(Object.fromEntries(rows)).toMatchObject(defaultSnapshotsOptions);
});
