/** Derives the initial state of a new group from a survivor, with the backup guide's program. */
import type { RslError } from '@rsl/core';
import { lockLog } from '@rsl/log-file';
import { openSurvivorLog } from '@rsl/log-file/inspect';
import { markRecovered } from '@rsl/node/internal';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { replay } from '@rsl/snapshot/offline';
import type { SeededRandom } from '@rsl/testing';
import { check, CheckFailedError } from '../checkers/check.ts';
import type { InheritedState } from '../checkers/checker-set.ts';
import { keyOf } from '../checkers/snapshots.ts';
import { groupDirectory, groupName, logDirectory } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import { type OnExecuted, RecordingStateMachine } from '../recording-state-machine.ts';
import { SimMachine } from '../sim-machine.ts';
import { mountPoint } from '../system/disk.ts';
import { runTool } from './offline-tool.ts';
import type { OperatorContext } from './operator-context.ts';

/** A directory with the initial snapshot of a new group, and the state in that snapshot. */
export interface Recovered {
  readonly survivor: SimProcess;
  readonly directory: string;
  readonly state: InheritedState;
}

/** Does a dry run on each stopped survivor, and recovers from the one that got furthest. */
export async function recoverFromSurvivors(
  context: OperatorContext,
  survivors: readonly SimProcess[],
  random: SeededRandom,
): Promise<Recovered> {
  let best = { slot: -1, survivor: survivors[0] as SimProcess };
  for (const survivor of survivors) {
    const dryRun = (): Promise<number> => runProgram(context, survivor);
    const outcome = await runTool(context, survivor, { interruptPercent: 0, random }, dryRun);
    const { error, value: slot } = outcome;
    if (slot === undefined) throw failureOf(survivor, error);
    if (slot > best.slot) best = { slot, survivor };
  }
  const { survivor } = best;
  let written: Recovered | undefined;
  const directory = `${mountPoint}/new/snapshots`;
  for (let attempt = 1; ; attempt += 1) {
    const onWritten = (state: InheritedState): unknown =>
      (written = { survivor, directory, state });
    // On a host, `rsl recover` itself looks for this mark.
    if (survivor.host.disk.find(`${groupDirectory}/recovered`) && written) return written;
    const { error } = await runTool(context, survivor, { interruptPercent: 60, random }, () =>
      runProgram(context, survivor, { directory, onWritten }),
    );
    // Repeat the program even after a success. It must refuse once the old log is abandoned.
    if (error?.code === 'RSL_WRONG_STORE' && written !== undefined) return written;
    if (error !== undefined) throw failureOf(survivor, error);
    check(attempt < 100, () => `node ${survivor.id} can be recovered from again and again`);
  }
}

const failureOf = ({ id }: SimProcess, cause: RslError | undefined): Error =>
  new CheckFailedError('safety', `recovery from node ${id} failed: ${String(cause)}`, { cause });

/** Returns the slot that the survivor reached. Without a `target`, writes nothing. */
async function runProgram(
  { checkers, plan }: OperatorContext,
  { data: { snapshotDirectory }, id, log: { decidedThrough } }: SimProcess,
  target?: { readonly directory: string; onWritten(state: InheritedState): unknown },
): Promise<number> {
  const replayed = new Map<number, readonly number[]>();
  const onExecuted: OnExecuted = ({ checksum, slot }, commands) => {
    replayed.set(slot, commands);
    // Later slots hold votes, which a majority may have overruled.
    if (slot <= decidedThrough) checkers.decisions.onExecuted(id, slot, checksum);
  };
  const checksums = new Map<string, number>();
  const version = checkers.versions.highestSupported;
  const machine = new SimMachine({ id, version, hasStore: plan.stateOnDisk, onDeviation() {} });
  const stateMachine = new RecordingStateMachine(machine, onExecuted, (event, summary) => {
    if (event === 'saved') checksums.set(keyOf(summary), summary.stateChecksum);
  });
  const lock = await lockLog(logDirectory);
  try {
    const { snapshots } = await inspectSnapshots(snapshotDirectory);
    const snapshot = snapshots.find(({ meta }) => meta !== undefined)?.meta;
    const log = await openSurvivorLog(logDirectory, { group: groupName, snapshot });
    const result = await replay({ stateMachine, log, snapshots: snapshotDirectory });
    check(result.slot >= decidedThrough, () => {
      return `recovery ends at slot ${result.slot}, but node ${id} knew of ${decidedThrough}`;
    });
    if (target === undefined) return result.slot;
    const to = target.directory;
    const { digest, slot } = (await result.writeInitialState({ group: log.name, to })).initialState;
    const commands = checkers.outcomes.commandsThrough(result.baseSnapshot?.slot ?? 0);
    for (const [replayedSlot, ids] of replayed)
      for (const [offset, id] of ids.entries()) commands.set(id, { slot: replayedSlot, offset });
    const last = { slot: stateMachine.slot, timeMs: result.timeMs };
    target.onWritten({ ...last, version: stateMachine.groupVersion, commands, checksums });
    if (plan.mode === 'host') markRecovered(groupDirectory, to);
    else lock.abandon({ slot, digest, where: to });
    return result.slot;
  } finally {
    await lock.release();
  }
}
