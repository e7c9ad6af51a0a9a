import { FrameError } from '@rsl/core';
import {
  decodeMembership,
  encodeMembership,
  type Frame,
  type FrameWriter,
  type LayerCodec,
} from '@rsl/core/protocol';
import type { LaggingMember, ConfigMessage } from '../messages.ts';

/** Never renumbered. */
export const messageCodes: Readonly<Record<ConfigMessage['kind'], number>> = {
  status: 1,
  announce: 2,
  follow: 3,
  'leader-info': 4,
  change: 5,
  progress: 6,
  refused: 7,
  'change-status': 8,
};

const wordOfKind = new Map(
  Object.entries(messageCodes).map(([kind, code]) => [code, kind as ConfigMessage['kind']]),
);

/** In a refusal, of UTF-8. */
const textBytesMax = 1_024;
/** Nobody is behind by so much: it stands for "not heard of". */
const unheard = Number.MAX_SAFE_INTEGER;

/** What layers of configurations say to each other, as frames. Nothing that comes in is trusted. */
export const createChangeCodec = (membersMax: number): LayerCodec => ({
  kindOf: (message) => messageCodes[(message as ConfigMessage).kind],
  laneOf: () => 'votes',
  write: (message, out) => write(message as ConfigMessage, out),
  read(frame) {
    const kind = wordOfKind.get(frame.kind);
    if (kind === undefined) return undefined;
    const word = read(kind, frame, membersMax);
    frame.fields.end();
    frame.values.end();
    return word;
  },
});

function write(word: ConfigMessage, out: FrameWriter): void {
  const { fields } = out;
  switch (word.kind) {
    case 'announce':
      return out.bytes(encodeMembership(word.membership));
    case 'status':
    case 'follow':
      fields.u32(word.number);
      fields.raw(Buffer.from(word.store, 'hex'));
      return fields.u64(word.through);
    case 'leader-info':
      fields.ballot(word.ballot);
      return fields.u64(word.through);
    case 'change':
      fields.u64(word.requestId);
      fields.u8(word.isForced ? 1 : 0);
      return out.bytes(encodeMembership(word.target));
    case 'progress':
      fields.u64(word.requestId);
      return writeAwaited(word.lagging, out);
    case 'change-status':
      out.bytes(encodeMembership(word.target));
      return writeAwaited(word.lagging, out);
    case 'refused':
      fields.u64(word.requestId);
      out.bytes(Buffer.from(word.rule));
      return out.bytes(Buffer.from(word.reason).subarray(0, textBytesMax));
  }
}

function read(kind: ConfigMessage['kind'], frame: Frame, membersMax: number): ConfigMessage {
  const { fields, values } = frame;
  switch (kind) {
    case 'announce':
      return { kind, membership: decodeMembership(values.nextBytes(fields), membersMax) };
    case 'status':
    case 'follow': {
      const number = fields.u32();
      const store = Buffer.from(fields.raw(8)).toString('hex');
      return { kind, number, store, through: fields.slot() };
    }
    case 'leader-info':
      return { kind, ballot: fields.ballot(), through: fields.slot() };
    case 'change': {
      const requestId = fields.u64();
      const isForced = fields.u8();
      if (isForced > 1) throw new FrameError('neither forced nor not');
      const target = decodeMembership(values.nextBytes(fields), membersMax);
      return { kind, requestId, target, isForced: isForced === 1 };
    }
    case 'progress':
      return { kind, requestId: fields.u64(), lagging: readAwaited(frame, membersMax) };
    case 'change-status': {
      const wanted = decodeMembership(values.nextBytes(fields), membersMax);
      return { kind, target: wanted, lagging: readAwaited(frame, membersMax) };
    }
    case 'refused': {
      const requestId = fields.u64();
      return { kind, requestId, rule: readText(frame), reason: readText(frame) };
    }
  }
}

function writeAwaited(of: readonly LaggingMember[], { fields }: FrameWriter): void {
  fields.u16(of.length);
  for (const { behindSlots, id } of of) {
    fields.u16(id);
    fields.u64(behindSlots ?? unheard);
  }
}

function readAwaited({ fields }: Frame, membersMax: number): LaggingMember[] {
  const count = fields.u16();
  if (count > membersMax) throw new FrameError(`${count} members that are waited for`);
  return Array.from({ length: count }, () => {
    const id = fields.u16();
    const behindSlots = fields.u64();
    return { id, behindSlots: behindSlots === unheard ? undefined : behindSlots };
  });
}

function readText({ fields, values }: Frame): string {
  const bytes = values.nextBytes(fields);
  if (bytes.length > textBytesMax) throw new FrameError('a text too long');
  return Buffer.from(bytes).toString();
}
