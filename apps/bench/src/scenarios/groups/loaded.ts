/** Compares the total throughput of many saturated groups with that of a single group. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Replica } from '@rsl/core';
import { median, roundTo } from '../../math.ts';
import type { GroupBackend } from './backend.ts';
import { closeGroups, startGroups } from './group.ts';

export interface SaturatedGroupsReport {
  readonly groups: number;
  readonly singleGroupInFlight: number;
  /** Commands in flight in each of the many groups. */
  readonly perGroupInFlight: number;
  /** Each round measures one group and then many. */
  readonly rounds: number;
  /** Both rates are in commands per second, and are medians over the rounds. */
  readonly singleGroupPerSecond: number;
  readonly manyGroupsPerSecond: number;
  /** `manyGroupsPerSecond` divided by `singleGroupPerSecond`. */
  readonly ratio: number;
  /** Like `ratio`, but compares commands per CPU-second. Less sensitive to background load. */
  readonly cpuRatio: number;
}

/** Commands in flight per group. Higher values raise the throughput little or not at all. */
const singleGroupInFlight = 64_000;
const perGroupInFlight = 4_000;
/** Infrequent ticks save CPU time with many groups. A long timeout avoids elections under load. */
const timings = { tickMs: 25, heartbeatMs: 100, electionTimeoutMsMin: 2_000 };
const warmUpMs = 1_000;
const measureMs = 3_000;
const command = new Uint8Array(16);

interface Rate {
  readonly perSecond: number;
  readonly perCpuSecond: number;
}

export async function measureSaturatedGroups(
  backend: GroupBackend,
  groups: number,
  rounds: number,
): Promise<SaturatedGroupsReport> {
  const single: Rate[] = [];
  const many: Rate[] = [];
  for (let round = 0; round < rounds; round += 1) {
    single.push(await measureRate(backend, 1, singleGroupInFlight));
    many.push(await measureRate(backend, groups, perGroupInFlight));
  }
  const ratioOf = (key: keyof Rate): number =>
    roundTo(medianOf(many, key) / medianOf(single, key), 2);
  return {
    groups,
    singleGroupInFlight,
    perGroupInFlight,
    rounds,
    singleGroupPerSecond: Math.round(medianOf(single, 'perSecond')),
    manyGroupsPerSecond: Math.round(medianOf(many, 'perSecond')),
    ratio: ratioOf('perSecond'),
    cpuRatio: ratioOf('perCpuSecond'),
  };
}

const medianOf = (rates: readonly Rate[], key: keyof Rate) => median(rates.map((r) => r[key]));

async function measureRate(backend: GroupBackend, count: number, inFlight: number): Promise<Rate> {
  const groups = await startGroups(backend, count, timings);
  const state = { commands: 0, isOver: false };
  for (const group of groups) {
    const leader = group.leader();
    if (leader === undefined) throw new Error('a group has no leader');
    startLoad(leader, inFlight, state);
  }
  await sleep(warmUpMs);
  const commandsBefore = state.commands;
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  await sleep(measureMs);
  const seconds = (performance.now() - startMs) / 1_000;
  const { user, system } = process.cpuUsage(cpu);
  const commands = state.commands - commandsBefore;
  state.isOver = true;
  await closeGroups(groups);
  return { perSecond: commands / seconds, perCpuSecond: (commands * 1e6) / (user + system) };
}

/** Keeps `inFlight` commands pending. Refills with one `proposeMany` per event loop iteration. */
function startLoad(
  leader: Replica,
  inFlight: number,
  state: { commands: number; isOver: boolean },
): void {
  let refillCount = inFlight;
  let isScheduled = false;
  const send = (): void => {
    isScheduled = false;
    if (state.isOver) return;
    const commands = Array.from({ length: refillCount }, () => command);
    refillCount = 0;
    leader.proposeMany(commands, { result: onResult, error: onError }, { timeoutMs: 60_000 });
  };
  const onResult = (): void => {
    state.commands += 1;
    refillCount += 1;
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(send);
  };
  const onError = (_: number, error: Error): void => {
    if (!state.isOver) throw error;
  };
  send();
}
