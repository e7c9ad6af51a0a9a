/**
 * Fails the repetitions of an *overrun*, a call that has run out of steps, without running them.
 * Each would stall the group for seconds, and callers retry.
 */
import type { SlotContext } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { Invocation } from '../definition/definition.ts';
import { mistakeOf } from '../execution/command-errors.ts';
import { GuardError } from '../guards/guard-error.ts';
import type { OverrunKind } from './blocklist.ts';
import type { PendingWork } from './pending-work.ts';

export class Overruns {
  readonly #work: PendingWork;
  /** Each handler's last error, without its advice. Not replicated: its line may differ. */
  readonly #problems = new Map<string, string>();

  constructor(work: PendingWork) {
    this.#work = work;
  }

  /** `decodeCall` must decode afresh, because the handler may have changed its argument. */
  onFailed(
    kind: OverrunKind,
    exception: unknown,
    slot: SlotContext,
    decodeCall: () => Invocation,
  ): void {
    if (mistakeOf(exception) !== 'steps') return;
    const call = decodeCall();
    this.#work.blockOverrun(kind, call, slot);
    this.#problems.set(call.name, messageOf(exception).replace(/;[^;]*$/, ''));
  }

  throwIfBlocked(kind: OverrunKind, call: Invocation, { timeMs }: SlotContext): void {
    const { blocklist } = this.#work;
    blocklist.advanceTo(timeMs);
    const block = blocklist.findForCall(kind, call);
    if (block === undefined) return;
    const problem = this.#problems.get(call.name) ?? `${call.name} ran out of steps`;
    throw new GuardError('blocked', `${problem} in slot ${block.slot}, so this call did not run`);
  }
}
