import { FrameError } from '@rsl/core';
import {
  decodeMembership,
  encodeMembership,
  type Frame,
  type FrameWriter,
  type LayerCodec,
} from '@rsl/core/protocol';
import type { Awaited, Word } from '../words.ts';

/** Never renumbered. */
export const wordKinds: Readonly<Record<Word['kind'], number>> = {
  status: 1,
  announce: 2,
  follow: 3,
  led: 4,
  change: 5,
  waits: 6,
  refused: 7,
  changing: 8,
};

const wordOfKind = new Map(
  Object.entries(wordKinds).map(([kind, code]) => [code, kind as Word['kind']]),
);

/** In a refusal, of UTF-8. */
const textBytesMax = 1_024;
/** Nobody is behind by so much: it stands for "not heard of". */
const unheard = Number.MAX_SAFE_INTEGER;

/** What layers of configurations say to each other, as frames. Nothing that comes in is trusted. */
export const changeCodec = (membersMax: number): LayerCodec => ({
  kindOf: (message) => wordKinds[(message as Word).kind],
  laneOf: () => 'votes',
  write: (message, out) => write(message as Word, out),
  read(frame) {
    const kind = wordOfKind.get(frame.kind);
    if (kind === undefined) return undefined;
    const word = read(kind, frame, membersMax);
    frame.fields.end();
    frame.values.end();
    return word;
  },
});

function write(word: Word, out: FrameWriter): void {
  const { fields } = out;
  switch (word.kind) {
    case 'announce':
      return out.bytes(encodeMembership(word.membership));
    case 'status':
    case 'follow':
      fields.u32(word.number);
      fields.raw(Buffer.from(word.store, 'hex'));
      return fields.u64(word.through);
    case 'led':
      fields.ballot(word.ballot);
      return fields.u64(word.through);
    case 'change':
      fields.u64(word.ticket);
      fields.u8(word.isForced ? 1 : 0);
      return out.bytes(encodeMembership(word.wanted));
    case 'waits':
      fields.u64(word.ticket);
      return writeAwaited(word.of, out);
    case 'changing':
      out.bytes(encodeMembership(word.wanted));
      return writeAwaited(word.waits, out);
    case 'refused':
      fields.u64(word.ticket);
      out.bytes(Buffer.from(word.rule));
      return out.bytes(Buffer.from(word.why).subarray(0, textBytesMax));
  }
}

function read(kind: Word['kind'], frame: Frame, membersMax: number): Word {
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
    case 'led':
      return { kind, ballot: fields.ballot(), through: fields.slot() };
    case 'change': {
      const ticket = fields.u64();
      const isForced = fields.u8();
      if (isForced > 1) throw new FrameError('neither forced nor not');
      const wanted = decodeMembership(values.nextBytes(fields), membersMax);
      return { kind, ticket, wanted, isForced: isForced === 1 };
    }
    case 'waits':
      return { kind, ticket: fields.u64(), of: readAwaited(frame, membersMax) };
    case 'changing': {
      const wanted = decodeMembership(values.nextBytes(fields), membersMax);
      return { kind, wanted, waits: readAwaited(frame, membersMax) };
    }
    case 'refused': {
      const ticket = fields.u64();
      return { kind, ticket, rule: readText(frame), why: readText(frame) };
    }
  }
}

function writeAwaited(of: readonly Awaited[], { fields }: FrameWriter): void {
  fields.u16(of.length);
  for (const { behindSlots, id } of of) {
    fields.u16(id);
    fields.u64(behindSlots ?? unheard);
  }
}

function readAwaited({ fields }: Frame, membersMax: number): Awaited[] {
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
