import { readFileSync } from 'node:fs';
import { defaultLimits, InvalidOptionError } from '@rsl/core';
import { expect, test } from 'vitest';
import {
  resolveProtocolOptions,
  defaultProtocolOptions,
  type SnapshotProtocolOptions,
  clampToLimits,
} from '../../src/protocol/protocol-options.ts';

test('what is not given is as documented', () => {
  expect(resolveProtocolOptions()).toEqual(defaultProtocolOptions);
  expect(resolveProtocolOptions({ queryIntervalMs: 5 })).toEqual({
    ...defaultProtocolOptions,
    queryIntervalMs: 5,
  });
});

test.each([
  ['of a name that is none', { retainSlot: 1 }, 'retainSlot'],
  ['out of its range', { chunkBytes: 511 }, 'chunkBytes'],
  ['out of its range', { windowChunks: 1_025 }, 'windowChunks'],
  ['that is no integer', { queryIntervalMs: 1.5 }, 'queryIntervalMs'],
  ['that is no number', { pinMs: '5' }, 'pinMs'],
  ['that contradicts another', { stallMs: 500 }, 'stallMs'],
  ['that contradicts another', { giveUpMs: 9_999 }, 'giveUpMs'],
  ['that contradicts another', { pinMs: 59_999 }, 'pinMs'],
])('an option %s is refused by name', (_, given, name) => {
  const complete = (): SnapshotProtocolOptions =>
    resolveProtocolOptions(given as Partial<SnapshotProtocolOptions>);
  expect(complete).toThrow(InvalidOptionError);
  expect(complete).toThrow(name);
});

test('no more is asked for than fits into a frame, and into the queue of a peer', () => {
  const within = (frameKiB: number, queueKiB: number): number[] => {
    const limits = { frameBytesMax: frameKiB * 1024, sendQueueBytesMax: queueKiB * 1024 };
    const { chunkBytes, windowChunks } = clampToLimits(defaultProtocolOptions, limits);
    return [chunkBytes / 1024, windowChunks];
  };
  expect(clampToLimits(defaultProtocolOptions, defaultLimits)).toEqual(defaultProtocolOptions);
  expect(within(128, 16_384)).toEqual([64, 12]);
  expect(within(8_192, 8_192)).toEqual([1_024, 6]);
  expect(within(128, 128)).toEqual([64, 1]);
});

test('every option is in docs/reference/limits.md with its default', () => {
  const document = readFileSync(
    new URL('../../../../docs/reference/limits.md', import.meta.url),
    'utf8',
  );
  const units: Readonly<Record<string, number>> = { KiB: 1024, MiB: 1024 * 1024 };
  const row = /^\| `([A-Za-z]+)` \| ([0-9,]+)(?: (KiB|MiB|ms))? \| /gm;
  const rows = [...document.matchAll(row)].map(([, name = '', digits = '', unit = '']) => {
    return [name, Number(digits.replaceAll(',', '')) * (units[unit] ?? 1)] as const;
  });
  expect(Object.fromEntries(rows)).toMatchObject(defaultProtocolOptions);
});
