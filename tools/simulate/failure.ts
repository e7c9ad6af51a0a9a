/** Turns whatever ends a simulation into a failure that can be sent to another process. */
import { CheckFailedError } from '@rsl/simulator';

export interface SeedFailure {
  readonly kind: 'safety' | 'liveness' | 'contract';
  readonly message: string;
  readonly step: number;
  readonly atMs: number;
}

interface RunningSimulation {
  readonly world: { readonly steps: number; readonly nowMs: number };
  fail(error: unknown): void;
}

export async function catchFailure<T>(
  simulation: RunningSimulation,
  run: () => Promise<T>,
): Promise<T | { readonly failure: SeedFailure }> {
  const { world } = simulation;
  // An exception in a node's promise or `nextTick` callback would end a real process too.
  const onUncaught = (error: unknown): void => simulation.fail(error);
  process.on('uncaughtException', onUncaught);
  try {
    return await run();
  } catch (error) {
    const kind = error instanceof CheckFailedError ? error.kind : 'contract';
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { failure: { kind, message, step: world.steps, atMs: world.nowMs } };
  } finally {
    process.off('uncaughtException', onUncaught);
  }
}
