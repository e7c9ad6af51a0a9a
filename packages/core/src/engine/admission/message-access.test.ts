/** Tests the rules for peers that are in several classes. */
import { expect, test } from 'vitest';
import { accessOf, isAllowed } from './message-access.ts';

test('a new store gets values only on request, even while a change is about to renew it', () => {
  const classes = new Set(['new-store', 'joiner'] as const);
  expect(isAllowed(accessOf('2a').to, classes)).toBe(false);
  expect(isAllowed(accessOf('learn-reply').to, classes)).toBe(true);
});
