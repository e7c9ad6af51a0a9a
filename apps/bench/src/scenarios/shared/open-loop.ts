/** Proposes commands directly on a replica, either at a fixed rate or as fast as possible. */
import { createHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Replica } from '@rsl/core';
import { roundTo } from '../../math.ts';
import { encodePatch } from './large-state-machine.ts';
import type { LoadOptions, PhaseStats } from './types.ts';

const commandsPerCall = 1_000;
const commandPoolSize = 16_384;
const timeoutMs = 60_000;

/** Records the statistics of one phase, a named period of the run. */
class PhaseRecorder {
  readonly #startMs = performance.now();
  readonly latencyUs = createHistogram();
  readonly #eventLoopDelay = monitorEventLoopDelay({ resolution: 1 });
  /** The number of commands sent during this phase. */
  offered = 0;
  errors = 0;
  /** The number of commands acknowledged during this phase, including those sent earlier. */
  acknowledged = 0;
  #durationMs = 0;

  constructor() {
    this.#eventLoopDelay.enable();
  }

  end(): void {
    this.#eventLoopDelay.disable();
    this.#durationMs = performance.now() - this.#startMs;
  }

  get stats(): PhaseStats {
    const percentileMs = (percent: number): number =>
      roundTo(this.latencyUs.percentile(percent) / 1_000, 1);
    return {
      ms: Math.round(this.#durationMs),
      offered: this.offered,
      errors: this.errors,
      acknowledgedPerSecond: Math.round((1_000 * this.acknowledged) / this.#durationMs),
      p50Ms: percentileMs(50),
      p99Ms: percentileMs(99),
      p999Ms: percentileMs(99.9),
      maxMs: roundTo(this.latencyUs.max / 1_000, 1),
      eventLoopDelayMsMax: roundTo(this.#eventLoopDelay.max / 1e6, 1),
    };
  }
}

export function generateCommands({ commandBytes, keys }: LoadOptions): Uint8Array[] {
  let state = 1;
  return Array.from({ length: commandPoolSize }, () => {
    // A linear congruential generator, so that every run picks the same keys.
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    const key = (state >>> 4) % keys; // The lowest bits are the least random.
    return encodePatch(key, commandBytes);
  });
}

export class OpenLoopLoad {
  readonly #replica: Replica;
  readonly #commands: readonly Uint8Array[];
  readonly #commandsPerMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout;
  readonly #phases = new Map<string, PhaseRecorder>();
  #phase = new PhaseRecorder();
  #sent = 0;
  #inFlight = 0;
  #onDrained: (() => void) | undefined;

  constructor(replica: Replica, load: LoadOptions) {
    this.#replica = replica;
    this.#commands = generateCommands(load);
    this.#commandsPerMs = load.perSecond / 1_000;
    this.startPhase('initial');
    this.#timer = setInterval(() => this.#tick(), 1);
  }

  /** Ends the current phase and starts a new one, which covers the commands sent from here on. */
  startPhase(name: string): void {
    this.#phase.end();
    this.#phase = new PhaseRecorder();
    this.#phases.set(name, this.#phase);
  }

  async stop(): Promise<Record<string, PhaseStats>> {
    clearInterval(this.#timer);
    this.#phase.end();
    if (this.#inFlight > 0) await new Promise<void>((resolve) => (this.#onDrained = resolve));
    return Object.fromEntries([...this.#phases].map(([name, phase]) => [name, phase.stats]));
  }

  p99Ms(phases: readonly string[]): number {
    const latencyUs = createHistogram();
    for (const name of phases) latencyUs.add((this.#phases.get(name) as PhaseRecorder).latencyUs);
    return roundTo(latencyUs.percentile(99) / 1_000, 1);
  }

  /** Sends all commands that have become due, no matter how late the timer is. */
  #tick(): void {
    const dueCount = Math.floor((performance.now() - this.#startMs) * this.#commandsPerMs);
    while (this.#sent < dueCount) this.#send(Math.min(commandsPerCall, dueCount - this.#sent));
  }

  #send(count: number): void {
    const phase = this.#phase;
    const firstIndex = this.#sent;
    const from = firstIndex % this.#commands.length;
    const commands = this.#commands.slice(from, from + count);
    this.#sent += commands.length;
    this.#inFlight += commands.length;
    phase.offered += commands.length;
    const result = (i: number): void => {
      const dueMs = this.#startMs + (firstIndex + i) / this.#commandsPerMs;
      const latencyUs = 1_000 * (performance.now() - dueMs);
      phase.latencyUs.record(Math.max(1, Math.round(latencyUs)));
      this.#phase.acknowledged += 1;
      this.#onCompleted(1);
    };
    const error = (): void => {
      phase.errors += 1;
      this.#onCompleted(1);
    };
    try {
      this.#replica.proposeMany(commands, { result, error }, { timeoutMs });
    } catch {
      phase.errors += commands.length;
      this.#onCompleted(commands.length);
    }
  }

  #onCompleted(count: number): void {
    this.#inFlight -= count;
    if (this.#inFlight === 0) this.#onDrained?.();
  }
}

/**
 * Keeps a fixed, large number of commands in flight, and returns how many succeed per second. Each
 * call takes `commandsPerCall` of the `commands`, so there must be more than that.
 */
export async function measureMaxThroughput(
  replica: Pick<Replica, 'proposeMany'>,
  commands: readonly Uint8Array[],
  { callsInFlight, ms }: { readonly callsInFlight: number; readonly ms: number },
): Promise<number> {
  let [succeeded, isRunning] = [0, true];
  const propose = (call: number): void => {
    const from = (call * commandsPerCall) % (commands.length - commandsPerCall);
    let remaining = commandsPerCall;
    const onCompleted = (): void => {
      remaining -= 1;
      if (remaining === 0 && isRunning) propose(call + callsInFlight);
    };
    const onSucceeded = (): void => {
      succeeded += 1;
      onCompleted();
    };
    const results = { result: onSucceeded, error: onCompleted };
    replica.proposeMany(commands.slice(from, from + commandsPerCall), results, { timeoutMs });
  };
  for (let i = 0; i < callsInFlight; i += 1) propose(i);
  await sleep(ms / 4); // Warm up.
  const [succeededAtStart, startMs] = [succeeded, performance.now()];
  await sleep(ms);
  isRunning = false;
  return Math.round((1_000 * (succeeded - succeededAtStart)) / (performance.now() - startMs));
}
