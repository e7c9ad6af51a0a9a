/** Shows that each step clause passes for valid steps and fails for an invalid one. */
import type { Clauses } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import { expect, test } from 'vitest';
import {
  ballot,
  batch,
  group,
  heartbeat,
  phase2a,
  settingsOf,
} from '../../../test/paxos/fixture.ts';
import type { Effect } from '../effect.ts';
import { type PaxosState, capturePaxosState } from './invariants.ts';
import type { LogRecord } from '../log-record.ts';
import type { VolatileMessage } from '../messages.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { MultiPaxos } from '../multi-paxos.ts';
import { type PaxosStep, stepClauses } from './replica-step.ts';

const membership = group(3);
const restored = { ...emptyRestoredState, promised: ballot(4, 2), firstSlot: 3, decidedThrough: 5 };
const voter = new MultiPaxos(membership, restored, settingsOf(1), 0);
const nonMember = new MultiPaxos(group(3, { members: [] }), restored, settingsOf(1), 0);
const value = batch('x');

const step = (
  effects: readonly Effect[],
  before: Partial<PaxosState> = {},
  after: MultiPaxos = voter,
): PaxosStep => ({ before: { ...capturePaxosState(after), ...before }, after, effects, nowMs: 0 });

/** The state of a replica that has granted a lease to replica 2 until `untilMs`. */
const granted = (untilMs: number, persistedLeaseMs = 250) => ({
  lease: { ballot: ballot(4, 2), untilMs, persistedLeaseMs },
});
const granting = (round: number): Effect => ({
  kind: 'persist',
  records: [],
  then: [{ to: 2, message: { kind: 'lease-grant', ballot: ballot(round, 2), round: 1 } }],
});

const writing = (record: LogRecord): Effect => ({ kind: 'persist', records: [record], then: [] });
const sending = (message: VolatileMessage): Effect => ({ kind: 'send', to: 2, message });
const executing = (slot: number): Effect => ({ kind: 'execute', slot, value, membership });
const voting = (round: number): Effect =>
  writing({ kind: 'vote', slot: 6, vote: { ballot: ballot(round, 2), value } });

test('valid steps satisfy every clause', () => {
  const valid = [
    step([]),
    step([voting(4)]),
    step([executing(5)], { dispatchedThrough: 4 }),
    step([writing({ kind: 'decided-through', slot: 5 })]),
    step([writing({ kind: 'promise', ballot: ballot(5, 2) })], granted(1, 0)),
    step([writing({ kind: 'promise', ballot: ballot(5, 3) })], granted(0, 0)),
    step([granting(4)]),
  ];
  for (const sample of valid) {
    for (const [name, clause] of Object.entries(stepClauses as Clauses<PaxosStep>)) {
      expect(clauseHolds(clause, sample), name).toBe(true);
    }
  }
});

