/**
 * The simulated group that a script controls. It runs whole nodes under all of the simulator's
 * checkers, with no faults except those that the script injects.
 */
import type { Batch, BatchResults, Limits, Replica, StateMachine } from '@rsl/core';
import type { StoredPosition, Timings } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { PeerIdentity } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { CheckerSet } from '../../src/checkers/checker-set.ts';
import type { DataCopy } from '../../src/nodes/data-directory.ts';
import { SimProcess, type SimProcessEvents } from '../../src/nodes/process.ts';
import { withCommandId } from '../../src/recording-state-machine.ts';
import { Host } from '../../src/system/host.ts';
import { SimNetwork } from '../../src/system/network.ts';
import { SimWorld } from '../../src/system/world.ts';
import { FrameRules, kindOf } from './frame-rules.ts';

/** Records the text of each command and returns the command as its result. */
export class TextMachine implements StateMachine {
  texts: string[] = [];

  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const bytes = batch.bytes.subarray(batch.start(i), batch.end(i));
      this.texts.push(Buffer.from(bytes).toString());
      results.push(bytes);
    }
  }

  save(): Uint8Array[] {
    return [Buffer.from(JSON.stringify(this.texts))];
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(Buffer.from(chunk));
    const loaded = JSON.parse(Buffer.concat(parts).toString()) as string[];
    this.texts.splice(0, Infinity, ...loaded);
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

  override async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await super.load(chunks);
    this.#stored.position = { slot: 0, version: 1 };
  }
}

const diskLatencyMs = 0.2;
/** A disk's latency is fixed when an access starts, so the end of a stall is set in advance. */
const stallMs = 2_000;

interface GroupSettings {
  readonly limits: Partial<Limits>;
  readonly timings: Partial<Timings>;
  readonly seed?: number;
  /** How long to wait for a condition or a call. Defaults to 20 s. */
  readonly timeoutMs?: number;
}

export class ScriptFixture {
  readonly world = new SimWorld();
  readonly rules = new FrameRules();
  readonly processes: readonly SimProcess[];
  readonly diskCopies = new Map<number, DataCopy>();
  /** The states of the replicas whose state machines persist their own state. */
  readonly storedStates = new Map<number, StoredTexts>();
  /** For each proposed text, the outcome that its caller received. */
  readonly outcomes = new Map<string, string>();
  /** The replicas whose disks fail every write and sync. */
  readonly failingDisks = new Set<number>();
  /** How many frames the replicas have sent and how many appends they have made, in total. */
  effectCount = 0;
  readonly #checkers = new CheckerSet((error) => this.#fail(error));
  readonly #network = new SimNetwork(this.world, new SeededRandom(0));
  readonly #blockedLinks = new Set<string>();
  readonly #stallEndsMs = new Map<number, number>();
  readonly #commands = new Map<string, Uint8Array>();
  readonly #timeoutMs: number;
  #writeMs = diskLatencyMs;
  #failure: unknown;

