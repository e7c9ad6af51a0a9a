/**
 * Encodes pending effects, and the commands that result from them. All are MessagePack arrays:
 * - An effect is its name, source, slot, index and time, followed by the tokens of its payload.
 * - A *completion* is `false`, in place of a call's name, followed by the keys of effects.
 * - A *follow-up* is nil, followed by the tokens of a call that an effect's function has made.
 */
import { createHash } from 'node:crypto';
import type { Slot } from '@rsl/core';
import type { Invocation } from '../definition.ts';
import { firstTokenAt, packTokens, unpackTokens } from '../values/tokens.ts';
import { readValue } from '../values/value-codec.ts';

interface EffectHeader {
  readonly name: string;
  /** The command that recorded the effect, or null for a hook. */
  readonly source: string | null;
  /** The slot that recorded the effect, and the number of effects that the slot recorded before. */
  readonly slot: Slot;
  readonly index: number;
  readonly timeMs: number;
}

/** An effect that has been recorded, and has not been completed. It never changes. */
export interface PendingEffect extends EffectHeader {
  /** Unique within the group. */
  readonly key: string;
  readonly bytes: Uint8Array;
}

const headerTokens = 5;
const completionHeaderByte = 0xc2; // `false` in MessagePack.
const followUpHeaderByte = 0xc0; // nil

export function encodeEffect(header: EffectHeader, payload: readonly unknown[]): PendingEffect {
  const { index, name, slot, source, timeMs } = header;
  const packed = packTokens([name, source, slot, index, timeMs, ...payload]);
  // Copy the bytes, which would otherwise keep a much larger buffer in memory.
  return { ...header, key: `${slot}.${index}`, bytes: new Uint8Array(packed) };
}

/** Throws if `bytes` is not an encoded effect. */
export function decodeEffect(bytes: Uint8Array): PendingEffect {
  const [name, source, ...numbers] = unpackTokens(bytes, 0, bytes.length).slice(0, headerTokens);
  const isValid =
    typeof name === 'string' &&
    (typeof source === 'string' || source === null) &&
    numbers.filter((number) => typeof number === 'number').length === 3;
  if (!isValid) throw new Error('a stored effect is malformed');
  const [slot, index, timeMs] = numbers as [Slot, number, number];
  const key = `${slot}.${index}`;
  return { name, source, slot, index, timeMs, key, bytes: new Uint8Array(bytes) };
}

export const payloadOf = ({ bytes }: PendingEffect): unknown =>
  readValue(unpackTokens(bytes, 0, bytes.length), headerTokens);

/**
 * Returns a function that gives each effect of `group` its public ID. The time tells apart groups
 * of one name. The group's own ID would not do, because it changes with a restore from a backup.
 */
export function effectIdsOf(group: string): (effect: PendingEffect) => string {
  const prefix = createHash('sha256').update(group).digest('hex').slice(0, 16);
  return ({ key, timeMs }) => `${prefix}-${Math.floor(timeMs).toString(36)}-${key}`;
}

export const encodeCompletion = (keys: readonly string[]): Uint8Array =>
  packTokens([false, ...keys]);

/** Throws if the command is not an array of tokens. */
const startsWith =
  (headerByte: number) =>
  (bytes: Uint8Array, start: number, end: number): boolean => {
    const position = firstTokenAt(bytes, start);
    return position < end && bytes[position] === headerByte;
  };

export const isCompletion = startsWith(completionHeaderByte);
export const isFollowUp = startsWith(followUpHeaderByte);

/** A call from an effect's function. A full backlog admits it, or it could never drain. */
export class FollowUp implements Invocation {
  readonly name: string;
  readonly args: unknown;

  constructor({ args, name }: Invocation) {
    this.name = name;
    this.args = args;
  }
}

/** A decoded completion. */
export class Completion {
  readonly keys: readonly string[];

  constructor(tokens: readonly unknown[]) {
    this.keys = tokens.filter((token) => typeof token === 'string');
  }
}
