/**
 * The messages between a client and a replica, and their encoding.
 *
 *   client                          replica
 *     │ ── hello (group, password) ─▶ │
 *     │ ◀─ welcome (leader) / refused │
 *     │ ── request (open session) ──▶ │  replicates the opening of the session
 *     │ ◀─ response (session key) ─── │
 *     │ ── commands 1 … 64 ─────────▶ │  proposes the commands
 *     │ ── commands 65 … 80 ────────▶ │
 *     │ ◀─ results 1 … 64 ─────────── │
 *     │ ◀─ leader (address) ───────── │  the client reconnects there and resends 65 … 80
 */
import { crc32, put32, u32At } from '@rsl/bytes';
import { unreachable } from '@rsl/contracts';
import type { Outcome, ReadLevel } from '@rsl/core';
import {
  type ClientTransportLimits,
  type Frame,
  frameError,
  FrameWriter,
  noGroup,
  readFrame,
} from '@rsl/core/protocol';
import type { Credentials } from './credentials.ts';
import { describeOlderReplica } from './version-mismatch.ts';

/** Version 2 has added `WatchChanges.smallAgeMs`. */
export const clientProtocolVersion = 2;
export const clientProtocolVersionMin = 1;
/** The channel number in the frame header. The core reserves it for this protocol. */
const clientChannel = 4;
/** A hello has no request number, so the reply to a failed login uses this one. */
export const helloRequestNumber = 0;
/** The timeout of the work that no single caller waits for, such as opening a session. */
export const internalTimeoutMs = 10_000;
/** How often a client sends a `ping` while it waits for the replica. */
export const pingIntervalMs = 400;
/** How often a replica with watches confirms, through a quorum, that its state is current. */
export const confirmIntervalMs = 1_000;
/** The maximum size of a command's result, which may arrive in several frames. */
export const resultBytesMax = 256 * 1024 * 1024;

/**
 * Returns the frame and send queue limits of a client connection. They are lower than between
 * replicas, because there may be many clients, and their frames hold only new commands and results.
 */
export function connectionLimitsOf(commandBytesMax: number): ClientTransportLimits {
  const headerBytesMax = 64 * 1024;
  const frameBytesMax = Math.max(8 * 1024 * 1024, commandBytesMax + headerBytesMax);
  return { frameBytesMax, sendQueueBytesMax: 2 * frameBytesMax };
}

/** Its layout is the same in every version, because a replica of any version must read it. */
export interface Hello {
  readonly kind: 'hello';
  /** The highest protocol version that the client supports. */
  readonly version: number;
  readonly group: string;
  /** The client sends only `admin` requests. It is served even if calls cannot be. */
  readonly isForAdmin?: true;
  /** `ticket` is that of the latest welcome that had one. */
  readonly auth?: Credentials & { readonly ticket?: Uint8Array | undefined };
}

/** Which group the replica belongs to, as in `ReplicaStatus`. Several groups can share a name. */
export interface GroupIdentity {
  readonly groupId?: string | undefined;
  readonly restoredFrom?: string | undefined;
  /** Omitted unless the replica knows a leader, because its configuration may then be outdated. */
  readonly members?: MemberList | undefined;
}

/** The IDs of the members in the configuration with this sequence number. */
export interface MemberList {
  readonly configuration: number;
  readonly ids: readonly number[];
}

/** The values of `LeaderHint.condition` that a client acts on. */
export const leaderCondition = 'is the leader';
export const noLeaderCondition = 'knows no leader (is a majority of the members up?)';

export interface LeaderHint extends GroupIdentity {
  readonly kind: 'leader';
  /** The leader's client address. Empty if the leader is unknown or does not serve clients. */
  readonly address: string;
  /** The replica's state, such as `knows no leader`. The client quotes it in error messages. */
  readonly condition: string;
}

export interface Welcome extends GroupIdentity {
  readonly kind: 'welcome';
  readonly replica: number;
  readonly leader: string; // The leader's client address, as in `LeaderHint`.
  readonly condition: string; // As in `LeaderHint`.
  /** Spares the next replica the slow check of the password. It is as secret as the password. */
  readonly ticket?: Uint8Array | undefined;
  readonly roundTripMs: number; // As in `Pong`.
  /** How long one query or schema may keep the replica silent, or 0 if that is unknown. */
  readonly queryTimeoutMs: number;
  /** This and the next three fields are the replica's limits, which the client must respect. */
  readonly commandBytesMax: number;
  readonly multicallBytesMax: number;
  readonly pendingBytesMax: number;
  readonly pendingCommandsMax: number;
}

