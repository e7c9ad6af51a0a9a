/** What hosts say to each other beside the protocol: forwarding commands, and forming a group. */
import { FrameError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { StoreVersion } from '../paxos/log-record.ts';
import type { Membership } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import { unreachable } from '../unreachable.ts';
import { crc32 } from './checksum.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import { channels, type Frame, type FrameWriter } from './frame.ts';
import { decodeMembership, encodeMembership } from './membership-codec.ts';

/** Commands for the leader of `ballot`, numbered 1, 2, 3 … for that ballot and this start. */
export interface ForwardMessage {
  readonly kind: 'forward';
  readonly ballot: Ballot;
  readonly number: number;
  /** One or more, one after the other, all of one start of the sender. */
  readonly segments: Uint8Array;
}

/** "I have every forward of yours up to this number." */
export interface ForwardAck {
  readonly kind: 'forward-ack';
  readonly ballot: Ballot;
  readonly epoch: number;
  readonly received: number;
}

/** A leader with nothing to do: may it, and whoever it says this to, go without ticks? */
export interface QuiesceRequest {
  readonly kind: 'quiesce';
  readonly ballot: Ballot;
  /** Of this leader's ballot; the answer carries it back. */
  readonly round: number;
  /** Nothing was proposed beyond. */
  readonly decidedThrough: Slot;
}

/** "I have executed that much, and sleep from now on." */
export interface QuiesceAck {
  readonly kind: 'quiesce-ack';
  readonly ballot: Ballot;
  readonly round: number;
}

/** "I follow this ballot, and am awake again": whoever leads in it is to be awake too. */
export interface WakeMessage {
  readonly kind: 'wake';
  readonly ballot: Ballot;
}

/** Where is the group? Asked by whoever knows no configuration. */
export interface DiscoverRequest {
  readonly kind: 'discover';
}

/** Will you form this group? Asked of every member before anybody votes (S10). */
export interface BootstrapRequest {
  readonly kind: 'bootstrap-request';
  readonly membership: Membership;
}

/** Durably agreed to form the group of this id, and no other ever. */
export interface BootstrapAccepted {
  readonly kind: 'bootstrap-accepted';
  readonly group: string;
}

/** Agreed to another set before; or is not in this one. */
export interface BootstrapRefused {
  readonly kind: 'bootstrap-refused';
  readonly group: string;
  readonly reason: string;
}

/** The group is formed, and this is its configuration. */
export interface BootstrappedMessage {
  readonly kind: 'bootstrapped';
  readonly membership: Membership;
}

/** The same, and nobody needs the configuration before it any more (R5). */
export interface SettledMessage {
  readonly kind: 'settled';
  readonly membership: Membership;
}

/** "My store is in this start, and at this position; this is how the start found it" (S2a). */
export interface StoreVersionMessage {
  readonly kind: 'store-version';
  /** Wants to hear what is remembered of it. */
  readonly wantsReply: boolean;
  readonly count: number;
  readonly nonce: number;
  readonly position: number;
  readonly atStartup: Omit<StoreVersion, 'store'>;
}

/** What is remembered of the store of whoever asked in the start of this nonce. */
export interface StoreVersionReply {
  readonly kind: 'store-version-reply';
  readonly nonce: number;
  /** More than the store was found with: it is an older copy. */
  readonly isRollback: boolean;
  readonly position: number;
}

export type QuiescenceMessage = QuiesceRequest | QuiesceAck | WakeMessage;

export type EngineMessage =
  | ForwardMessage
  | ForwardAck
  | QuiescenceMessage
  | DiscoverRequest
  | BootstrapRequest
  | BootstrapAccepted
  | BootstrapRefused
  | BootstrappedMessage
  | SettledMessage
  | StoreVersionMessage
  | StoreVersionReply;
export type EngineMessageKind = EngineMessage['kind'];

/** Never renumbered. */
export const engineMessageKinds: Readonly<
  Record<EngineMessageKind, readonly [channel: number, kind: number]>
> = {
  forward: [channels.requests, 16],
  'forward-ack': [channels.requests, 17],
  quiesce: [channels.requests, 18],
  'quiesce-ack': [channels.requests, 19],
  wake: [channels.requests, 20],
  discover: [channels.bootstrap, 1],
  'bootstrap-request': [channels.bootstrap, 2],
  'bootstrap-accepted': [channels.bootstrap, 3],
  'bootstrap-refused': [channels.bootstrap, 4],
  bootstrapped: [channels.bootstrap, 5],
  'store-version': [channels.bootstrap, 6],
  'store-version-reply': [channels.bootstrap, 7],
  settled: [channels.bootstrap, 8],
};

const kindOfCode = new Map(
  Object.entries(engineMessageKinds).map(([kind, [channel, code]]) => [
    channel * 256 + code,
    kind as EngineMessageKind,
  ]),
);

export function writeEngineMessage(message: EngineMessage, out: FrameWriter): void {
  const { fields } = out;
  switch (message.kind) {
    case 'forward':
      fields.ballot(message.ballot);
      fields.u64(message.number);
      return out.value({ bytes: message.segments, checksum: crc32(message.segments) });
    case 'forward-ack':
      fields.ballot(message.ballot);
      fields.u64(message.epoch);
      return fields.u64(message.received);
    case 'quiesce':
      fields.ballot(message.ballot);
      fields.u64(message.round);
      return fields.u64(message.decidedThrough);
    case 'quiesce-ack':
      fields.ballot(message.ballot);
      return fields.u64(message.round);
    case 'wake':
      return fields.ballot(message.ballot);
    case 'discover':
      return;
    case 'bootstrap-request':
    case 'settled':
    case 'bootstrapped': {
      const bytes = encodeMembership(message.membership);
      return out.value({ bytes, checksum: crc32(bytes) });
    }
    case 'bootstrap-accepted':
      return fields.raw(Buffer.from(message.group, 'hex'));
    case 'bootstrap-refused': {
      fields.raw(Buffer.from(message.group, 'hex'));
      const reason = Buffer.from(message.reason.slice(0, 500));
      return out.value({ bytes: reason, checksum: crc32(reason) });
    }
    case 'store-version':
      fields.u8(message.wantsReply ? 1 : 0);
      writeStanding(message, fields);
      return writeStanding(message.atStartup, fields);
    case 'store-version-reply':
      fields.u64(message.nonce);
      fields.u8(message.isRollback ? 1 : 0);
      return fields.u64(message.position);
    default:
      return unreachable(message);
  }
}

/** FrameError for anything that is no message; undefined for a kind that is not a host's. */
export function readEngineMessage(frame: Frame, membersMax: number): EngineMessage | undefined {
  const kind = kindOfCode.get(frame.channel * 256 + frame.kind);
  if (kind === undefined) return undefined;
  const message = readFields(kind, frame, membersMax);
  frame.fields.end();
  frame.values.end();
  return message;
}

function readFields(kind: EngineMessageKind, frame: Frame, membersMax: number): EngineMessage {
  const { fields, values } = frame;
  switch (kind) {
    case 'forward': {
      const ballot = fields.ballot();
      return { kind, ballot, number: fields.u64(), segments: values.nextBytes(fields) };
    }
    case 'forward-ack':
      return { kind, ballot: fields.ballot(), epoch: fields.u64(), received: fields.u64() };
    case 'quiesce': {
      const ballot = fields.ballot();
      return { kind, ballot, round: fields.u64(), decidedThrough: fields.u64() };
    }
    case 'quiesce-ack':
      return { kind, ballot: fields.ballot(), round: fields.u64() };
    case 'wake':
      return { kind, ballot: fields.ballot() };
    case 'discover':
      return { kind };
    case 'bootstrap-request':
    case 'settled':
    case 'bootstrapped':
      return { kind, membership: decodeMembership(values.nextBytes(fields), membersMax) };
    case 'bootstrap-accepted':
      return { kind, group: Buffer.from(fields.raw(8)).toString('hex') };
    case 'bootstrap-refused': {
      const group = Buffer.from(fields.raw(8)).toString('hex');
      const reason = Buffer.from(values.nextBytes(fields)).toString('utf8');
      if (reason.length > 500) throw new FrameError('a reason of more than 500 characters');
      return { kind, group, reason };
    }
    case 'store-version': {
      const wantsReply = fields.u8() === 1;
      return { kind, wantsReply, ...readStanding(fields), atStartup: readStanding(fields) };
    }
    case 'store-version-reply': {
      const nonce = fields.u64();
      return { kind, nonce, isRollback: fields.u8() === 1, position: fields.u64() };
    }
    default:
      return unreachable(kind);
  }
}

function writeStanding(standing: Omit<StoreVersion, 'store'>, fields: ByteWriter): void {
  fields.u64(standing.count);
  fields.u64(standing.nonce);
  fields.u64(standing.position);
}

const readStanding = (fields: ByteReader): Omit<StoreVersion, 'store'> => ({
  count: fields.u64(),
  nonce: fields.u64(),
  position: fields.u64(),
});
