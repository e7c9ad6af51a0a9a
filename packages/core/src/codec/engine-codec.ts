/** Encodes the non-Paxos messages: forwarding, idling, probes, group creation, rollback checks. */
import { unreachable } from '@rsl/contracts';
import { frameError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { StoreVersion } from '../paxos/log-record.ts';
import type { Membership } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import {
  type ConfirmReply,
  type ConfirmRequest,
  readConfirmReply,
  writeConfirmReply,
} from './agreement-codec.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import {
  channels,
  type Frame,
  type FrameWriter,
  indexByWireCode,
  type WireCode,
  wireCodeKey,
} from './frame.ts';
import { decodeMembership, encodeMembership } from './membership-codec.ts';
import {
  readStatusReply,
  readStatusRequest,
  readText,
  type StatusReply,
  type StatusRequest,
  writeStatusReply,
  writeStatusRequest,
  writeText,
} from './status-codec.ts';

/** Commands that a follower forwards to the leader of `ballot`. */
export interface ForwardMessage {
  readonly kind: 'forward';
  readonly ballot: Ballot;
  /** The sequence number. It starts again at 1 when the ballot changes or the sender restarts. */
  readonly number: number;
  /** One or more concatenated sub-batches (see sub-batch.ts), all with the same `runId`. */
  readonly subBatches: Uint8Array;
}

/** The leader has received every forward message up to and including number `received`. */
export interface ForwardAck {
  readonly kind: 'forward-ack';
  readonly ballot: Ballot;
  /** The random ID that the follower chose at startup, so it can ignore acks for an earlier run. */
  readonly runId: number;
  readonly received: number;
  /**
   * How many bytes the follower may send after message number `received`. As long as any room is
   * left, it may send one more whole message.
   */
  readonly roomBytes: number;
}

/** An idle leader asks the recipient to become quiescent, that is, to suspend its timers. */
export interface QuiesceRequest {
  readonly kind: 'quiesce';
  readonly ballot: Ballot;
  /** Numbers the requests within the ballot. The ack echoes this number. */
  readonly round: number;
  /** The leader has proposed nothing after this slot. */
  readonly decidedThrough: Slot;
}

/** The sender has executed through the request's `decidedThrough` and suspended its timers. */
export interface QuiesceAck {
  readonly kind: 'quiesce-ack';
  readonly ballot: Ballot;
  readonly round: number;
}

/** A follower has resumed its timers, and asks the leader of `ballot` to do the same. */
export interface WakeMessage {
  readonly kind: 'wake';
  readonly ballot: Ballot;
}

/** Sent by a replica that knows no configuration, to ask a peer for the current one. */
export interface DiscoverRequest {
  readonly kind: 'discover';
}

/** Proposes the initial membership. Every member must accept before any of them votes. */
export interface CreationRequest {
  readonly kind: 'creation-request';
  readonly membership: Membership;
}

/** The sender has durably accepted the initial membership of `group`, and will accept no other. */
export interface CreationAccepted {
  readonly kind: 'creation-accepted';
  readonly group: string;
}

/** The sender has already agreed to a different membership, or is not in the proposed one. */
export interface CreationRefused {
  readonly kind: 'creation-refused';
  readonly group: string;
  readonly reason: string;
}

/** The group has been created, and has this configuration. */
export interface GroupCreated {
  readonly kind: 'group-created';
  readonly membership: Membership;
}

/** Like `group-created`, but adds that the previous configuration's logs are no longer needed. */
export interface ReconfigurationCompleteMessage {
  readonly kind: 'reconfiguration-complete';
  readonly membership: Membership;
}

/**
 * Why the sender refuses the recipient. The wire code of a reason is its index.
 *
 * - `not-member`: the recipient is not a member.
 * - `not-initial-member`: the recipient is not a member, and the membership has never changed.
 * - `removed`: the recipient was removed from the group.
 * - `not-listed`: the sender has no group yet, and does not list the recipient as a peer.
 * - `other-group`: the recipient's frames carry the ID of a different group with the same name.
 */
