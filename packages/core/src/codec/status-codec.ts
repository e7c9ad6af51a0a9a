/**
 * Encodes the status that members request from each other: their clocks, versions, limits and
 * checksums. Replicas of all versions must be able to read a status, so that they can report what
 * differs. New fields must therefore go at the end, where older versions ignore them.
 */
import { frameError } from '../errors/errors.ts';
import type { ElectionStatus } from '../paxos/election/policy.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import {
  type AgreementStatus,
  readAgreementStatus,
  writeAgreementStatus,
} from './agreement-codec.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import { ChecksumHistory } from './checksum-history.ts';
import { DigestHistory } from './digest-history.ts';
import { type GroupSettings, readGroupSettings, writeGroupSettings } from './group-settings.ts';
import { readCookie, writeCookie } from './message-codec.ts';

export const reportBytesMax = 16 * 1024;

/** Identifies a request. The reply echoes it, so that the requester can time the round trip. */
export interface StatusRequestId {
  /** The random ID that the requester chose at startup. */
  readonly runId: number;
  /** The requester's monotonic clock and wall clock when it sent the request. */
  readonly sentAtMs: number;
  readonly sentAtWallMs: number;
}

/** The state of a replica's JavaScript heap after it executed `slot`. */
export interface HeapReport {
  readonly slot: Slot;
  /** How far the heap may grow before commands must wait. */
  readonly roomBytes: number;
  /** True if the live objects exceed the limit, so that commands must be refused. */
  readonly isFull: boolean;
}

export interface StatusRequest {
  readonly kind: 'status-request';
  readonly id: StatusRequestId;
  /** The requester already has the recipient's checksums up to this slot. 0 if it has none. */
  readonly checksumsThrough: Slot;
  /**
   * The requester's heap, if it watches it. This is part of the request, not of the reply, so that
   * a replica can announce a change at once.
   */
  readonly heap?: HeapReport | undefined;
  /** Asks the recipient to probe its disk and its links now. A later reply has the results. */
  readonly wantsNewEvidence: boolean;
  /**
   * The requester's digests of its state, if it has computed any. Like `heap`, they are part of the
   * request, so that the peers learn of a digest even if it makes the requester stop.
   */
  readonly digests?: DigestHistory | undefined;
}

const requestFlags = { wantsNewEvidence: 1, hasDigests: 2 } as const;

/** Far more than a replica has members and joining peers. */
const evidencePeersMax = 2_048;
const alarmKindsMax = 64;

/** The wire code of an obstacle is its index plus one. */
const obstacles = ['waiting', 'non-voter', 'log-full', 'disk-stalled'] as const;
/** Why a replica cannot vote. */
export type Obstacle = (typeof obstacles)[number];

/** What is wrong with a replica, although it may be able to vote. */
export interface Condition {
  /** The kinds of its active alarms. A later version may know more kinds. */
  readonly alarms: readonly string[];
  /** True if the thread of its state machine has not run for seconds. */
  readonly isBlocked: boolean;
  /** True if it fails all reads and commands, as when its state may have diverged. */
  readonly refusesCalls: boolean;
}

/** A replica's evidence that it can vote. Ages are in milliseconds, as of the reply. */
export interface Evidence extends Condition {
  /** The number of the replica's configuration. */
  readonly configuration: number;
  readonly obstacle: Obstacle | undefined;
  /** The usual time to a durable write, or the age of a pending write if that is more. */
  readonly writeMs: number;
  /** The age of the last durable write. */
  readonly writeAgeMs: number;
  /** For each peer, the age of its last confirmation of a full-size packet. */
  readonly deliveryAges: readonly (readonly [peer: ReplicaId, ageMs: number])[];
  /**
   * The members that do not keep up with this replica's proposals, and this replica itself while it
   * lacks decided slots. Undefined unless it leads.
   */
  readonly lateMembers: readonly ReplicaId[] | undefined;
}

/** Whether a replica was started with the options `snapshots` and `configChange`. */
export interface InstalledParts {
  readonly hasSnapshots: boolean;
  readonly hasConfigChange: boolean;
}

/** What a replica supports. It is fixed until the replica restarts. */
export interface Capabilities extends InstalledParts {
  /** The highest protocol version, application version and payload size that it can handle. */
  readonly supported: GroupSettings;
  readonly membersMax: number;
  /** The release that it was started with, if its state machine has releases. */
  readonly release?: string | undefined;
  /** The release without which it can neither execute nor lead, if any. Only this may change. */
  readonly missingRelease?: string | undefined;
}

/** The wire code of a state is its index. */
const skipStates = ['uncertain', 'checking', 'unexecuted', 'recorded', 'agreed'] as const;

/** A slot that a replica skips, or has been told to skip. */
export interface SkipReport {
  readonly slot: Slot;
  /**
   * - `checking`: the replica will soon know more, as when its log has passed the rollback check.
   * - `uncertain`: the replica may have executed the slot. `unexecuted`: it has not.
   * - `recorded`: its log says that it never will.
   * - `agreed`: the logs of all members say so.
   */
  readonly state: (typeof skipStates)[number];
}

