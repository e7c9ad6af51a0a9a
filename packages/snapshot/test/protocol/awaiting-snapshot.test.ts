/** Tests `AwaitingSnapshotProtocol`, which runs until a replica has recovered its lost state. */
import type { Membership, Slot } from '@rsl/core';
import type { Input, RestoredState, Value } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { createSnapshotWrapper } from '../../src/protocol/snapshot-wrapper.ts';
import { resolveProtocolOptions } from '../../src/protocol/protocol-options.ts';
import { AwaitingSnapshotProtocol } from '../../src/protocol/awaiting-snapshot.ts';
import { createWrapperContext } from './wrapper-context.ts';
import { FakeProtocol } from './fake-protocol.ts';
import { membershipOf } from './test-cluster.ts';

const membership = membershipOf([1, 2, 3]);
const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const valueOf = (slot: Slot): Value => ({ bytes: Uint8Array.of(slot), checksum: slot });

/** A log with slots 20 to 29, in which slots up to 25 and slot 28 are known to be decided. */
const restored: RestoredState = {
  promised: ballot(7),
  votes: new Map([26, 29].map((slot) => [slot, { ballot: ballot(5), value: valueOf(slot) }])),
  decided: new Map([[28, valueOf(28)]]),
  lost: new Map([[27, ballot(4)]]),
  firstSlot: 20,
  decidedThrough: 25,
  leaseMs: 300,
  isAwaitingSnapshot: true,
};

function createFixture() {
  const inner = new FakeProtocol(membership, 19, () => ({
    decidedThrough: 0,
    through: () => undefined,
  }));
  const states: RestoredState[] = [];
  const createProtocol = (_: Membership, state: RestoredState): FakeProtocol => {
    states.push(state);
    return inner;
  };
  const context = { self: 3, createProtocol, membership, restored, bufferedInputsMax: 10 };
  const protocol = new AwaitingSnapshotProtocol(context);
  const step = (input: Input) => protocol.step(input, 0);
  const install = (slot: Slot) => step({ kind: 'snapshot-installed', slot, membership });
  return { inner, states, createProtocol, protocol, step, install };
}

test('starts the protocol with all votes, and with the decided slots as its backlog', () => {
  const { isAwaitingSnapshot: _, ...log } = restored;
  const backlog = [{ from: 20, through: 25 }];
  expect(createFixture().states).toEqual([{ ...log, decidedThrough: 19, backlog }]);
});

test('passes messages on, rejects proposals and requests a snapshot while it has no state', () => {
  const { inner, protocol, step } = createFixture();
  step({ kind: 'message', from: 1, message: { kind: 'pre-vote', ballot: ballot(8) } });
  step({ kind: 'loading', isLoading: false }); // An install has failed.
  const value = valueOf(1);
  expect(step({ kind: 'propose', value })).toEqual([{ kind: 'reject', value, leader: undefined }]);
  expect(step({ kind: 'tick' })).toEqual([{ kind: 'snapshot-needed', neededSlot: 19, peer: 3 }]);
  expect(inner.inputs.map(({ kind }) => kind)).toEqual(['loading', 'message', 'tick']);
  expect(inner.isLoading).toBe(true);
  expect(protocol.view).toMatchObject({ dispatchedThrough: 0, executedThrough: 0, isVoter: false });
  expect(protocol.isIdle).toBe(false);
});

test('the wrapper shows no executed slot until the replica has a state', () => {
  const wrapper = createSnapshotWrapper(resolveProtocolOptions({}));
  const protocol = wrapper.wrap(createFixture().createProtocol, createWrapperContext(3))(
    membership,
    restored,
  );
  expect(protocol.view.executedThrough).toBe(0);
});

test('reports a snapshot of the slot before the log, which the protocol ignores', () => {
  const { install, protocol } = createFixture();
  expect(install(19)).toEqual([{ kind: 'installed', slot: 19 }]);
  expect(protocol.view).toMatchObject({ dispatchedThrough: 19, isVoter: true });
});

test('resumes execution after the install, and then delivers buffered inputs in order', () => {
  const { inner, install, step } = createFixture();
  const buffered: Input[] = [
    { kind: 'read', read: 1 },
    { kind: 'connection', peer: 1, up: true },
  ];
  for (const input of buffered) step(input);
  install(22);
  expect(inner.inputs.slice(1)).toEqual([
    { kind: 'snapshot-installed', slot: 22, membership },
    { kind: 'loading', isLoading: false },
    ...buffered,
  ]);
});

test.runIf(CONTRACTS)(
  'awaiting-snapshot-2: no slot is missing between the snapshot and the log (S6)',
  () => {
    expect(() => createFixture().install(18)).toThrow('awaiting-snapshot-2');
  },
);

test.each<Input>([
  { kind: 'closing' },
  { kind: 'clock-skew', skewed: [1] },
  { kind: 'log-stall', isLogStalled: true },
  { kind: 'storage', isDiskFull: true },
])('passes $kind on at once, because the replica votes while it has no state', (input) => {
  const { inner, step } = createFixture();
  step(input);
  expect(inner.inputs.at(-1)).toBe(input);
});

test.each<Input>([
  { kind: 'connection', peer: 1, up: true },
  { kind: 'change-message', from: 1, message: { kind: 'announce' } },
  { kind: 'turn-end' },
])('withholds $kind from the inner protocol while the replica has no state (R5)', (input) => {
  // @rsl/config-change would reply to a connection or an announcement by reporting that it
  // has the truncated slots. Removed members could then shut down with the only copy of them.
  const { inner, step } = createFixture();
  step(input);
  expect(inner.inputs).toEqual([{ kind: 'loading', isLoading: true }]);
});
