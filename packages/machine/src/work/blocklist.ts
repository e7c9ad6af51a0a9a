/**
 * Keeps the handlers of a slot that an operator has skipped from stopping the group again in a
 * later slot. A skip blocks all handlers of its slot, because the log does not say which one was
 * running. A member that has ended in the slot then reports the *guilty* one, which lifts the other
 * blocks. A block covers all calls and timers of its handler. The list is replicated state, and a
 * switch of releases clears it. See docs/decisions/skipped-slots.md.
 */
import type { Slot, SlotContext } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { covers, digestsWith, isVersion1 } from './version-1-blocks.ts';
import type { Block } from './work-item.ts';

export class Blocklist {
  /** At most one for each kind, name and slot. A change replaces the array, and no block in it. */
  blocks: readonly Block[] = [];

  /** Returns the block that keeps a timer or `sessionEnded` from running in `slot`, if any. */
  findForTimer(name: string, slot: SlotContext): Block | undefined {
    return this.blocks.find(
      (block) =>
        block.name === name &&
        (block.kind === 'timer' ||
          (block.kind === 'call' && !block.isNarrowed && !isVersion1(slot))),
    );
  }

  /** Returns the block that refuses a call in `slot`, if any. */
  findForCall({ args, name }: Invocation, slot: SlotContext): Block | undefined {
    return this.blocks.find(
      (block) =>
        block.name === name &&
        (block.kind === 'call' ? covers(block, args) : block.kind === 'timer' && !isVersion1(slot)),
    );
  }

  addCall(call: Invocation, skipped: SlotContext): void {
    const digests = isVersion1(skipped) ? digestsWith(call, skipped.slot, this.blocks) : [];
    if (digests !== undefined) this.#put('call', call.name, skipped.slot, digests);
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
}
