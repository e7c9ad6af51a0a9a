/** Which changes of a sample need a new format number. */
import { expect, test } from 'vitest';
import { readArchive } from '../archive.ts';
import { describeChange, findUnnumberedChanges, formatOf } from '../format-rules.ts';
import { fixtureFile } from '../versions.ts';

const golden = readArchive<string>(fixtureFile('1cecdd406', 'golden'));

function withField(hex: string, at = hex.length / 2): string {
  const old = Buffer.from(hex, 'hex');
  const frame = Buffer.concat([old.subarray(0, at), Buffer.of(0xab), old.subarray(at)]);
  frame.writeUInt32LE(/* another checksum */ 1, 4);
  for (const offset of [24, 28]) frame.writeUInt32LE(frame.length, offset);
  return frame.toString('hex');
}

test.each([
  ['status-request', undefined, true],
  ['status-reply', undefined, true],
  ['status-reply', 40, false],
  ['link-probe', undefined, false],
])('a field in %s at offset %s is compatible: %s', (kind, at, isCompatible) => {
  const name = `golden frame: ${kind}`;
  const stored = golden[name] as string;
  expect(describeChange(name, stored, withField(stored, at)) === undefined).toBe(isCompatible);
});

test.each([
  ['golden frame: new-kind', true],
  ['snapshot: new-kind', true],
  ['release copy: pollTimeLimit', true],
  ['release field: file.extra', false],
  ['work update kind: extra', false],
  ['client kind: extra', false],
])('the new sample "%s" is compatible: %s', (name, isCompatible) => {
  expect(describeChange(name, undefined, '00') === undefined).toBe(isCompatible);
});

test('a sample without a format is refused', () => {
  expect(() => findUnnumberedChanges({ 'other: a': '' }, () => ({}))).toThrow('has no format');
  expect(formatOf('work field: item.id')).toBe('protocol version');
});
