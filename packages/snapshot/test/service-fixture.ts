/** A replica without an engine: a state machine, a log, and a `SnapshotService`. */
import type {
  Clock,
  Factory,
  Logger,
  Membership,
  ReplicaId,
  RslError,
  Slot,
  StateMachine,
} from '@rsl/core';
import type { SnapshotMeta, SnapshotStore, Value } from '@rsl/core/protocol';
import type { OpenedPosition } from '@rsl/core/src/application/stored-state.ts';
import { StandaloneLog, StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { type MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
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
  readonly #timers = new Map<() => void, { dueMs: number; readonly periodMs: number }>();
  everyMs = (periodMs: number, tick: () => void): (() => void) => {
    this.#timers.set(tick, { dueMs: this.ms + periodMs, periodMs });
    return () => void this.#timers.delete(tick);
  };
  defer = (run: () => void): void => void setImmediate(run);

  get timerCount(): number {
    return this.#timers.size;
  }

  /** Fires each timer that is due, at most once. */
  advance(ms: number): void {
    this.ms += ms;
    for (const [tick, timer] of this.#timers) {
      if (timer.dueMs > this.ms) continue;
      timer.dueMs = this.ms + timer.periodMs;
      tick();
    }
  }
}

export interface ServiceFixtureOptions extends Partial<SaveOptions> {
  readonly self?: ReplicaId;
  readonly store?: Factory<SnapshotStore>;
  /** The log's group. Defaults to that of `membership`; an explicit undefined means no group. */
  readonly group?: string | undefined;
}

/** Yields to the event loop once. */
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
  /** The error with which the replica rejects reads. */
  divergence: RslError | undefined;
  #service: SnapshotService | undefined;
  #hasSentMembership = false;
  /** The result of the service's `start`. */
  startResult: 'awaiting-snapshot' | void = undefined;

  constructor(machine: M, log = new StandaloneLog(), position?: OpenedPosition) {
    this.machine = machine;
    this.log = log;
    this.standalone = new StandaloneMachine(machine, log, position);
  }

  get service(): SnapshotService {
    if (this.#service === undefined) throw new Error('not started');
    return this.#service;
  }

  async start(disk: MemorySnapshotDisk, options: ServiceFixtureOptions = {}): Promise<this> {
    const { self = 1, store = memorySnapshots(disk), group: _, ...rest } = options;
    const recordWarning = (_: object, message: string): void => void this.warnings.push(message);
    const logger: Logger = {
      debug: () => {},
      info: () => {},
      warn: recordWarning,
      error: recordWarning,
    };
    const context = { ...createPortContext(), self, clock: this.clock, logger };
    const onProgress = (event: SnapshotProgress): void => void this.progress.push(event);
    const saveOptions = resolveSaveOptions({ onProgress, ...manualSaves, ...rest });
    const service = new SnapshotService(await store.open(context), saveOptions, context);
    this.#service = service;
    const replica = {
      state: this.standalone.state,
      group: 'group' in options ? options.group : this.membership.group,
      initialState: undefined,
      setInitialState: () => {},
      setMembership: () => {},
      sendToEngine: (response: object) => void this.responses.push(response as SnapshotResponse),
      fail: (error: Error) => void this.failures.push(error),
      setAlarms: () => {},
      divergence: () => this.divergence,
    };
    try {
      await this.standalone.start({
        startAndLoadSnapshot: async (firstSlot: Slot) =>
          (this.startResult = await service.start(replica, firstSlot)),
        onExecuted: (slot: Slot, value: Value) => service.onExecuted(slot, value),
      });
    } catch (error) {
      await service.close();
      throw error;
    }
    return this;
  }

  /** Reports the membership before the first slot, as the engine side does. */
  execute(...commands: readonly string[]): Slot {
    if (!this.#hasSentMembership) this.setMembership(this.membership);
    return this.standalone.execute(...commands);
  }

  setMembership(membership: Membership): void {
    this.#hasSentMembership = true;
    this.sendRequest({ kind: 'membership-changed', fromSlot: this.log.lastSlot + 1, membership });
  }

  sendRequest(request: SnapshotRequest): void {
    this.service.onRequest(request);
  }

  /** Executes one command per slot, and yields after each so that saves can make progress. */
  async run(slots: number, commandOf = (i: number): string => `${i % 50}=${i}`): Promise<void> {
    for (let i = 1; i <= slots; i += 1) {
      this.execute(commandOf(this.log.lastSlot + 1));
      await nextTurn();
    }
  }

  async until(description: string, condition: () => boolean): Promise<void> {
    for (let i = 0; i < 20_000; i += 1) {
      if (condition()) return;
      await nextTurn();
    }
    throw new Error(`timed out waiting for: ${description}`);
  }

  responsesOf<K extends SnapshotResponse['kind']>(kind: K): (SnapshotResponse & { kind: K })[] {
    return this.responses.filter(
      (response): response is SnapshotResponse & { kind: K } => response.kind === kind,
    );
  }

  /** Sends a request, and resolves with the next response of one of the given kinds. */
  async request<K extends SnapshotResponse['kind']>(
    request: SnapshotRequest,
    ...kinds: readonly K[]
  ) {
    const start = this.responses.length;
    this.sendRequest(request);
    const isExpected = (response: SnapshotResponse): boolean =>
      (kinds as readonly string[]).includes(response.kind);
    await this.until(kinds.join(), () => this.responses.slice(start).some(isExpected));
    return this.responses.slice(start).find(isExpected) as SnapshotResponse & { kind: K };
  }

  get slots(): Slot[] {
    return this.service.snapshots.map(({ slot }) => slot);
  }

  async close(): Promise<void> {
    await this.#service?.close();
  }

  /** Copies a peer's snapshot into this replica's store, and commits it. */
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

/** Disables automatic saves and throttling, so that each test enables only what it needs. */
const manualSaves = { everySlots: 0, everyBytes: 0, everyMs: 0, saveBytesPerSecondMax: 0 };
