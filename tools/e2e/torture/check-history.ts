/** Checks the recorded history of a torture run for linearizability and lost writes. */
import { checkLinearizability, explainViolation } from '@rsl/simulator';
import type { RedisOperation } from './history.ts';
import { redisModel } from './redis-model.ts';
import { keyFamilyOf } from './workload.ts';

export type FailureKind = 'safety' | 'liveness' | 'contract';

/** A failed torture run. `kind` determines the exit code. */
export class TortureFailure extends Error {
  override readonly name = 'TortureFailure';
  readonly kind: FailureKind;

  constructor(kind: FailureKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

/**
 * Checks that every key's history is linearizable, including the final reads from each replica.
 * This rules out lost writes, duplicate execution and stale reads.
 */
export function checkHistory(operations: readonly RedisOperation[]): { keys: number } {
  const byKey = operationsByKey(operations);
  const inconclusiveKeys: string[] = [];
  for (const [key, keyOperations] of byKey) {
    assertNothingMissing(key, keyOperations);
    if (isLinearizableWithoutUnobservedWrites(keyOperations)) continue;
    const result = checkLinearizability(redisModel, keyOperations, { objectOf: () => key });
    if (result.verdict === 'violation') {
      throw new TortureFailure('safety', explainViolation(result));
    }
    if (result.verdict === 'unknown') inconclusiveKeys.push(key);
  }
  if (inconclusiveKeys.length > 0) {
    const keys = inconclusiveKeys.join(', ');
    throw new TortureFailure('contract', `the checker exceeded its step limit on ${keys}`);
  }
  return { keys: byKey.size };
}

const fastPathStepsMax = 200_000;

/**
 * A fast path. A write with an unknown outcome whose value was never read probably did not happen,
 * and each such write multiplies the orders to try. If the history is linearizable without these
 * writes, so is the full history. A result of false is inconclusive.
 */
function isLinearizableWithoutUnobservedWrites(operations: readonly RedisOperation[]): boolean {
  const observedOutput = operations.map(({ output }) => String(output)).join();
  const likelyOperations = operations.filter(
    ({ input, output }) => output !== undefined || observedOutput.includes(input.value ?? ''),
  );
  const { verdict } = checkLinearizability(redisModel, likelyOperations, {
    stepsMax: fastPathStepsMax,
  });
  return verdict === 'linearizable';
}

function operationsByKey(
  operations: readonly RedisOperation[],
): ReadonlyMap<string, RedisOperation[]> {
  const byKey = new Map<string, RedisOperation[]>();
  for (const operation of operations) {
    const { key } = operation.input;
    const keyOperations = byKey.get(key);
    if (keyOperations === undefined) byKey.set(key, [operation]);
    else keyOperations.push(operation);
  }
  return byKey;
}

/**
 * In a string or list that only grows, the last read must contain each acknowledged value exactly
 * once and any other value at most once. This cross-checks the linearizability checker.
 */
function assertNothingMissing(key: string, operations: readonly RedisOperation[]): void {
  const family = keyFamilyOf(key);
  if (family !== 'text' && family !== 'list') return;
  const lastRead = operations.findLast(
    ({ input, output }) =>
      output !== undefined && (input.command === 'GET' || input.command === 'LRANGE'),
  );
  if (lastRead === undefined) return;
  const occurrences = countValues(lastRead.output);
  for (const { input, output, endMs = 0 } of operations) {
    if (input.value === undefined || endMs >= lastRead.startMs) continue;
    const times = occurrences.get(input.value) ?? 0;
    const isAcknowledged = output !== undefined;
    if (times > 1 || (isAcknowledged && times === 0)) {
      const outcome = isAcknowledged ? 'was acknowledged' : 'was sent once';
      const write = `${input.command} ${key} ${input.value}`;
      throw new TortureFailure('safety', `${write} ${outcome}, but appears ${times} times`);
    }
  }
}

/** Counts the occurrences of each value in a list or an appended string. */
function countValues(output: RedisOperation['output']): ReadonlyMap<string, number> {
  const values = Array.isArray(output) ? output : (String(output ?? '').match(/<[^>]*>/g) ?? []);
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}
