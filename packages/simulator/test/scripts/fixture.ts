/**
 * The simulated group that a script controls. It runs the production engine, protocol and codec
 * under all of the simulator's checkers, with no faults except those that the script injects.
 */
import type { Batch, Limits, Replica, BatchResults, StoredPosition, Timings } from '@rsl/core';
import { DigestMachine, MemoryDisk, MemoryNetwork, SeededRandom } from '@rsl/testing';
import { memoryAddress, SimProcess } from '../../src/process.ts';
import { SimWorld } from '../../src/system/world.ts';
import { CheckerSet } from '../../src/checkers/checker-set.ts';
import { withCommandId } from '../../src/recording-state-machine.ts';
import { FrameRules, kindOf } from './frame-rules.ts';

/** Records the text of each command and returns the command as its result. */
export class TextMachine extends DigestMachine {
  texts: string[] = [];

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const bytes = batch.bytes.subarray(batch.start(i), batch.end(i));
      this.texts.push(Buffer.from(bytes).toString());
      results.push(bytes);
    }
  }
}

/** What a `StoredTextMachine` keeps on disk. */
export interface StoredTexts {
  position: StoredPosition;
  readonly texts: string[];
}

/** A `TextMachine` that persists its own state. */
class StoredTextMachine extends TextMachine {
  readonly #stored: StoredTexts;

  constructor(stored: StoredTexts) {
    super();
    this.#stored = stored;
    this.texts = stored.texts;
  }

  async open(): Promise<StoredPosition> {
    return this.#stored.position;
  }

  override execute(batch: Batch, results: BatchResults): void {
    super.execute(batch, results);
    this.#stored.position = { slot: batch.slot, version: batch.version, history: batch.history };
  }
}

const timeoutMs = 20_000;

export class ScriptFixture {
  readonly world = new SimWorld();
  readonly rules = new FrameRules();
  readonly processes: readonly SimProcess[];
  readonly diskCopies = new Map<number, MemoryDisk>();
  /** The states of the replicas whose state machines persist their own state. */
  readonly storedStates = new Map<number, StoredTexts>();
  /** For each proposed text, the outcome that its caller received. */
  readonly outcomes = new Map<string, string>();
  readonly stalled = new Set<number>();
  readonly #checkers: CheckerSet;
  readonly #network: MemoryNetwork;
  readonly #blockedLinks = new Set<string>();
  readonly #stalledWrites = new Map<number, (() => void)[]>();
  readonly #commands = new Map<string, Uint8Array>();
  #failure: unknown;

