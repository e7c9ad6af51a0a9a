/** The error of a replica whose code does not reproduce the history in its log. */
import type { Slot } from '../paxos/slot.ts';
import { restoreClassNames, RslError, runtimeAdvice } from './errors.ts';

/**
 * - `changed`: the slot gives other outcomes than the recorded ones.
 * - `diverged`: the same, on a replica that has recorded a divergence.
 * - `unverifiable`: the slot may have caused a divergence, and no record can verify its replay.
 * - `skipped`: the slot has executed before, and is skipped now.
 */
export type MismatchKind = 'changed' | 'diverged' | 'unverifiable' | 'skipped';

interface Mismatch {
  readonly kind?: MismatchKind;
  readonly slot: Slot;
  /** Names what the slot ran. */
  readonly suspects: string | undefined;
  /** The JavaScript runtime and the processor of the original execution, and of the replay. */
  readonly jsRuntimes: { readonly original: string; readonly current: string };
}

export const overrideOf = (slot: Slot): string =>
  `acceptMismatchAt: ${slot} (--accept-mismatch-at ${slot})`;

/** For a replica that refuses a skip, which the others cannot have confirmed without it. */
export const withdrawSkipAdvice =
  'Remove the slot from the skip option, if it is there, and give any members that fail in it ' +
  'the memory and runtime of this one. But if they have skipped it without this member, see ' +
  '"Divergence" in docs/guide/operations.md';

/** Executing the log again gave other results or writes than it did originally. */
export class ReplayMismatchError extends RslError {
  override readonly name = 'ReplayMismatchError';
  /** The first slot that is known to differ, or that cannot be verified after a divergence. */
  readonly slot: Slot;

  constructor(mismatch: Mismatch) {
    super('RSL_REPLAY_MISMATCH', describeMismatch(mismatch));
    this.slot = mismatch.slot;
  }
}

restoreClassNames({ ReplayMismatchError });

function describeMismatch({ jsRuntimes, kind = 'changed', slot, suspects }: Mismatch): string {
  const { original, current } = jsRuntimes;
  const difference =
    `replaying slot ${slot} gives other results or writes than the slot gave originally. ` +
    (suspects === undefined ? '' : `That slot ran ${suspects}. `);
  const runtimeChange =
    `The slot originally ran on ${original}, and now runs on ${current}. ${runtimeAdvice}. ` +
    'If the replay fails on the original runtime too, then';
  const override = `To give up the acknowledged results from that slot on, add ${overrideOf(slot)}`;
  const restore =
    'To keep the state that it served, restore its backup in snapshots/diverged; see ' +
    `"Divergence" in docs/guide/operations.md. ${override}`;
  return {
    changed:
      difference +
      (original === current ? 'Either' : `${runtimeChange} either`) +
      ' an external package of the machine was changed, or the code of a byte-level machine, ' +
      'or the code breaks a rule in docs/guide/machines.md, as by keeping a counter outside ' +
      'the state. The data is intact. Restart no other member, because it may fail in the same ' +
      'way, and see "The replay check" in docs/guide/upgrades.md',
    diverged:
      difference +
      (original === current ? 'This' : `${runtimeChange} this`) +
      ` replica has diverged. ${restore}`,
    unverifiable: `this replica has diverged, and its slot ${slot} cannot be verified. ${restore}`,
    skipped: `slot ${slot} has executed, so skipping it would undo its calls. ${override}`,
  }[kind];
}
