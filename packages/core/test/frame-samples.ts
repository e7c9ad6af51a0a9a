/** The sample messages whose encodings are stored in fixtures/frames.json. */
import { sealBatch } from '../src/codec/batch.ts';
import { encodeSubBatch } from '../src/codec/sub-batch.ts';
import { sealValue } from '../src/codec/checksum.ts';
import { ChecksumHistory } from '../src/codec/checksum-history.ts';
import { type Envelope, FrameWriter } from '../src/codec/frame.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  writeEngineMessage,
} from '../src/codec/engine-codec.ts';
import { messageKinds, writeMessage } from '../src/codec/message-codec.ts';
import type { Ballot } from '../src/paxos/ballot.ts';
import type { Membership } from '../src/paxos/membership.ts';
import type { Message } from '../src/paxos/messages.ts';
import { noOp, type Value } from '../src/paxos/value.ts';
import { encodeControl } from '../src/sessions/control.ts';

/** The envelope of every golden frame. */
export const envelope: Envelope = {
  group: '0123456789abcdef',
  configuration: 7,
  fingerprint: 0xa1b2c3d4,
};

const ballot: Ballot = { configuration: 7, round: 258, proposer: 3 };
const lowerBallot: Ballot = { configuration: 7, round: 257, proposer: 2 };
const cookie = 'db1:80';
const commands = ['one', '', 'three'].map((text) => new TextEncoder().encode(text));

const origin = { origin: 2, runId: 2 ** 40 + 5 };
export const subBatch = encodeSubBatch({ ...origin, firstSequence: 9 }, commands);
const session = { slot: 2 ** 33 + 6, offset: 7, firstSequence: 2 ** 34 + 8, acknowledged: 2 ** 34 };
const [id, failedId] = ['0123456789abcdef', 'fedcba9876543210'];
const release = { number: 65_538, slot: 2 ** 33 + 7, id, failedId };
const settings = {
  protocolVersion: 258,
  applicationVersion: 515,
  payloadBytesMax: 2 ** 20 + 4,
  memoryBytesMax: 2 ** 34 + 6,
};
/** A plain sub-batch, a session sub-batch and a control sub-batch. */
const subBatches = Buffer.concat([
  subBatch,
  encodeSubBatch({ ...origin, firstSequence: 12, session, version: 515 }, commands),
  encodeSubBatch({ ...origin, firstSequence: 15, isControl: true }, [
    encodeControl({ kind: 'open', ttlMs: 30_000 }),
    encodeControl({ kind: 'close', key: session }),
    encodeControl({ kind: 'keep-alive', key: session, acknowledged: 2 ** 35 + 9 }),
    encodeControl({ kind: 'settings', settings }),
    encodeControl({ kind: 'switch', number: 65_538, id, version: 515 }),
    encodeControl({ kind: 'reset-time' }),
  ]),
]);
export const batch: Value = sealBatch(1_700_000_000_123, lowerBallot, [subBatch]);
const stop: Value = sealValue(Uint8Array.of(2, 0x51, 0x52));

export const membership: Membership = {
  group: envelope.group,
  number: 7,
  firstSlot: 1_000,
  members: [
    {
      id: 1,
      store: '00000000000000a1',
      role: 'voter',
      addresses: { tcp: '127.0.0.1:7001', memory: 'one' },
    },
    { id: 2, store: '00000000000000b2', role: 'observer', addresses: { tcp: '[::1]:7002' } },
  ],
  previous: [{ id: 9, store: '00000000000000c9', role: 'voter', addresses: { memory: 'nine' } }],
};

export const membershipWithInitialState: Membership = {
  ...membership,
  initialState: { slot: 999, digest: '0123456789abcdef'.repeat(4) },
};

/** One message of each kind, with non-default values so that a dropped field is detected. */
export const messages: readonly Message[] = [
  { kind: '1a', bytesMax: 2 ** 31, ballot, fromSlot: 17, releasedLeaseBallot: lowerBallot, cookie },
  {
    kind: '1b',
    ballot,
    fromSlot: 17,
    nextSlot: 21,
    firstSlot: 5,
    decidedThrough: 16,
    reports: [
      { slot: 17, state: 'voted', ballot: lowerBallot, value: batch },
      { slot: 18, state: 'decided', value: noOp },
      { slot: 19, state: 'lost', ballot: lowerBallot },
    ],
  },
  { kind: '2a', ballot, base: 17, slot: 21, decidedThrough: 20, value: batch },
  { kind: '2b', ballot, through: 21, payload: 0x0102_0304_0506_0708n },
  { kind: 'nack', ballot: lowerBallot, promised: ballot },
  {
    kind: 'heartbeat',
    ballot,
    base: 17,
    decidedThrough: 20,
    round: 2 ** 33 + 1,
    leaseMs: 250,
    cookie,
  },
  { kind: 'lease-grant', ballot, round: 2 ** 33 + 1 },
  {
    kind: 'heartbeat-reply',
    ballot,
    round: 2 ** 33 + 1,
    executedThrough: 19,
    isDiskFull: true,
    eligibility: { priority: -2, canLead: false, isLogStalled: true },
  },
  { kind: 'decided', ballot, base: 17, decidedThrough: 21 },
  { kind: 'pre-vote', ballot },
  { kind: 'pre-vote-granted', ballot },
  { kind: 'timeout-now', ballot, isOperatorChoice: true },
  { kind: 'transfer-request', ballot, to: 2 },
  { kind: 'transfer-reply', ballot, to: 2, outcome: 'behind' },
  { kind: 'learn-request', fromSlot: 6, bytesMax: 1_048_576 },
  { kind: 'learn-reply', fromSlot: 6, firstSlot: 5, decidedThrough: 21, values: [stop, noOp] },
  { kind: 'subscribe' },
  { kind: 'read-request', number: 2 ** 40 },
  { kind: 'read-reply', number: 2 ** 40, slot: 21 },
];

