import { TortureFailure } from './check-history.ts';

/** What a client was told of an increment. */
export type IncrementOutcome = 'acknowledged' | 'not executed' | 'executed, no result' | 'unknown';

/**
 * One INCR of a counter that all share, together with one INCR of a mark of its own: one command of
 * the log, so the mark says how often it was executed, whatever its client was told.
 */
export interface Increment {
  readonly counterKey: string;
  readonly markerKey: string;
  outcome: IncrementOutcome;
  /** Of the counter, if it was acknowledged. */
  reply?: number;
}

export interface IncrementCounts {
  readonly acknowledged: number;
  /** Said not to be executed, and not executed. */
  readonly rejected: number;
  readonly unknown: number;
  readonly unknownExecuted: number;
}

/** The value of a counter or a mark in the end; 0 if it is not there. */
export type ValueLookup = (key: string) => number;

/** Every increment that clients with sessions have tried. */
export class IncrementLog {
  readonly all: Increment[] = [];

  begin(client: string, counterKey: string): Increment {
    const markerKey = `mark:${client}:${this.all.length}`;
    const increment: Increment = { counterKey, markerKey, outcome: 'unknown' };
    this.all.push(increment);
    return increment;
  }

  /** Every key that has to be read in the end. */
  get keys(): string[] {
    const counters = new Set(this.all.map(({ counterKey }) => counterKey));
    return [...counters, ...this.all.map(({ markerKey }) => markerKey)];
  }
}

/**
 * Every increment one by one: nothing twice, nothing missing, nothing that was rejected; and each
 * counter is the sum of its increments that were executed, each of which had a reply of its own.
 */
export function checkIncrements(all: readonly Increment[], valueOf: ValueLookup): IncrementCounts {
  const counts = { acknowledged: 0, rejected: 0, unknown: 0, unknownExecuted: 0 };
  const executedOf = new Map<string, number>();
  const replies = new Set<string>();
  for (const increment of all) {
    const { counterKey, markerKey, outcome } = increment;
    const times = valueOf(markerKey);
    judgeOne(increment, times);
    executedOf.set(counterKey, (executedOf.get(counterKey) ?? 0) + times);
    if (outcome === 'not executed') counts.rejected += 1;
    else if (outcome === 'unknown') counts.unknown += 1;
    else counts.acknowledged += 1;
    if (outcome === 'unknown') counts.unknownExecuted += times;
    if (outcome === 'acknowledged') judgeReply(increment, valueOf(counterKey), replies);
  }
  for (const [counter, executed] of executedOf) {
    const value = valueOf(counter);
    if (value !== executed) fail(`${counter} is ${value}, by its marks it must be ${executed}`);
  }
  return counts;
}

function judgeOne({ counterKey, markerKey, outcome }: Increment, times: number): void {
  const what = `an INCR of ${counterKey}, ${outcome} to its client (${markerKey}),`;
  if (times > 1) fail(`${what} was executed ${times} times`);
  const mustBe = outcome === 'acknowledged' || outcome === 'executed, no result';
  if (mustBe && times === 0) fail(`${what} is missing`);
  if (outcome === 'not executed' && times > 0) fail(`${what} was executed`);
}

/** Two results from one place in the order would be a result of something else. */
function judgeReply(increment: Increment, value: number, replies: Set<string>): void {
  const { counterKey, markerKey, reply = 0 } = increment;
  const place = `${counterKey} ${reply}`;
  if (!(reply >= 1 && reply <= value))
    fail(`${counterKey} is ${value} and was ${reply} for ${markerKey}`);
  if (replies.has(place)) fail(`${counterKey} was ${reply} twice, once for ${markerKey}`);
  replies.add(place);
}

function fail(why: string): never {
  throw new TortureFailure('safety', why);
}

export function formatIncrementCounts({
  acknowledged,
  unknown,
  unknownExecuted,
}: IncrementCounts): string {
  const fates = `${unknownExecuted} executed, ${unknown - unknownExecuted} not`;
  return (
    `sessions: ${acknowledged} acknowledged, ${unknown} unknown (${fates}), ` +
    '0 executed twice, 0 missing'
  );
}
