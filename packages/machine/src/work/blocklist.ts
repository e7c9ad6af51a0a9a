/**
 * Keeps the calls and timers of a slot that an operator has skipped from stopping the group again
 * in a later slot. A skip blocks all handlers of its slot, because the log does not say which one
 * was running. A member that has ended in the slot then reports the *guilty* one, which lifts the
 * other blocks. The list is replicated state, and a switch of releases clears it. See
 * docs/decisions/0017-skipped-slots.md.
 */
import { createHash } from 'node:crypto';
import type { Slot } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { type Block, toPayload } from './work-item.ts';

/** A command that was skipped with more distinct arguments stays blocked for all arguments. */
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

export class Blocklist {
  /** At most one for each kind, name and slot. A change replaces the array, and no block in it. */
  blocks: readonly Block[] = [];

  findForTimer(name: string): Block | undefined {
    return this.blocks.find((block) => block.kind === 'timer' && block.name === name);
  }

  /** Returns the block that refuses a call, if any. */
  findForCall({ args, name }: Invocation): Block | undefined {
    return this.blocks.find(
      (block) => block.kind === 'call' && block.name === name && covers(block, args),
    );
  }

  /** Blocks every call of the command, until `narrowThrough` limits that to this argument. */
  addCall({ args, name }: Invocation, slot: Slot): void {
    const blocks = this.blocks.filter((block) => block.kind === 'call' && block.name === name);
    const old = blocks.find((block) => block.slot === slot);
    const digest = digestOf(args);
    if (old?.digests.length === 0 || old?.digests.includes(digest)) return;
    // If a narrowed block has not prevented this skip, other arguments may stop the group too.
    const earlier = blocks.filter((block) => block !== old);
    const hasEscaped = earlier.length > 0 && !earlier.some((block) => covers(block, args));
    const staysWide = hasEscaped || old?.digests.length === digestsMax;
    this.#put('call', name, slot, staysWide ? [] : [...(old?.digests ?? []), digest]);
  }

  addTimer(name: string, slot: Slot): void {
    this.#put('timer', name, slot, []);
  }

  #put(kind: Block['kind'], name: string, slot: Slot, digests: readonly string[]): void {
    this.lift((block) => block.kind === kind && block.name === name && block.slot === slot);
    const block = { kind, name, slot, digests, isNarrowed: false, isGuilty: false };
    this.blocks = [...this.blocks, block];
  }

  /** Removes the blocks that match. Returns false if there are none. */
  lift(matches: (block: Block) => boolean): boolean {
    if (!this.blocks.some(matches)) return false;
    this.blocks = this.blocks.filter((block) => !matches(block));
    return true;
  }

  /** Lifts the slot's blocks of all other handlers. A second call for the slot changes nothing. */
  blame(name: string, slot: Slot): void {
    this.lift((block) => block.slot === slot && block.name !== name && !block.isGuilty);
    this.blocks = this.blocks.map((block) =>
      block.slot === slot ? { ...block, isGuilty: true } : block,
    );
  }

  /** The last skipped slot with a block that `narrowThrough` would change, or 0. */
  get narrowableThrough(): Slot {
    return this.blocks.findLast(canNarrow)?.slot ?? 0;
  }

  narrowThrough(slot: Slot): void {
    this.blocks = this.blocks.map((block) =>
      canNarrow(block) && block.slot <= slot ? { ...block, isNarrowed: true } : block,
    );
  }
}

const canNarrow = ({ digests, isNarrowed }: Block): boolean => !isNarrowed && digests.length > 0;
