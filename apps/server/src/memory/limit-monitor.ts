/** Logs warnings when commands are refused for lack of memory or for too much work. */
import type { Logger, Replica } from '@rsl/core';
import { LogLimit } from '@rsl/core/protocol';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { hardLimitBytesOf } from '../state/memory-limits.ts';
import type { Refusal } from '../state/work.ts';
import { heapBytesNeededFor, type MemoryPlan } from './memory-plan.ts';

const checkIntervalMs = 500;

const refusalMessages: Readonly<Record<Refusal, string>> = {
  memory: 'refused writes because memory is full; delete keys, or raise --max-memory',
  'too-costly': 'refused commands that exceed the work limit',
  busy: 'delayed or refused costly commands because recent ones have used up the work budget',
};

export class LimitMonitor {
  readonly #replica: Replica;
  readonly #machine: KeyValueMachine;
  readonly #plan: MemoryPlan;
  readonly #logger: Logger;
  /** For each kind of refusal, how many the warnings have reported so far. */
  readonly #loggedRefusals: Record<Refusal, number> = { memory: 0, 'too-costly': 0, busy: 0 };
  readonly #logLimit = new LogLimit();

  constructor(replica: Replica, machine: KeyValueMachine, plan: MemoryPlan, logger: Logger) {
    this.#replica = replica;
    this.#machine = machine;
    this.#plan = plan;
    this.#logger = logger;
  }

  /** Checks periodically, until the replica stops. */
  start(): void {
    this.#machine.onReadRefused((error) => this.#replica.relay.load.onRefused(1, error));
    const timer = setInterval(() => this.check(), checkIntervalMs).unref();
    this.#replica.once('stopped', () => clearInterval(timer));
  }

  check(nowMs = performance.now()): void {
    const { memoryLimits, totalBytes: usedBytes } = this.#machine.keyspace;
    const { bytesMax: maxMemory } = memoryLimits;
    for (const refusal of Object.keys(refusalMessages) as Refusal[]) {
      const count = this.#machine.refusals[refusal] - this.#loggedRefusals[refusal];
      if (count === 0 || this.#logLimit.tryLog(refusal, nowMs) === undefined) continue;
      this.#loggedRefusals[refusal] += count;
      const { members } = this.#replica.status();
      const limitedBy = members.filter((m) => m.memoryBytesMax === maxMemory).map(({ id }) => id);
      const fields =
        refusal === 'memory'
          ? { event: 'out-of-memory', usedBytes, maxMemory, limitedBy }
          : { event: 'work-refused' };
      this.#logger.warn({ ...fields, count }, refusalMessages[refusal]);
    }
    // Also warn if the stored data is well above both this member's limit and the size that its
    // heap can safely hold.
    const { bytesMax, safeBytesMax } = this.#plan;
    const plannedBytes = Math.max(bytesMax, safeBytesMax);
    const isWithinPlan = usedBytes <= hardLimitBytesOf(plannedBytes);
    if (isWithinPlan || this.#logLimit.tryLog('heap', nowMs) === undefined) return;
    this.#logger.warn(
      {
        event: 'heap-too-small',
        usedBytes,
        safeBytesMax,
        heapBytes: heapBytesNeededFor(usedBytes),
      },
      "this server's heap is too small for the keys; raise --max-old-space-size, or delete keys",
    );
  }
}
