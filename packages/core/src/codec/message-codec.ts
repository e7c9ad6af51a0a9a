/** Encodes and decodes the messages in paxos/messages.ts; see docs/reference/wire-format.md. */
import { unreachable } from '@rsl/contracts';
import { frameError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type {
  Heartbeat,
  HeartbeatReply,
  LearnReply,
  Message,
  MessageKind,
  Phase1a,
  Phase1b,
  ReadReply,
  SlotReport,
  TransferReply,
  TransferRequest,
} from '../paxos/messages.ts';
import { lastSlotOf } from '../paxos/messages.ts';
import type { Slot } from '../paxos/slot.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import {
  channels,
  type Frame,
  type FrameWriter,
  indexByWireCode,
  type WireCode,
  wireCodeKey,
} from './frame.ts';

/** These codes are part of the wire format and must never change. */
export const messageKinds: Readonly<Record<MessageKind, WireCode>> = {
  '1a': [channels.paxos, 1],
  '1b': [channels.paxos, 2],
  '2a': [channels.paxos, 3],
  '2b': [channels.paxos, 4],
  nack: [channels.paxos, 5],
  heartbeat: [channels.paxos, 6],
  'heartbeat-reply': [channels.paxos, 7],
  decided: [channels.paxos, 8],
  'pre-vote': [channels.paxos, 9],
  'pre-vote-granted': [channels.paxos, 10],
  'timeout-now': [channels.paxos, 11],
  'lease-grant': [channels.paxos, 12],
  'transfer-request': [channels.paxos, 13],
  'transfer-reply': [channels.paxos, 14],
  'learn-request': [channels.learning, 1],
  'learn-reply': [channels.learning, 2],
  'read-request': [channels.requests, 1],
  'read-reply': [channels.requests, 2],
  subscribe: [channels.requests, 3],
};

const kindByCode = indexByWireCode(messageKinds);

/**
 * The states of a slot in a 1b, indexed by wire code. 'lost' means that the acceptor voted, but the
 * stored value is corrupt. 'logged' stands for a range of decided slots whose values are in the
 * acceptor's log but not in the message.
 */
const slotStates = ['voted', 'decided', 'lost', 'logged'] as const;

/** Indexed by wire code. 'leading' means that the target of the transfer already leads. */
const transferOutcomes = [
  'leading',
  'not-a-member',
  'not-a-voter',
  'no-other-voter',
  'disconnected',
  'unwilling',
  'behind',
  'timeout',
] as const;

/** Writes the fields and values of `message`. Call `out.begin` first. */
export function writeMessage(message: Message, out: FrameWriter): void {
  const { fields } = out;
  switch (message.kind) {
    case '1a':
      return write1a(message, fields);
    case '1b':
      return write1b(message, out);
    case '2a':
      fields.ballot(message.ballot);
      fields.u64(message.base); // The first slot in which the leader needs the receiver's vote.
      fields.u64(message.slot);
      fields.u64(message.decidedThrough);
      return out.value(message.value);
    case '2b':
      fields.ballot(message.ballot);
      fields.u64(message.through);
      return fields.big64(message.payload); // Application data that Paxos does not interpret.
    case 'nack':
      fields.ballot(message.ballot);
      return fields.ballot(message.promised);
    case 'heartbeat':
      return writeHeartbeat(message, fields);
    case 'lease-grant':
      fields.ballot(message.ballot);
      return fields.u64(message.round);
    case 'heartbeat-reply':
      return writeHeartbeatReply(message, fields);
    case 'decided':
      fields.ballot(message.ballot);
      fields.u64(message.base);
      return fields.u64(message.decidedThrough);
    case 'pre-vote':
    case 'pre-vote-granted':
      return fields.ballot(message.ballot);
    case 'subscribe':
      return;
    case 'timeout-now':
      fields.ballot(message.ballot);
      return fields.u8(message.isOperatorChoice ? 1 : 0);
    case 'transfer-request':
    case 'transfer-reply':
      return writeTransfer(message, fields);
    case 'learn-request':
      fields.u64(message.fromSlot);
      return fields.u32(message.bytesMax);
    case 'learn-reply':
      return writeLearnReply(message, out);
    case 'read-request':
      return fields.u64(message.number);
    case 'read-reply':
      return writeReadReply(message, fields);
    default:
      return unreachable(message);
  }
}

/**
 * Returns undefined if the frame is not a known Paxos message. Throws RSL_FRAME_INVALID if
 * malformed.
 */
export function readMessage(frame: Frame): Message | undefined {
  const kind = kindByCode.get(wireCodeKey(frame.channel, frame.kind));
  if (kind === undefined) return undefined;
  const message = readFields(kind, frame);
  frame.fields.end();
  frame.values.end();
  return message;
}

