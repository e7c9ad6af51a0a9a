/**
 * An item of pending work, and its *record* in a snapshot or a `WorkStore`. A record is a
 * MessagePack array: either the item's fields and any status, or the fields of the header.
 * `decodeRecord` also reads the *early* records, which commit 0fd7b2993 of RSL has written.
 */
import { createHash } from 'node:crypto';
import { olderFormatError } from '@rsl/core/protocol';
import type { HeapElement } from '@rsl/scheduling';
import type { PrimitivePool } from '../values/primitive-pool.ts';
import { packTokens, packTokensToLatin1, unpackTokens } from '../values/tokens.ts';
import { readValue, tokensOf } from '../values/value-codec.ts';

/** A `session` is a call of the `sessionEnded` hook that has failed. It is retried as a timer. */
const kinds = ['timer', 'session', 'effect'] as const;

/** What has happened to an item since it was added. */
export interface WorkStatus {
  /** The latest attempt at an effect that the log knows to have started, and to have ended. */
  readonly started: number;
  readonly ended: number;
  /** How many of the attempts through `ended` never ran, and so are not failures. */
  readonly withdrawn: number;
  /** How many of the attempts after `ended` ran while no other effect did. */
  readonly soloAttempts: number;
  /** The effect whose full backlog has undone this timer, or null. */
  readonly waitsFor: string | null;
  /** The code or the name of the error for which the item is set aside, or null if it is not. */
  readonly error: string | null;
  /** The message of that error, or of an effect's last failure, as one leader saw it. */
  readonly message: string | null;
  /** The skipped slot for which the item is set aside until the guilty handler is known, or 0. */
  readonly suspectedIn: number;
}

export const initialStatus: WorkStatus = {
  started: 0,
  ended: 0,
  withdrawn: 0,
  soloAttempts: 0,
  waitsFor: null,
  error: null,
  message: null,
  suspectedIn: 0,
};

const statusKeys = Object.keys(initialStatus) as (keyof WorkStatus)[];
let lastStatus: WorkStatus | undefined;

/** Returns `status` or an equal object. Items that fail alike then take no extra heap. */
export function shareStatus(status: WorkStatus): WorkStatus {
  const last = lastStatus;
  const isSame = last !== undefined && statusKeys.every((key) => status[key] === last[key]);
  return isSame ? last : (lastStatus = status);
}

/** A change replaces the item, so that a save in progress still has the item as it was. */
export interface WorkFields {
  /** Counts from 1 within the group. */
  readonly id: number;
  readonly kind: (typeof kinds)[number];
  /** The name of the command, hook or effect. */
  readonly name: string;
  /** The packed argument, one byte per character. A small string needs less heap than an array. */
  readonly payload: string;
  /** The replicated times at which the item was added, and from which it may run. */
  readonly timeMs: number;
  readonly dueAtMs: number;
  /** True if a timer was scheduled by its delay. */
  readonly isRelative: boolean;
  /** True if the item counts against the limits on work from timers, instead of from calls. */
  readonly isFromTimer: boolean;
  readonly status: WorkStatus;
}

/** The fields that many items have in common. */
type Traits = Pick<WorkFields, 'isFromTimer' | 'isRelative' | 'kind' | 'name' | 'status'>;

/** By name, the latest traits with each combination of kind and flags. */
const recentTraits = new Map<string, Traits[]>();
const recentNamesMax = 1_024;

function shareTraits({ isFromTimer, isRelative, kind, name, status }: Traits): Traits {
  let variants = recentTraits.get(name);
  if (variants === undefined) {
    if (recentTraits.size === recentNamesMax) recentTraits.clear();
    recentTraits.set(name, (variants = []));
  }
  const flags = (isFromTimer ? 4 : 0) + (isRelative ? 2 : 0) + (status === initialStatus ? 0 : 1);
  const index = 8 * kinds.indexOf(kind) + flags;
  const recent = variants[index];
  if (recent?.status === status) return recent;
  return (variants[index] = { kind, name, isRelative, isFromTimer, status });
}

/** Holds `WorkFields` in little heap, because an application may have a timer for each row. */
export class WorkItem implements WorkFields, HeapElement {
  readonly id: number;
  readonly payload: string;
  readonly dueAtMs: number;
  /** Unlike a time, this is usually a small integer, which needs no allocation of its own. */
  readonly #delayMs: number;
  readonly #traits: Traits;
  heapIndex = -1;

