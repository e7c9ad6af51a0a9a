/** What all connections of a server share. */
import type { MemoryBudget } from '@rsl/client/internal';
import type { WorkLane } from '@rsl/core/internal';
import type { Slab } from '../resp/slab.ts';
import type { RetryQueue } from './retry-queue.ts';
import type { ScriptSources } from './sent-scripts.ts';

export interface SharedResources {
  /** Allocates reply buffers. */
  readonly slab: Slab;
  readonly budget: MemoryBudget;
  readonly retries: RetryQueue;
  readonly lane: WorkLane;
  readonly scriptSources: ScriptSources;
}
