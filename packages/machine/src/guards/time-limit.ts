/**
 * Ends a query or a schema that runs too long. Such a call runs on one replica only, so a clock may
 * decide its result. In a copy, each function and each loop of the application's own files polls.
 */
import { currentPhase, refuseIfInCall } from './determinism.ts';

const limitMs = 4_000;
/** The polls between two readings of the clock. */
const pollsPerCheck = 100;

interface TimedCall {
  readonly onExpired: () => void;
  pollsLeft: number;
  /** The clocks at the first check, which most calls never reach. */
  start: { readonly atMs: number; readonly cpu: NodeJS.CpuUsage } | undefined;
}

/** V8 reads a field of a constant faster than a variable of a module. */
const running: { call: TimedCall | undefined } = { call: undefined };

export function startTimeLimit(onExpired: () => void): void {
  running.call = { onExpired, pollsLeft: pollsPerCheck, start: undefined };
}

export function stopTimeLimit(): void {
  running.call = undefined;
}

/** Once the time is up, every further poll throws, so no `catch` can keep a loop going. */
export function pollTimeLimit(): void {
  const { call } = running;
  if (call !== undefined && (call.pollsLeft -= 1) < 0) check(call);
}

function check(call: TimedCall): void {
  const start = (call.start ??= { atMs: performance.now(), cpu: process.cpuUsage() });
  if (performance.now() - start.atMs > limitMs && mayEnd(start.cpu)) {
    call.onExpired();
    refuseIfInCall('timeout', `ran for more than ${limitMs / 1_000} s`);
  }
  call.pollsLeft = pollsPerCheck;
}

/** The process must also have used that much CPU time, which it does not while it is paused. */
function mayEnd(cpuAtStart: NodeJS.CpuUsage): boolean {
  const { system, user } = process.cpuUsage(cpuAtStart);
  return (system + user) / 1_000 > limitMs && currentPhase() === 'local' && !isDebugged();
}

const isDebugged = (): boolean =>
  process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined;