  constructor(memberCount: number, settings: GroupSettings) {
    this.#timeoutMs = settings.timeoutMs ?? 20_000;
    this.#network.latencyMs = () => 0.5;
    const ids = Array.from({ length: memberCount }, (_, i) => i + 1);
    this.processes = ids.map((id) => this.#createProcess(id, ids, settings));
  }

  get electionCount(): number {
    return this.processes.reduce((sum, { electionCount }) => sum + electionCount, 0);
  }

  setDelays({ roundTripMs, writeMs }: { roundTripMs: number; writeMs: number }): void {
    this.#network.latencyMs = () => roundTripMs / 2;
    this.#writeMs = writeMs;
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

  async createGroup(): Promise<void> {
    for (const process of this.processes) process.start();
    await this.until('all replicas have started', () => this.processes.every((p) => p.replica));
    await this.finish(
      'the group is created',
      this.process(1).call((node) => node.createGroup({ timeoutMs: this.#timeoutMs })),
    );
  }

  /** Runs the simulation until `work` has settled, and returns its result. */
  async finish<T>(condition: string, work: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): boolean => (isSettled = true);
    work.then(settle, settle);
    await this.until(condition, () => isSettled);
    return work;
  }

  async wait(ms: number): Promise<void> {
    await this.world.run(this.world.nowMs + ms);
    if (this.#failure !== undefined) throw this.#failure;
  }

  async until(condition: string, done: () => unknown, stepMs = 5): Promise<void> {
    const endMs = this.world.nowMs + this.#timeoutMs;
    while (!done()) {
      if (this.world.nowMs > endMs) {
        const nodes = this.processes.map((process) => process.describe());
        throw new Error([`timed out waiting until ${condition}`, ...nodes].join('\n  '));
      }
      await this.wait(stepMs);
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
      .propose(command, { timeoutMs: this.#timeoutMs })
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

  /**
   * Loses the frames from one replica to another. Once both directions are blocked, their
   * connections are reset, so that both notice at once and TCP delivers nothing late.
   */
  blockLink(from: number, to: number): void {
    this.#blockedLinks.add(`${from}>${to}`);
    if (!this.#blockedLinks.has(`${to}>${from}`)) return;
    this.cutCable(from, to);
    const hosts = [this.process(from).host, this.process(to).host];
    for (const { ends } of this.#network.connections)
      if (ends.every(({ host }) => hosts.some((other) => other === host)))
        for (const end of ends) end.abort('ECONNRESET');
  }

  /** Loses all packets between two replicas. Only a timeout reveals that to them. */
  cutCable(a: number, b: number): void {
    const [first, second] = [this.process(a).host, this.process(b).host];
    this.#network.link(first, second).cutUntilMs = Infinity;
    this.#network.link(second, first).cutUntilMs = Infinity;
  }

  /** Ends all partitions, and waits until the running replicas are connected to each other. */
  healPartitions(): Promise<void> {
    this.#blockedLinks.clear();
    this.#network.healLinks();
    const running = this.processes.filter(({ isUp }) => isUp);
    return this.until('the replicas are connected', () =>
      running.every((a) => running.every((b) => a === b || a.transport.isConnectedTo(b.id))),
    );
  }

  stall(id: number): void {
    this.#stallEndsMs.set(id, this.world.nowMs + stallMs);
  }

  /** Returns the rest of the stall in milliseconds. Throws if it has ended on its own. */
  endStall(id: number): number {
    const leftMs = (this.#stallEndsMs.get(id) ?? this.world.nowMs) - this.world.nowMs;
    this.#stallEndsMs.delete(id);
    if (leftMs < 0) throw new Error(`the stall of disk ${id} ended after ${stallMs} ms, too early`);
    return leftMs;
  }

  /** Kills the process, which closes its connections, and loses or tears its unsynced writes. */
  crash(id: number): void {
    this.process(id).kill();
    this.process(id).host.disk.losePower();
    this.endStall(id);
  }

  /** Crashes the replica and replaces its data with the copy taken earlier. */
  rollBackStore(id: number): void {
    const copy = this.diskCopies.get(id);
    if (copy === undefined) throw new Error(`there is no copy of disk ${id}`);
    this.crash(id);
    this.process(id).data.restore(copy, 'revert');
  }

  #admit(sender: PeerIdentity, to: number, frame: Uint8Array): boolean {
    const from = sender.id;
    if (this.#blockedLinks.has(`${from}>${to}`)) return false;
    const route = { kind: kindOf(frame), from: `${from}`, to: `${to}` };
    const bytes = Uint8Array.from(frame);
    return this.rules.admit(route, () => {
      const receiver = this.process(to);
      if (!receiver.transport.isConnectedToStore(sender))
        throw new Error(`replica ${to} is not connected to store ${sender.store} of ${from}`);
      receiver.deliver(sender, bytes);
    });
  }

  #createProcess(id: number, ids: readonly number[], settings: GroupSettings): SimProcess {
    const host = new Host(
      this.#network,
      ipOf(id),
      new SeededRandom(id + 100 * (settings.seed ?? 0)),
    );
    host.disk.hooks.latencyMs = (access) =>
      Math.max(
        access === 'durable-write' ? this.#writeMs : diskLatencyMs,
        (this.#stallEndsMs.get(id) ?? 0) - this.world.nowMs,
      );
    host.disk.hooks.beforeAccess = (access) =>
      this.failingDisks.has(id) && (access === 'write' || access === 'sync') ? 'EIO' : undefined;
    const peers = ids.filter((other) => other !== id);
    return new SimProcess({
      id,
      host,
      address: addressOf(id),
      peers: Object.fromEntries(peers.map((peer) => [peer, addressOf(peer)])),
      limits: settings.limits,
      node: {
        log: () => ({ segmentBytes: 256 * 1024 }),
        timings: withInternalOptions(settings.timings),
        renewsLostStores: false,
      },
      stateMachine: () => {
        const stored = this.storedStates.get(id);
        return stored === undefined ? new TextMachine() : new StoredTextMachine(stored);
      },
      on: this.#eventsOf(id),
    });
  }

  #eventsOf(id: number): SimProcessEvents {
    const checkers = this.#checkers;
    return {
      executed: (executed, commands) => checkers.onExecuted(id, executed, commands),
      persisted: (record) => checkers.onPersisted(this.process(id), record),
      truncating: () => {},
      sent: (_to, _lane, frame) => checkers.onFrame(this.process(id), frame),
      admit: (from, frame) => this.#admit(from, id, frame),
      beforeEffect: () => void (this.effectCount += 1),
      stopped: (error) => {
        const { code = '' } = error as { readonly code?: string };
        if (!this.process(id).expectedErrorCodes.has(code)) this.#fail(error);
      },
      exited: () => {},
      unexpectedError: (reason) => this.#fail(new Error(`replica ${id}: ${reason}`)),
      guard: (run) => checkers.runGuarded(run),
    };
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
  }
}

const ipOf = (id: number): string => `10.0.0.${id}`;
const addressOf = (id: number): string => `${ipOf(id)}:7000`;
