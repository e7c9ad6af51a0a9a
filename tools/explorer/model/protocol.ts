/** Creates the real protocol objects of a modeled replica. */
import * as change from '@rsl/config-change/src/protocol/change-wrapper.ts';
import {
  defaultLimits,
  type Limits,
  type Membership,
  type ReplicaId,
  type StoreId,
} from '@rsl/core';
import type { Protocol, ProtocolFactory, RestoredState } from '@rsl/core/protocol';
import { defaultTimings as timings } from '@rsl/core/src/limits.ts';
import { zeroDelayLinks } from '@rsl/core/src/paxos/links/link-view.ts';
import { MultiPaxos } from '@rsl/core/src/paxos/multi-paxos.ts';
import { allCompatible } from '@rsl/fixtures/config-change/capabilities.ts';
import { member, membershipOf } from '@rsl/fixtures/config-change/memberships.ts';
import type { Scenario } from './scenario.ts';

/** What all replicas of a scenario start with. It is frozen, so it is fingerprinted only once. */
export interface Group {
  readonly scenario: Scenario;
  readonly membership: Membership;
  readonly limits: Limits;
}

export function createGroup(scenario: Scenario): Group {
  // A lease relies on clocks that run at similar rates, and the model's clocks are independent.
  if (scenario.usesLeases && scenario.replicas.some(({ tick, timeout }) => tick ?? timeout))
    throw new Error(`${scenario.name} uses leases, so it must allow no tick and no timeout`);
  const members = scenario.replicas.flatMap(({ role = 'voter' }, i) =>
    role === 'joiner' ? [] : [member(i + 1, role)],
  );
  const membership = { ...membershipOf([]), members };
  return deepFreeze({ scenario, membership, limits: { ...defaultLimits, ...scenario.limits } });
}

function deepFreeze<T>(item: T): T {
  if (typeof item === 'object' && item !== null) Object.values(item).forEach(deepFreeze);
  return Object.freeze(item);
}

/** The replica that runs the protocol. */
export interface Host {
  readonly id: ReplicaId;
  readonly nowMs: number;
  readonly restarts: number;
  readonly disk: { readonly store: StoreId };
}

export function createProtocol(
  { limits, scenario }: Group,
  host: Host,
  membership: Membership,
  restored: RestoredState,
): Protocol {
  // Every random wait is as short as possible. The numbers of read requests, which are drawn from a
  // larger range, must differ after a restart.
  const nextInt = (limit: number): number => (limit > 2 ** 32 ? 100 * host.restarts : 0);
  const common = { self: host.id, store: host.disk.store, limits, timings };
  const lease = scenario.usesLeases === true && { lease: { durationMs: 200, drift: 0 } };
  const createPaxos: ProtocolFactory = (configuration, state) =>
    new MultiPaxos(configuration, state, { ...common, ...lease, random: { nextInt } }, host.nowMs);
  if (scenario.change === undefined) return createPaxos(membership, restored);
  const wrapper = change.createChangeWrapper({ lingerMs: 5_000, renewsLostStores: false });
  const createChain = wrapper.wrap(createPaxos, {
    ...common,
    ...allCompatible,
    isNewStore: host.restarts === 0,
    randomInt: nextInt,
    links: () => zeroDelayLinks,
    pollUnfitness: () => undefined,
  });
  return createChain(membership, restored);
}
