/**
 * Runs one seed in which the members of a group change their JavaScript runtime, and checks that no
 * answer changes. It injects few other faults, so that a seed is cheap.
 */
import { SeededRandom } from '@rsl/testing';
import { withSimulatedSystem } from '../system/system-calls.ts';
import type { SimWorld } from '../system/world.ts';
import { type Caller, Callers } from './callers.ts';
import { runtimes } from './ledger-machine.ts';
import { type RuntimeFaultKind, runtimeFaultKinds, RuntimeFaults } from './runtime-faults.ts';
import { RuntimeGroup, type RuntimeGroupOptions } from './runtime-group.ts';
import { RuntimeOperator } from './runtime-operator.ts';

export interface RuntimeSimulationOptions extends Pick<RuntimeGroupOptions, 'onTrace'> {
  readonly seed: number;
}

export interface RuntimeReport {
  readonly simulatedMs: number;
  /** How often each kind of answer, fault and repair has occurred. */
  readonly counts: Readonly<Record<string, number>>;
  readonly traceHash: string;
}

const shortRun = { faultPhaseMs: 1_000, absencesMs: [10, 10, 40, 150, 150, 600] } as const;
/** The longest absence outlasts the time for which a probation waits. */
const longRun = { faultPhaseMs: 3_000, absencesMs: [10, 40, 150, 600, 1_500, 6_500] } as const;

export class RuntimeSimulation {
  readonly #random: SeededRandom;
  readonly #group: RuntimeGroup;
  readonly #callers: Callers;
  readonly #operator: RuntimeOperator;
  readonly #faults: RuntimeFaults;
  readonly #faultKinds: readonly RuntimeFaultKind[];
  /** A correct program has no command whose outcome depends on the runtime. */
  readonly #isCorrect: boolean;
  readonly #faultPhaseMs: number;
  #phase: 'creation' | 'faults' | 'aftermath' | 'recovery' = 'creation';

  constructor({ onTrace, seed }: RuntimeSimulationOptions) {
    const random = (this.#random = new SeededRandom(seed).fork('runtimes'));
    const group = (this.#group = new RuntimeGroup({ ...randomGroup(random), onTrace }, random));
    const { foreign, next, old, patched } = runtimes;
    const choices = random.pick([[next], [next, next, old], [next, old, patched, foreign]]);
    const latencyMsMax = random.pick([0.2, 1, 3]);
    group.network.latencyMs = () => (latencyMsMax * (1 + random.nextInt(10))) / 10;
    this.#isCorrect = random.chance(15);
    this.#callers = new Callers(group);
    this.#operator = new RuntimeOperator(group, this.#callers, { mayAct: !this.#isCorrect });
    const { absencesMs, faultPhaseMs } = random.chance(5) ? longRun : shortRun;
    this.#faultPhaseMs = faultPhaseMs;
    const faultOptions = { random, runtimes: choices, absencesMs };
    this.#faults = new RuntimeFaults(group, this.#operator, faultOptions);
    this.#faultKinds = ['restart', ...runtimeFaultKinds.filter(() => random.chance(35))];
    group.count(this.#isCorrect ? 'correct programs' : 'runtime-dependent programs');
    group.onStarted = (member, node, running) => {
      const caller = this.#callers.addLocal(member, node, running);
      if (random.chance(30)) this.#callers.watch(caller);
    };
  }

  get world(): SimWorld {
    return this.#group.world;
  }

  /** Runs the simulation to its end. Rejects with a `CheckFailedError` if a check fails. */
  run(): Promise<RuntimeReport> {
    return withSimulatedSystem(() => this.#run());
  }

  /** Ends the run after the current event. `run` rejects with the first error that was passed. */
  fail(error: unknown): void {
    this.#group.timeline.fail(error);
  }

  async #run(): Promise<RuntimeReport> {
    const random = this.#random;
    const group = this.#group;
    const { counts, timeline, trace, world } = group;
    await group.create();
    this.#operator.supervise();
    const founders = [...group.all];
    const client = this.#callers.addRemote(founders, random.fork('client'));
    if (random.chance(50)) this.#callers.watch(client);
    this.#phase = 'faults';
    this.#makeCalls(client, this.#isCorrect ? 0 : random.pick([0, 0, 2, 10]));
    for (let atMs = 0; atMs < this.#faultPhaseMs; atMs += random.nextInt(random.pick([100, 700])))
      world.schedule(atMs, () => this.#strike(client));
    await timeline.advance(this.#faultPhaseMs + 100);
    this.#phase = 'aftermath';
    await timeline.runUntil('the faults to end', () => this.#faults.hasEnded);
    this.#phase = 'recovery';
    // A client that knows only removed nodes cannot find the group, so its watch would never end.
    if (!group.members.some((member) => founders.includes(member))) client.running.kill();
    await this.#operator.recover();
    return { simulatedMs: Math.round(world.nowMs), counts, traceHash: trace.hash };
  }

  #makeCalls(client: Caller, dependentPercent: number): void {
    const random = this.#random;
    const callers = this.#callers;
    if (this.#phase === 'recovery') return;
    const caller = random.chance(25) ? client : random.pick(callers.running);
    if (random.chance(35)) void callers.query(caller, random.pick(['linearizable', 'atLeast']));
    else if (random.chance(dependentPercent)) void this.#appendDependent(caller);
    else void callers.append(caller, random.chance(10) ? 'refused' : 'plain', random.chance(10));
    const pauseMs = random.nextInt(this.#phase === 'faults' ? 120 : 600);
    this.world.schedule(pauseMs, () => this.#makeCalls(client, dependentPercent));
  }

  #appendDependent(caller: Caller): Promise<unknown> {
    const random = this.#random;
    const kind = this.#isCorrect ? 'plain' : random.pick(['computed', 'parsed'] as const);
    return this.#callers.append(caller, kind, random.chance(30));
  }

  /** Injects a fault, often while a runtime-dependent command is under way or just answered. */
  #strike(client: Caller): void {
    const random = this.#random;
    const caller = random.chance(25) ? client : random.pick(this.#callers.running);
    const kind = random.pick(this.#faultKinds);
    const inject = (): void => {
      if (this.#phase === 'faults') this.#faults.inject(kind, caller.member());
    };
    const injectSoon = (): void => this.world.schedule(random.pick([0, 0, 2, 20, 70]), inject);
    if (random.chance(30)) return inject();
    const answered = this.#appendDependent(caller);
    if (random.chance(50)) void answered.then(injectSoon);
    else injectSoon();
  }
}

function randomGroup(random: SeededRandom): RuntimeGroupOptions {
  const snapshots = {
    everySlots: random.pick([10, 40, 10_000]),
    retainSlots: random.pick([0, 1_000]),
    retainBytes: 0,
  };
  // Fewer ticks and heartbeats make a seed cheaper.
  const timings = random.chance(15) ? {} : { tickMs: 50, heartbeatMs: 100 };
  return {
    voters: random.pick([3, 3, 3, 3, 3, 5]),
    observers: random.pick([0, 0, 0, 0, 1]),
    mode: random.pick(['inline', 'inline', 'inline', 'inline', 'thread'] as const),
    node: {
      snapshots,
      timings,
      ...(random.chance(30) && { lease: { durationMs: 250, drift: 0.05 } }),
    },
  };
}