export interface StatusReply extends Capabilities {
  readonly kind: 'status-reply';
  readonly requestId: StatusRequestId;
  /** The random ID that the sender chose at startup. */
  readonly runId: number;
  readonly wallMs: number;
  /** The group's settings, as of the sender's last executed slot. */
  readonly settings: GroupSettings;
  /** The oldest slot in the sender's log. */
  readonly firstSlot: Slot;
  /** The sender's last executed slot. */
  readonly executedThrough: Slot;
  /** The number that the application passed to `setVotePayload`. */
  readonly votePayload: bigint;
  /** True if the sender's log is almost out of space. */
  readonly isLogFull: boolean;
  /** The sender's election settings. Omitted unless the requester is a member. */
  readonly election: ElectionStatus | undefined;
  /** The sender's checksums of executed slots. Omitted if the requester is already up to date. */
  readonly checksums: ChecksumHistory | undefined;
  /** Nothing sets or uses this text. It keeps its place, so that the later fields keep theirs. */
  readonly metadata?: Uint8Array | undefined;
  readonly evidence?: Evidence | undefined;
  /** Names the sender's JavaScript runtime, processor and locale; see `jsRuntime.describe`. */
  readonly jsRuntime: string;
  /** The last slot in which the sender may have voted. */
  readonly lastSlot: Slot;
  readonly skips: readonly SkipReport[];
  /** Undefined if the sender has an RSL version that never holds its answers. */
  readonly agreement?: AgreementStatus | undefined;
}

export function writeStatusRequest(request: StatusRequest, out: ByteWriter): void {
  writeRequestId(request.id, out);
  out.u64(request.checksumsThrough);
  out.u8(request.heap === undefined ? 0 : 1);
  if (request.heap !== undefined) {
    out.u64(request.heap.slot);
    out.u64(request.heap.roomBytes);
    out.u8(request.heap.isFull ? 1 : 0);
  }
  const evidenceFlag = request.wantsNewEvidence ? requestFlags.wantsNewEvidence : 0;
  out.u8(evidenceFlag | (request.digests === undefined ? 0 : requestFlags.hasDigests));
  request.digests?.write(out);
}

export function readStatusRequest(reader: ByteReader): StatusRequest {
  const [id, checksumsThrough] = [readRequestId(reader), reader.u64()];
  const heap =
    reader.u8() === 1
      ? { slot: reader.u64(), roomBytes: reader.u64(), isFull: reader.u8() === 1 }
      : undefined;
  const flags = reader.u8();
  const wantsNewEvidence = (flags & requestFlags.wantsNewEvidence) !== 0;
  const digests = (flags & requestFlags.hasDigests) === 0 ? undefined : DigestHistory.read(reader);
  reader.skip(reader.remaining);
  return { kind: 'status-request', id, checksumsThrough, heap, wantsNewEvidence, digests };
}

export function writeStatusReply(reply: StatusReply, out: ByteWriter): void {
  writeRequestId(reply.requestId, out);
  out.u64(reply.runId);
  out.u64(reply.wallMs);
  writeGroupSettings(reply.supported, out);
  writeGroupSettings(reply.settings, out);
  out.u32(reply.membersMax);
  out.u64(reply.firstSlot);
  out.u64(reply.executedThrough);
  out.big64(reply.votePayload);
  out.u8(reply.hasSnapshots ? 1 : 0);
  out.u8(reply.hasConfigChange ? 1 : 0);
  out.shortText(reply.release ?? '');
  out.shortText(reply.missingRelease ?? '');
  out.u8(reply.checksums === undefined ? 0 : 1);
  reply.checksums?.write(out);
  out.u8(reply.election === undefined ? 0 : 1);
  if (reply.election !== undefined) writeElection(reply.election, out);
  out.u8(reply.isLogFull ? 1 : 0);
  writeText(reply.metadata, out);
  out.u8(reply.evidence === undefined ? 0 : 1);
  if (reply.evidence !== undefined) writeEvidence(reply.evidence, out);
  out.shortText(reply.jsRuntime);
  out.u64(reply.lastSlot);
  out.u16(reply.skips.length);
  for (const { slot, state } of reply.skips) {
    out.u64(slot);
    out.u8(skipStates.indexOf(state));
  }
  if (reply.agreement !== undefined) writeAgreementStatus(reply.agreement, out);
}

