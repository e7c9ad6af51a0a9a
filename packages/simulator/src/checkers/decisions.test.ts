/** Tests of the decision checker. */
import { expect, test } from 'vitest';
import type { Member } from '@rsl/core';
import { createStopValue } from '@rsl/core/internal';
import { noOp, type Value } from '@rsl/core/protocol';
import { DecisionChecker } from './decisions.ts';

const member = (id: number): Member => {
  return { id, addresses: { memory: `r${id}` }, role: 'voter', store: `000000000000000${id}` };
};

test('a stop with one vote stays possible until its slot is decided otherwise (P4)', () => {
  const checker = new DecisionChecker();
  const members = [1, 2, 3].map(member);
  const membership = { group: '0'.repeat(16), number: 1, firstSlot: 1, members, previous: [] };
  checker.onPersisted(1, { kind: 'configuration', membership });
  const vote = (voter: number, round: number, value: Value): void => {
    const ballot = { configuration: 1, round, proposer: round };
    checker.onPersisted(voter, { kind: 'vote', slot: 1, vote: { ballot, value } });
  };
  const next = [1, 3].map(member);
  vote(1, 1, createStopValue({ members: next, nextLeader: 1, cookie: undefined }));
  vote(2, 2, noOp);
  expect(checker.possibleNextMembers).toEqual([next]);
  vote(3, 2, noOp);
  expect(checker.possibleNextMembers).toEqual([]);
});