const refusalReasons = [
  'not-member',
  'not-initial-member',
  'removed',
  'not-listed',
  'other-group',
] as const;
export type RefusalReason = (typeof refusalReasons)[number];

/** The sender does not let the recipient read or write. */
export interface NotAdmittedMessage {
  readonly kind: 'not-admitted';
  readonly reason: RefusalReason;
}

/**
 * The version of the sender's store (its log). Peers record it in order to detect when the store is
 * replaced by an older copy of itself.
 */
export interface StoreVersionMessage {
  readonly kind: 'store-version';
  /** Asks the recipient to compare `atStartup` with the last version it recorded for the sender. */
  readonly wantsReply: boolean;
  /** How many times a replica has started with this store. */
  readonly count: number;
  /** A random number, chosen at each start. */
  readonly nonce: number;
  /** The log's write counter; see `LogInfo.position`. */
  readonly position: number;
  /** The version that the sender found in its log at startup. */
  readonly atStartup: Omit<StoreVersion, 'store'>;
}

/** Answers a `store-version` message, and echoes its `nonce`. */
export interface StoreVersionReply {
  readonly kind: 'store-version-reply';
  readonly nonce: number;
  /** The recorded version is later than `atStartup`, so the store was replaced by an older copy. */
  readonly isRollback: boolean;
  /** The last position that the sender recorded for the recipient's store. */
  readonly position: number;
}

/** The wire code of a route is its index. */
const probeRoutes = ['votes', 'outbound', 'inbound', 'delivery'] as const;
/** More than an Ethernet packet holds, so that a path that drops full-size packets is noticed. */
const deliveryPadding = new Uint8Array(2_048);
/**
 * Selects what a probe measures. Two replicas are connected by two ordered streams (*lanes*): the
 * bulk lane for large messages, and the votes lane.
 *
 * - `votes`: out and back on the votes lane.
 * - `outbound`: out on the bulk lane, and back on the votes lane.
 * - `inbound`: out on the votes lane, and back on both lanes, so that their delays can be compared.
 *   The echo on the votes lane has the route `votes`.
 * - `delivery`: like `outbound`, but the probe is padded to more than one packet.
 */
export type ProbeRoute = (typeof probeRoutes)[number];

/** Measures a round trip. A `link-probe` is answered by a `link-echo` with the same fields. */
export interface LinkProbe {
  readonly kind: 'link-probe' | 'link-echo';
  readonly route: ProbeRoute;
  /** The monotonic time of the replica that sent the probe, in whole milliseconds. */
  readonly sentAtMs: number;
}

/** Tells a peer that a large frame from that peer is still arriving, though slowly. */
export interface LinkProgress {
  readonly kind: 'link-progress';
}

/** See `ReportChannel`. Only a reply has a `text`. */
export interface ReportMessage {
  readonly kind: 'report-request' | 'report-reply';
  readonly text?: string | undefined;
}

export type LinkMessage = LinkProbe | LinkProgress;

export type QuiescenceMessage = QuiesceRequest | QuiesceAck | WakeMessage;

export type EngineMessage =
  | ForwardMessage
  | ForwardAck
  | QuiescenceMessage
  | LinkMessage
  | DiscoverRequest
  | CreationRequest
  | CreationAccepted
  | CreationRefused
  | GroupCreated
  | ReconfigurationCompleteMessage
  | NotAdmittedMessage
  | StoreVersionMessage
  | StoreVersionReply
  | ReportMessage
  | ConfirmRequest
  | ConfirmReply
  | StatusRequest
  | StatusReply;
export type EngineMessageKind = EngineMessage['kind'];