/** The handshake failed, and the replica is closing the connection. */
export interface ConnectionRefused {
  readonly kind: 'refused';
  readonly reason: string;
}

/** Consecutive commands of one session, packed as a sub-batch (a header and a list of commands). */
export interface ClientCommands {
  readonly kind: 'commands';
  /** How long after their arrival the callers will still wait for the results to be sent. */
  readonly timeoutMs: number;
  readonly subBatch: Uint8Array;
  /** Some of the commands went unanswered on an earlier connection, and may have hung a replica. */
  readonly isResent?: boolean;
}

/** The results of consecutive commands of one session, packed in the same format as commands. */
export interface ClientResults {
  readonly kind: 'results';
  readonly subBatch: Uint8Array;
  /** How long the replica has executed this connection's commands since the last `results`. */
  readonly executionUs: number;
}

/** Identifies a session by the position in the log at which it was opened. */
export interface SessionKey {
  readonly slot: number;
  readonly offset: number;
}

/**
 * A piece of a result that is too large for one frame. The pieces arrive in order, and the next
 * `results` message starts with the last piece.
 */
export interface ResultPiece {
  readonly kind: 'piece';
  readonly bytes: Uint8Array;
}

/** One command of a session failed. */
export interface CommandFailed extends SessionKey {
  readonly kind: 'failed';
  readonly sequence: number;
  /** If set, the command is a multicall, and only its call with this index has failed. */
  readonly call?: number | undefined;
  readonly error: WireError;
}

