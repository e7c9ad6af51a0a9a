/** Encodes frames as specified in docs/reference/wire-format.md, sharing no code with the codec. */
import { crc32 } from 'node:zlib';
import type { Envelope } from '../../src/codec/frame.ts';
import type { Ballot } from '../../src/paxos/ballot.ts';
import type { Message } from '../../src/paxos/messages.ts';
import type { Value } from '../../src/paxos/value.ts';

const headerBytes = 32;

const kindCodes: Record<Message['kind'], readonly [channel: number, kind: number]> = {
  '1a': [0, 1],
  '1b': [0, 2],
  '2a': [0, 3],
  '2b': [0, 4],
  nack: [0, 5],
  heartbeat: [0, 6],
  'heartbeat-reply': [0, 7],
  decided: [0, 8],
  'pre-vote': [0, 9],
  'pre-vote-granted': [0, 10],
  'timeout-now': [0, 11],
  'lease-grant': [0, 12],
  'transfer-request': [0, 13],
  'transfer-reply': [0, 14],
  'learn-request': [1, 1],
  'learn-reply': [1, 2],
  subscribe: [2, 3],
  'read-request': [2, 1],
  'read-reply': [2, 2],
};

const u8 = (n: number): Buffer => Buffer.from([n]);
const u16 = (n: number): Buffer => littleEndian(BigInt(n), 2);
const u32 = (n: number): Buffer => littleEndian(BigInt(n), 4);
const u64 = (n: number | bigint): Buffer => littleEndian(BigInt(n), 8);

function littleEndian(n: bigint, bytes: number): Buffer {
  return Buffer.from(Array.from({ length: bytes }, (_, i) => Number((n >> BigInt(8 * i)) & 255n)));
}

const ballot = ({ configuration, round, proposer }: Ballot): Buffer =>
  Buffer.concat([u32(configuration), u32(round), u16(proposer)]);
const cookie = (text = ''): Buffer =>
  Buffer.concat([u16(Buffer.byteLength(text)), Buffer.from(text)]);
const value = ({ bytes }: Value): Buffer => Buffer.concat([u32(bytes.length), u32(crc32(bytes))]);

function fieldsOf(m: Message): Buffer[] {
  switch (m.kind) {
    case '1a': {
      const head = [ballot(m.ballot), u64(m.fromSlot), ballot(m.releasedLeaseBallot)];
      return [...head, u32(m.bytesMax), cookie(m.cookie)];
    }
    case '1b': {
      const head = [ballot(m.ballot), u64(m.fromSlot), u64(m.nextSlot ?? 0)];
      const states = { voted: 0, decided: 1, lost: 2, logged: 3 };
      const reports = m.reports.flatMap((r) => [
        u8(states[r.state]),
        u64(r.slot),
        ...('ballot' in r ? [ballot(r.ballot)] : []),
        ...('value' in r ? [value(r.value)] : []),
        ...(r.state === 'logged' ? [u64(r.through)] : []),
      ]);
      return [...head, u64(m.firstSlot), u64(m.decidedThrough), u32(m.reports.length), ...reports];
    }
    case '2a': {
      const slots = [u64(m.base), u64(m.slot), u64(m.decidedThrough)];
      return [ballot(m.ballot), ...slots, value(m.value)];
    }
    case '2b':
      return [ballot(m.ballot), u64(m.through), u64(m.payload)];
    case 'nack':
      return [ballot(m.ballot), ballot(m.promised)];
    case 'heartbeat':
      return [
        ballot(m.ballot),
        u64(m.base),
        u64(m.decidedThrough),
        u64(m.round),
        u32(m.leaseMs),
        cookie(m.cookie),
      ];
    case 'lease-grant':
      return [ballot(m.ballot), u64(m.round)];
    case 'heartbeat-reply':
      return [
        ballot(m.ballot),
        u64(m.round),
        u64(m.executedThrough),
        ...replyFlagsAndEligibility(m),
      ];
    case 'decided':
      return [ballot(m.ballot), u64(m.base), u64(m.decidedThrough)];
    case 'pre-vote':
    case 'pre-vote-granted':
      return [ballot(m.ballot)];
    case 'timeout-now':
      return [ballot(m.ballot), u8(m.isOperatorChoice ? 1 : 0)];
    case 'transfer-request':
      return [ballot(m.ballot), u16(m.to ?? 0)];
    case 'transfer-reply': {
      const outcomes =
        'leading not-a-member not-a-voter no-other-voter disconnected unwilling behind timeout';
      return [ballot(m.ballot), u16(m.to ?? 0), u8(outcomes.split(' ').indexOf(m.outcome))];
    }
    case 'learn-request':
      return [u64(m.fromSlot), u32(m.bytesMax)];
    case 'learn-reply': {
      const slots = [u64(m.fromSlot), u64(m.firstSlot), u64(m.decidedThrough)];
      return [...slots, u32(m.values.length), ...m.values.map(value)];
    }
    case 'subscribe':
      return [];
    case 'read-request':
      return [u64(m.number)];
    case 'read-reply':
      return [u64(m.number), u8(m.slot === undefined ? 0 : 1), u64(m.slot ?? 0)];
  }
}

function valuesOf(m: Message): readonly Uint8Array[] {
  if (m.kind === '1b') return m.reports.flatMap((r) => ('value' in r ? [r.value.bytes] : []));
  if (m.kind === '2a') return [m.value.bytes];
  return m.kind === 'learn-reply' ? m.values.map((v) => v.bytes) : [];
}

export function encodeReferenceFrame(m: Message, envelope: Envelope): Buffer {
  const [channel, kind] = kindCodes[m.kind];
  const fields = Buffer.concat(fieldsOf(m));
  const values = Buffer.concat(valuesOf(m));
  const headLength = headerBytes + fields.length;
  const front = Buffer.from([0x52, 1, channel, kind]);
  const rest = Buffer.concat([
    Buffer.from(envelope.group, 'hex'),
    u32(envelope.configuration),
    u32(envelope.fingerprint),
    u32(headLength),
    u32(headLength + values.length),
    fields,
  ]);
  return Buffer.concat([front, u32(crc32(rest, crc32(front))), rest, values]);
}

/** Returns a copy of the frame with a valid checksum over its current head. */
export function recomputeChecksum(frame: Uint8Array): Uint8Array {
  const bytes = Buffer.from(frame);
  if (bytes.length < headerBytes) return bytes;
  const head = bytes.subarray(0, Math.min(bytes.length, bytes.readUInt32LE(24)));
  bytes.writeUInt32LE(crc32(head.subarray(8), crc32(head.subarray(0, 4))), 4);
  return Uint8Array.from(bytes);
}

function replyFlagsAndEligibility({
  isDiskFull,
  eligibility,
}: Message & { kind: 'heartbeat-reply' }) {
  if (eligibility === undefined) return [u8(Number(isDiskFull))];
  const { canLead, isLogStalled, priority } = eligibility;
  const flags = u8(2 + Number(isDiskFull));
  return [flags, u16(priority & 0xffff), u8(Number(canLead)), u8(Number(isLogStalled))];
}
