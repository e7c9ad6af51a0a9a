/**
 * Encodes control commands, which are executed by the library, not by the state machine. They
 * manage client sessions, the group's settings, its release and its time. Fields are
 * little-endian.
 *
 *   open              u8 1; u32 TTL in ms              result: key
 *   open with owner   u8 129; u32 TTL in ms; owner     result: key
 *   close             u8 2; key                        result: empty
 *   keep-alive        u8 3; key; u64 acknowledged      result: empty
 *   settings          u8 4; settings                   result: empty
 *   reset-time        u8 5                             result: empty
 *   switch            u8 6; u32; u16; two releases     result: empty
 * A key identifies a session, and is encoded as: u64 slot; u32 offset. An owner identifies the
 * user who may use the session, and is encoded as: u8 length; ASCII characters.
 */
import { leadingControlOf } from '../codec/batch.ts';
import { ByteReader, ByteWriter } from '../codec/bytes.ts';
import {
  type GroupSettings,
  readGroupSettings,
  type ReleaseId,
  writeGroupSettings,
} from '../codec/group-settings.ts';
import { olderFormatError } from '../errors/older-format.ts';
import { frameError } from '../errors/errors.ts';
import type { Value } from '../paxos/value.ts';
import type { SessionKey } from './session-key.ts';

export type SessionControl =
  | { readonly kind: 'open'; readonly ttlMs: number; readonly owner?: string | undefined }
  | { readonly kind: 'close'; readonly key: SessionKey }
  /** Restarts the session's TTL and acknowledges results through sequence number `acknowledged`. */
  | { readonly kind: 'keep-alive'; readonly key: SessionKey; readonly acknowledged: number };

/**
 * Switches the group to release `id`, whose application version is `version`. It has no effect
 * unless the group has made exactly `number` attempts to switch. It comes first in its batch.
 */
export interface Switch {
  readonly kind: 'switch';
  readonly number: number;
  readonly id: ReleaseId;
  readonly version: number;
  /**
   * The active release, if the switch migrates its data. The leader supplies it, because a replica
   * whose state on disk is ahead of its replay can only guess which earlier switches succeeded.
   */
  readonly migratesFrom?: ReleaseId | undefined;
}

export type Control =
  | SessionControl
  | Switch
  /** Changes the group's settings, except for its release. */
  | { readonly kind: 'settings'; readonly settings: GroupSettings }
  /** Sets the group's time to the timestamp of this command's batch, even if time moves back. */
  | { readonly kind: 'reset-time' };

const tags = {
  open: 1,
  openWithOwner: 129,
  close: 2,
  keepAlive: 3,
  settings: 4,
  resetTime: 5,
  switch: 6,
};

export function encodeControl(control: Control): Uint8Array {
  const out = new ByteWriter();
  switch (control.kind) {
    case 'open':
      out.u8(control.owner === undefined ? tags.open : tags.openWithOwner);
      out.u32(control.ttlMs);
      if (control.owner !== undefined) writeOwner(control.owner, out);
      break;
    case 'close':
      out.u8(tags.close);
      writeKey(control.key, out);
      break;
    case 'keep-alive':
      out.u8(tags.keepAlive);
      writeKey(control.key, out);
      out.u64(control.acknowledged);
      break;
    case 'settings':
      out.u8(tags.settings);
      writeGroupSettings(control.settings, out);
      break;
    case 'reset-time':
      out.u8(tags.resetTime);
      break;
    case 'switch':
      out.u8(tags.switch);
      out.u32(control.number);
      out.u16(control.version);
      out.shortText(control.id);
      out.shortText(control.migratesFrom ?? '');
  }
  return out.copy();
}

/** Throws RSL_FRAME_INVALID if `bytes` is not a valid control command. */
export function decodeControl(bytes: Uint8Array): Control {
  const reader = new ByteReader(bytes);
  const control = readControl(reader);
  reader.end();
  return control;
}

function readControl(reader: ByteReader): Control {
  const kind = reader.u8();
  if (kind === tags.open) return { kind: 'open', ttlMs: reader.u32() };
  if (kind === tags.openWithOwner)
    return { kind: 'open', ttlMs: reader.u32(), owner: readOwner(reader) };
  if (kind === tags.close) return { kind: 'close', key: readKey(reader) };
  if (kind === tags.keepAlive)
    return { kind: 'keep-alive', key: readKey(reader), acknowledged: reader.u64() };
  if (kind === tags.settings) return { kind: 'settings', settings: readGroupSettings(reader) };
  if (kind === tags.resetTime) return { kind: 'reset-time' };
  if (kind === tags.switch) {
    const [number, version, id] = [reader.u32(), reader.u16(), reader.shortText()];
    if (reader.remaining === 0) throw olderFormatError('a switch of releases in the log');
    return { kind: 'switch', number, version, id, migratesFrom: reader.shortText() || undefined };
  }
  throw frameError(`unknown control command kind ${kind}`);
}

/** Returns the release that a slot's value would switch to, if any. */
export function releaseSwitchedToBy(value: Value): ReleaseId | undefined {
  const bytes = leadingControlOf(value);
  return bytes?.[0] === tags.switch ? (decodeControl(bytes) as Switch).id : undefined;
}

export function encodeSessionKey(key: SessionKey): Uint8Array {
  const out = new ByteWriter();
  writeKey(key, out);
  return out.copy();
}

export function decodeSessionKey(bytes: Uint8Array): SessionKey {
  return readKey(new ByteReader(bytes));
}

export const isValidOwner = (owner: unknown): boolean =>
  typeof owner === 'string' && /^[!-~]{1,64}$/.test(owner);

export function writeOwner(owner: string, out: ByteWriter): void {
  out.u8(owner.length);
  out.raw(Uint8Array.from(owner, (character) => character.charCodeAt(0)));
}

export function readOwner(reader: ByteReader): string {
  const owner = String.fromCharCode(...reader.raw(reader.u8()));
  if (!isValidOwner(owner)) throw frameError('invalid session owner');
  return owner;
}

function writeKey({ slot, offset }: SessionKey, out: ByteWriter): void {
  out.u64(slot);
  out.u32(offset);
}

function readKey(reader: ByteReader): SessionKey {
  return { slot: reader.slot(), offset: reader.u32() };
}
