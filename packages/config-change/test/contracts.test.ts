// Each contract of the chain can fail: the title is its sentence.
import { defaultLimits, defaultTimings } from '@rsl/core';
import {
  type Effect,
  type LayerContext,
  type Membership,
  type Protocol,
  type ReplicaView,
  emptyRestoredState,
  sealStop,
  type Slot,
  zeroBallot,
} from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { MembershipChange } from '../src/protocol/membership-change.ts';
import { applyEdit, isRefusal } from '../src/protocol/change-rules.ts';
import { ConfigurationChain } from '../src/protocol/configuration-chain.ts';
import { LagTracker } from '../src/protocol/lag-tracker.ts';
import { PeerTracker } from '../src/protocol/peer-tracker.ts';
import { member, membershipOf, memberAddressOf, storeOf } from './protocol/fixture.ts';

const [limits, timings] = [defaultLimits, defaultTimings];
const randomInt = (): number => 0;
const about: LayerContext = {
  self: 1,
  store: storeOf(1),
  isNewStore: true,
  limits,
  timings,
  randomInt,
};

/** A chain around protocols that have released so much, and say this in their first step. */
function chainOf(membership: Membership, releases: readonly Slot[], said: readonly Effect[] = []) {
  const rest = [...releases];
  const make = (of: Membership): Protocol => {
    const dispatchedThrough = rest.shift() ?? 0;
    const view: ReplicaView = {
      role: 'follower',
      ballot: zeroBallot,
      promised: zeroBallot,
      isVoter: true,
      leader: undefined,
      membership: of,
      firstSlot: 1,
      proposedThrough: 0,
      freeSlots: 0,
      dispatchedThrough,
      executedThrough: dispatchedThrough,
    };
    return { view, isIdle: true, step: () => said };
  };
  const parts = {
    createProtocol: make,
    membership,
    restored: emptyRestoredState,
    layerContext: about,
    renewsLostStores: false,
  };
  return new ConfigurationChain(parts);
}

const first = membershipOf([1, 2, 3]);

test.runIf(CONTRACTS)('chain-1 configurations follow each other, and none comes again (R6)', () => {
  // No number is higher than this one.
  const last = { ...first, number: 2 ** 53 };
  const value = sealStop({ members: [member(1)], nextLeader: 0, cookie: undefined });
  const stopped: readonly Effect[] = [
    { kind: 'execute', slot: 1, value, membership: last },
    { kind: 'stopped', slot: 1 },
  ];
  const chain = chainOf(last, [1, 1], stopped);
  expect(() => chain.step({ kind: 'tick' }, 0)).toThrow('chain-1');
});

test.runIf(CONTRACTS)(
  'chain-2 who has a vote leaves by its stop, or by a state that reflects it (R2)',
  () => {
    const membership = { ...first, number: 2, firstSlot: 9 };
    const early = { kind: 'snapshot-installed', slot: 7, membership } as const;
    expect(() => chainOf(first, [3, 7]).step(early, 0)).toThrow('chain-2');
    expect(() => chainOf(first, [3, 8]).step({ ...early, slot: 8 }, 0)).not.toThrow();
  },
);

test.runIf(CONTRACTS)('chain-3 what was released stays released (P7)', () => {
  const membership = { ...first, number: 2, firstSlot: 9 };
  const installed = { kind: 'snapshot-installed', slot: 8, membership } as const;
  expect(() => chainOf(first, [3, 2]).step(installed, 0)).toThrow('chain-3');
});

test.runIf(CONTRACTS)('change-1 nobody counts before its time (R3)', () => {
  const target = applyEdit(first, { add: [memberAddressOf(4)] }, limits.membersMax);
  if (isRefusal(target)) throw new Error(target.reason);
  const peers = new PeerTracker(timings);
  const scene = { self: 1, current: first, decidedThrough: 3, peers, nowMs: 0 };
  const change = new MembershipChange({ target, isForced: false });
  expect(() =>
    change.createStopValue({ ...scene, lagTracker: new LagTracker(), freeSlots: 1 }),
  ).toThrow('change-1');
});
