/**
 * Keeps the calls and timers of a slot that an operator has skipped from stopping the group again
 * in a later slot, and those that have run out of steps from stalling it again and again, as a
 * circuit breaker does. The list is replicated state, and a switch of releases clears it. See
 * docs/decisions/0017-skipped-slots.md and 0072-one-release-per-slot.md.
 */
import { createHash } from 'node:crypto';
import type { Slot, SlotContext } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { type Block, toPayload } from './work-item.ts';

/** A command that was skipped with more distinct arguments stays blocked for all arguments. */
const digestsMax = 256;

export type OverrunKind = 'call-overrun' | 'timer-overrun';

/** How long the block of a handler lasts once the group has resumed after its latest overrun. */
const overrunBlockMs = 60_000;
/** A slot within this time of an overrun may have been proposed before the stall began. */
const pipelineMs = 1_000;
/** At this many overruns, the bug probably affects most arguments, so all are blocked. */
const overrunsMax = 10;

function digestOf(args: unknown): string {
  try {
    return createHash('sha256').update(toPayload(args), 'latin1').digest('base64').slice(0, 16);
  } catch {
    // A command that was proposed as raw bytes may exceed the limits of the encoder.
    return 'unencodable';
  }
}

export class Blocklist {
  /** At most one block for each kind and name. A change replaces the array, and no block in it. */
  blocks: readonly Block[] = [];

  find(kind: Block['kind'], name: string): Block | undefined {
    return this.blocks.find((block) => block.kind === kind && block.name === name);
  }

  /** Returns the block that refuses a call, if any. */
  findForCall(kind: 'call' | OverrunKind, { args, name }: Invocation): Block | undefined {
    const block = this.find(kind, name);
    return block?.isNarrowed && !block.digests.includes(digestOf(args)) ? undefined : block;
  }

  /** Blocks every call of the command, until `narrowThrough` limits that to this argument. */
  addCall({ args, name }: Invocation, { slot, timeMs }: SlotContext): void {
    const old = this.find('call', name);
    const digest = digestOf(args);
    if (old?.digests.length === 0 || old?.digests.includes(digest)) return;
    // If a narrowed block has not prevented this skip, other arguments stop the group too.
    const staysWide = old?.isNarrowed || old?.digests.length === digestsMax;
    const digests = staysWide ? [] : [...(old?.digests ?? []), digest];
    this.#put({ kind: 'call', name, slot, timeMs, untilMs: 0, digests, isNarrowed: false });
  }

  addTimer(name: string, { slot, timeMs }: SlotContext): void {
    this.#put({ kind: 'timer', name, slot, timeMs, untilMs: 0, digests: [], isNarrowed: false });
  }

  unblockTimer(name: string): void {
    this.#remove('timer', name);
    this.#remove('timer-overrun', name);
  }

  addOverrun(kind: OverrunKind, { args, name }: Invocation, { slot, timeMs }: SlotContext): void {
    const digests = [...(this.find(kind, name)?.digests ?? []), digestOf(args)];
    const isNarrowed = digests.length < overrunsMax;
    const block = { kind, name, slot, timeMs, untilMs: 0, isNarrowed };
    this.#put({ ...block, digests: isNarrowed ? digests : [] });
  }

  /**
   * Starts and ends the periods of the overruns' blocks. A period that started with the overrun's
   * slot could be over before the stall is. An operator can also set the replicated time back.
   */
  advanceTo(timeMs: number): void {
    for (const block of this.blocks) {
      const { kind, name, untilMs } = block;
      if (kind === 'call' || kind === 'timer') continue;
      if (untilMs !== 0) {
        if (timeMs >= untilMs || timeMs < untilMs - overrunBlockMs) this.#remove(kind, name);
      } else if (Math.abs(timeMs - block.timeMs) > pipelineMs)
        this.#put({ ...block, untilMs: timeMs + overrunBlockMs });
    }
  }

  #put(block: Block): void {
    this.#remove(block.kind, block.name);
    this.blocks = [...this.blocks, block];
  }

  #remove(kind: Block['kind'], name: string): void {
    const old = this.find(kind, name);
    if (old !== undefined) this.blocks = this.blocks.filter((block) => block !== old);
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
