/** Helpers for tests that drive a single `MultiPaxos` instance. */
import type { Effect } from '../../src/paxos/effect.ts';
import type { Input } from '../../src/paxos/input.ts';
import type { Message } from '../../src/paxos/messages.ts';
import type { RestoredState } from '../../src/paxos/protocol.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { MultiPaxos } from '../../src/paxos/multi-paxos.ts';
import {
  ballot,
  group,
  durableMessagesOf,
  filterByKind,
  phase1b,
  sentMessagesOf,
  settingsOf,
  type SettingsOverrides,
} from './fixture.ts';

export const firstBallot = ballot(1, 1);

/** Creates a replica, either new or from `restored`, with helpers that deliver inputs to it. */
export function createReplica(
  id = 1,
  restored: Partial<RestoredState> = {},
  overrides: SettingsOverrides = {},
  memberCount = 3,
) {
  const settings = settingsOf(id, overrides);
  const paxos = new MultiPaxos(
    group(memberCount),
    { ...emptyRestoredState, ...restored },
    settings,
    0,
  );
  const step = (input: Input, nowMs = 0) => paxos.step(input, nowMs);
  const receive = (from: number, message: Message, nowMs = 0) =>
    step({ kind: 'message', from, message }, nowMs);
  return { paxos, step, receive };
}

/** Creates replica 1 as the leader in ballot 1.1, elected with a promise from replica 2. */
export function createLeader(overrides: SettingsOverrides = {}, firstSlot = 1) {
  const replica = createReplica(1, {}, overrides);
  const effects = replica.step({ kind: 'campaign' });
  for (const message of durableMessagesOf(effects, 1)) replica.receive(1, message);
  replica.receive(2, phase1b(firstBallot, { firstSlot, decidedThrough: firstSlot - 1 }));
  return replica;
}

/** Replies, as replica 2, to every heartbeat that `effects` send to it. */
export function replyToHeartbeats(
  receive: ReturnType<typeof createReplica>['receive'],
  effects: readonly Effect[],
  nowMs = 0,
): readonly Effect[] {
  return filterByKind(sentMessagesOf(effects, 2), 'heartbeat').flatMap(({ ballot, round }) =>
    receive(
      2,
      { kind: 'heartbeat-reply', ballot, round, executedThrough: 0, isDiskFull: false },
      nowMs,
    ),
  );
}
