/** Tests whom an election policy lets a replica vote for. */
import { expect, test } from 'vitest';
import { canLead, withholdsVotes } from './policy.ts';

test.each([
  { withholdsVotesFrom: [], refused: [] },
  { withholdsVotesFrom: [1, 3], refused: [1, 3] },
  { withholdsVotesFrom: 'all', refused: [2, 3] },
] as const)('replica 1 withholds votes from $withholdsVotesFrom', ({ refused, ...restriction }) => {
  const policy = { canLead: true, ...restriction };
  expect([1, 2, 3].filter((from) => withholdsVotes(policy, 1, from))).toEqual(refused);
  expect(canLead(policy, 1)).toBe(refused[0] !== 1);
});