  constructor(memberCount: number, limits: Partial<Limits>, timings: Partial<Timings> = {}) {
    this.#checkers = new CheckerSet((error) => this.#fail(error));
    this.#network = new MemoryNetwork({
      schedule: (delayMs, run) => this.world.schedule(delayMs, run),
      deliveryDelays: (from, to, _, frame) => this.#deliveryDelays(from, to, frame),
      // A held frame is delivered on release even if its sender has reconnected or restarted.
      deliverAfterReconnect: true,
    });
    this.#network.isReachable = (a, b) => !(this.isBlocked(a, b) && this.isBlocked(b, a));
    const ids = Array.from({ length: memberCount }, (_, i) => i + 1);
    this.processes = ids.map((id) => this.#createProcess(id, ids, { limits, timings }));
    for (const process of this.processes) this.#checkers.attachDisks(process);
  }

  process(id: number): SimProcess {
    const process = this.processes[id - 1];
    if (process === undefined) throw new Error(`there is no replica ${id}`);
    return process;
  }

  replica(id: number): Replica {
    const { replica } = this.process(id);
    if (replica === undefined) throw new Error(`replica ${id} is not running`);
    return replica;
  }

  texts(id: number): readonly string[] {
    return (this.process(id).stateMachine as TextMachine | undefined)?.texts ?? [];
  }

  async bootstrap(): Promise<void> {
    for (const process of this.processes) process.start();
    await this.until('all replicas have started', () => this.processes.every((p) => p.replica));
    let isBootstrapped = false;
    const members = this.processes.map(({ id }) => addressOf(id));
    void this.replica(1)
      .bootstrap(members)
      .then(() => (isBootstrapped = true));
    await this.until('the group is bootstrapped', () => isBootstrapped);
  }

  async wait(ms: number): Promise<void> {
    await this.world.run(this.world.nowMs + ms);
    if (this.#failure !== undefined) throw this.#failure;
  }

  async until(condition: string, done: () => unknown): Promise<void> {
    const endMs = this.world.nowMs + timeoutMs;
    while (!done()) {
      if (this.world.nowMs > endMs) throw new Error(`timed out waiting until ${condition}`);
      await this.wait(5);
    }
  }

  propose(id: number, text: string): void {
    const commandId = this.#commands.size + 1;
    const command = withCommandId(commandId, Buffer.from(text));
    this.#commands.set(text, command);
    const process = this.process(id);
    const { startCount } = process;
    const { outcomes } = this.#checkers;
    const onOutcome = (outcome: string, run: () => void): void => {
      if (!process.isUp || process.startCount !== startCount) return;
      this.outcomes.set(text, outcome);
      this.#checkers.runGuarded(run);
    };
    this.replica(id)
      .propose(command, { timeoutMs })
      .then(
        () => onOutcome('done', () => outcomes.onResult(commandId)),
        (error: { readonly outcome: 'not-executed' | 'unknown' }) =>
          onOutcome(error.outcome, () => outcomes.onError(commandId, error)),
      );
  }

  /** The bytes of the proposed command, as they appear in a batch. */
  bytesOf(text: string): Uint8Array {
    const bytes = this.#commands.get(text);
    if (bytes === undefined) throw new Error(`"${text}" was never proposed`);
    return bytes;
  }

  blockLink(from: number, to: number): void {
    this.#blockedLinks.add(`${from}>${to}`);
    this.#network.updateConnections();
  }

  healPartitions(): void {
    this.#blockedLinks.clear();
    this.#network.updateConnections();
  }

  isBlocked(from: number, to: number): boolean {
    return this.#blockedLinks.has(`${from}>${to}`);
  }

  /** Completes the stalled writes and lets later ones through. */
  unstall(id: number): void {
    this.stalled.delete(id);
    for (const run of this.#stalledWrites.get(id) ?? []) run();
    this.#stalledWrites.delete(id);
  }

  crash(id: number, writesKept: number): void {
    this.process(id).kill(writesKept);
    this.stalled.delete(id);
    this.#stalledWrites.delete(id);
  }

  wipe(id: number): void {
    this.crash(id, 0);
    this.#replaceDisk(id, new MemoryDisk());
  }

  /** Crashes the replica and replaces its disk with the copy taken earlier. */
  rollBackStore(id: number): void {
    const copy = this.diskCopies.get(id);
    if (copy === undefined) throw new Error(`there is no copy of disk ${id}`);
    this.crash(id, 0);
    this.#replaceDisk(id, copy);
  }

  #replaceDisk(id: number, disk: MemoryDisk): void {
    const process = this.process(id);
    process.disk = disk;
    this.#checkers.attachDisks(process);
  }

  #deliveryDelays(from: number, to: number, frame: Uint8Array): readonly number[] {
    const sender = this.process(from);
    this.#checkers.onFrame(sender, frame);
    if (this.isBlocked(from, to)) return [];
    const route = { kind: kindOf(frame), from: `${from}`, to: `${to}` };
    const bytes = frame.slice();
    const isAdmitted = this.rules.admit(route, () => this.#network.deliver(from, to, bytes));
    return isAdmitted ? [sender.blockedMs + 0.5] : [];
  }

  #createProcess(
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
      stateMachine: () => {
        const stored = this.storedStates.get(id);
        return stored === undefined ? new TextMachine() : new StoredTextMachine(stored);
      },
      scheduleWrite: (run) => this.#scheduleWrite(process, run),
      on: {
        executed: (executed, commands) => this.#checkers.onExecuted(id, executed, commands),
        beforeEffect: () => {},
        stopped: (stoppedProcess, error) => {
          const { code } = error as { readonly code?: string };
          if (![...stoppedProcess.expectedErrorCodes].some((expectedCode) => expectedCode === code))
            this.#fail(error);
        },
        exited: () => {},
        unexpectedError: (_, reason) => this.#fail(new Error(`replica ${id}: ${reason}`)),
      },
    });
    return process;
  }

  #scheduleWrite(process: SimProcess, run: () => void): void {
    const { id, startCount } = process;
    const done = (): void => {
      if (!process.isUp || process.startCount !== startCount) return;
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
