/** Tests passing errors through structured cloning. */
import { expect, test } from 'vitest';
import { CorruptionError, RslError } from '../errors/errors.ts';
import { serializeError, deserializeError } from './serialized-error.ts';

const roundTrip = (error: unknown): Error =>
  deserializeError(structuredClone(serializeError(error)));

test('preserves the code, outcome, message, name and fields', () => {
  const error = roundTrip(new CorruptionError('00001.log', 4_096, 'a checksum fails'));
  expect(error).toBeInstanceOf(RslError);
  expect(error).toMatchObject({
    name: 'CorruptionError',
    code: 'RSL_LOG_CORRUPT',
    outcome: 'none',
    file: '00001.log',
    offset: 4_096,
  });
  expect(error.message).toContain('a checksum fails');
});

test('preserves the cause and terminates on a cycle of causes', () => {
  const cause = Object.assign(new Error('no space'), { code: 'ENOSPC' });
  const error = roundTrip(new RslError('RSL_STORAGE_FULL', 'full', { cause }));
  expect(error.cause).toMatchObject({ message: 'no space', code: 'ENOSPC' });
  const cyclic = new Error('around');
  cyclic.cause = cyclic;
  expect(roundTrip(cyclic).message).toBe('around');
});

test('wraps a value that is not an Error', () => {
  expect(roundTrip('broken').message).toBe('broken');
  expect(roundTrip({ reason: 'broken' }).message).toContain('broken');
});
