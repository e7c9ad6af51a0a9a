/** A replica without its engine: a state machine, a log, and the keeper beside them. */
import type {
  Clock,
  Logger,
  Membership,
  Port,
  ReplicaId,
  Slot,
  SnapshotMeta,
  SnapshotStore,
  StateMachine,
  Value,
} from '@rsl/core/protocol';
import {
  StandaloneLog,
  StandaloneMachine,
  type MemorySnapshotDisk,
  memorySnapshots,
} from '@rsl/core/testing';
import { SnapshotService } from '../src/service/snapshot-service.ts';
import { resolveSaveOptions, type SaveOptions } from '../src/service/save-options.ts';
import type { SnapshotProgress } from '../src/service/progress.ts';
import type { SnapshotResponse, SnapshotRequest } from '../src/messages.ts';
import { createPortContext } from './store-fixture.ts';

export const membershipOf = (members: number, number = 1): Membership => ({
  group: 'feedfacefeedface',
  number,
  firstSlot: 1,
  members: Array.from({ length: members }, (_, i) => ({
    id: i + 1,
    store: String(i + 1).padStart(16, '0'),
    role: 'voter' as const,
    addresses: { tcp: `host${i + 1}:1` },
  })),
  previous: [],
});

export class TestClock implements Clock {
  ms = 0;
  nowMs = (): number => this.ms;
  wallMs = (): number => this.ms;
  readonly #ticks = new Map<() => void, { dueMs: number; readonly periodMs: number }>();
  everyMs = (periodMs: number, tick: () => void): (() => void) => {
    this.#ticks.set(tick, { dueMs: this.ms + periodMs, periodMs });
    return () => void this.#ticks.delete(tick);
  };
  defer = (run: () => void): void => void setImmediate(run);

  get timerCount(): number {
    return this.#ticks.size;
  }

  /** Whoever waits for a time that has come is told, once. */
  advance(ms: number): void {
    this.ms += ms;
    for (const [tick, due] of this.#ticks) {
      if (due.dueMs > this.ms) continue;
      due.dueMs = this.ms + due.periodMs;
      tick();
    }
  }
}

export interface ServiceFixtureOptions extends Partial<SaveOptions> {
  readonly self?: ReplicaId;
  readonly store?: Port<SnapshotStore>;
  /** That the log belongs to; the one of `membershipOf` unless given. */
  readonly group?: string | undefined;
}

/** Gives everything that is under way a turn. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

export class ServiceFixture<M extends StateMachine> {
  readonly machine: M;
  readonly standalone: StandaloneMachine;
  readonly clock = new TestClock();
  readonly responses: SnapshotResponse[] = [];
  readonly failures: Error[] = [];
  readonly progress: SnapshotProgress[] = [];
  readonly warnings: string[] = [];
  readonly log: StandaloneLog;
  membership: Membership = membershipOf(1);
  #keeper: SnapshotService | undefined;
  #hasTold = false;
  /** What its last start said. */
  beginResult: 'awaiting-snapshot' | void = undefined;

  constructor(machine: M, log = new StandaloneLog()) {
    this.machine = machine;
    this.log = log;
    this.standalone = new StandaloneMachine(machine, log);
  }

  get service(): SnapshotService {
    if (this.#keeper === undefined) throw new Error('not started');
    return this.#keeper;
  }

  async start(shelf: MemorySnapshotDisk, options: ServiceFixtureOptions = {}): Promise<this> {
    const { self = 1, store = memorySnapshots(shelf), group: _, ...rest } = options;
    const note = (_: object, message: string): void => void this.warnings.push(message);
    const logger: Logger = { debug: () => {}, info: () => {}, warn: note, error: note };
    const context = { ...createPortContext(), self, clock: this.clock, logger };
    const onProgress = (what: SnapshotProgress): void => void this.progress.push(what);
    const complete = resolveSaveOptions({ onProgress, ...noPolicy, ...rest });
    const keeper = new SnapshotService(await store.open(context), complete, context);
    this.#keeper = keeper;
    const host = {
      state: this.standalone.state,
      group: 'group' in options ? options.group : this.membership.group,
      initialState: undefined,
      setInitialState: () => {},
      setMembership: () => {},
      respond: (answer: object) => void this.responses.push(answer as SnapshotResponse),
      fail: (error: Error) => void this.failures.push(error),
    };
    try {
      await this.standalone.start({
        loadLatest: async (firstSlot: Slot) =>
          (this.beginResult = await keeper.start(host, firstSlot)),
        onExecuted: (slot: Slot, value: Value) => keeper.onExecuted(slot, value),
      });
    } catch (error) {
      await keeper.close();
      throw error;
    }
    return this;
  }

  /** Which membership governs is said before the first slot, as the layer does. */
  execute(...commands: readonly string[]): Slot {
    if (!this.#hasTold) this.setMembership(this.membership);
    return this.standalone.execute(...commands);
  }

  setMembership(membership: Membership): void {
    this.#hasTold = true;
    this.sendRequest({ kind: 'membership-changed', fromSlot: this.log.lastSlot + 1, membership });
  }

  sendRequest(order: SnapshotRequest): void {
    this.service.onRequest(order);
  }

  /** So many slots of one command each, each with a turn, so that saves go on beside them. */
  async run(slots: number, commandOf = (i: number): string => `${i % 50}=${i}`): Promise<void> {
    for (let i = 1; i <= slots; i += 1) {
      this.execute(commandOf(this.log.lastSlot + 1));
      await nextTurn();
    }
  }

  async until(what: string, isSo: () => boolean): Promise<void> {
    for (let i = 0; i < 20_000; i += 1) {
      if (isSo()) return;
      await nextTurn();
    }
    throw new Error(`never: ${what}`);
  }

  responsesOf<K extends SnapshotResponse['kind']>(kind: K): (SnapshotResponse & { kind: K })[] {
    return this.responses.filter((one): one is SnapshotResponse & { kind: K } => one.kind === kind);
  }

  /** The answer to this order: the next one of that kind, or of another that says why not. */
  async request<K extends SnapshotResponse['kind']>(
    order: SnapshotRequest,
    ...kinds: readonly K[]
  ) {
    const from = this.responses.length;
    this.sendRequest(order);
    const isIt = (one: SnapshotResponse): boolean =>
      (kinds as readonly string[]).includes(one.kind);
    await this.until(kinds.join(), () => this.responses.slice(from).some(isIt));
    return this.responses.slice(from).find(isIt) as SnapshotResponse & { kind: K };
  }

  get slots(): Slot[] {
    return this.service.snapshots.map(({ slot }) => slot);
  }

  async close(): Promise<void> {
    await this.#keeper?.close();
  }

  /** The whole copy of a peer's snapshot, committed here. */
  async copyFrom(source: ServiceFixture<StateMachine>, meta: SnapshotMeta): Promise<void> {
    const { digest } = meta;
    const bytesMax = 5_000;
    await this.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    for (let offset = 0; offset < meta.bytes; offset += bytesMax) {
      const read = { kind: 'read', digest, offset, bytesMax, requestId: offset } as const;
      const { bytes } = await source.request(read, 'read');
      await this.request({ kind: 'write', bytes }, 'written');
    }
    await this.request({ kind: 'commit' }, 'copied');
    source.sendRequest({ kind: 'release', digest });
  }
}

/** A test turns on what it is about. */
const noPolicy = { everySlots: 0, everyBytes: 0, everyMs: 0, saveBytesPerSecondMax: 0 };
