import type { Batch, Limits, Replica, BatchResults, Timings } from '@rsl/core';
import { DigestMachine } from '../../src/testing/digest-machine.ts';
import { MemoryDisk } from '../../src/testing/memory-disk.ts';
import { MemoryNetwork } from '../../src/testing/memory-transport.ts';
import { SeededRandom } from '../../src/testing/seeded-random.ts';
import { memoryAddress, SimProcess } from '../../src/simulator/process.ts';
import { SimWorld } from '../../src/simulator/world.ts';
import { CheckerSet } from '../../src/simulator/checkers/checker-set.ts';
import { withCommandId } from '../../src/simulator/recording-state-machine.ts';
import { FrameRules, kindOf } from './frame-rules.ts';

/** Remembers the texts that it was given; the result of a command is itself. */
export class TextMachine extends DigestMachine {
  readonly texts: string[] = [];

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const bytes = batch.bytes.subarray(batch.start(i), batch.end(i));
      this.texts.push(Buffer.from(bytes).toString());
      results.push(bytes);
    }
  }
}

const forMs = 20_000;

/**
 * A group of the production host, protocol and codec on simulated time, in which nothing goes wrong
 * by itself: a script says what does. Every checker of the simulator watches.
 */
export class ScriptFixture {
  readonly world = new SimWorld();
  readonly rules = new FrameRules();
  readonly processes: readonly SimProcess[];
  readonly diskCopies = new Map<number, MemoryDisk>();
  /** Of each text that was proposed, what its caller was told. */
  readonly outcomes = new Map<string, string>();
  readonly stalled = new Set<number>();
  readonly #watch: CheckerSet;
  readonly #network: MemoryNetwork;
  readonly #cuts = new Set<string>();
  readonly #stalledWrites = new Map<number, (() => void)[]>();
  readonly #commands = new Map<string, Uint8Array>();
  #failure: unknown;

