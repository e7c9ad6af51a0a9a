import type { Effect } from '../../src/paxos/effect.ts';
import type { Input } from '../../src/paxos/input.ts';
import type { Message } from '../../src/paxos/messages.ts';
import { type RestoredState, emptyRestoredState } from '../../src/paxos/protocol.ts';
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

/** A replica of a new group, or what is left of one, and how to speak to it. */
export function createReplica(
  id = 1,
  restored: Partial<RestoredState> = {},
  tuning: SettingsOverrides = {},
  members = 3,
) {
  const settings = settingsOf(id, tuning);
  const r = new MultiPaxos(group(members), { ...emptyRestoredState, ...restored }, settings, 0);
  const step = (input: Input, nowMs = 0) => r.step(input, nowMs);
  const hear = (from: number, message: Message, nowMs = 0) =>
    step({ kind: 'message', from, message }, nowMs);
  return { r, step, hear };
}

/** Replica 1, leading in ballot 1.1 with the promise of 2. */
export function createLeader(tuning: SettingsOverrides = {}, firstSlot = 1) {
  const b = createReplica(1, {}, tuning);
  const effects = b.step({ kind: 'campaign' });
  for (const own of durableMessagesOf(effects, 1)) b.hear(1, own);
  b.hear(2, phase1b(firstBallot, { firstSlot, decidedThrough: firstSlot - 1 }));
  return b;
}

/** 2 answers every heartbeat among these effects. */
export function replyToHeartbeats(
  hear: ReturnType<typeof createReplica>['hear'],
  effects: readonly Effect[],
  nowMs = 0,
): readonly Effect[] {
  return filterByKind(sentMessagesOf(effects, 2), 'heartbeat').flatMap(({ ballot: b, round }) =>
    hear(
      2,
      { kind: 'heartbeat-reply', ballot: b, round, executedThrough: 0, isDiskFull: false },
      nowMs,
    ),
  );
}
