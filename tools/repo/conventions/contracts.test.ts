/** Checks that contracts are well formed and that the protocol handlers have them. */
import { expect, test } from 'vitest';
import { scanContracts, shippedFiles } from '../contracts/scan.ts';
import { parse } from './source-files.ts';

const { contracts, problems } = scanContracts(shippedFiles().map(parse));

test('every contract has a sentence that begins with a unique ID', () => {
  expect(problems).toEqual([]);
});

test('the 2a handler has at least 16 contracts', () => {
  const on2a = contracts.filter(({ id }) => id.startsWith('2a-'));
  expect(on2a.length).toBeGreaterThanOrEqual(16);
});

/** The methods that change protocol state, and the clause tables that check them. */
const handlers = [
  'Acceptor.on2a',
  'Acceptor.promiseOwnBallot',
  'Acceptor.vote',
  'Acceptor.truncate',
  'Executor.dispatch',
  'Executor.onExecuted',
  'Learner.decide',
  'Learner.onAnnouncement',
  'Learner.dispatchDecided',
  'Phase1.on1b',
  'Proposer.propose',
  'Proposer.on2b',
  'Proposer.countVotes',
  'on1aClauses',
  'on2aClauses',
  'adoptionClauses',
  'stepClauses',
  'stateInvariants',
  'stepInvariants',
];

test('every handler that changes protocol state has contracts', () => {
  const scopes = new Set(contracts.map(({ scope }) => scope));
  expect(handlers.filter((handler) => !scopes.has(handler))).toEqual([]);
});
