/**
 * Words about sessions, each a command of a segment of kind 2. Little-endian.
 *
 *   open    u8 1; u32 time-out in ms                      answered with the name
 *   close   u8 2; name                                    answered with nothing
 *   use     u8 3; name; u64 acknowledged                  answered with nothing
 *   name    u64 slot; u32 offset
 */
import { ByteReader, ByteWriter } from '../codec/bytes.ts';
import { FrameError } from '../errors/errors.ts';
import type { SessionKey } from './session-key.ts';

export type SessionControl =
  | { readonly kind: 'open'; readonly ttlMs: number }
  | { readonly kind: 'close'; readonly key: SessionKey }
  /** Nothing is to be executed, and the session goes on. */
  | { readonly kind: 'keep-alive'; readonly key: SessionKey; readonly acknowledged: number };

export function encodeControl(control: SessionControl): Uint8Array {
  const out = new ByteWriter();
  switch (control.kind) {
    case 'open':
      out.u8(1);
      out.u32(control.ttlMs);
      break;
    case 'close':
      out.u8(2);
      writeName(control.key, out);
      break;
    case 'keep-alive':
      out.u8(3);
      writeName(control.key, out);
      out.u64(control.acknowledged);
  }
  return out.copy();
}

/** FrameError for anything else: nobody has encoded it. */
export function decodeControl(bytes: Uint8Array): SessionControl {
  const fields = new ByteReader(bytes);
  const control = readControl(fields);
  fields.end();
  return control;
}

function readControl(fields: ByteReader): SessionControl {
  const kind = fields.u8();
  if (kind === 1) return { kind: 'open', ttlMs: fields.u32() };
  if (kind === 2) return { kind: 'close', key: readName(fields) };
  if (kind === 3) return { kind: 'keep-alive', key: readName(fields), acknowledged: fields.u64() };
  throw new FrameError('no word about a session');
}

export function encodeSessionKey(name: SessionKey): Uint8Array {
  const out = new ByteWriter();
  writeName(name, out);
  return out.copy();
}

export function decodeSessionKey(bytes: Uint8Array): SessionKey {
  return readName(new ByteReader(bytes));
}

function writeName({ slot, offset }: SessionKey, out: ByteWriter): void {
  out.u64(slot);
  out.u32(offset);
}

const readName = (fields: ByteReader): SessionKey => ({
  slot: fields.slot(),
  offset: fields.u32(),
});