/** These codes are part of the wire format and must never change. */
export const engineMessageKinds: Readonly<Record<EngineMessageKind, WireCode>> = {
  forward: [channels.requests, 16],
  'forward-ack': [channels.requests, 17],
  quiesce: [channels.requests, 18],
  'quiesce-ack': [channels.requests, 19],
  wake: [channels.requests, 20],
  'status-request': [channels.requests, 21],
  'status-reply': [channels.requests, 22],
  'link-probe': [channels.requests, 23],
  'link-echo': [channels.requests, 24],
  'link-progress': [channels.requests, 25],
  'report-request': [channels.requests, 26],
  'report-reply': [channels.requests, 27],
  'confirm-request': [channels.requests, 28],
  'confirm-reply': [channels.requests, 29],
  discover: [channels.creation, 1],
  'creation-request': [channels.creation, 2],
  'creation-accepted': [channels.creation, 3],
  'creation-refused': [channels.creation, 4],
  'group-created': [channels.creation, 5],
  'store-version': [channels.creation, 6],
  'store-version-reply': [channels.creation, 7],
  'reconfiguration-complete': [channels.creation, 8],
  'not-admitted': [channels.creation, 9],
};

const groupIdBytes = 8;
const reasonLengthMax = 500;
const kindOfCode = indexByWireCode(engineMessageKinds);

const isPadded = ({ kind, route }: LinkProbe): boolean =>
  kind === 'link-probe' && route === 'delivery';

export function writeEngineMessage(message: EngineMessage, out: FrameWriter): void {
  const { fields } = out;
  switch (message.kind) {
    case 'forward':
      fields.ballot(message.ballot);
      fields.u64(message.number);
      return out.bytes(message.subBatches);
    case 'forward-ack':
      fields.ballot(message.ballot);
      fields.u64(message.runId);
      fields.u64(message.received);
      return fields.u32(message.roomBytes);
    case 'quiesce':
      fields.ballot(message.ballot);
      fields.u64(message.round);
      return fields.u64(message.decidedThrough);
    case 'quiesce-ack':
      fields.ballot(message.ballot);
      return fields.u64(message.round);
    case 'wake':
      return fields.ballot(message.ballot);
    case 'status-request':
      return writeStatusRequest(message, fields);
    case 'status-reply':
      return writeStatusReply(message, fields);
    case 'confirm-request':
      return fields.u64(message.through);
    case 'confirm-reply':
      return writeConfirmReply(message, fields);
    case 'link-probe':
    case 'link-echo':
      return writeProbe(message, fields);
    case 'report-reply':
      return writeText(Buffer.from(message.text ?? '', 'latin1'), fields);
    case 'report-request':
    case 'link-progress':
    case 'discover':
      return;
    case 'creation-request':
    case 'reconfiguration-complete':
    case 'group-created':
      return out.bytes(encodeMembership(message.membership));
    case 'creation-accepted':
      return fields.raw(Buffer.from(message.group, 'hex'));
    case 'creation-refused':
      fields.raw(Buffer.from(message.group, 'hex'));
      return out.bytes(Buffer.from(message.reason.slice(0, reasonLengthMax)));
    case 'not-admitted':
      return fields.u8(refusalReasons.indexOf(message.reason));
    case 'store-version':
      return writeStoreVersion(message, fields);
    case 'store-version-reply':
      fields.u64(message.nonce);
      fields.u8(message.isRollback ? 1 : 0);
      return fields.u64(message.position);
    default:
      return unreachable(message);
  }
}

/**
 * Returns undefined if the frame is not an engine message. Throws RSL_FRAME_INVALID if malformed.
 */
export function readEngineMessage(frame: Frame): EngineMessage | undefined {
  const kind = kindOfCode.get(wireCodeKey(frame.channel, frame.kind));
  if (kind === undefined) return undefined;
  const message = readFields(kind, frame);
  frame.fields.end();
  frame.values.end();
  return message;
}

function writeProbe(probe: LinkProbe, fields: ByteWriter): void {
  fields.u8(probeRoutes.indexOf(probe.route));
  fields.u64(probe.sentAtMs);
  if (isPadded(probe)) fields.raw(deliveryPadding);
}

