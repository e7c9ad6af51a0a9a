/**
 * Serializes the session table. Replicas that have executed the same slots produce the same bytes.
 * Integers are little-endian. Times are *leader time*, a millisecond clock that runs only while a
 * leader can propose. A session's slot and offset locate the command that opened the session. Its
 * owner, if any, is the remote user who opened it.
 *
 * A list is a u32 count followed by its items. A chunk holds the results of consecutive commands.
 *
 *   table     u64 current time; sessions; LRU
 *   sessions  list of session, in the order they were opened
 *   LRU       list of u32 session index: the sessions with results, least recently used first
 *   session   u64 slot; u32 offset; u32 TTL in ms; u64 time of last use; u8 1 and owner, or u8 0;
 *             u64 last sequence number that the client acknowledged; u16 distance from there to
 *             the highest executed one; gaps; list of chunk
 *   gaps      list of u8: `SessionState.gaps`, big-endian and without leading zeros
 *   chunk     u64 first sequence number; list of u32 end offset; the results
 */
import { ByteReader, type ByteWriter } from '../codec/bytes.ts';
import { frameError } from '../errors/errors.ts';
import { readOwner, writeOwner } from './control.ts';
import { lastSequenceOf, SessionState } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { compareSessionKeys } from './session-key.ts';
import { SessionTable } from './session-table.ts';

const { sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;

/** Appends the table to `out`, which avoids copying a large table. */
export function writeSessions(sessions: SessionTable, out: ByteWriter): void {
  const sessionList = [...sessions.all()];
  out.u64(sessions.leaderTimeMs);
  out.u32(sessionList.length);
  for (const session of sessionList) writeSession(session, out);
  const indexes = new Map(sessionList.map((session, index) => [session.id, index]));
  const withResults = [...sessions.sessionsWithResults()];
  out.u32(withResults.length);
  for (const { id } of withResults) out.u32(indexes.get(id) as number);
}

/** Throws RSL_FRAME_INVALID if `bytes` is not a valid session table. */
export function decodeSessions(bytes: Uint8Array): SessionTable {
  const reader = new ByteReader(bytes);
  const sessions = new SessionTable();
  sessions.advanceTime(reader.u64());
  const sessionList = reader.list(reader.u32(), () => readSession(reader, sessions.leaderTimeMs));
  for (const [i, session] of sessionList.entries()) {
    if (i > 0 && compareSessionKeys(sessionList[i - 1] as SessionState, session) >= 0)
      throw frameError(`session ${session.id} is duplicated or out of order`);
    sessions.add(session);
  }
  const notInLru = new Set(sessionList.filter((session) => session.bytes > 0));
  for (const session of reader.list(reader.u32(), () => sessionList[reader.u32()])) {
    if (session === undefined || !notInLru.delete(session)) {
      throw frameError('session LRU list has a duplicate or a session without results');
    }
    sessions.registerLoadedResults(session);
  }
  if (notInLru.size > 0) throw frameError(`session LRU list omits ${notInLru.size} sessions`);
  reader.end();
  return sessions;
}

function writeSession(session: SessionState, out: ByteWriter): void {
  const { acknowledged, chunks, gaps, owner } = session;
  out.u64(session.slot);
  out.u32(session.offset);
  out.u32(session.ttlMs);
  out.u64(session.lastUsedMs);
  out.u8(owner === undefined ? 0 : 1);
  if (owner !== undefined) writeOwner(owner, out);
  out.u64(acknowledged);
  out.u16(session.highestSequence - acknowledged);
  const digits = gaps === 0n ? '' : gaps.toString(16);
  const gapBytes = Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex');
  out.u32(gapBytes.length);
  out.raw(gapBytes);
  out.u32(chunks.length);
  for (const { bytes, ends, firstSequence } of chunks) {
    out.u64(firstSequence);
    out.u32(ends.length);
    for (const end of ends) out.u32(end);
    out.raw(bytes);
  }
}

function readSession(reader: ByteReader, leaderTimeMs: number): SessionState {
  const key = { slot: reader.slot(), offset: reader.u32() };
  const ttlMs = reader.u32();
  const lastUsedMs = reader.u64();
  if (ttlMs < sessionTtlMsMin || ttlMs > sessionTtlMsMax || lastUsedMs > leaderTimeMs) {
    throw frameError(`invalid session TTL (${ttlMs} ms) or time of last use (${lastUsedMs} ms)`);
  }
  const ownerCount = reader.u8();
  if (ownerCount > 1) throw frameError(`a session has ${ownerCount} owners`);
  const owner = ownerCount === 0 ? undefined : readOwner(reader);
  const session = new SessionState(key, ttlMs, lastUsedMs, owner);
  session.acknowledge(reader.u64());
  readWindow(reader, session);
  reader.list(reader.u32(), () => readChunk(reader, session));
  return session;
}

function readWindow(reader: ByteReader, session: SessionState): void {
  const distance = reader.u16();
  const gapBytes = Buffer.from(reader.raw(reader.u32()));
  session.highestSequence += distance;
  const fits = distance <= sessionWindowMax && Number.isSafeInteger(session.highestSequence);
  if (!fits || gapBytes.length > distance || gapBytes[0] === 0)
    throw frameError(`session ${session.id} has commands outside its window`);
  session.gaps = BigInt(`0x0${gapBytes.toString('hex')}`);
  if (session.gaps >> BigInt(Math.max(0, distance - 1)) !== 0n)
    throw frameError(`session ${session.id} has a gap after its last command`);
}

function readChunk(reader: ByteReader, session: SessionState): void {
  const firstSequence = reader.u64();
  // The copy has no spare capacity, for which the chunk would not be charged.
  const ends = reader.list(reader.u32(), () => reader.u32()).slice();
  const chunk = { firstSequence, bytes: reader.copy(ends.at(-1) ?? 0), ends };
  const previous = session.chunks.at(-1);
  const isValid =
    ends.length > 0 &&
    ends.every((end, i) => end >= (ends[i - 1] ?? 0)) &&
    firstSequence > (previous === undefined ? 0 : lastSequenceOf(previous)) &&
    session.statusOf(lastSequenceOf(chunk)) === 'executed';
  if (!isValid) throw frameError(`the results from number ${firstSequence} on are invalid`);
  session.retain(chunk);
}
