/** Tests the error fields whose names differ between the API and the wire. */
import { expect, test } from 'vitest';
import { DivergedError } from '@rsl/core';
import { fromWireError, toWireError } from './wire-error.ts';

test('the subject of a divergence is sent under the key "of"', () => {
  const fields = { slot: 7, verdict: 'unknown', others: [2] } as const;
  const sent = toWireError(new DivergedError({ ...fields, subject: 'state' }));
  expect(sent.fields).toEqual({ ...fields, of: 'state' });
  expect(fromWireError(sent)).toMatchObject({ ...fields, subject: 'state' });
});
