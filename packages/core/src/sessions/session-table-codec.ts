/**
 * Serializes the session table. Replicas that have executed the same slots produce the same bytes.
 * Integers are little-endian. Times are *leader time*, a millisecond clock that runs only while a
 * leader can propose. A session's slot and offset locate the command that opened the session. Its
 * owner, if any, is the remote user who opened it.
 *
 * A list is a u32 count followed by its items. A `command` is one that the session has executed.
 *
 *   table     u64 current time; sessions; LRU; owners
 *   sessions  list of session, in the order they were opened
 *   LRU       list of u32 session index: the sessions with results, least recently used first
 *   owners    list of (u32 session index; owner)
 *   session   u64 slot; u32 offset; u32 TTL in ms; u64 time of last use;
 *             u64 last sequence number that the client acknowledged; list of command
 *   command   u64 sequence number; u32 (result length + 1), or 0 if not retained; the result
 */
import { ByteReader, ByteWriter } from '../codec/bytes.ts';
import { frameError } from '../errors/errors.ts';
import { readOwner, writeOwner } from './control.ts';
import type { SessionState } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { compareSessionKeys } from './session-key.ts';
import { SessionTable } from './session-table.ts';

const sessionBytesMin = 36;
const indexBytes = 4;
const ownerEntryBytesMin = 6;
const executedEntryBytesMin = 12;
const { sessionsMax, sessionTtlMsMax, sessionTtlMsMin } = sessionLimits;

export function encodeSessions(sessions: SessionTable): Uint8Array {
  const out = new ByteWriter();
  writeSessions(sessions, out);
  return out.copy();
}

/** Like `encodeSessions`, but appends to `out`, which avoids copying a large table. */
export function writeSessions(sessions: SessionTable, out: ByteWriter): void {
  const sessionList = [...sessions.all()];
  out.u64(sessions.leaderTimeMs);
  out.u32(sessionList.length);
  for (const session of sessionList) writeSession(session, out);
  const indexes = new Map(sessionList.map((session, index) => [session.id, index]));
  const withResults = [...sessions.sessionsWithResults()];
  out.u32(withResults.length);
  for (const { id } of withResults) out.u32(indexes.get(id) as number);
  const owned = sessionList.filter(({ owner }) => owner !== undefined);
  out.u32(owned.length);
  for (const { id, owner = '' } of owned) {
    out.u32(indexes.get(id) as number);
    writeOwner(owner, out);
  }
}

/** Throws RSL_FRAME_INVALID if `bytes` is not a valid session table. */
export function decodeSessions(bytes: Uint8Array): SessionTable {
  const reader = new ByteReader(bytes);
  const sessions = new SessionTable();
  sessions.advanceTime(reader.u64());
  const sessionList: SessionState[] = [];
  for (let left = readCount(reader, sessionBytesMin); left > 0; left -= 1) {
    sessionList.push(readSession(reader, sessions, sessionList.at(-1)));
  }
  const notInLru = new Set(sessionList.filter((session) => session.bytes > 0));
  for (let left = readCount(reader, indexBytes); left > 0; left -= 1) {
    const session = sessionList[reader.u32()];
    if (session === undefined || !notInLru.delete(session)) {
      throw frameError('session LRU list has a duplicate or a session without results');
    }
    sessions.registerLoadedResults(session);
  }
  if (notInLru.size > 0) throw frameError(`session LRU list omits ${notInLru.size} sessions`);
  readOwners(reader, sessionList);
  reader.end();
  return sessions;
}

function readOwners(reader: ByteReader, sessionList: readonly SessionState[]): void {
  const count = readCount(reader, ownerEntryBytesMin);
  for (let left = count, previous = -1; left > 0; left -= 1) {
    const index = reader.u32();
    const session = sessionList[index];
    if (session === undefined || index <= previous)
      throw frameError(`session owner ${index} is out of range or out of order`);
    session.owner = readOwner(reader);
    previous = index;
  }
}

function writeSession(session: SessionState, out: ByteWriter): void {
  const executed = [...session.executedEntries()];
  out.u64(session.slot);
  out.u32(session.offset);
  out.u32(session.ttlMs);
  out.u64(session.lastUsedMs);
  out.u64(session.acknowledged);
  out.u32(executed.length);
  for (const [sequence, result] of executed) {
    out.u64(sequence);
    out.u32(result === undefined ? 0 : result.length + 1);
    if (result !== undefined) out.raw(result);
  }
}

function readSession(
  reader: ByteReader,
  sessions: SessionTable,
  previous: SessionState | undefined,
): SessionState {
  const key = { slot: reader.slot(), offset: reader.u32() };
  const ttlMs = reader.u32();
  const lastUsedMs = reader.u64();
  if (previous !== undefined && compareSessionKeys(previous, key) >= 0) {
    throw frameError(`session ${key.slot}.${key.offset} is duplicated or out of order`);
  }
  if (ttlMs < sessionTtlMsMin || ttlMs > sessionTtlMsMax || lastUsedMs > sessions.leaderTimeMs) {
    throw frameError(`invalid session TTL (${ttlMs} ms) or time of last use (${lastUsedMs} ms)`);
  }
  const session = sessions.open(key, ttlMs, lastUsedMs);
  if (session === undefined) throw frameError(`more than ${sessionsMax} sessions`);
  session.acknowledge(reader.u64());
  for (let left = readCount(reader, executedEntryBytesMin); left > 0; left -= 1) {
    const sequence = reader.u64();
    const lengthPlusOne = reader.u32();
    const result = lengthPlusOne === 0 ? undefined : reader.copy(lengthPlusOne - 1);
    session.restore(sequence, result);
  }
  return session;
}

/** Reads a count, and checks that the input can hold that many items of `bytesMin` bytes each. */
function readCount(reader: ByteReader, bytesMin: number): number {
  const count = reader.u32();
  if (count * bytesMin > reader.remaining) throw frameError(`count ${count} exceeds the input`);
  return count;
}
