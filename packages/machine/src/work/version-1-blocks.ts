/**
 * The rules for blocks under protocol version 1, at which earlier versions of RSL may execute the
 * same slots. A block there covers either calls or timers. One for calls holds *digests* (hashes)
 * of the skipped arguments, to which a leader of an earlier version *narrows* it by a report. No
 * leader of this version does. A stored block that was narrowed stays so.
 */
import { createHash } from 'node:crypto';
import type { Slot, SlotContext } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { type Block, toPayload } from './work-item.ts';

export const isVersion1 = ({ protocolVersion = 1 }: SlotContext): boolean => protocolVersion === 1;

/** A command that was skipped with more distinct arguments gets no digests. */
export const digestsMax = 256;

export function digestOf(args: unknown): string {
  try {
    return createHash('sha256').update(toPayload(args), 'latin1').digest('base64').slice(0, 16);
  } catch {
    // A command that was proposed as raw bytes may exceed the limits of the encoder.
    return 'unencodable';
  }
}

export const covers = ({ digests, isNarrowed }: Block, args: unknown): boolean =>
  !isNarrowed || digests.includes(digestOf(args));

/** Returns the digests for the block of a skipped call, or undefined if they do not change. */
export function digestsWith(
  { args, name }: Invocation,
  slot: Slot,
  all: readonly Block[],
): string[] | undefined {
  const blocks = all.filter((block) => block.kind === 'call' && block.name === name);
  const old = blocks.find((block) => block.slot === slot);
  const digest = digestOf(args);
  if (old?.digests.length === 0 || old?.digests.includes(digest)) return undefined;
  // A call that has got past a narrowed block gets one that cannot be narrowed.
  const earlier = blocks.filter((block) => block !== old);
  const hasEscaped = earlier.length > 0 && !earlier.some((block) => covers(block, args));
  return hasEscaped || old?.digests.length === digestsMax ? [] : [...(old?.digests ?? []), digest];
}

export const narrowedThrough = (slot: Slot, blocks: readonly Block[]): Block[] =>
  blocks.map((block) =>
    block.slot <= slot && block.digests.length > 0 ? { ...block, isNarrowed: true } : block,
  );
