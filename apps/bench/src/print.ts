/** Prints benchmark results as human-readable tables. */
import type { Distribution, ReplicaMetrics } from '@rsl/core';
import type { Comparison } from './compare.ts';
import type { WorkloadSummary } from './summary.ts';
import type { LatencyBreakdown } from './tracing/explain.ts';
import type { TypedSummary } from './typed/summary.ts';

export function printSummary(summary: WorkloadSummary): void {
  const { baseline, commandsPerSecond, errors, firstError, leader, p50Us, p99Us, runs } = summary;
  const rows = [
    // Omit `completedPer100Ms`, which has too many entries for a table.
    ...runs.map(({ completedPer100Ms: _timeline, ...stats }, i) => [`run ${i + 1}`, stats]),
    // The baseline does the same I/O without consensus. It is measured before and after the runs.
    ...baseline.map((stats, i) => [`baseline ${i === 0 ? 'before' : 'after'}`, stats]),
  ];
  console.table(Object.fromEntries(rows) as object);
  if (leader !== undefined) printLeaderMetrics(leader);
  const rate = commandsPerSecond.toLocaleString('en');
  console.log(`${rate} commands/s, p50 ${p50Us} µs, p99 ${p99Us} µs; ${errors} errors`);
  if (summary.baselineRatio === undefined) console.log('external group: baseline not measured');
  else console.log(`throughput relative to the baseline (no consensus): ${summary.baselineRatio}`);
  if (firstError !== undefined) console.log(`first error: ${firstError}`);
}

function printLeaderMetrics(leader: ReplicaMetrics): void {
  const toRow = ({ count, max, p50, p99 }: Distribution): unknown => ({ count, p50, p99, max });
  console.table({
    'proposal to decision (µs)': toRow(leader.decideUs),
    'append and fsync (µs)': toRow(leader.appendUs),
    'execution per slot (µs)': toRow(leader.executeUs),
    'event loop delay (µs)': toRow(leader.turnDelayUs),
    'commands per batch': toRow(leader.batchCommands),
    'bytes per batch': toRow(leader.batchBytes),
  });
}

export function printTypedSummary({ errors, firstError, loads, targets }: TypedSummary): void {
  console.table({
    'proposeMany with bytes': loads.bytes,
    'typed commands': loads.typed,
    'remote writes': loads.remoteWrites,
    'remote queries': loads.remoteQueries,
  });
  console.table(targets);
  console.log(`${loads.typed.commandsPerSecond.toLocaleString('en')} commands/s; ${errors} errors`);
  if (firstError !== undefined) console.log(`first error: ${firstError}`);
}

export function printBreakdown({ overhead, gauges, longestStage, stages }: LatencyBreakdown): void {
  console.table(stages);
  console.table(gauges);
  if (longestStage === undefined) console.log('no command was fully traced; increase --seconds');
  else console.log(`longest stage: ${longestStage.name} (${longestStage.percent}% of latency)`);
  if (overhead === undefined) return;
  const { marginPercent, pairs, percent } = overhead;
  const samples = `${pairs} samples each with and without tracing`;
  console.log(`tracing overhead: ${percent} ± ${marginPercent}% of throughput (${samples})`);
}

export function printComparison(comparison: Comparison): void {
  const { errors, p50Ratio, program, rounds, throughputRatio } = comparison;
  const rows = rounds.flatMap(({ ours, theirs }, i) => [
    [`${i + 1} rsl`, ours],
    [`${i + 1} other`, theirs],
  ]);
  console.table(Object.fromEntries(rows) as object);
  console.log(`other program: ${program.join(' ')}`);
  console.log(`rsl relative to the other program: throughput ${throughputRatio}, p50 ${p50Ratio}`);
  if (errors > 0) console.log(`${errors} commands failed`);
}
