/** Runs a program that works on a stopped node's files, and may interrupt it. */
import { RslError } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { HostProcess } from '../system/host.ts';
import type { CallOutcome, OperatorContext } from './operator-context.ts';

/** Longer than any tool needs, even on a slow disk. */
const toolMsMax = 120_000;

/**
 * Runs `program` in a new process on the host of `node`. With a chance of `interruptPercent`, that
 * process is killed or the host loses power, during the run or just after it.
 */
export async function runTool<T>(
  context: OperatorContext,
  { host }: SimProcess,
  { interruptPercent, random }: { interruptPercent: number; random: SeededRandom },
  program: (tool: HostProcess) => Promise<T>,
): Promise<CallOutcome<T>> {
  const tool = host.spawn();
  let outcome: { value: T } | { failure: unknown } | undefined;
  tool
    .call(() => program(tool))
    .then(
      (value) => (outcome = { value }),
      (failure: unknown) => (outcome = { failure }),
    );
  if (random.chance(interruptPercent)) {
    await context.sleep(random.nextInt(random.pick([100, 300])) / 10);
    if (random.chance(50)) host.losePower();
    else tool.kill();
    if (outcome === undefined) context.count('toolsInterrupted');
  }
  await context.waitFor(() => outcome !== undefined || tool.isKilled, toolMsMax);
  tool.kill();
  if (outcome === undefined || 'value' in outcome) return outcome ?? {};
  if (outcome.failure instanceof RslError) return { error: outcome.failure };
  throw outcome.failure;
}