  constructor(members: number, limits: Partial<Limits>, timings: Partial<Timings> = {}) {
    this.#watch = new CheckerSet((error) => this.#fail(error));
    this.#network = new MemoryNetwork({
      schedule: (delayMs, run) => this.world.schedule(delayMs, run),
      deliveryDelays: (from, to, _, frame) => this.#fate(from, to, frame),
      // What a script has held back arrives, whatever became of its sender.
      deliverAfterReconnect: true,
    });
    this.#network.isReachable = (a, b) => !(this.isBlocked(a, b) && this.isBlocked(b, a));
    const ids = Array.from({ length: members }, (_, i) => i + 1);
    this.processes = ids.map((id) => this.#process(id, ids, { limits, timings }));
    for (const process of this.processes) this.#watch.attachDisks(process);
  }

  process(id: number): SimProcess {
    const process = this.processes[id - 1];
    if (process === undefined) throw new Error(`there is no replica ${id}`);
    return process;
  }

  replica(id: number): Replica {
    const { replica } = this.process(id);
    if (replica === undefined) throw new Error(`replica ${id} does not run`);
    return replica;
  }

  texts(id: number): readonly string[] {
    return (this.process(id).stateMachine as TextMachine | undefined)?.texts ?? [];
  }

  async bootstrap(): Promise<void> {
    for (const process of this.processes) process.start();
    await this.until('all are started', () => this.processes.every((p) => p.replica));
    let formed = false;
    const members = this.processes.map(({ id }) => addressOf(id));
    void this.replica(1)
      .bootstrap(members)
      .then(() => (formed = true));
    await this.until('the group is formed', () => formed);
  }

  async wait(ms: number): Promise<void> {
    await this.world.run(this.world.nowMs + ms);
    if (this.#failure !== undefined) throw this.#failure;
  }

  async until(what: string, done: () => unknown): Promise<void> {
    const endMs = this.world.nowMs + forMs;
    while (!done()) {
      if (this.world.nowMs > endMs) throw new Error(`not in time: ${what}`);
      await this.wait(5);
    }
  }

  propose(id: number, text: string): void {
    const number = this.#commands.size + 1;
    const command = withCommandId(number, Buffer.from(text));
    this.#commands.set(text, command);
    const process = this.process(id);
    const { incarnation } = process;
    const { outcomes } = this.#watch;
    const told = (answer: string, run: () => void): void => {
      if (!process.isUp || process.incarnation !== incarnation) return;
      this.outcomes.set(text, answer);
      this.#watch.runGuarded(run);
    };
    this.replica(id)
      .propose(command, { timeoutMs: forMs })
      .then(
        () => told('done', () => outcomes.onResult(number)),
        (error: { readonly outcome: 'not-executed' | 'unknown' }) =>
          told(error.outcome, () => outcomes.onError(number, error.outcome)),
      );
  }

  /** As it stands in a batch. */
  bytesOf(text: string): Uint8Array {
    const bytes = this.#commands.get(text);
    if (bytes === undefined) throw new Error(`nobody has proposed ${text}`);
    return bytes;
  }

  blockLink(from: number, to: number): void {
    this.#cuts.add(`${from}>${to}`);
    this.#network.updateConnections();
  }

  healPartitions(): void {
    this.#cuts.clear();
    this.#network.updateConnections();
  }

  isBlocked(from: number, to: number): boolean {
    return this.#cuts.has(`${from}>${to}`);
  }

  /** Writes that were under way are done now. */
  unstall(id: number): void {
    this.stalled.delete(id);
    for (const run of this.#stalledWrites.get(id) ?? []) run();
    this.#stalledWrites.delete(id);
  }

  crash(id: number, survivors: number): void {
    this.process(id).kill(survivors);
    this.stalled.delete(id);
    this.#stalledWrites.delete(id);
  }

  wipe(id: number): void {
    this.crash(id, 0);
    this.#insert(id, new MemoryDisk());
  }

  /** The medium is as it was when it was copied. */
  rollBackStore(id: number): void {
    const copy = this.diskCopies.get(id);
    if (copy === undefined) throw new Error(`there is no copy of disk ${id}`);
    this.crash(id, 0);
    this.#insert(id, copy);
  }

  #insert(id: number, disk: MemoryDisk): void {
    const process = this.process(id);
    process.disk = disk;
    this.#watch.attachDisks(process);
  }

  #fate(from: number, to: number, frame: Uint8Array): readonly number[] {
    const sender = this.process(from);
    this.#watch.onFrame(sender, frame);
    if (this.isBlocked(from, to)) return [];
    const which = { kind: kindOf(frame), from: `${from}`, to: `${to}` };
    const bytes = frame.slice();
    const passes = this.rules.admit(which, () => this.#network.deliver(from, to, bytes));
    return passes ? [sender.blockedMs + 0.5] : [];
  }

  #process(
    id: number,
    ids: readonly number[],
    options: { readonly limits: Partial<Limits>; readonly timings: Partial<Timings> },
  ): SimProcess {
    const process: SimProcess = new SimProcess({
      id,
      world: this.world,
      network: this.#network,
      random: new SeededRandom(id),
      clockRate: 1,
      peers: ids.filter((other) => other !== id).map(addressOf),
      ...options,
      stateMachine: () => new TextMachine(),
      scheduleWrite: (run) => this.#write(process, run),
      on: {
        executed: (executed, commands) => this.#watch.onExecuted(id, executed, commands),
        beforeEffect: () => {},
        stopped: (who, error) => {
          const { code } = error as { readonly code?: string };
          if (![...who.expectedErrorCodes].some((excuse) => excuse === code)) this.#fail(error);
        },
        exited: () => {},
        alarm: (_, what) => this.#fail(new Error(`replica ${id}: ${what}`)),
      },
    });
    return process;
  }

  #write(process: SimProcess, run: () => void): void {
    const { id, incarnation } = process;
    const done = (): void => {
      if (!process.isUp || process.incarnation !== incarnation) return;
      if (!this.stalled.has(id)) return run();
      this.#stalledWrites.set(id, [...(this.#stalledWrites.get(id) ?? []), run]);
    };
    this.world.schedule(0.2, done);
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
  }
}

const addressOf = (id: number) => ({ id, addresses: { memory: memoryAddress(id) } });
