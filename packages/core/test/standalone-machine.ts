/** Runs a state machine without consensus, for testing extensions such as snapshots. */
import {
  defaultLimits,
  type Membership,
  silentLogger,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { LocalReplicatedState } from '../src/application/replicated-state.ts';
import { restoreState, replayLog, type SnapshotSource } from '../src/application/restore.ts';
import { type OpenedPosition, StoredState } from '../src/application/stored-state.ts';
import { StateMachineRunner } from '../src/application/state-machine-runner.ts';
import { sealBatch } from '../src/codec/batch.ts';
import { encodeSubBatch, type SubBatchSession } from '../src/codec/sub-batch.ts';
import { ProposalQueue } from '../src/proposals/proposal-queue.ts';
import { encodeControl } from '../src/sessions/control.ts';
import type { SessionKey } from '../src/sessions/session-key.ts';
import { emptyMembership, type ReplicatedState, type Value } from '@rsl/core/protocol';

const selfId = 1;
/** The made-up replica that proposes every command. */
const otherReplicaId = 9;
const store = '0000000000000001';
const membership: Membership = {
  ...emptyMembership,
  number: 1,
  members: [{ id: selfId, store, role: 'voter', addresses: {} }],
};

/** A log of decided values. To simulate a restart, pass the log to a new `StandaloneMachine`. */
export class StandaloneLog {
  readonly #values = new Map<Slot, Value>();
  firstSlot: Slot = 1;
  lastSlot: Slot = 0;

  /** Stores `value` in the next slot and returns that slot. */
  append(value: Value): Slot {
    this.lastSlot += 1;
    this.#values.set(this.lastSlot, value);
    return this.lastSlot;
  }

  /** Deletes the slots below `before`. */
  truncate(before: Slot): void {
    for (const slot of this.#values.keys()) if (slot < before) this.#values.delete(slot);
    this.firstSlot = Math.max(this.firstSlot, before);
    this.lastSlot = Math.max(this.lastSlot, this.firstSlot - 1);
  }

  /** Returns a point-in-time copy. */
  copy(): StandaloneLog {
    const copy = new StandaloneLog();
    for (const [slot, value] of this.#values) copy.#values.set(slot, value);
    copy.firstSlot = this.firstSlot;
    copy.lastSlot = this.lastSlot;
    return copy;
  }

  /** The total size of the retained values. */
  get bytes(): number {
    return [...this.#values.values()].reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  /** Like `LogStore.read`, without a byte limit. */
  async read(from: Slot, to: Slot): Promise<{ slot: Slot; ballot: undefined; value: Value }[]> {
    const values = [];
    for (let slot = from; slot <= to; slot += 1) {
      const value = this.#values.get(slot);
      if (value === undefined) break;
      values.push({ slot, ballot: undefined, value });
    }
    return values;
  }
}

/**
 * Executes slots on a state machine exactly as a replica does, including client sessions, but with
 * no Paxos. Each new slot holds a batch of commands, timestamped 1 ms after the previous batch.
 */
export class StandaloneMachine {
  readonly log: StandaloneLog;
  readonly state: ReplicatedState;
  readonly #runner: StateMachineRunner;
  #snapshots: SnapshotSource | undefined;

  /** `position` is the result of `openPosition`, for a machine that keeps its state on disk. */
  constructor(machine: StateMachine, log = new StandaloneLog(), position?: OpenedPosition) {
    this.log = log;
    const proposals = new ProposalQueue({ self: selfId, runId: 1, limits: defaultLimits });
    const stored = new StoredState('standalone', position);
    this.#runner = new StateMachineRunner(machine, selfId, proposals, { stored });
    this.state = new LocalReplicatedState(this.#runner, machine);
  }

  /** Recovers as a replica does: loads a snapshot, if any, and replays the log after it. */
  async start(snapshots?: SnapshotSource): Promise<void> {
    this.#snapshots = snapshots;
    const { firstSlot, lastSlot: decidedThrough } = this.log;
    const restored = {
      firstSlot,
      decidedThrough,
      store,
      membership,
      logger: silentLogger,
      checksumAt: async (slot: Slot) => (await this.log.read(slot, slot))[0]?.value.checksum,
    };
    await restoreState(restored, this.#runner, snapshots);
    if (this.#runner.isAwaitingSnapshot) return;
    await replayLog(this.log, decidedThrough, this.#runner, snapshots);
  }

  /** Executes commands in the next slot, as if another replica had proposed them. */
  execute(...commands: readonly (Uint8Array | string)[]): Slot {
    return this.executeValue(this.#encodeCommands(commands, undefined));
  }

  /** Like `execute`, but the commands belong to a client session, which deduplicates them. */
  executeInSession(session: SubBatchSession, ...commands: readonly (Uint8Array | string)[]): Slot {
    return this.executeValue(this.#encodeCommands(commands, session));
  }

  /** Opens a session in the next slot, with a time to live of `ttlMs`. */
  openSession(ttlMs: number): SessionKey {
    const control = encodeControl({ kind: 'open', ttlMs });
    const header = { origin: otherReplicaId, runId: 1, firstSequence: 1, isControl: true };
    const slot = this.executeValue(this.#encodeBatch([encodeSubBatch(header, [control])]));
    return { slot, offset: 0 };
  }

  /** Returns the result that a session has cached for its command with number `sequence`. */
  resultOf({ slot, offset }: SessionKey, sequence: number): Uint8Array | undefined {
    const sessions = [...this.#runner.sessions.all()];
    return sessions.find((s) => s.slot === slot && s.offset === offset)?.resultOf(sequence);
  }

  /** Executes a slot that is already in the log. */
  executeSlot(slot: Slot, value: Value): void {
    const isNew = true; // As opposed to a slot that is replayed during recovery.
    this.#runner.execute(slot, value, isNew);
    this.#snapshots?.onExecuted(slot, value);
  }

  /** Appends an encoded batch to the log and executes it. */
  executeValue(value: Value): Slot {
    const slot = this.log.append(value);
    this.executeSlot(slot, value);
    return slot;
  }

  #encodeCommands(
    commands: readonly (Uint8Array | string)[],
    session: SubBatchSession | undefined,
  ): Value {
    const header = { origin: otherReplicaId, runId: 1, firstSequence: 1, session };
    const bytes = commands.map((c) => (typeof c === 'string' ? Buffer.from(c) : c));
    return this.#encodeBatch(bytes.length === 0 ? [] : [encodeSubBatch(header, bytes)]);
  }

  /** Encodes a batch. Each sub-batch is a sequence of encoded commands from one replica. */
  #encodeBatch(subBatches: readonly Uint8Array[]): Value {
    const timestampMs = this.#runner.timeMs + 1;
    return sealBatch(timestampMs, { configuration: 1, round: 1, proposer: 1 }, subBatches);
  }
}
