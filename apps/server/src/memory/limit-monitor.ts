/**
 * Keeps this member's memory limit up to date in the replicated state. Also logs warnings when
 * commands are refused because memory is full or because they need too much work.
 */
import type { Logger, Replica } from '@rsl/core';
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { hardLimitBytesOf } from '../state/memory-limits.ts';
import type { Refusal } from '../state/work.ts';
import { memoryLimitCommand } from '../state-commands/memory-limit.ts';
import { heapBytesNeededFor, type MemoryPlan } from './memory-plan.ts';

const checkIntervalMs = 500;
/** Each kind of warning is logged at most once in this time. */
const warningIntervalMs = 10_000;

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
  #isProposing = false;
  /** For each kind of refusal, how many the warnings have reported so far. */
  readonly #loggedRefusals: Record<Refusal, number> = { memory: 0, 'too-costly': 0, busy: 0 };
  readonly #warnedAtMs = new Map<string, number>();

  constructor(replica: Replica, machine: KeyValueMachine, plan: MemoryPlan, logger: Logger) {
    this.#replica = replica;
    this.#machine = machine;
    this.#plan = plan;
    this.#logger = logger;
  }

  /** Checks now, periodically and after each membership change, until the replica stops. */
  start(): void {
    const timer = setInterval(() => this.check(), checkIntervalMs).unref();
    this.#replica.on('configuration', () => this.check());
    this.#replica.once('stopped', () => clearInterval(timer));
    this.check();
  }

  check(nowMs = performance.now()): void {
    this.#proposeLimit();
    const { memoryLimits, usedBytes } = this.#machine.keyspace;
    const { byMember, bytesMax: maxMemory } = memoryLimits;
    for (const refusal of Object.keys(refusalMessages) as Refusal[]) {
      const count = this.#machine.refusals[refusal] - this.#loggedRefusals[refusal];
      if (count === 0 || !this.#allowWarning(refusal, nowMs)) continue;
      this.#loggedRefusals[refusal] += count;
      const limitedBy = [...byMember.keys()].filter((id) => byMember.get(id) === maxMemory);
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
    if (isWithinPlan || !this.#allowWarning('heap', nowMs)) return;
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

  /** Returns true at most once per `warningIntervalMs` for each kind of warning. */
  #allowWarning(kind: string, nowMs: number): boolean {
    if (nowMs - (this.#warnedAtMs.get(kind) ?? -Infinity) < warningIntervalMs) return false;
    this.#warnedAtMs.set(kind, nowMs);
    return true;
  }

  /**
   * Proposes this member's limit if the replicated limits are out of date. The proposal also
   * removes the limits of non-members. If this replica is behind, it may remove a new member's
   * limit by mistake. The new member then proposes its limit again.
   */
  #proposeLimit(): void {
    if (this.#isProposing) return;
    const { id } = this.#replica;
    const members = this.#replica.status().members.map((member) => member.id);
    const { byMember } = this.#machine.keyspace.memoryLimits;
    const { bytesMax } = this.#plan;
    const hasFormerMember = [...byMember.keys()].some((other) => !members.includes(other));
    if (!members.includes(id) || (byMember.get(id) === bytesMax && !hasFormerMember)) return;
    this.#isProposing = true;
    void this.#replica
      .propose(encodeMemoryLimit(id, bytesMax, members))
      .catch((err: unknown) => this.#logger.debug({ err }, 'failed to propose the memory limit'))
      .finally(() => (this.#isProposing = false));
  }
}

export function encodeMemoryLimit(id: number, bytes: number, members: readonly number[]): Buffer {
  return encodeServerBundle(memoryLimitCommand, [id, bytes, ...members]);
}