export interface WireError {
  readonly code: string;
  readonly outcome: Outcome;
  readonly message: string;
  /** The fields that the error's class adds, such as `limit`. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** Any request other than a command. The reply carries the same `number`. `body` is JSON. */
export interface ClientRequest {
  readonly kind: 'request';
  readonly number: number;
  readonly timeoutMs: number;
  readonly body: RequestBody;
  /** For `queries`, a batch (see query-batch.ts). For `admin`, JSON arguments. Otherwise empty. */
  readonly bytes: Uint8Array;
}

/**
 * `open`, `use` (a keep-alive) and `close` manage a session. `acknowledged` is the sequence number
 * up to which the client needs no more results. `ping` asks for a `Pong`, and reports how many
 * calls the client has refused as overloaded since its last ping. For `isResent`, see
 * `ClientCommands`.
 */
export type RequestBody =
  | { readonly what: 'open'; readonly ttlMs: number }
  | { readonly what: 'use'; readonly session: string; readonly acknowledged: number }
  | { readonly what: 'close'; readonly session: string }
  | { readonly what: 'queries'; readonly consistency: ReadLevel; readonly isResent?: boolean }
  | { readonly what: 'admin'; readonly operation: string }
  | { readonly what: 'status' }
  | { readonly what: 'ping'; readonly refusedCount: number };

/** The response to a `ping`, as JSON. */
export interface Pong {
  /** How long the links and disks take to decide a command of this replica. */
  readonly roundTripMs: number;
  /** The replica is working through a queue, so the client's calls will get their turn. */
  readonly isAnswering: boolean;
  /** The ping may have waited behind the client's own calls, so its time says nothing. */
  readonly wasHeld: boolean;
}

/** Throws RSL_FRAME_INVALID if the response is malformed. */
export function parsePong(bytes: Uint8Array): Pong {
  const { isAnswering, roundTripMs, wasHeld } = parseJsonObject(bytes);
  if (!isCount(roundTripMs)) throw frameError('the response to a ping has no round trip');
  return { roundTripMs, isAnswering: isAnswering === true, wasHeld: wasHeld === true };
}

export interface ClientResponse {
  readonly kind: 'response';
  readonly number: number;
  /** For queries, the exact slot that the results reflect; otherwise 0. */
  readonly slot: number;
  readonly bytes: Uint8Array;
}

/** The reply to a request that failed or, with `number` 0, to a hello whose login failed. */
export interface RequestDenied {
  readonly kind: 'denied';
  readonly number: number;
  readonly error: WireError;
}

/** Ends and starts watches, whose IDs the client chooses, and allows one `changes` message. */
export interface WatchRequest {
  readonly kind: 'watch';
  readonly removed: readonly number[];
  readonly added: readonly number[];
  /** Some of the added watches ran on an earlier connection, and may have hung a replica. */
  readonly isResent?: boolean;
  /** A batch with the query of each added watch, or empty. */
  readonly bytes: Uint8Array;
}

/** The new results of some watches. A watch whose result is a failure has ended. */
export interface WatchChanges {
  readonly kind: 'changes';
  /** No result reflects a later slot than this one. */
  readonly slot: number;
  /** True if a quorum has confirmed the replica's state since the last such message. */
  readonly isConfirmed: boolean;
  /** How long ago the results sent so far, including these, were all known to be current. */
  readonly ageMs: number;
  /** The same for the watches whose last result sent is below `largeResultBytes`, if it is less. */
  readonly smallAgeMs?: number | undefined;
  readonly changes: readonly WatchChange[];
}

export interface WatchChange {
  readonly id: number;
  readonly isFailure: boolean;
  /** The result, or the error as JSON. With its CRC-32, many frames can use it at no cost. */
  readonly value: { readonly bytes: Uint8Array; readonly checksum?: number };
}

export type ClientMessage =
  | Hello
  | Welcome
  | ConnectionRefused
  | LeaderHint
  | ClientCommands
  | ClientResults
  | ResultPiece
  | CommandFailed
  | ClientRequest
  | ClientResponse
  | RequestDenied
  | WatchRequest
  | WatchChanges;
export type ClientMessageKind = ClientMessage['kind'];

/** These codes are part of the wire format and must never change. */
export const clientMessageKinds = {
  hello: 1,
  welcome: 2,
  refused: 3,
  leader: 4,
  commands: 5,
  results: 6,
  failed: 7,
  request: 8,
  response: 9,
  denied: 10,
  watch: 11,
  changes: 12,
  piece: 13,
} as const satisfies Record<ClientMessageKind, number>;

const kindOfCode = new Map<number, ClientMessageKind>(
  Object.entries(clientMessageKinds).map(([kind, code]) => [code, kind as ClientMessageKind]),
);

/** A flag of the message `changes`. */
const hasSmallAge = 2;

/** Placeholders for the frame header's Paxos fields, which client messages do not use. */
const unusedHeaderFields = { group: noGroup, configuration: 0, fingerprint: 0 };
/** Shared, because creating a writer costs more than encoding a frame. */
const writer = new FrameWriter();

/** Returns the buffers that make up the frame. The caller owns them. */
export function encodeClientMessage(message: ClientMessage): readonly Uint8Array[] {
  writer.begin(clientChannel, clientMessageKinds[message.kind], unusedHeaderFields);
  writeFields(message, writer);
  return writer.end();
}

function writeFields(message: ClientMessage, out: FrameWriter): void {
  const { fields } = out;
  switch (message.kind) {
    case 'hello':
      return writeHello(message, out);
    case 'welcome':
      return writeWelcome(message, out);
    case 'refused':
      return writeText(message.reason, out);
    case 'leader':
      writeText(message.address, out);
      writeText(message.condition, out);
      return writeGroupIdentity(message, out);
    case 'commands':
      fields.u32(message.timeoutMs);
      fields.u8(Number(message.isResent === true));
      return out.bytes(message.subBatch);
    case 'results':
      fields.u32(Math.min(2 ** 32 - 1, message.executionUs));
      return out.bytes(message.subBatch);
    case 'failed':
      fields.u64(message.slot);
      fields.u32(message.offset);
      fields.u64(message.sequence);
      writeJson(message.error, out);
      return message.call === undefined ? undefined : fields.u32(message.call);
    case 'piece':
      return out.bytes(message.bytes);
    case 'request':
      fields.u32(message.number);
      fields.u32(message.timeoutMs);
      writeJson(message.body, out);
      return out.bytes(message.bytes);
    case 'response':
      fields.u32(message.number);
      fields.u64(message.slot);
      return out.bytes(message.bytes);
    case 'denied':
      fields.u32(message.number);
      return writeJson(message.error, out);
    case 'watch':
      fields.u8(Number(message.isResent === true));
      writeIds(message.removed, out);
      writeIds(message.added, out);
      return out.bytes(message.bytes);
    case 'changes':
      fields.u64(message.slot);
      fields.u8(Number(message.isConfirmed) | (message.smallAgeMs === undefined ? 0 : hasSmallAge));
      fields.u32(message.ageMs);
      if (message.smallAgeMs !== undefined) fields.u32(message.smallAgeMs);
      return writeChanges(message.changes, out);
    default:
      return unreachable(message);
  }
}

function writeHello(message: Hello, out: FrameWriter): void {
  out.fields.u16(message.version);
  out.fields.u8(Number(message.isForAdmin === true));
  writeText(message.group, out);
  if (message.auth === undefined) return;
  writeText(message.auth.username, out);
  writeText(message.auth.password, out);
  if (message.auth.ticket) out.bytes(message.auth.ticket);
}

function writeWelcome(message: Welcome, out: FrameWriter): void {
  const { fields } = out;
  fields.u16(message.replica);
  fields.u32(message.roundTripMs);
  fields.u32(message.queryTimeoutMs);
  fields.u32(message.commandBytesMax);
  fields.u32(message.multicallBytesMax);
  fields.u32(message.pendingBytesMax);
  fields.u32(message.pendingCommandsMax);
  writeText(message.leader, out);
  writeText(message.condition, out);
  out.bytes(message.ticket ?? new Uint8Array(0));
  writeGroupIdentity(message, out);
}

/** Throws RSL_FRAME_INVALID unless the frame is a valid client protocol message. */
export const readClientMessage = (bytes: Uint8Array): ClientMessage =>
  readClientFrame(readFrame(bytes));

/**
 * Like `readClientMessage`, but refuses a replica's messages without decoding them. Some of them
 * hold JSON of any length, which can take 30 times its size in memory.
 */
export function readMessageFromClient(bytes: Uint8Array): ClientMessage {
  const frame = readFrame(bytes);
  const kind = kindOfCode.get(frame.kind);
  if (kind === 'commands' || kind === 'request' || kind === 'watch' || kind === 'hello')
    return readClientFrame(frame);
  throw frameError(`unexpected ${kind ?? 'unknown'} message from a client`);
}

export function readClientFrame(frame: Frame): ClientMessage {
  const kind = kindOfCode.get(frame.kind);
  if (frame.channel !== clientChannel || kind === undefined) {
    throw frameError(`not a client message: channel ${frame.channel}, kind ${frame.kind}`);
  }
  const message = readFields(kind, frame);
  frame.fields.end();
  frame.values.end();
  return message;
}

function readFields(kind: ClientMessageKind, { fields, values }: Frame): ClientMessage {
  const next = (): Uint8Array => values.nextBytes(fields);
  switch (kind) {
    case 'hello':
      return readHello(fields, next);
    case 'welcome':
      return readWelcomeOfThisVersion(fields, next);
    case 'refused':
      return { kind, reason: textOf(next()) };
    case 'leader':
      return {
        kind,
        address: textOf(next()),
        condition: textOf(next()),
        ...readGroupIdentity(fields, next),
      };
    case 'commands':
      return {
        kind,
        timeoutMs: fields.u32(),
        ...markOf(readBoolean(fields.u8())),
        subBatch: next(),
      };
    case 'results':
      // Unlike `next`, `nextView` does not copy.
      return { kind, executionUs: fields.u32(), subBatch: values.nextView(fields) };
    case 'failed': {
      const command = { slot: fields.slot(), offset: fields.u32(), sequence: fields.u64() };
      const failure = { kind, ...command, error: parseWireError(next()) };
      return fields.remaining === 0 ? failure : { ...failure, call: fields.u32() };
    }
    case 'piece':
      return { kind, bytes: next() };
    case 'request': {
      const number = fields.u32();
      const timeoutMs = fields.u32();
      return { kind, number, timeoutMs, body: parseRequestBody(next()), bytes: next() };
    }
    case 'response':
      return { kind, number: fields.u32(), slot: fields.slot(), bytes: next() };
    case 'denied':
      return { kind, number: fields.u32(), error: parseWireError(next()) };
    case 'watch': {
      const mark = markOf(readBoolean(fields.u8()));
      return { kind, ...mark, removed: readIds(next()), added: readIds(next()), bytes: next() };
    }
    case 'changes': {
      const [slot, flags, ageMs] = [fields.slot(), fields.u8(), fields.u32()];
      const header = { slot, isConfirmed: readBoolean(flags & ~hasSmallAge), ageMs };
      const small = (flags & hasSmallAge) !== 0 && { smallAgeMs: fields.u32() };
      return { kind, ...header, ...small, changes: readChanges(fields, values) };
    }
    default:
      return unreachable(kind);
  }
}

function readHello(fields: Frame['fields'], next: () => Uint8Array): Hello {
  const version = fields.u16();
  const purpose = readBoolean(fields.u8()) && { isForAdmin: true as const };
  const hello: Hello = { kind: 'hello', version, ...purpose, group: textOf(next()) };
  if (fields.remaining === 0) return hello;
  const credentials = { username: textOf(next()), password: textOf(next()) };
  return { ...hello, auth: { ...credentials, ...(fields.remaining > 0 && { ticket: next() }) } };
}

function readWelcomeOfThisVersion(fields: Frame['fields'], next: () => Uint8Array): Welcome {
  try {
    return readWelcome(fields, next);
  } catch {
    // A replica of a later version would have sent a refusal, so this one is older.
    throw frameError(describeOlderReplica(clientProtocolVersion));
  }
}

function readWelcome(fields: Frame['fields'], next: () => Uint8Array): Welcome {
  const replica = fields.u16();
  const times = { roundTripMs: fields.u32(), queryTimeoutMs: fields.u32() };
  const sizes = { commandBytesMax: fields.u32(), multicallBytesMax: fields.u32() };
  const limits = { pendingBytesMax: fields.u32(), pendingCommandsMax: fields.u32() };
  const hint = { leader: textOf(next()), condition: textOf(next()), ...readTicket(next()) };
  const identity = readGroupIdentity(fields, next);
  return { kind: 'welcome', replica, ...times, ...sizes, ...limits, ...hint, ...identity };
}

/** Returns the field that marks a message as resent, if it is. */
export const markOf = (isResent: boolean): { isResent?: true } => (isResent ? { isResent } : {});

const readTicket = (ticket: Uint8Array) => (ticket.length === 0 ? {} : { ticket });

const idsMax = 4_096;

function writeIds(ids: readonly number[], out: FrameWriter): void {
  const bytes = new Uint8Array(4 * ids.length);
  for (const [i, id] of ids.entries()) put32(bytes, 4 * i, id);
  out.bytes(bytes);
}

function readIds(bytes: Uint8Array): number[] {
  if (bytes.length % 4 !== 0 || bytes.length > 4 * idsMax)
    throw frameError(`expected up to ${idsMax} watch IDs of 4 bytes, got ${bytes.length} bytes`);
  return Array.from({ length: bytes.length / 4 }, (_, i) => u32At(bytes, 4 * i));
}

function writeChanges(changes: readonly WatchChange[], out: FrameWriter): void {
  for (const { id, isFailure, value } of changes) {
    out.fields.u32(id);
    out.fields.u8(Number(isFailure));
    out.value({ bytes: value.bytes, checksum: value.checksum ?? crc32(value.bytes) });
  }
}

function readChanges(fields: Frame['fields'], values: Frame['values']): WatchChange[] {
  const changes: WatchChange[] = [];
  while (fields.remaining > 0) {
    if (changes.length === idsMax) throw frameError(`expected up to ${idsMax} changed watches`);
    const [id, isFailure] = [fields.u32(), readBoolean(fields.u8())];
    changes.push({ id, isFailure, value: { bytes: values.nextBytes(fields) } });
  }
  return changes;
}

function readBoolean(byte: number): boolean {
  if (byte > 1) throw frameError(`expected a boolean, got ${byte}`);
  return byte === 1;
}

const writeText = (value: string, out: FrameWriter): void => out.bytes(Buffer.from(value));
const writeJson = (value: unknown, out: FrameWriter): void => writeText(JSON.stringify(value), out);
const textOf = (value: Uint8Array): string => Buffer.from(value).toString();

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export function parseJsonObject(value: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const parsed: unknown = JSON.parse(textOf(value));
    if (isObject(parsed)) return parsed;
  } catch {
    // Reported below.
  }
  throw frameError('expected a JSON object');
}

