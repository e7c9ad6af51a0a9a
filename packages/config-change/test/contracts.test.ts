/** Violates the contracts of `ConfigurationChain` and `MembershipChange`. Titles quote them. */
import { defaultLimits, defaultTimings, type Membership, type Slot } from '@rsl/core';
import { createStopValue } from '@rsl/core/internal';
import {
  type Effect,
  type WrapperContext,
  type Protocol,
  type ReplicaView,
  zeroBallot,
} from '@rsl/core/protocol';
import { zeroDelayLinks } from '@rsl/core/src/paxos/links/link-view.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { allCompatible } from '@rsl/fixtures/config-change/capabilities.ts';
import {
  member,
  membershipOf,
  memberAddressOf,
  storeOf,
} from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { MembershipChange } from '../src/protocol/membership-change.ts';
import { applyEdit, isRefusal } from '../src/protocol/change-rules.ts';
import { ConfigurationChain } from '../src/protocol/configuration-chain.ts';
import { LagTracker } from '../src/protocol/lag-tracker.ts';
import { PeerTracker } from '../src/protocol/peer-tracker.ts';

const [limits, timings] = [defaultLimits, defaultTimings];
const randomInt = (): number => 0;
const replica: WrapperContext = {
  self: 1,
  store: storeOf(1),
  isNewStore: true,
  limits,
  timings,
  links: () => zeroDelayLinks,
  randomInt,
  ...allCompatible,
};

/** A chain of stubs. The nth stub has dispatched through `slots[n]`; each step emits `effects`. */
function createChain(
  membership: Membership,
  slots: readonly Slot[],
  effects: readonly Effect[] = [],
) {
  const remaining = [...slots];
  const createProtocol = (configuration: Membership): Protocol => {
    const dispatchedThrough = remaining.shift() ?? 0;
    const view: ReplicaView = {
      role: 'follower',
      ballot: zeroBallot,
      promised: zeroBallot,
      isVoter: true,
      leader: undefined,
      membership: configuration,
      firstSlot: 1,
      proposedThrough: 0,
      freeSlots: 0,
      dispatchedThrough,
      executedThrough: dispatchedThrough,
    };
    return { view, isIdle: true, step: () => effects };
  };
  const options = {
    createProtocol,
    membership,
    restored: emptyRestoredState,
    replica,
    renewsLostStores: false,
    lingerMs: 0,
  };
  return new ConfigurationChain(options);
}

const first = membershipOf([1, 2, 3]);

test.runIf(CONTRACTS)('chain-1: configuration numbers only increase (R6)', () => {
  // Adding 1 to this number does not increase it.
  const last = { ...first, number: 2 ** 53 };
  const value = createStopValue({ members: [member(1)], nextLeader: 0, cookie: undefined });
  const stopped: readonly Effect[] = [
    { kind: 'execute', slot: 1, value, membership: last },
    { kind: 'stopped', slot: 1 },
  ];
  const chain = createChain(last, [1, 1], stopped);
  expect(() => chain.step({ kind: 'tick' }, 0)).toThrow('chain-1');
});

test.runIf(CONTRACTS)(
  'chain-2: a voter advances only by its stop or a snapshot that includes it (R2)',
  () => {
    const membership = { ...first, number: 2, firstSlot: 9 };
    const early = { kind: 'snapshot-installed', slot: 7, membership } as const;
    expect(() => createChain(first, [3, 7]).step(early, 0)).toThrow('chain-2');
    expect(() => createChain(first, [3, 8]).step({ ...early, slot: 8 }, 0)).not.toThrow();
  },
);

test.runIf(CONTRACTS)(
  'chain-3: dispatchedThrough never decreases across configurations (P7)',
  () => {
    const membership = { ...first, number: 2, firstSlot: 9 };
    const installed = { kind: 'snapshot-installed', slot: 8, membership } as const;
    expect(() => createChain(first, [3, 2]).step(installed, 0)).toThrow('chain-3');
  },
);

test.runIf(CONTRACTS)('change-1: a stop is created only when no member is lagging (R3)', () => {
  const target = applyEdit(first, { add: [memberAddressOf(4)] }, limits.membersMax);
  if (isRefusal(target)) throw new Error(target.reason);
  const peers = new PeerTracker({ peerMs: 1_500 });
  const context = { self: 1, current: first, decidedThrough: 3, peers, nowMs: 0, ...allCompatible };
  const change = new MembershipChange({ target, isForced: false });
  expect(() =>
    change.createStopValue({
      ...context,
      lagTracker: new LagTracker({ lagMs: 500 }),
      freeSlots: 1,
    }),
  ).toThrow('change-1');
});
