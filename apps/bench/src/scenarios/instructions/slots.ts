/**
 * The process that `bench instructions` runs under Callgrind. It proposes one command at a time
 * to three replicas, which have both optional parts and use no disk or network.
 */
import { execFileSync } from 'node:child_process';
import { devNull } from 'node:os';
import { performance } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { configChange } from '@rsl/config-change';
import { type Clock, type StateMachine, silentLogger, startReplica } from '@rsl/core';
import { snapshots } from '@rsl/snapshot';
import {
  MemoryNetwork,
  memoryLog,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
} from '@rsl/testing';
import { ledger } from '../../typed/machines/ledger.ts';

export type Api = 'bytes' | 'typed';

export interface CountedSlots {
  readonly api: Api;
  readonly warmUpSlots: number;
  readonly countedSlots: number;
}

/**
 * About the time that a slot takes without Callgrind. Followers execute their slots at each tick,
 * so the counted slots must last a whole number of ticks. This value has no rounding error.
 */
const slotMs = 0.125;
const startWallMs = 1.7e12;
const result = new Uint8Array(4);

interface Workload {
  readonly createMachine: () => StateMachine;
  readonly command: unknown;
}

const workloads: Record<Api, () => Promise<Workload>> = {
  bytes: async () => ({
    createMachine: () => ({
      execute(batch, results) {
        for (let i = 0; i < batch.count; i += 1) results.push(result);
      },
      save: () => [new Uint8Array(0)],
      async load() {},
    }),
    command: new Uint8Array(64).fill(7),
  }),
  async typed() {
    // Run a copy of the machine's code, as a node does. There are no earlier copies to read.
    const { withReleases } = await import('@rsl/node');
    const machine = await withReleases(ledger, /* dataDir */ devNull);
    return {
      createMachine: () => machine.create(),
      command: { name: 'deposit', args: { id: 'account-1', amount: 1 } },
    };
  },
};

/**
 * A clock that moves only in `advance`, so that timers fire as often per slot as at full speed. It
 * still reads the real clocks, because their cost belongs in the count.
 */
class SteppedClock implements Clock {
  /** Stored only so that neither the bundler nor V8 removes the reads. */
  readonly realTimes = new Float64Array(2);
  readonly #timers = new Set<{ periodMs: number; dueAtMs: number; tick: () => void }>();
  #nowMs = 0;
  #timersDueAtMs = 0;

  nowMs(): number {
    this.realTimes[0] = performance.now();
    return this.#nowMs;
  }

  wallMs(): number {
    this.realTimes[1] = Date.now();
    return startWallMs + Math.floor(this.#nowMs);
  }

  everyMs(periodMs: number, tick: () => void): () => void {
    const timer = { periodMs, dueAtMs: this.#nowMs + periodMs, tick };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  defer(run: () => void): void {
    setImmediate(run);
  }

  /** Like Node's timers, these have a resolution of 1 ms. */
  advance(ms: number): void {
    this.#nowMs += ms;
    if (this.#nowMs < this.#timersDueAtMs) return;
    this.#timersDueAtMs = this.#nowMs + 1;
    for (const timer of this.#timers) {
      if (timer.dueAtMs > this.#nowMs) continue;
      timer.dueAtMs = this.#nowMs + timer.periodMs;
      timer.tick();
    }
  }
}

export async function runCountedSlots(setup: CountedSlots): Promise<never> {
  // The first child process makes V8 discard optimized code, so start one before the warm-up.
  setCounting('off');
  const workload = await workloads[setup.api]();
  const clock = new SteppedClock();
  const leader = await whileTimePasses(clock, startGroup(clock, workload));
  async function runSlots(count: number): Promise<void> {
    for (let i = 0; i < count; i += 1) {
      await leader.propose(workload.command);
      clock.advance(slotMs);
    }
  }
  await runSlots(setup.warmUpSlots);
  // Stop the optimizing compiler, whose work is not a cost of the slots. Compiled code stays.
  setFlagsFromString('--no-opt');
  const slotBefore = leader.status().executedThrough;
  setCounting('on');
  await runSlots(setup.countedSlots);
  setCounting('off');
  const slots = leader.status().executedThrough - slotBefore;
  if (slots !== setup.countedSlots)
    throw new Error(`${setup.countedSlots} commands took ${slots} slots instead of one each`);
  return process.exit();
}

/** Returns the leader, once it has executed a command. */
async function startGroup(clock: Clock, { command, createMachine }: Workload) {
  const ids = [1, 2, 3];
  const network = new MemoryNetwork();
  const replicas = await Promise.all(
    ids.map((self) =>
      startReplica<unknown, unknown>({
        group: 'counted',
        self,
        clock,
        random: new SeededRandom(self),
        logger: silentLogger,
        stateMachine: createMachine(),
        log: memoryLog(),
        transport: memoryTransport(network, `r${self}`),
        snapshots: snapshots({ store: memorySnapshots() }),
        configChange: configChange(),
      }),
    ),
  );
  await replicas[0]?.createGroup(ids.map((id) => ({ id, addresses: { memory: `r${id}` } })));
  await replicas[0]?.propose(command);
  const leader = replicas.find((replica) => replica.status().state === 'leader');
  if (leader === undefined) throw new Error('the group executed a command, but has no leader');
  return leader;
}

/** Advances `clock` in every pass of the event loop, until `work` has settled. */
function whileTimePasses<T>(clock: SteppedClock, work: Promise<T>): Promise<T> {
  let immediate = setImmediate(function advance() {
    clock.advance(slotMs);
    immediate = setImmediate(advance);
  });
  return work.finally(() => clearImmediate(immediate));
}

/** Switches the instrumentation of the Callgrind that runs this process. */
export function setCounting(state: 'on' | 'off'): void {
  execFileSync('vgdb', [`--pid=${process.pid}`, 'instrumentation', state], { stdio: 'pipe' });
}