  constructor(fields: WorkFields) {
    this.id = fields.id;
    this.payload = fields.payload;
    this.dueAtMs = fields.dueAtMs;
    this.#delayMs = fields.dueAtMs - fields.timeMs;
    this.#traits = shareTraits(fields);
  }

  get timeMs(): number {
    return this.dueAtMs - this.#delayMs;
  }

  get kind(): WorkFields['kind'] {
    return this.#traits.kind;
  }

  get name(): string {
    return this.#traits.name;
  }

  get isRelative(): boolean {
    return this.#traits.isRelative;
  }

  get isFromTimer(): boolean {
    return this.#traits.isFromTimer;
  }

  get status(): WorkStatus {
    return this.#traits.status;
  }
}

export function changedItem(item: WorkFields, changes: Partial<WorkFields>): WorkItem {
  const { dueAtMs, id, isFromTimer, isRelative, kind, name, payload, status, timeMs } = item;
  const fields = { id, kind, name, payload, timeMs, dueAtMs, isRelative, isFromTimer, status };
  return new WorkItem(Object.assign(fields, changes));
}

export const isSetAside = ({ status }: WorkFields): boolean => status.error !== null;

export const failuresOf = ({ status }: WorkFields): number => status.ended - status.withdrawn;

/** True for an effect that the leader keeps trying after a failed attempt. */
export const isFailing = (item: WorkFields): boolean =>
  failuresOf(item) > 0 && item.status.error === null;

const toLatin1 = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString('latin1');

/** Throws unless `value` is allowed as the argument of a command. */
export const toPayload = (value: unknown): string =>
  packTokensToLatin1(tokensOf('unused header', value, 'args').slice(1));

export const payloadOf = ({ payload }: Pick<WorkFields, 'payload'>): unknown =>
  readValue(unpackTokens(Buffer.from(payload, 'latin1'), 0, payload.length), /* position */ 0);

const textLengthMax = 256;

/** Shortens the text of an error, and removes the characters that a record would not preserve. */
export const toErrorText = (text: string): string =>
  text.slice(0, textLengthMax).replace(/[\p{Surrogate}\ufeff]/gu, '?');

const blockKinds = ['call', 'timer', 'call-overrun', 'timer-overrun'] as const;

/** Keeps a handler from running, because it may have stopped the group in `slot`. */
export interface Block {
  /** How the slot would have run the handler. `sessionEnded` counts as a timer. */
  readonly kind: (typeof blockKinds)[number];
  readonly name: string;
  readonly slot: number;
  /** Hashes of arguments, which only protocol version 1 writes; see version-1-blocks.ts. */
  readonly digests: readonly string[];
  /** True if only the arguments in `digests` are blocked. */
  readonly isNarrowed: boolean;
  /** True once a member has reported that it has ended in this handler. */
  readonly isGuilty: boolean;
  /** Only for an overrun (see early-blocks.ts): the time of `slot`, and the block's end or 0. */
  readonly period?: { readonly timeMs: number; readonly untilMs: number };
}

const malformedError = (): Error => new Error('a stored timer or effect is malformed');

function encodeBlock(block: Block): unknown[] {
  const { digests, isGuilty, isNarrowed, kind, name, period, slot } = block;
  const [start, text] = [[blockKinds.indexOf(kind), name, slot], digests.join(' ')];
  if (period === undefined) return [...start, text, isNarrowed, isGuilty];
  return [...start, period.timeMs, period.untilMs, text, isNarrowed];
}

/** An early block has two times after its slot, which matter only for an overrun, and no guilt. */
function decodeBlocks(tokens: readonly unknown[]): Block[] {
  const blocks: Block[] = [];
  for (let at = 0; at < tokens.length;) {
    const isEarly = typeof tokens[at + 3] === 'number';
    const [kindIndex, name, slot, ...rest] = tokens.slice(at, (at += isEarly ? 7 : 6));
    const [timeMs, untilMs] = isEarly ? rest.splice(0, 2) : [];
    const [text, isNarrowed, isGuilty = false] = rest;
    const digests = text === '' ? [] : (text as string).split(' ');
    const kind = blockKinds[kindIndex as number];
    const isOverrun = kind !== 'call' && kind !== 'timer';
    if (kind === undefined || (isOverrun && !isEarly)) throw malformedError();
    const period = isOverrun && { period: { timeMs, untilMs } };
    blocks.push({ kind, name, slot, digests, isNarrowed, isGuilty, ...period } as Block);
  }
  return blocks;
}