const broken = {
  'step-1: slots are dispatched in order, each once (P7)': step([executing(7)]),
  'step-2: every dispatched slot has an execute effect (P7)': step([executing(5)], {
    dispatchedThrough: 3,
  }),
  'step-3: a vote is written only in a ballot at or above the promise (P1)': step([voting(3)]),
  'step-4: a promise is written only above the previous one (P1)': step([
    writing({ kind: 'promise', ballot: ballot(4, 2) }),
  ]),
  'step-5: a raised promise is written in the same step (P2)': step([], {
    promised: ballot(3, 1),
  }),
  'step-6: decided-through never exceeds the dispatched prefix (P11)': step([
    writing({ kind: 'decided-through', slot: 6 }),
  ]),
  'step-7: a decided record is written only for a decided slot (P11)': step([
    writing({ kind: 'decided', slot: 6, value }),
  ]),
  'step-8: no message announces a decision beyond the dispatched prefix (P8)': step([
    sending(heartbeat(ballot(4, 2), { decidedThrough: 6 })),
  ]),
  'step-9: values are proposed only by a leader, in its ballot, from its base on (P4)': step([
    sending(phase2a(ballot(4, 2), 6, 'x')),
  ]),
  'step-10: a non-voter sends no message reserved for voters (S2)': step(
    [sending(heartbeat(ballot(4, 1)))],
    {},
    nonMember,
  ),
  'step-11: a non-voter writes no promise or vote (S2)': step([voting(4)], {}, nonMember),
  'step-12: only decided, untruncated slots are served (R1)': step([
    {
      kind: 'serve',
      to: 2,
      fromSlot: 2,
      through: 5,
      bytesMax: 1,
      firstSlot: 3,
      decidedThrough: 5,
    },
  ]),
  'step-13: only executed slots are truncated': step([{ kind: 'truncate-log', before: 7 }]),
  'step-14: a `leading` effect carries the proposer’s ballot': step([
    { kind: 'leading', ballot: ballot(4, 1) },
  ]),
  'step-15: `recovered` is emitted only after the barrier is executed (Q1)': step(
    [{ kind: 'recovered', ballot: ballot(4, 1) }],
    {},
    createUnrecoveredLeader(),
  ),
  'step-16: nothing is proposed or voted for after a stop is dispatched (R9)': step([voting(4)], {
    stoppedAt: 5,
  }),
  'step-17: a heartbeat is answered only if no higher ballot is promised (Q1)': step([
    sending({
      kind: 'heartbeat-reply',
      ballot: ballot(4, 1),
      round: 1,
      executedThrough: 5,
      isDiskFull: false,
    }),
  ]),
  'step-18: a nack carries a promise above the rejected ballot (P1)': step([
    sending({ kind: 'nack', ballot: ballot(4, 2), promised: ballot(4, 2) }),
  ]),
  'step-19: only a leader grants a read, at or after its barrier (Q1)': step([
    sending({ kind: 'read-reply', number: 1, slot: 5 }),
  ]),
  'step-20: a step sends each slot to each follower at most once (P3)': step([
    sending(phase2a(ballot(4, 2), 6, 'x')),
    sending(phase2a(ballot(4, 2), 6, 'x')),
  ]),
  'step-21: `recovered` is emitted once, by the ballot’s leader (Q1)': step([
    { kind: 'recovered', ballot: ballot(4, 2) },
  ]),
  'step-22: while a lease is granted, only its holder gets promises (Q2)': step(
    [writing({ kind: 'promise', ballot: ballot(5, 3) })],
    granted(1),
    createGrantor(),
  ),
  'step-23: a lease is granted only if no higher ballot is promised (Q2)': step([granting(3)]),
  'step-24: a new maximum lease duration is written before it is granted (Q2, P2)': step(
    [granting(4)],
    granted(-Infinity, 0),
    createGrantor(),
  ),
} satisfies Record<keyof typeof stepClauses, PaxosStep>;

/** A replica that has granted a 250 ms lease to replica 2. */
function createGrantor(): MultiPaxos {
  const paxos = new MultiPaxos(membership, restored, settingsOf(1), 0);
  const message = heartbeat(ballot(4, 2), { leaseMs: 250, round: 1 });
  paxos.step({ kind: 'message', from: 2, message }, 0);
  return paxos;
}

/** A leader whose barrier is slot 1, which it has dispatched but not executed. */
function createUnrecoveredLeader(): MultiPaxos {
  const paxos = new MultiPaxos(group(1), emptyRestoredState, settingsOf(1), 0);
  const deliverToSelf = (effects: readonly Effect[]): void => {
    for (const effect of effects) {
      if (effect.kind !== 'persist') continue;
      for (const { message } of effect.then)
        deliverToSelf(paxos.step({ kind: 'message', from: 1, message }, 0));
    }
  };
  deliverToSelf(paxos.step({ kind: 'campaign' }, 0));
  deliverToSelf(paxos.step({ kind: 'propose', value }, 0));
  deliverToSelf(paxos.step({ kind: 'campaign' }, 0));
  return paxos;
}

test.each(Object.entries<PaxosStep>(broken))('%s', (name, sample) => {
  const clauses: Clauses<PaxosStep> = stepClauses;
  expect(clauseHolds(clauses[name] as never, sample)).toBe(false);
});
