/** Encodes and decodes `PeerMessage` frames. Incoming frames are untrusted. */
import type { Membership } from '@rsl/core';
import {
  type Frame,
  frameError,
  type FrameWriter,
  type WrapperCodec,
  logReaderClasses as readers,
  membershipFromJson,
  membershipToJson,
  type MessageAccess,
  type SnapshotMeta,
  trustedSourceClasses as sources,
} from '@rsl/core/protocol';
import type { PeerMessage } from '../messages.ts';
import { wireChunkBytesMax } from './protocol-options.ts';

export const offeredSnapshotsMax = 16;
const sha256Bytes = 32;
/** The limit on a membership's JSON size. */
const membershipBytesMax = 256 * 1024;

/** The code of each kind of message. The codes are part of the wire format: never renumber them. */
export const messageCodes: Readonly<Record<PeerMessage['kind'], number>> = {
  query: 1,
  offer: 2,
  get: 3,
  chunk: 4,
  unavailable: 5,
  done: 6,
};

/**
 * Which classes of peers may send and receive each message. `readers` are the peers that may read
 * the log, and `sources` are the peers that are trusted to report what was decided.
 */
const messageAccess: Readonly<Record<PeerMessage['kind'], MessageAccess>> = {
  query: { from: readers, to: sources },
  get: { from: readers, to: sources },
  done: { from: readers, to: sources },
  offer: { from: sources, to: readers },
  chunk: { from: sources, to: readers },
  unavailable: { from: sources, to: readers },
};

const kindsByCode = new Map(
  Object.entries(messageCodes).map(([kind, code]) => [code, kind as PeerMessage['kind']]),
);

export const snapshotCodec: WrapperCodec<PeerMessage> = {
  kindOf: (message) => messageCodes[message.kind],
  // Each peer has two ordered streams (lanes). Chunks use the bulk lane to avoid delaying votes.
  laneOf: (message) => (message.kind === 'chunk' ? 'bulk' : 'votes'),
  write,
  read(frame) {
    const kind = kindsByCode.get(frame.kind);
    if (kind === undefined) return undefined;
    const message = read(kind, frame);
    frame.fields.end();
    frame.values.end();
    return message;
  },
  sendersOf: (message) => messageAccess[message.kind].from,
  recipientsOf: (message) => messageAccess[message.kind].to,
};

function write(message: PeerMessage, out: FrameWriter): void {
  const { fields } = out;
  if (message.kind === 'query') {
    fields.u64(message.neededSlot);
    return fields.u8(message.purpose === 'install' ? 1 : 0);
  }
  if (message.kind === 'offer') return writeOffer(message, out);
  fields.raw(Buffer.from(message.digest, 'hex'));
  if (message.kind === 'get') {
    fields.u64(message.offset);
    fields.u32(message.bytesMax);
  } else if (message.kind === 'chunk') {
    fields.u64(message.offset);
    out.bytes(message.bytes);
  }
}

function read(kind: PeerMessage['kind'], frame: Frame): PeerMessage {
  const { fields, values } = frame;
  if (kind === 'query') return readQuery(frame);
  if (kind === 'offer') return readOffer(frame);
  const digest = Buffer.from(fields.raw(sha256Bytes)).toString('hex');
  if (kind === 'unavailable' || kind === 'done') return { kind, digest };
  const offset = fields.u64();
  if (kind === 'get') {
    const bytesMax = fields.u32();
    if (bytesMax === 0) throw frameError('chunk request for 0 bytes');
    return { kind, digest, offset, bytesMax };
  }
  const bytes = values.nextBytes(fields);
  if (bytes.length === 0 || bytes.length > wireChunkBytesMax) {
    throw frameError(`expected 1 to ${wireChunkBytesMax} chunk bytes, got ${bytes.length}`);
  }
  return { kind, digest, offset, bytes };
}

function readQuery({ fields }: Frame): PeerMessage {
  const neededSlot = fields.slot();
  const purposeCode = fields.u8();
  if (purposeCode > 1) throw frameError(`invalid query purpose ${purposeCode}`);
  return { kind: 'query', neededSlot, purpose: purposeCode === 1 ? 'install' : 'store' };
}

/** Writes the newest snapshots' metadata, omitting any snapshot whose membership is too large. */
function writeOffer(offer: PeerMessage & { kind: 'offer' }, out: FrameWriter): void {
  const { isLeader, snapshots } = offer;
  const { fields } = out;
  const entries = snapshots
    .map((meta) => ({ meta, membership: membershipToJson(meta.membership) }))
    .filter(({ membership }) => membership.length <= membershipBytesMax)
    .slice(0, offeredSnapshotsMax);
  fields.u8(isLeader ? 1 : 0);
  fields.u8(entries.length);
  for (const { membership, meta } of entries) {
    fields.u64(meta.slot);
    fields.u16(meta.layout);
    fields.u64(meta.bytes);
    fields.raw(Buffer.from(meta.digest, 'hex'));
    out.bytes(membership);
  }
}

function readOffer(frame: Frame): PeerMessage {
  const leaderFlag = frame.fields.u8();
  const count = frame.fields.u8();
  if (leaderFlag > 1) throw frameError(`invalid isLeader flag ${leaderFlag}`);
  if (count > offeredSnapshotsMax) {
    throw frameError(`expected at most ${offeredSnapshotsMax} snapshots, got ${count}`);
  }
  const snapshots = Array.from({ length: count }, () => readMeta(frame));
  return { kind: 'offer', snapshots, isLeader: leaderFlag === 1 };
}

function readMeta(frame: Frame): SnapshotMeta {
  const { fields, values } = frame;
  const slot = fields.slot();
  const layout = fields.u16();
  const bytes = fields.u64();
  const digest = Buffer.from(fields.raw(sha256Bytes)).toString('hex');
  const membership = readMembership(values.nextBytes(fields));
  if (layout === 0) throw frameError('invalid snapshot layout 0');
  if (membership.firstSlot > slot + 1) {
    throw frameError(`snapshot of slot ${slot} has a membership that starts after ${slot + 1}`);
  }
  return { slot, membership, layout, bytes, digest };
}

function readMembership(json: Uint8Array): Membership {
  if (json.length > membershipBytesMax) throw frameError('membership too large');
  const membership = membershipFromJson(json);
  if (membership === undefined) throw frameError('invalid membership');
  return membership;
}
