/**
 * Keeps a replay from skipping a slot that a machine from `defineMachine` has executed. Later slots
 * name timers and effects by number, so without that slot they would complete the wrong ones.
 */
import { InvalidOptionError, type Logger, type Slot, type StateMachine } from '@rsl/core';
import { type DecidedLog, OutcomeCollector } from '@rsl/core/protocol';

interface SkipOptions {
  readonly log: DecidedLog;
  readonly stateMachine: StateMachine;
  readonly skip?: readonly Slot[];
  readonly logger?: Logger;
}

export const executedSkipError = (slot: Slot): InvalidOptionError =>
  new InvalidOptionError(
    'skip',
    `slot ${slot} has executed, and skipping it could lose some timers and effects of later ` +
      'slots, and repeat others. To leave out one call, find its ID with `rsl history`, and pass ' +
      `it to \`rsl replay --without\`, as in --without ${slot}.0`,
  );

/** `baseSlot` is the slot of the snapshot that the replay starts from. */
export function checkSkips(options: SkipOptions, baseSlot: Slot, through: Slot): void {
  const { log, logger, skip = [], stateMachine } = options;
  const slots = skip.filter((slot) => slot <= through && !log.skippedSlots.includes(slot));
  if (slots.length === 0) return;
  if (stateMachine.releases !== undefined) {
    const collector = new OutcomeCollector();
    for (const record of log.outcomes) collector.add(record);
    const { runtimeRanges } = collector.outcomes;
    const lastExecuted = runtimeRanges.reduce((last, one) => Math.max(last, one.through), baseSlot);
    // The log may have forgotten that the group skipped a slot which is now truncated.
    const executed = slots.find((slot) => slot >= log.firstSlot && slot <= lastExecuted);
    if (executed !== undefined) throw executedSkipError(executed);
  }
  for (const slot of slots.filter((one) => one <= baseSlot))
    logger?.warn({ slot }, 'cannot skip a slot that the starting snapshot already includes');
}
