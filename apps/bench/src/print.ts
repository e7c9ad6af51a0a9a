import type { Distribution, ReplicaMetrics } from '@rsl/core';
import type { RunStats, WorkloadSummary } from './summary.ts';

/** For people: the runs, the yardstick, and what they come to. */
export function printSummary(summary: WorkloadSummary): void {
  const { commandsPerSecond, errors, firstError, leader, runs, baseline } = summary;
  const { p50Us, p99Us } = summary;
  console.table({
    ...Object.fromEntries(runs.map((one, i) => [`run ${i + 1}`, withoutTenths(one)])),
    ...Object.fromEntries(
      baseline.map((one, i) => [`yardstick ${i === 0 ? 'before' : 'after'}`, one]),
    ),
  });
  if (leader !== undefined) console.table(stagesOf(leader));
  const rate = commandsPerSecond.toLocaleString('en');
  console.log(`${rate} commands/s, p50 ${p50Us} µs, p99 ${p99Us} µs; ${errors} errors`);
  if (summary.baselineRatio === undefined) console.log('no yardstick: the replicas are elsewhere');
  else console.log(`${summary.baselineRatio} of what the bare pipeline does`);
  if (firstError !== undefined) console.log(`the first error: ${firstError}`);
}

/** They are too many for a table. */
const withoutTenths = (run: RunStats): object =>
  Object.fromEntries(Object.entries(run).filter(([name]) => name !== 'completedPer100Ms'));

/** Where time goes at the leader, and how large its batches are. */
function stagesOf(leader: ReplicaMetrics): Record<string, unknown> {
  const of = ({ count, max, p50, p99 }: Distribution): unknown => ({ count, p50, p99, max });
  return {
    'a slot until it is decided, µs': of(leader.decideUs),
    'an append until it is durable, µs': of(leader.appendUs),
    'a slot in the state machine, µs': of(leader.executeUs),
    'how late a tick is, µs': of(leader.turnDelayUs),
    'commands of a batch': of(leader.batchCommands),
    'bytes of a batch': of(leader.batchBytes),
  };
}
