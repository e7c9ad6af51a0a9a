/** The error of a replica whose code does not reproduce the history in its log. */
import type { Slot } from '../paxos/slot.ts';
import { RslError, runtimeAdvice } from './errors.ts';

/** Executing the log again gave other results or writes than it did originally. */
export class ReplayMismatchError extends RslError {
  override readonly name = 'ReplayMismatchError';
  /** The first slot known to differ. */
  readonly slot: Slot;

  /** `suspects` names what the slot ran. */
  constructor(finding: {
    readonly slot: Slot;
    readonly suspects: string | undefined;
    /** The JavaScript runtime and the processor of the original execution, and of the replay. */
    readonly jsRuntimes: { readonly original: string; readonly current: string };
  }) {
    const { slot, suspects } = finding;
    const { original, current } = finding.jsRuntimes;
    const runtimeChange =
      `The slot originally ran on ${original}, and now runs on ${current}. ${runtimeAdvice}. ` +
      'If the replay fails on the original runtime too, then either';
    super(
      'RSL_REPLAY_MISMATCH',
      `replaying slot ${slot} gives other results or writes than the slot gave originally. ` +
        (suspects === undefined ? '' : `That slot ran ${suspects}. `) +
        (original === current ? 'Either' : runtimeChange) +
        ' an external package of the machine was changed, or the code of a byte-level machine, ' +
        'or the code breaks a rule in docs/guide/machines.md, as by keeping a counter outside ' +
        'the state. The data is intact: undo that change, and see docs/guide/upgrades.md',
    );
    this.slot = slot;
  }
}