function readFields(kind: MessageKind, { fields, values }: Frame): Message {
  switch (kind) {
    case '1a':
      return read1a(fields);
    case '1b':
      return read1b(fields, values);
    case '2a':
      return {
        kind,
        ballot: fields.ballot(),
        base: fields.slot(),
        slot: fields.slot(),
        decidedThrough: fields.slot(),
        value: values.next(fields),
      };
    case '2b':
      return { kind, ballot: fields.ballot(), through: fields.slot(), payload: fields.big64() };
    case 'nack':
      return { kind, ballot: fields.ballot(), promised: fields.ballot() };
    case 'heartbeat':
      return readHeartbeat(fields);
    case 'lease-grant':
      return { kind, ballot: fields.ballot(), round: fields.u64() };
    case 'heartbeat-reply':
      return readHeartbeatReply(fields);
    case 'decided':
      return { kind, ballot: fields.ballot(), base: fields.slot(), decidedThrough: fields.slot() };
    case 'pre-vote':
    case 'pre-vote-granted':
      return { kind, ballot: fields.ballot() };
    case 'subscribe':
      return { kind };
    case 'timeout-now':
      return readTimeoutNow(fields);
    case 'transfer-request':
      return { kind, ballot: fields.ballot(), to: readTarget(fields) };
    case 'transfer-reply':
      return readTransferReply(fields);
    case 'learn-request':
      return { kind, fromSlot: fields.slot(), bytesMax: fields.u32() };
    case 'learn-reply': {
      const fromSlot = fields.slot();
      const firstSlot = fields.slot(); // The oldest slot that the sender can serve.
      const decidedThrough = fields.slot();
      const list = fields.list(fields.u32(), () => values.next(fields));
      const reply = { kind, fromSlot, firstSlot, decidedThrough, values: list };
      if (fields.remaining === 0) return reply;
      return { ...reply, skips: fields.list(fields.u16(), () => fields.slot()) };
    }
    case 'read-request':
      return { kind, number: fields.u64() };
    case 'read-reply':
      return readReadReply(fields);
    default:
      return unreachable(kind);
  }
}

function write1a(message: Phase1a, fields: ByteWriter): void {
  fields.ballot(message.ballot);
  fields.u64(message.fromSlot);
  fields.ballot(message.releasedLeaseBallot); // Identifies a leader that gave up its lease.
  fields.u32(message.bytesMax);
  writeCookie(message.cookie, fields);
}

function read1a(fields: ByteReader): Message {
  const ballot = fields.ballot();
  const fromSlot = fields.slot();
  const releasedLeaseBallot = fields.ballot();
  const bytesMax = fields.u32();
  return {
    kind: '1a',
    ballot,
    fromSlot,
    releasedLeaseBallot,
    bytesMax,
    cookie: readCookie(fields),
  };
}

function writeHeartbeat(message: Heartbeat, fields: ByteWriter): void {
  fields.ballot(message.ballot);
  fields.u64(message.base);
  fields.u64(message.decidedThrough);
  fields.u64(message.round);
  fields.u32(message.leaseMs);
  writeCookie(message.cookie, fields);
}

function readHeartbeat(fields: ByteReader): Message {
  const ballot = fields.ballot();
  const base = fields.slot();
  const decidedThrough = fields.slot();
  const round = fields.u64();
  const [leaseMs, cookie] = [fields.u32(), readCookie(fields)];
  return { kind: 'heartbeat', ballot, base, decidedThrough, round, leaseMs, cookie };
}

const replyFlags = { isDiskFull: 1, hasEligibility: 2 };

function writeHeartbeatReply(reply: HeartbeatReply, fields: ByteWriter): void {
  const { isDiskFull, eligibility } = reply;
  fields.ballot(reply.ballot);
  fields.u64(reply.round);
  fields.u64(reply.executedThrough);
  fields.u8(
    (isDiskFull ? replyFlags.isDiskFull : 0) | (eligibility ? replyFlags.hasEligibility : 0),
  );
  if (eligibility === undefined) return;
  fields.i16(eligibility.priority);
  fields.u8(eligibility.canLead ? 1 : 0);
  fields.u8(eligibility.isLogStalled ? 1 : 0);
}

function readHeartbeatReply(fields: ByteReader): HeartbeatReply {
  const ballot = fields.ballot();
  const round = fields.u64();
  const executedThrough = fields.slot();
  const flags = fields.u8();
  const isDiskFull = (flags & replyFlags.isDiskFull) !== 0;
  const reply = { kind: 'heartbeat-reply', ballot, round, executedThrough, isDiskFull } as const;
  if ((flags & replyFlags.hasEligibility) === 0) return reply;
  const priority = fields.i16();
  const canLead = fields.u8() === 1;
  return { ...reply, eligibility: { priority, canLead, isLogStalled: fields.u8() === 1 } };
}

function readTimeoutNow(fields: ByteReader): Message {
  const message = { kind: 'timeout-now', ballot: fields.ballot() } as const;
  return fields.u8() === 1 ? { ...message, isOperatorChoice: true } : message;
}

function writeLearnReply(message: LearnReply, out: FrameWriter): void {
  const { fields } = out;
  fields.u64(message.fromSlot);
  fields.u64(message.firstSlot);
  fields.u64(message.decidedThrough);
  fields.u32(message.values.length);
  for (const value of message.values) out.value(value);
  if (message.skips === undefined) return;
  out.fields.u16(message.skips.length);
  for (const slot of message.skips) out.fields.u64(slot);
}