function writeEvidence(evidence: Evidence, out: ByteWriter): void {
  const { deliveryAges, lateMembers, obstacle } = evidence;
  const writeDuration = (ms: number): void => out.u32(Math.min(2 ** 32 - 1, Math.ceil(ms)));
  out.u32(evidence.configuration);
  out.u8(obstacle === undefined ? 0 : obstacles.indexOf(obstacle) + 1);
  writeDuration(evidence.writeMs);
  writeDuration(evidence.writeAgeMs);
  out.u16(deliveryAges.length);
  for (const [peer, ageMs] of deliveryAges) {
    out.u16(peer);
    writeDuration(ageMs);
  }
  out.u8(evidence.alarms.length);
  for (const kind of evidence.alarms) out.shortText(kind);
  out.u8(evidence.isBlocked ? 1 : 0);
  out.u8(evidence.refusesCalls ? 1 : 0);
  out.u8(lateMembers === undefined ? 0 : 1);
  if (lateMembers === undefined) return;
  out.u16(lateMembers.length);
  for (const id of lateMembers) out.u16(id);
}

function readEvidence(reader: ByteReader): Evidence {
  const readCount = (): number => {
    const count = reader.u16();
    if (count > evidencePeersMax) throw frameError(`a peer's evidence lists ${count} replicas`);
    return count;
  };
  const [configuration, obstacleCode] = [reader.u32(), reader.u8()];
  return {
    configuration,
    // A later version may know more obstacles. They all mean that the replica cannot vote.
    obstacle: obstacleCode === 0 ? undefined : (obstacles[obstacleCode - 1] ?? 'non-voter'),
    writeMs: reader.u32(),
    writeAgeMs: reader.u32(),
    deliveryAges: reader.list(readCount(), () => [reader.u16(), reader.u32()] as const),
    alarms: readAlarmKinds(reader),
    isBlocked: reader.u8() === 1,
    refusesCalls: reader.u8() === 1,
    lateMembers: reader.u8() === 1 ? reader.list(readCount(), () => reader.u16()) : undefined,
  };
}

/** Checks the kinds, because they appear in messages for the operator. */
function readAlarmKinds(reader: ByteReader): string[] {
  const kinds = reader.list(reader.u8(), () => reader.shortText());
  if (kinds.length <= alarmKindsMax && kinds.every((kind) => /^[a-z-]{1,32}$/.test(kind)))
    return kinds;
  throw frameError(`a peer's evidence lists ${kinds.length} alarms, too many or with a bad name`);
}

export function writeText(text: Uint8Array | undefined, out: ByteWriter): void {
  out.u16(text?.length ?? 0);
  if (text !== undefined) out.raw(text);
}

/** Reads a peer's report. */
export function readText(reader: ByteReader): Uint8Array | undefined {
  const length = reader.u16();
  if (length > reportBytesMax) throw frameError(`a peer's report has ${length} bytes`);
  // The bytes are copied, because the reply outlives its frame.
  return length === 0 ? undefined : new Uint8Array(reader.raw(length));
}

function writeElection(election: ElectionStatus, out: ByteWriter): void {
  out.i16(election.priority);
  out.u8(election.canLead ? 1 : 0);
  out.u32(election.electionTimeoutMsMin);
  out.u16(election.withholdsVotesFrom.length);
  for (const id of election.withholdsVotesFrom) out.u16(id);
  writeCookie(election.leaderCookie, out);
}

const readElection = (reader: ByteReader): ElectionStatus => ({
  priority: reader.i16(),
  canLead: reader.u8() === 1,
  electionTimeoutMsMin: reader.u32(),
  withholdsVotesFrom: reader.list(reader.u16(), () => reader.u16()),
  leaderCookie: readCookie(reader),
});

export function readStatusReply(reader: ByteReader): StatusReply {
  const reply: StatusReply = {
    kind: 'status-reply',
    requestId: readRequestId(reader),
    runId: reader.u64(),
    wallMs: reader.u64(),
    supported: readGroupSettings(reader),
    settings: readGroupSettings(reader),
    membersMax: reader.u32(),
    firstSlot: reader.u64(),
    executedThrough: reader.u64(),
    votePayload: reader.big64(),
    hasSnapshots: reader.u8() === 1,
    hasConfigChange: reader.u8() === 1,
    release: reader.shortText() || undefined,
    missingRelease: reader.shortText() || undefined,
    checksums: reader.u8() === 1 ? ChecksumHistory.read(reader) : undefined,
    election: reader.u8() === 1 ? readElection(reader) : undefined,
    isLogFull: reader.u8() === 1,
    metadata: readText(reader),
    evidence: reader.u8() === 1 ? readEvidence(reader) : undefined,
    jsRuntime: reader.shortText(),
    lastSlot: reader.u64(),
    skips: reader.list(reader.u16(), () => ({
      slot: reader.u64(),
      state: skipStates[reader.u8()] ?? 'uncertain',
    })),
    agreement: reader.remaining > 0 ? readAgreementStatus(reader) : undefined,
  };
  reader.skip(reader.remaining);
  return reply;
}

function writeRequestId({ runId, sentAtMs, sentAtWallMs }: StatusRequestId, out: ByteWriter): void {
  out.u64(runId);
  out.u64(sentAtMs);
  out.u64(sentAtWallMs);
}

const readRequestId = (reader: ByteReader): StatusRequestId => ({
  runId: reader.u64(),
  sentAtMs: reader.u64(),
  sentAtWallMs: reader.u64(),
});
