/** fast-check generators for every Paxos message, and for the status messages. */
import * as fc from 'fast-check';
import { sealValue } from '../../src/codec/checksum.ts';
import { ChecksumHistory } from '../../src/codec/checksum-history.ts';
import { DigestHistory } from '../../src/codec/digest-history.ts';
import type { Evidence, StatusReply, StatusRequest } from '../../src/codec/status-codec.ts';
import type { Ballot } from '../../src/paxos/ballot.ts';
import type { Message, SlotReport } from '../../src/paxos/messages.ts';
import type { Value } from '../../src/paxos/value.ts';

/** Integers up to `max`, biased toward the boundaries of the common integer widths. */
function integer(max: number): fc.Arbitrary<number> {
  const edges = [0, 1, 255, 256, 65_535, 65_536, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1];
  return fc.oneof(fc.constantFrom(...edges.filter((n) => n <= max)), fc.nat({ max }));
}

const u16 = integer(2 ** 16 - 1);
const u32 = integer(2 ** 32 - 1);
const u64 = integer(Number.MAX_SAFE_INTEGER);
const big64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const bytes = (maxLength: number) => fc.uint8Array({ maxLength });
const transferTarget = fc.option(fc.integer({ min: 1, max: 65_535 }), { nil: undefined });
const cookie = fc.option(fc.string({ unit: 'binary', minLength: 1 }), { nil: undefined });
const priority = fc.integer({ min: -32_768, max: 32_767 });
const kind = <K extends string>(name: K): fc.Arbitrary<K> => fc.constant(name);

export const ballot: fc.Arbitrary<Ballot> = fc.record({
  configuration: u32,
  round: u32,
  proposer: u16,
});

const value: fc.Arbitrary<Value> = fc
  .tuple(fc.constantFrom(1, 2, 3), bytes(300))
  .map(([first, rest]) => sealValue(Uint8Array.of(first, ...rest)));

const reportFor = (slot: number): fc.Arbitrary<SlotReport> =>
  fc.oneof(
    fc.record({ slot: fc.constant(slot), state: kind('voted'), ballot, value }),
    fc.record({ slot: fc.constant(slot), state: kind('decided'), value }),
    fc.record({ slot: fc.constant(slot), state: kind('lost'), ballot }),
    fc.constant({ slot, state: 'logged', through: slot } as const),
  );

const undefinedSlot = fc.constant(undefined);

/** Draws ascending slots: `fromSlot`, then the reported slots, then optionally `nextSlot`. */
const phase1b: fc.Arbitrary<Message> = fc
  .uniqueArray(u64, { minLength: 1, maxLength: 8 })
  .map((slots) => slots.toSorted((a, b) => a - b))
  .chain(([fromSlot = 0, ...slots]) => {
    const nextSlot = slots.length > 1 ? fc.constantFrom(undefined, slots.pop()) : undefinedSlot;
    const reports = fc.tuple(...slots.map(reportFor));
    const rest = { ballot, nextSlot, firstSlot: u64, decidedThrough: u64, reports };
    return fc.record({ kind: kind('1b'), fromSlot: fc.constant(fromSlot), ...rest });
  });

export const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({
    kind: kind('1a'),
    ballot,
    fromSlot: u64,
    releasedLeaseBallot: ballot,
    bytesMax: u32,
    cookie,
  }),
  phase1b,
  fc.record({
    kind: kind('2a'),
    ballot,
    base: u64,
    slot: u64,
    decidedThrough: u64,
    value,
  }),
  fc.record({ kind: kind('2b'), ballot, through: u64, payload: big64 }),
  fc.record({ kind: kind('nack'), ballot, promised: ballot }),
  fc.record({
    kind: kind('heartbeat'),
    ballot,
    base: u64,
    decidedThrough: u64,
    round: u64,
    leaseMs: u32,
    cookie,
  }),
  fc.record({ kind: kind('lease-grant'), ballot, round: u64 }),
  fc.record({
    kind: kind('heartbeat-reply'),
    ballot,
    round: u64,
    executedThrough: u64,
    isDiskFull: fc.boolean(),
  }),
  fc.record({ kind: kind('decided'), ballot, base: u64, decidedThrough: u64 }),
  fc.record({ kind: kind('pre-vote'), ballot }),
  fc.record({ kind: kind('pre-vote-granted'), ballot }),
  fc.record({ kind: kind('timeout-now'), ballot }),
  fc.record({ kind: kind('timeout-now'), ballot, isOperatorChoice: fc.constant(true as const) }),
  fc.record({
    kind: kind('heartbeat-reply'),
    ballot,
    round: u64,
    executedThrough: u64,
    isDiskFull: fc.boolean(),
    eligibility: fc.record({ priority, canLead: fc.boolean(), isLogStalled: fc.boolean() }),
  }),
  fc.record({ kind: kind('transfer-request'), ballot, to: transferTarget }),
  fc.record({
    kind: kind('transfer-reply'),
    ballot,
    to: transferTarget,
    outcome: fc.constantFrom('leading', 'not-a-member', 'unwilling', 'timeout'),
  }),
  fc.record({ kind: kind('learn-request'), fromSlot: u64, bytesMax: u32 }),
  fc.record({
    kind: kind('learn-reply'),
    fromSlot: u64,
    firstSlot: u64,
    decidedThrough: u64,
    values: fc.array(value, { maxLength: 6 }),
  }),
  fc.record({ kind: kind('subscribe') }),
  fc.record({ kind: kind('read-request'), number: u64 }),
  fc.record({ kind: kind('read-reply'), number: u64, slot: fc.option(u64, { nil: undefined }) }),
);

