/**
 * Blocks handlers as the slots of an *early release* did, which commit 0fd7b2993 of RSL has stored.
 * A handler then had one block for all skipped slots. And an *overrun*, a call or timer that ran
 * out of steps, blocked its repetitions for a while. A replay must do the same.
 */
import type { Slot, SlotContext } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { GuardError } from '../guards/guard-error.ts';
import type { Blocklist } from './blocklist.ts';
import { covers, digestOf, digestsMax } from './version-1-blocks.ts';
import type { Block } from './work-item.ts';

export type OverrunKind = Exclude<Block['kind'], 'call' | 'timer'>;

/** How long the block of an overrun lasts once the group has resumed. */
const overrunBlockMs = 60_000;
/** A slot within this time of an overrun may have been proposed before the stall began. */
const pipelineMs = 1_000;
/** At this many overruns, all arguments are blocked. */
const overrunsMax = 10;

export class EarlyBlocks {
  readonly #list: Blocklist;

  constructor(list: Blocklist) {
    this.#list = list;
  }

  addCall({ args, name }: Invocation, { slot }: SlotContext): void {
    const old = this.#find('call', name);
    const digest = digestOf(args);
    if (old?.digests.length === 0 || old?.digests.includes(digest)) return;
    const staysWide = old?.isNarrowed || old?.digests.length === digestsMax;
    const digests = staysWide ? [] : [...(old?.digests ?? []), digest];
    this.#put({ kind: 'call', name, slot, digests, isNarrowed: false, isGuilty: false });
  }

  addTimer(name: string, slot: Slot): void {
    this.#put({ kind: 'timer', name, slot, digests: [], isNarrowed: false, isGuilty: false });
  }

  addOverrun(kind: OverrunKind, { args, name }: Invocation, { slot, timeMs }: SlotContext): void {
    const all = [...(this.#find(kind, name)?.digests ?? []), digestOf(args)];
    const isNarrowed = all.length < overrunsMax;
    const [digests, period] = [isNarrowed ? all : [], { timeMs, untilMs: 0 }];
    this.#put({ kind, name, slot, digests, isNarrowed, isGuilty: false, period });
  }

  /** Fails a call that repeats an overrun. */
  throwIfBlocked(kind: OverrunKind, { args, name }: Invocation, { timeMs }: SlotContext): void {
    this.#advanceTo(timeMs);
    const block = this.#find(kind, name);
    if (block === undefined || !covers(block, args)) return;
    const problem = `${name} ran out of steps in slot ${block.slot}, so this call did not run`;
    throw new GuardError('blocked', problem);
  }

  /** Starts and ends the periods of the overruns' blocks. An operator can set the time back. */
  #advanceTo(timeMs: number): void {
    for (const block of this.#list.blocks) {
      const { period } = block;
      if (period === undefined) continue;
      const { untilMs } = period;
      if (untilMs !== 0) {
        if (timeMs >= untilMs || timeMs < untilMs - overrunBlockMs)
          this.#list.lift((other) => other === block);
      } else if (Math.abs(timeMs - period.timeMs) > pipelineMs)
        this.#put({ ...block, period: { ...period, untilMs: timeMs + overrunBlockMs } });
    }
  }

  #find(kind: Block['kind'], name: string): Block | undefined {
    return this.#list.blocks.find((block) => block.kind === kind && block.name === name);
  }

  #put(block: Block): void {
    this.#list.lift(({ kind, name }) => kind === block.kind && name === block.name);
    this.#list.blocks = [...this.#list.blocks, block];
  }
}
