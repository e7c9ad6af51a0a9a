/**
 * Messages of every kind, of the two wrappers and of clients. Their encodings are stored with each
 * version, so add to the end of a list, but never change a message. They also seed the fuzzer.
 */
import type { ClientMessage, RequestBody } from '@rsl/client/src/protocol/client-messages.ts';
import { encodeQueries } from '@rsl/client/src/protocol/query-batch.ts';
import type { ConfigMessage } from '@rsl/config-change/src/messages.ts';
import {
  membership,
  membershipWithInitialState,
  subBatch,
} from '@rsl/fixtures/core/frame-samples.ts';
import type { PeerMessage } from '@rsl/snapshot/src/messages.ts';

const fullMembership = { ...membershipWithInitialState, cookie: 'blue' };
const ballot = { configuration: 7, round: 2, proposer: 1 };
const digest = 'ab'.repeat(32);
const position = { number: 7, store: 'cd'.repeat(8), availableThrough: 9 };
const lagging = [
  { id: 2, behindSlots: 5 },
  { id: 3, behindSlots: undefined },
];

export const snapshotMessages: PeerMessage[] = [
  { kind: 'query', neededSlot: 9, purpose: 'install' },
  {
    kind: 'offer',
    isLeader: true,
    snapshots: [{ slot: 2_000, layout: 1, bytes: 70, digest, membership: fullMembership }],
  },
  { kind: 'get', digest, offset: 3, bytesMax: 4 },
  { kind: 'chunk', digest, offset: 3, bytes: Uint8Array.of(1, 2, 3) },
  { kind: 'unavailable', digest },
  { kind: 'done', digest },
];

export const changeMessages: ConfigMessage[] = [
  { kind: 'status', ...position },
  { kind: 'announce', membership: fullMembership },
  { kind: 'poll', ...position },
  { kind: 'leader-info', ballot, availableThrough: 9 },
  { kind: 'change', requestId: 1, target: membership, isForced: true },
  { kind: 'progress', requestId: 1, lagging },
  { kind: 'refused', requestId: 1, rule: 'quorum', reason: 'too few voters' },
  { kind: 'change-status', target: membership, lagging },
  { kind: 'handed-over', number: 7 },
];

export const queries = encodeQueries(['one', '', 'three'].map((text) => Buffer.from(text)));
const bodies: RequestBody[] = [
  { what: 'open', ttlMs: 30_000 },
  { what: 'use', session: '6.7', acknowledged: 8 },
  { what: 'close', session: '6.7' },
  { what: 'queries', consistency: 'linearizable' },
  { what: 'queries', consistency: 'local' },
  { what: 'queries', consistency: { atLeast: 9 } },
  { what: 'status' },
  { what: 'ping', refusedCount: 3 },
  { what: 'admin', operation: 'node.status' },
];
const hint = { condition: 'is the leader', groupId: 'ab'.repeat(8), restoredFrom: undefined };
const members = { configuration: 3, ids: [1, 258] };
const error = { code: 'RSL_OVERLOADED', outcome: 'not-executed', message: 'retry' } as const;
const limits = {
  commandBytesMax: 1,
  multicallBytesMax: 4,
  pendingBytesMax: 2,
  pendingCommandsMax: 3,
};

const times = { roundTripMs: 2, queryTimeoutMs: 1_500 };
const auth = { username: 'ann', password: 'secret' };
const ticket = new Uint8Array(32).fill(7);

export const clientMessages: ClientMessage[] = [
  { kind: 'hello', version: 1, group: 'bank' },
  { kind: 'hello', version: 1, group: 'bank', auth },
  { kind: 'hello', version: 1, group: 'bank', auth: { ...auth, ticket } },
  { kind: 'hello', version: 1, group: 'bank', isForAdmin: true },
  { kind: 'commands', timeoutMs: 5, subBatch },
  ...bodies.map(
    (body) => ({ kind: 'request', number: 1, timeoutMs: 5, body, bytes: queries }) as const,
  ),
  { kind: 'welcome', replica: 1, ...times, leader: 'db1:7001', ...hint, ...limits },
  { kind: 'welcome', replica: 1, ...times, leader: '', ticket, ...hint, ...limits },
  { kind: 'refused', reason: 'another group' },
  { kind: 'leader', address: 'db1:7001', ...hint },
  { kind: 'leader', address: '', ...hint, restoredFrom: 'cd'.repeat(8), members },
  { kind: 'results', executionUs: 7, subBatch },
  { kind: 'failed', slot: 6, offset: 7, sequence: 8, error },
  { kind: 'failed', slot: 6, offset: 7, sequence: 8, call: 9, error },
  { kind: 'piece', bytes: queries },
  { kind: 'commands', timeoutMs: 10_000, subBatch: queries, isResent: true },
  { kind: 'response', number: 1, slot: 2, bytes: queries },
  { kind: 'denied', number: 1, error: { ...error, fields: { limit: 'pendingReadsMax' } } },
  { kind: 'watch', removed: [1], added: [2, 3, 4], bytes: queries },
  { kind: 'watch', removed: [], added: [5], isResent: true, bytes: queries },
  {
    kind: 'changes',
    slot: 9,
    isConfirmed: true,
    ageMs: 250,
    changes: [
      { id: 2, isFailure: false, value: { bytes: queries } },
      {
        id: 3,
        isFailure: true,
        value: { bytes: new TextEncoder().encode(JSON.stringify(error)) },
      },
    ],
  },
];