function readProbe(kind: LinkProbe['kind'], { fields }: Frame): LinkProbe {
  const probe = { kind, route: readRoute(fields), sentAtMs: fields.u64() };
  if (isPadded(probe)) fields.skip(deliveryPadding.length);
  return probe;
}

function readFields(kind: EngineMessageKind, frame: Frame): EngineMessage {
  const { fields, values } = frame;
  switch (kind) {
    case 'forward': {
      const ballot = fields.ballot();
      return { kind, ballot, number: fields.u64(), subBatches: values.nextBytes(fields) };
    }
    case 'forward-ack': {
      const ballot = fields.ballot();
      const runId = fields.u64();
      return { kind, ballot, runId, received: fields.u64(), roomBytes: fields.u32() };
    }
    case 'quiesce': {
      const ballot = fields.ballot();
      return { kind, ballot, round: fields.u64(), decidedThrough: fields.u64() };
    }
    case 'quiesce-ack':
      return { kind, ballot: fields.ballot(), round: fields.u64() };
    case 'wake':
      return { kind, ballot: fields.ballot() };
    case 'status-request':
      return readStatusRequest(fields);
    case 'status-reply':
      return readStatusReply(fields);
    case 'confirm-request':
      return { kind, through: fields.u64() };
    case 'confirm-reply':
      return readConfirmReply(fields);
    case 'link-probe':
    case 'link-echo':
      return readProbe(kind, frame);
    case 'report-reply':
      return { kind, text: Buffer.from(readText(fields) ?? []).toString('latin1') };
    case 'report-request':
    case 'link-progress':
    case 'discover':
      return { kind };
    case 'creation-request':
    case 'reconfiguration-complete':
    case 'group-created':
      return { kind, membership: decodeMembership(values.nextBytes(fields)) };
    case 'creation-accepted':
      return { kind, group: Buffer.from(fields.raw(groupIdBytes)).toString('hex') };
    case 'creation-refused':
      return readCreationRefused(frame);
    case 'not-admitted': {
      const reason = refusalReasons[fields.u8()];
      if (reason === undefined) throw frameError('unknown reason for a refusal');
      return { kind, reason };
    }
    case 'store-version':
      return readStoreVersion(fields);
    case 'store-version-reply': {
      const nonce = fields.u64();
      return { kind, nonce, isRollback: fields.u8() === 1, position: fields.u64() };
    }
    default:
      return unreachable(kind);
  }
}

function readCreationRefused({ fields, values }: Frame): CreationRefused {
  const group = Buffer.from(fields.raw(groupIdBytes)).toString('hex');
  const reason = Buffer.from(values.nextBytes(fields)).toString('utf8');
  if (reason.length > reasonLengthMax)
    throw frameError(`refusal reason exceeds ${reasonLengthMax} characters`);
  return { kind: 'creation-refused', group, reason };
}

function readRoute(fields: ByteReader): ProbeRoute {
  const route = probeRoutes[fields.u8()];
  if (route === undefined) throw frameError('unknown route of a link probe');
  return route;
}

function writeStoreVersion(message: StoreVersionMessage, fields: ByteWriter): void {
  fields.u8(message.wantsReply ? 1 : 0);
  writeVersion(message, fields);
  writeVersion(message.atStartup, fields);
}

function readStoreVersion(fields: ByteReader): StoreVersionMessage {
  const wantsReply = fields.u8() === 1;
  const version = readVersion(fields);
  return { kind: 'store-version', wantsReply, ...version, atStartup: readVersion(fields) };
}

function writeVersion(version: Omit<StoreVersion, 'store'>, fields: ByteWriter): void {
  fields.u64(version.count);
  fields.u64(version.nonce);
  fields.u64(version.position);
}

const readVersion = (fields: ByteReader): Omit<StoreVersion, 'store'> => ({
  count: fields.u64(),
  nonce: fields.u64(),
  position: fields.u64(),
});