const outcomes: readonly string[] = ['not-executed', 'executed', 'unknown', 'none'];

const parseWireError = (value: Uint8Array): WireError => checkWireError(parseJsonObject(value));

export function checkWireError(parsed: Readonly<Record<string, unknown>>): WireError {
  const { code, fields, outcome, message } = parsed;
  if (typeof code !== 'string' || typeof message !== 'string') {
    throw frameError('malformed error frame: code and message must be strings');
  }
  if (typeof outcome !== 'string' || !outcomes.includes(outcome)) {
    throw frameError('malformed error frame: unknown outcome');
  }
  const error = { code, outcome: outcome as Outcome, message };
  if (!isObject(fields)) return error;
  return { ...error, fields: Object.fromEntries(Object.entries(fields).filter(isErrorField)) };
}

/** True for a field that an error's class adds, such as `limit`, if JSON can represent it. */
export function isErrorField([key, value]: readonly [string, unknown]): boolean {
  // With a key such as "1000", an object has room for 1,000 items.
  if (/^\d/.test(key) || key === 'name' || key === 'code' || key === 'outcome') return false;
  const items: readonly unknown[] = Array.isArray(value) ? value : [value];
  return items.every(key === 'issues' ? isIssue : isStringOrNumber);
}

const isStringOrNumber = (value: unknown): boolean => typeof value === 'string' || isNumber(value);