const requestId = { runId: 2 ** 40 + 5, sentAtMs: 2 ** 33 + 2, sentAtWallMs: 1_700_000_000_123 };
/** Slot 65,536 has an entry in every level of the history. */
const checksums = new ChecksumHistory();
checksums.restart(65_535, { values: 0x0102_0304, outcomes: 0xf1f2_f3f4 });
checksums.add(batch.checksum, 7);

export const engineMessages: readonly EngineMessage[] = [
  { kind: 'forward', ballot, number: 4, subBatches: new Uint8Array(subBatches) },
  { kind: 'forward-ack', ballot, runId: 2 ** 40 + 5, received: 4, roomBytes: 70_000 },
  { kind: 'quiesce', ballot, round: 2 ** 33 + 1, decidedThrough: 21 },
  { kind: 'quiesce-ack', ballot, round: 2 ** 33 + 1 },
  { kind: 'wake', ballot },
  { kind: 'link-probe', route: 'outbound', sentAtMs: 2 ** 33 + 2 },
  { kind: 'link-echo', route: 'inbound', sentAtMs: 2 ** 33 + 2 },
  { kind: 'link-progress' },
  {
    kind: 'status-request',
    id: requestId,
    checksumsThrough: 2 ** 33 + 3,
    heap: { slot: 2 ** 33 + 4, roomBytes: 2 ** 32 + 5, isFull: true },
    wantsNewEvidence: true,
  },
  {
    kind: 'status-reply',
    election: {
      priority: -2,
      canLead: true,
      withholdsVotesFrom: [3],
      electionTimeoutMsMin: 300,
      leaderCookie: 'a',
    },
    requestId,
    runId: 2 ** 40 + 6,
    wallMs: 1_700_000_000_456,
    supported: {
      protocolVersion: 259,
      applicationVersion: 516,
      payloadBytesMax: 2 ** 21 + 5,
      memoryBytesMax: 2 ** 35 + 7,
    },
    settings: { ...settings, release },
    membersMax: 31,
    firstSlot: 5,
    executedThrough: 2 ** 33 + 4,
    votePayload: 0x0807_0605_0403_0201n,
    isLogFull: true,
    hasSnapshots: true,
    hasConfigChange: true,
    release: failedId,
    missingRelease: id,
    jsRuntime: 'Node 20',
    checksums,
    evidence: {
      configuration: 7,
      obstacle: 'log-full',
      writeMs: 258,
      writeAgeMs: 65_539,
      deliveryAges: [[3, 1_025]],
      alarms: ['log-full'],
      isBlocked: true,
      refusesCalls: false,
      lateMembers: [3],
    },
  },
  { kind: 'report-request' },
  { kind: 'report-reply', text: '{}' },
  { kind: 'discover' },
  { kind: 'creation-request', membership },
  { kind: 'creation-accepted', group: envelope.group },
  { kind: 'creation-refused', group: envelope.group, reason: 'another set was agreed to' },
  { kind: 'group-created', membership },
  { kind: 'reconfiguration-complete', membership },
  { kind: 'not-admitted', reason: 'removed' },
  {
    kind: 'store-version',
    wantsReply: true,
    count: 4,
    nonce: 2 ** 40 + 5,
    position: 1_234,
    atStartup: { count: 3, nonce: 2 ** 40 + 3, position: 1_200 },
  },
  { kind: 'store-version-reply', nonce: 2 ** 40 + 5, isRollback: true, position: 1_234 },
];

export function frameOf(message: Message): Uint8Array {
  const out = new FrameWriter();
  const [channel, kind] = messageKinds[message.kind];
  out.begin(channel, kind, envelope);
  writeMessage(message, out);
  return Buffer.concat(out.end());
}

export function frameOfEngineMessage(message: EngineMessage): Uint8Array {
  const out = new FrameWriter();
  const [channel, kind] = engineMessageKinds[message.kind];
  out.begin(channel, kind, envelope);
  writeEngineMessage(message, out);
  return Buffer.concat(out.end());
}
