/** Tests that an error from a replica keeps its class and fields on the way to a client. */
import { expect, test } from 'vitest';
import { DivergedError, errorCodes } from '@rsl/core';
import { fromWireError, toWireError } from './wire-error.ts';

test('the subject of a divergence is sent under the key "of"', () => {
  const fields = { slot: 7, suspectAfter: 6, verdict: 'unknown', others: [2] } as const;
  const sent = toWireError(new DivergedError({ ...fields, subject: 'state' }));
  expect(sent.fields).toEqual({ ...fields, of: 'state' });
  expect(fromWireError(sent)).toMatchObject({ ...fields, subject: 'state' });
});

test('an error of any code is rebuilt with the class of that code', () => {
  for (const [code, { class: name = 'RslError' }] of Object.entries(errorCodes)) {
    const error = fromWireError({ code, outcome: 'none', message: 'failed' });
    expect(error.constructor.name, code).toBe(name);
  }
});
