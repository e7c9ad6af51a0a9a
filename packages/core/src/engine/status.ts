import type { RslError } from '../errors/errors.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import type { Membership, ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { LogInfo } from '../ports/log-store.ts';
import type { Counters } from '../metrics/counters.ts';
import type { EngineStatus } from '../boundary.ts';
import type { EngineComponents } from './engine-components.ts';

/** What it asks of the loop. */
export interface StatusSource {
  readonly protocol: Protocol | undefined;
  readonly membership: Membership;
  readonly failure: RslError | undefined;
  readonly isStopped: boolean;
  readonly isQuiescent: boolean;
  readonly executedThrough: Slot;
  isConnected(id: ReplicaId, store: StoreId): boolean;
  counters(): Record<string, number>;
}

/** One moment of an engine. */
export function buildEngineStatus(self: ReplicaId, host: StatusSource, log: LogInfo): EngineStatus {
  const view = host.protocol?.view;
  const { failure, membership } = host;
  const { mode, bytesUsed, bytesFree } = log;
  return {
    state: host.isStopped ? 'stopped' : stateOf(view),
    reason: failure === undefined ? undefined : { code: failure.code, message: failure.message },
    isQuiescent: host.isQuiescent,
    leader: view?.leader?.id,
    ballot: view?.promised ?? zeroBallot,
    configuration: membership.number,
    members: membership.members.map(({ addresses, id, role, store }) => {
      return { id, store, addresses, role, connected: id === self || host.isConnected(id, store) };
    }),
    firstSlot: view?.firstSlot ?? log.firstSlot,
    dispatchedThrough: view?.dispatchedThrough ?? host.executedThrough,
    log: { mode, bytesUsed, bytesFree },
    counters: host.counters(),
  };
}

function stateOf(view: ReplicaView | undefined): EngineStatus['state'] {
  if (view === undefined) return 'waiting';
  if (!view.isVoter) return 'non-voter';
  if (view.role === 'phase2') return 'leader';
  return view.role === 'follower' ? 'follower' : 'candidate';
}

/** What was counted, wherever. */
export function collectCounters(
  { counts }: Counters,
  { commit, outbound }: Pick<EngineComponents, 'commit' | 'outbound'>,
): Record<string, number> {
  const { appends } = commit;
  const { dropped: framesDropped, sent: framesSent } = outbound;
  return { ...counts, framesSent, framesDropped, appends };
}
