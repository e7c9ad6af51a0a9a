/** The advice that the command line adds to an error of the library. */
import { RslError } from '@rsl/core';
import { beforeAll, expect, test } from 'vitest';
import { formatFailure } from '../src/common/failure.ts';
import { setProgramName } from '../src/common/output.ts';

// An earlier file of the same process may have run rsl-server's program.
beforeAll(() => setProgramName('rsl'));

test('a backup directory of another group gets no advice about starting replicas', () => {
  const message = 'backups has snapshots of group a, not b; give each group its own directory';
  const line = formatFailure(new RslError('RSL_WRONG_STORE', message));
  expect(line).toBe(`rsl: RSL_WRONG_STORE: ${message}.`);
});

test('a node that does not answer may be down or busy, although the flags are right', () => {
  const line = formatFailure(new RslError('RSL_UNREACHABLE', 'db1:7001: no reply within 5000 ms'));
  expect(line).toMatch(/down, or busy.* migration.*--address/);
});