/** True for an item of `InvalidArgumentError.issues`. */
function isIssue(value: unknown): boolean {
  if (!isObject(value) || Object.keys(value).length !== 2) return false;
  const { message, path } = value;
  return typeof message === 'string' && Array.isArray(path) && path.every(isStringOrNumber);
}

/** `JSON.stringify` turns these numbers into other values. */
const unwritableNumbers = [Infinity, -Infinity, Number.NaN, -0];

const isNumber = (value: unknown): value is number =>
  typeof value === 'number' && !unwritableNumbers.some((number) => Object.is(number, value));

const isCount = (value: unknown): value is number =>
  isNumber(value) && Number.isInteger(value) && value >= 0 && value < 2 ** 32;

const requestBodyBytesMax = 1_024;

function parseRequestBody(value: Uint8Array): RequestBody {
  if (value.length > requestBodyBytesMax) {
    throw frameError(`a request has ${value.length} bytes; the limit is ${requestBodyBytesMax}`);
  }
  const body = parseJsonObject(value);
  const { acknowledged, consistency, operation, refusedCount, session, ttlMs, what } = body;
  const hasSession = typeof session === 'string';
  if (what === 'open' && isNumber(ttlMs)) return { what, ttlMs };
  if (what === 'use' && hasSession && isNumber(acknowledged)) {
    return { what, session, acknowledged };
  }
  if (what === 'close' && hasSession) return { what, session };
  if (what === 'queries')
    return { what, consistency: parseConsistency(consistency), ...markOf(body.isResent === true) };
  if (what === 'admin' && typeof operation === 'string') return { what, operation };
  if (what === 'status') return { what };
  if (what === 'ping' && isCount(refusedCount)) return { what, refusedCount };
  throw frameError('unknown or malformed request');
}

function parseConsistency(consistency: unknown): ReadLevel {
  if (consistency === 'linearizable' || consistency === 'local') return consistency;
  const { atLeast } = (consistency ?? {}) as { readonly atLeast?: unknown };
  if (isNumber(atLeast)) return { atLeast };
  throw frameError('malformed consistency level');
}

function writeGroupIdentity(identity: GroupIdentity, out: FrameWriter): void {
  const { groupId, members, restoredFrom } = identity;
  writeText(groupId ?? '', out);
  writeText(restoredFrom ?? '', out);
  if (members === undefined) return;
  out.fields.u32(members.configuration);
  out.fields.u8(members.ids.length);
  for (const id of members.ids) out.fields.u16(id);
}

function readGroupIdentity(fields: Frame['fields'], next: () => Uint8Array): GroupIdentity {
  const identity = {
    groupId: textOf(next()) || undefined,
    restoredFrom: textOf(next()) || undefined,
  };
  if (fields.remaining === 0) return identity;
  const [configuration, count] = [fields.u32(), fields.u8()];
  if (fields.remaining !== 2 * count) throw frameError(`expected ${count} member IDs`);
  const ids = Array.from({ length: count }, () => fields.u16());
  return { ...identity, members: { configuration, ids } };
}