/** What is saved besides the items. */
export interface WorkHeader {
  readonly nextId: number;
  /** The limit that `PendingWork.drainLimits` follow from. */
  readonly memoryBytesMax: number;
  /** How many timers the next slot may run beyond `timerBatchMax`. */
  readonly extraTimers: number;
  readonly blocks: readonly Block[];
}

export type WorkRecord = WorkItem | WorkHeader;

export function encodeRecord(record: WorkRecord): Uint8Array {
  if ('nextId' in record)
    return packTokens([
      record.nextId,
      record.memoryBytesMax,
      record.extraTimers,
      ...record.blocks.flatMap(encodeBlock),
    ]);
  const { dueAtMs, id, isFromTimer, isRelative, kind, name, status, timeMs } = record;
  const payload = Buffer.from(record.payload, 'latin1');
  const tokens = [id, kinds.indexOf(kind), name, payload, timeMs, dueAtMs, isRelative, isFromTimer];
  if (status === initialStatus) return packTokens(tokens);
  const { ended, error, message, soloAttempts, started, suspectedIn, waitsFor, withdrawn } = status;
  const rest = [started, ended, soloAttempts, waitsFor, error, message];
  return packTokens([...tokens, ...rest, withdrawn, suspectedIn]);
}

/** The types of a record's tokens. `object` stands for bytes or for null. */
const recordTypes = new RegExp(
  '^number number( string object number number boolean boolean' +
    '(( number){3}( string| object){3}( number){0,2})?' +
    '| number( number string number( string boolean boolean| number number string boolean))*)$',
);

/** The headers from before commit 0fd7b2993. */
const olderHeaderTypes = /^number( number){0,2}( \w+ string( number){1,2} string boolean)*$/;

/** Throws if `bytes` is not a record. Records with the same `pool` share names and messages. */
export function decodeRecord(bytes: Uint8Array, pool?: PrimitivePool): WorkRecord {
  const tokens = unpackTokens(bytes, 0, bytes.length).map((token) => pool?.share(token) ?? token);
  const [id, kindIndex, name, packed, timeMs, dueAtMs, isRelative, isFromTimer, ...rest] = tokens;
  const kind = kinds[kindIndex as number];
  const isItem = kind !== undefined && packed instanceof Uint8Array;
  const types = tokens.map((token) => typeof token).join(' ');
  if (!recordTypes.test(types) || isItem !== (typeof name === 'string'))
    throw olderHeaderTypes.test(types)
      ? olderFormatError('the list of pending timers and effects')
      : malformedError();
  if (!isItem)
    return {
      nextId: id as number,
      memoryBytesMax: kindIndex as number,
      extraTimers: name as number,
      blocks: decodeBlocks(tokens.slice(3)),
    };
  const [started, ended, soloAttempts, waitsFor, error, message, withdrawn = 0, suspectedIn = 0] =
    rest;
  const stored = { started, ended, withdrawn, soloAttempts, waitsFor, error, message, suspectedIn };
  const status = rest.length === 0 ? initialStatus : shareStatus(stored as WorkStatus);
  const payload = toLatin1(packed);
  const fields = { id, kind, name, payload, timeMs, dueAtMs, isRelative, isFromTimer, status };
  return new WorkItem(fields as WorkFields);
}

/**
 * Returns a function that gives each effect of `group` its public ID. The time tells apart groups
 * of one name. The group's own ID would not do, because it changes with a restore from a backup.
 */
export function effectIdsOf(group: string): (effect: WorkFields) => string {
  const prefix = createHash('sha256').update(group).digest('hex').slice(0, 16);
  // The effects of a slot have the same time, which is slow to format.
  let last = { timeMs: Number.NaN, text: '' };
  return ({ id, timeMs }) => {
    if (timeMs !== last.timeMs)
      last = { timeMs, text: `${prefix}-${Math.floor(timeMs).toString(36)}-` };
    return `${last.text}${id}`;
  };
}
