/** Checks that commands sent through sessions are executed at most once, despite retries. */
import { TortureFailure } from './check-history.ts';

/** The outcome of an increment as reported to its client. */
export type IncrementOutcome = 'acknowledged' | 'not executed' | 'executed, no result' | 'unknown';

/**
 * A single atomic command that increments a shared counter and a marker key unique to the command.
 * The marker's final value is the number of times the command was executed.
 */
export interface Increment {
  readonly counterKey: string;
  readonly markerKey: string;
  outcome: IncrementOutcome;
  /** The counter's new value, if the increment was acknowledged. */
  reply?: number;
}

export interface IncrementCounts {
  readonly acknowledged: number;
  /** Reported as not executed, and confirmed by the marker. */
  readonly rejected: number;
  readonly unknown: number;
  readonly unknownExecuted: number;
}

/** Returns the final value of a counter or marker key, or 0 if the key does not exist. */
export type ValueLookup = (key: string) => number;

/** Every increment that the session clients have attempted. */
export class IncrementLog {
  readonly all: Increment[] = [];

  begin(client: string, counterKey: string): Increment {
    const markerKey = `mark:${client}:${this.all.length}`;
    const increment: Increment = { counterKey, markerKey, outcome: 'unknown' };
    this.all.push(increment);
    return increment;
  }

  /** The keys to read for the final check. */
  get keys(): string[] {
    const counters = new Set(this.all.map(({ counterKey }) => counterKey));
    return [...counters, ...this.all.map(({ markerKey }) => markerKey)];
  }
}

/**
 * Checks that no increment was executed twice, lost, or executed after being rejected. Also checks
 * that each counter equals the number of its executed increments, and that replies are unique.
 */
export function checkIncrements(
  increments: readonly Increment[],
  valueOf: ValueLookup,
): IncrementCounts {
  const counts = { acknowledged: 0, rejected: 0, unknown: 0, unknownExecuted: 0 };
  const executionsByCounter = new Map<string, number>();
  const replies = new Set<string>();
  for (const increment of increments) {
    const { counterKey, markerKey, outcome } = increment;
    const times = valueOf(markerKey);
    checkExecutionCount(increment, times);
    executionsByCounter.set(counterKey, (executionsByCounter.get(counterKey) ?? 0) + times);
    if (outcome === 'not executed') counts.rejected += 1;
    else if (outcome === 'unknown') counts.unknown += 1;
    else counts.acknowledged += 1;
    if (outcome === 'unknown') counts.unknownExecuted += times;
    if (outcome === 'acknowledged') checkReply(increment, valueOf(counterKey), replies);
  }
  for (const [counter, executed] of executionsByCounter) {
    const value = valueOf(counter);
    if (value !== executed) fail(`${counter} is ${value}, but its markers add up to ${executed}`);
  }
  return counts;
}

function checkExecutionCount({ counterKey, markerKey, outcome }: Increment, times: number): void {
  const subject = `INCR ${counterKey} (${markerKey}, outcome: ${outcome})`;
  if (times > 1) fail(`${subject} was executed ${times} times`);
  const mustBeExecuted = outcome === 'acknowledged' || outcome === 'executed, no result';
  if (mustBeExecuted && times === 0) fail(`${subject} is missing`);
  if (outcome === 'not executed' && times > 0) fail(`${subject} was executed`);
}

/** Each increment returns a distinct value, so a duplicate is another command's result. */
function checkReply(increment: Increment, value: number, replies: Set<string>): void {
  const { counterKey, markerKey, reply = 0 } = increment;
  const replyKey = `${counterKey} ${reply}`;
  if (!(reply >= 1 && reply <= value)) {
    fail(`${counterKey} is ${value}, but returned ${reply} for ${markerKey}`);
  }
  if (replies.has(replyKey)) fail(`${counterKey} returned ${reply} twice, once for ${markerKey}`);
  replies.add(replyKey);
}

function fail(message: string): never {
  throw new TortureFailure('safety', message);
}

export function formatIncrementCounts({
  acknowledged,
  unknown,
  unknownExecuted,
}: IncrementCounts): string {
  const breakdown = `${unknownExecuted} executed, ${unknown - unknownExecuted} not`;
  return (
    `sessions: ${acknowledged} acknowledged, ${unknown} unknown (${breakdown}), ` +
    '0 executed twice, 0 missing'
  );
}
