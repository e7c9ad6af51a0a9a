/** Encodes and decodes `ConfigMessage` frames. Incoming frames are untrusted. */
import {
  decodeMembership,
  encodeMembership,
  type Frame,
  frameError,
  type FrameWriter,
  type WrapperCodec,
} from '@rsl/core/protocol';
import type { LaggingMember } from '../api.ts';
import type { ConfigMessage } from '../messages.ts';
import { recipientsOf, sendersOf } from './change-access.ts';

/** These numbers are part of the wire format and must never change. */
export const messageCodes: Readonly<Record<ConfigMessage['kind'], number>> = {
  status: 1,
  announce: 2,
  poll: 3,
  'leader-info': 4,
  change: 5,
  progress: 6,
  refused: 7,
  'change-status': 8,
  'handed-over': 9,
};

const kindsByCode = new Map(
  Object.entries(messageCodes).map(([kind, code]) => [code, kind as ConfigMessage['kind']]),
);

/** The limit for each UTF-8 string in a `refused` message. */
const textBytesMax = 1_024;
const storeIdBytes = 8;
/** The wire value for a lag (`behindSlots`) that is unknown. No real lag is this large. */
const unknownLag = Number.MAX_SAFE_INTEGER;

export const changeCodec: WrapperCodec<ConfigMessage> = {
  kindOf: (message) => messageCodes[message.kind],
  // These messages are small, so they travel with the votes, not with bulk data.
  laneOf: () => 'votes',
  write: writeMessage,
  read(frame) {
    const kind = kindsByCode.get(frame.kind);
    if (kind === undefined) return undefined;
    const message = readMessage(kind, frame);
    // Reject a frame with trailing bytes.
    frame.fields.end();
    frame.values.end();
    return message;
  },
  sendersOf,
  recipientsOf,
};

function writeMessage(message: ConfigMessage, out: FrameWriter): void {
  const { fields } = out;
  switch (message.kind) {
    case 'announce':
      return out.bytes(encodeMembership(message.membership));
    case 'status':
    case 'poll':
      fields.u32(message.number); // The sender's configuration number.
      fields.raw(Buffer.from(message.store, 'hex'));
      return fields.u64(message.availableThrough);
    case 'handed-over':
      return fields.u32(message.number);
    case 'leader-info':
      fields.ballot(message.ballot);
      return fields.u64(message.availableThrough);
    case 'change':
      fields.u64(message.requestId);
      fields.u8(message.isForced ? 1 : 0);
      return out.bytes(encodeMembership(message.target));
    case 'progress':
      fields.u64(message.requestId);
      return writeLagging(message.lagging, out);
    case 'change-status':
      out.bytes(encodeMembership(message.target));
      return writeLagging(message.lagging, out);
    case 'refused':
      fields.u64(message.requestId);
      writeText(message.rule, out);
      return writeText(message.reason, out);
  }
}

function readMessage(kind: ConfigMessage['kind'], frame: Frame): ConfigMessage {
  const { fields, values } = frame;
  switch (kind) {
    case 'announce':
      return { kind, membership: decodeMembership(values.nextBytes(fields)) };
    case 'status':
    case 'poll': {
      const number = fields.u32();
      const store = Buffer.from(fields.raw(storeIdBytes)).toString('hex');
      return { kind, number, store, availableThrough: fields.slot() };
    }
    case 'handed-over':
      return { kind, number: fields.u32() };
    case 'leader-info':
      return { kind, ballot: fields.ballot(), availableThrough: fields.slot() };
    case 'change': {
      const requestId = fields.u64();
      const isForced = fields.u8();
      if (isForced > 1) throw frameError(`invalid isForced flag ${isForced}`);
      const target = decodeMembership(values.nextBytes(fields));
      return { kind, requestId, target, isForced: isForced === 1 };
    }
    case 'progress':
      return { kind, requestId: fields.u64(), lagging: readLagging(frame) };
    case 'change-status': {
      const target = decodeMembership(values.nextBytes(fields));
      return { kind, target, lagging: readLagging(frame) };
    }
    case 'refused': {
      const requestId = fields.u64();
      return { kind, requestId, rule: readText(frame), reason: readText(frame) };
    }
  }
}

function writeLagging(lagging: readonly LaggingMember[], out: FrameWriter): void {
  const { fields } = out;
  fields.u16(lagging.length);
  for (const { behindSlots, id, problem = '' } of lagging) {
    fields.u16(id);
    fields.u64(behindSlots ?? unknownLag);
    writeText(problem, out);
  }
}

function readLagging(frame: Frame): LaggingMember[] {
  const { fields } = frame;
  return fields.list(fields.u16(), () => {
    const id = fields.u16();
    const behindSlots = fields.u64();
    const member = { id, behindSlots: behindSlots === unknownLag ? undefined : behindSlots };
    const problem = readText(frame);
    return problem === '' ? member : { ...member, problem };
  });
}

/** Cuts a long text after the last whole character that fits. */
function writeText(text: string, out: FrameWriter): void {
  const bytes = Buffer.alloc(textBytesMax);
  out.bytes(bytes.subarray(0, bytes.write(text)));
}

function readText({ fields, values }: Frame): string {
  const text = Buffer.from(values.nextView(fields)).toString();
  const bytes = Buffer.byteLength(text);
  if (bytes > textBytesMax) throw frameError(`string too long (${bytes} bytes)`);
  return text;
}