function writeTransfer(message: TransferRequest | TransferReply, fields: ByteWriter): void {
  fields.ballot(message.ballot);
  fields.u16(message.to ?? 0);
  if (message.kind === 'transfer-reply') fields.u8(transferOutcomes.indexOf(message.outcome));
}

/** Reads the target of a leadership transfer. 0 means no target, so the leader chooses one. */
const readTarget = (fields: ByteReader): ReplicaId | undefined => fields.u16() || undefined;

function readTransferReply(fields: ByteReader): Message {
  const ballot = fields.ballot();
  const to = readTarget(fields);
  const outcome = transferOutcomes[fields.u8()];
  if (outcome === undefined) throw frameError('transfer-reply has an unknown outcome');
  return { kind: 'transfer-reply', ballot, to, outcome };
}

function writeReadReply({ number, slot }: ReadReply, fields: ByteWriter): void {
  fields.u64(number);
  fields.u8(slot === undefined ? 0 : 1);
  fields.u64(slot ?? 0);
}

function readReadReply(fields: ByteReader): Message {
  const number = fields.u64();
  const isGranted = fields.u8() === 1;
  const slot = fields.slot();
  return { kind: 'read-reply', number, slot: isGranted ? slot : undefined };
}

function write1b(message: Phase1b, out: FrameWriter): void {
  const { fields } = out;
  fields.ballot(message.ballot);
  fields.u64(message.fromSlot);
  fields.u64(message.nextSlot ?? 0);
  fields.u64(message.firstSlot);
  fields.u64(message.decidedThrough);
  fields.u32(message.reports.length);
  for (const report of message.reports) writeSlotReport(report, out);
}

function read1b(fields: ByteReader, values: Frame['values']): Message {
  const ballot = fields.ballot();
  const fromSlot = fields.slot();
  const next = fields.slot();
  const nextSlot = next === 0 ? undefined : next;
  const firstSlot = fields.slot();
  const decidedThrough = fields.slot();
  const reports = fields.list(fields.u32(), () => readSlotReport(fields, values));
  checkSlotOrder(fromSlot, reports, nextSlot);
  return { kind: '1b', ballot, fromSlot, nextSlot, firstSlot, decidedThrough, reports };
}

/**
 * Throws unless the reported slots ascend within `[fromSlot, nextSlot)`. A 1b with a `nextSlot` is
 * continued in another message, and must report at least one slot.
 */
function checkSlotOrder(
  fromSlot: Slot,
  reports: readonly SlotReport[],
  nextSlot: Slot | undefined,
): void {
  let last = fromSlot - 1;
  for (const report of reports) {
    const { slot } = report;
    if (slot <= last) throw frameError(`1b reports slot ${slot} after slot ${last}`);
    last = lastSlotOf(report);
    if (last < slot) throw frameError(`1b reports the empty range ${slot} to ${last}`);
  }
  if (nextSlot !== undefined && (nextSlot <= last || reports.length === 0)) {
    throw frameError(`1b has invalid next slot ${nextSlot} after slot ${last}`);
  }
}

function writeSlotReport(report: SlotReport, out: FrameWriter): void {
  const { fields } = out;
  fields.u8(slotStates.indexOf(report.state));
  fields.u64(report.slot);
  if (report.state === 'logged') return fields.u64(report.through);
  if (report.state !== 'decided') fields.ballot(report.ballot);
  if (report.state !== 'lost') out.value(report.value);
}

function readSlotReport(fields: ByteReader, values: Frame['values']): SlotReport {
  const state = slotStates[fields.u8()];
  const slot = fields.slot();
  if (state === 'decided') return { slot, state, value: values.next(fields) };
  if (state === 'lost') return { slot, state, ballot: fields.ballot() };
  if (state === 'logged') return { slot, state, through: fields.slot() };
  if (state === undefined) throw frameError('1b reports an unknown slot state');
  return { slot, state, ballot: fields.ballot(), value: values.next(fields) };
}

/**
 * The maximum size of a leader cookie (application-defined text), in bytes of UTF-8. The limit is
 * small because every heartbeat carries the cookie.
 */
export const leaderCookieBytesMax = 1_024;

export function writeCookie(cookie: string | undefined, fields: ByteWriter): void {
  if (cookie === undefined) return fields.u16(0);
  const bytes = Buffer.from(cookie);
  fields.u16(bytes.length);
  fields.raw(bytes);
}

export function readCookie(fields: ByteReader): string | undefined {
  const length = fields.u16();
  if (length === 0) return undefined;
  if (length > leaderCookieBytesMax)
    throw frameError(`a leader cookie has ${length} bytes, which exceeds the limit`);
  const bytes = Buffer.from(fields.raw(length));
  const cookie = bytes.toString();
  if (!bytes.equals(Buffer.from(cookie))) throw frameError('a leader cookie is not UTF-8');
  return cookie;
}