const requestId = fc.record({ runId: u64, sentAtMs: u64, sentAtWallMs: u64 });
const releaseId = fc.option(fc.string({ minLength: 1, maxLength: 255 }), { nil: undefined });
const switchCount = fc.integer({ min: 1, max: 2 ** 32 - 1 });
const release = fc.record({ number: switchCount, slot: u64, id: releaseId, failedId: releaseId });
const versions = {
  protocolVersion: u16,
  applicationVersion: u16,
  payloadBytesMax: u32,
  memoryBytesMax: fc.maxSafeNat(),
};
const settings = fc.oneof(fc.record(versions), fc.record({ ...versions, release }));

const checksumHistory: fc.Arbitrary<ChecksumHistory> = fc
  .record({
    from: integer(2 ** 52),
    sums: fc.option(fc.record({ values: u32, outcomes: u32 }), { nil: undefined }),
    slots: fc.array(fc.tuple(u32, u32), { maxLength: 20 }),
  })
  .map(({ from, slots, sums }) => {
    const history = new ChecksumHistory();
    history.restart(from, sums);
    for (const [valueChecksum, outcomesHash] of slots) history.add(valueChecksum, outcomesHash);
    return history;
  });

const evidence: fc.Arbitrary<Evidence> = fc.record({
  configuration: u32,
  obstacle: fc.constantFrom(undefined, 'waiting', 'non-voter', 'log-full', 'disk-stalled'),
  writeMs: u32,
  writeAgeMs: u32,
  deliveryAges: fc.array(fc.tuple(integer(65_535), u32)),
  alarms: fc.subarray(['diverged', 'log-full']),
  isBlocked: fc.boolean(),
  refusesCalls: fc.boolean(),
  lateMembers: fc.option(fc.array(integer(65_535)), { nil: undefined }),
});

const stateDigest = fc.record({
  slot: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
  layout: integer(65_535),
  digest: fc.stringMatching(/^[0-9a-f]{64}$/),
});

const digestHistory = fc
  .record({ from: u64, hashingSlot: u64, digests: fc.array(stateDigest, { maxLength: 4 }) })
  .map((fields) => Object.assign(new DigestHistory(), fields));

export const statusMessage: fc.Arbitrary<StatusRequest | StatusReply> = fc.oneof(
  fc.record({
    kind: kind('status-request'),
    id: requestId,
    checksumsThrough: u64,
    heap: fc.option(fc.record({ slot: u64, roomBytes: u64, isFull: fc.boolean() }), {
      nil: undefined,
    }),
    wantsNewEvidence: fc.boolean(),
    digests: fc.option(digestHistory, { nil: undefined }),
  }),
  fc.record({
    kind: kind('status-reply'),
    jsRuntime: fc.string({ maxLength: 255 }),
    evidence: fc.option(evidence, { nil: undefined }),
    election: fc.option(
      fc.record({
        priority,
        canLead: fc.boolean(),
        withholdsVotesFrom: fc.array(integer(65_535)),
        electionTimeoutMsMin: u32,
        leaderCookie: cookie,
      }),
      { nil: undefined },
    ),
    requestId,
    runId: u64,
    wallMs: u64,
    supported: settings,
    settings,
    membersMax: u32,
    firstSlot: u64,
    executedThrough: u64,
    votePayload: big64,
    isLogFull: fc.boolean(),
    lastSlot: u64,
    skips: fc.array(
      fc.record({ slot: u64, state: fc.constantFrom('uncertain', 'recorded', 'agreed') }),
    ),
    metadata: fc.option(fc.uint8Array({ minLength: 1 }), { nil: undefined }),
    hasSnapshots: fc.boolean(),
    hasConfigChange: fc.boolean(),
    release: releaseId,
    missingRelease: releaseId,
    checksums: fc.option(checksumHistory, { nil: undefined }),
    agreement: fc.record({
      runtime: fc.string({ maxLength: 255 }),
      answerMode: fc.constantFrom('answering', 'holding', 'probation', 'disputed'),
      startedThrough: u64,
      mixedThrough: u64,
    }),
  }),
);

export const confirmMessage = fc.oneof(
  fc.record({ kind: kind('confirm-request'), through: u64 }),
  fc.record({ kind: kind('confirm-reply'), recordedThrough: u64, checksums: checksumHistory }),
);
