/** Tests the state in which the roles start. */
import { expect, test } from 'vitest';
import { group, settingsOf } from '../../test/paxos/fixture.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { createRoles } from './roles.ts';

test('a restarted member knows that the slots before its configuration are decided', () => {
  const membership = { ...group(3), number: 2, firstSlot: 8 };
  const { learner } = createRoles(membership, emptyRestoredState, settingsOf(1), 0);
  expect([learner.dispatchedThrough, learner.knownThrough]).toEqual([0, 7]);
});
