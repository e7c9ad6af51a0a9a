/**
 * Decides which commands of a slot execute, and presents them to the state machine as a batch.
 * Control commands (such as opening a session), duplicates and rejected commands are excluded. A
 * slot consists of sub-batches, each holding consecutive commands from one sender.
 *
 * A `position` is an index into all commands of the slot. A parameter `i` is an index into the
 * commands that execute.
 */
import type { BatchReader } from '../codec/batch.ts';
import {
  firstReleaseStamp,
  type GroupSettings,
  initialGroupSettings,
  releaseStampOf,
} from '../codec/group-settings.ts';
import type { SubBatchHeader, SubBatchSession } from '../codec/sub-batch.ts';
import type { SlotTimer } from '../proposals/slot-timer.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Batch, DueWorkQuotas } from '../ports/state-machine.ts';
import { decodeControl, encodeSessionKey, type Switch } from '../sessions/control.ts';
import { SlotResults } from './slot-results.ts';
import type { SessionState } from '../sessions/session-state.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { SessionTable } from '../sessions/session-table.ts';

/**
 * Why a command was not executed. All replicas agree on the reason.
 *
 * - `expired`: its session has ended.
 * - `gone`: it is a duplicate, and the original result was discarded.
 * - `dropped`: it has executed after all, but the results of its slot were too large to keep.
 * - `window-full`: its session has too many results that the client has not acknowledged.
 * - `too-many-sessions`: it opens a session, but the group or its user has too many.
 * - `version`: it requires a higher application version than the group runs.
 * - `stale`: another release has checked it. Its origin sends it again when it executes the switch.
 * - `clocks-disagree`: it is a `reset-time` command, but no quorum of clocks agreed on the time.
 */
export type RejectionReason =
  | 'expired'
  | 'gone'
  | 'dropped'
  | 'window-full'
  | 'too-many-sessions'
  | 'version'
  | 'stale'
  | 'clocks-disagree';
export type CommandOutcome = Uint8Array | RejectionReason;

/** The replica that has proposed a command, and the command's session with its owner, if any. */
export interface Caller {
  readonly member: number;
  readonly session?: SessionId;
  readonly user?: string;
}

/** A run: adjacent commands of one session, numbered consecutively starting at `sequence`. */
interface Run {
  readonly session: SessionState;
  readonly sequence: number;
  readonly position: number;
  readonly count: number;
}

const emptyResult = new Uint8Array(0);

export class SlotPlan implements Batch {
  readonly #reader: BatchReader;
  readonly #sessions: SessionTable;
  readonly results = new SlotResults();
  /** The positions of the commands that execute. Unused if `#executesAll` is true. */
  #includedPositions = new Uint32Array(16);
  /** The number of commands that execute. */
  count = 0;
  /** The outcomes of the commands that do not execute, by position. */
  readonly #outcomes = new Map<number, CommandOutcome>();
  /** For each position, the last slot that stored a result there, so it never needs clearing. */
  #resultSlots = new Float64Array(16);
  /** The session commands that execute. Usually a whole sub-batch is one run. */
  #runs: Run[] = [];
  /** The duplicates whose sessions have no result for them, by position. */
  readonly #duplicates = new Map<number, Pick<Run, 'sequence' | 'session'>>();
  /**
   * For each position, the index of its run in `#runs` plus one, or 0 if it is in no run. Unused if
   * `#executesAll` is true.
   */
  #runNumbers = new Uint32Array(16);
  /** True if the slot has no session or control commands, and none that need a higher version. */
  #executesAll = true;
  closedSessions: SessionState[] = []; // The sessions closed in this slot, in order.
  slot: Slot = 0;
  timeMs = 0;
  /** The group's settings. They carry over between slots, and a control command changes them. */
  settings = initialGroupSettings;
  /** True if this slot holds a `reset-time` command. */
  resetsTime = false;
  /** The switch of releases that this slot attempts, if any. */
  switch: Switch | undefined;
  live = false; // False while the log is replayed at startup.
  /** Identifies this slot's batch. Set only for a state machine that persists its own state. */
  history: string | undefined;
  quotas: DueWorkQuotas | undefined;
  readonly warnOfSlowExecution: (() => void) | undefined;
  readonly warnIfSlow: (() => void) | undefined;
  readonly timer: SlotTimer | undefined;
  readonly reportProgress: () => void;
  /** The last slot in which the state machine called `requestSnapshot`. */
  snapshotRequestedAt: Slot | undefined;
  readonly requestSnapshot = (): void => {
    this.snapshotRequestedAt = this.slot;
  };

  constructor(
    reader: BatchReader,
    sessions: SessionTable,
    reportProgress: () => void,
    timer: SlotTimer | undefined,
  ) {
    this.#reader = reader;
    this.#sessions = sessions;
    this.reportProgress = reportProgress;
    this.timer = timer;
    this.warnIfSlow = timer?.warnIfSlow;
    this.warnOfSlowExecution = timer?.warn;
  }

  // ---- the batch, as the state machine sees it

  get version(): number {
    return this.settings.applicationVersion;
  }

  get protocolVersion(): number {
    return this.settings.protocolVersion;
  }

  get memoryBytesMax(): number {
    return this.settings.memoryBytesMax;
  }

  get bytes(): Uint8Array {
    return this.#reader.bytes;
  }

  start(i: number): number {
    if (i === 0) this.timer?.onFirstCommand();
    return this.#reader.start(this.positionOf(i));
  }

  end(i: number): number {
    return this.#reader.end(this.positionOf(i));
  }

  session(i: number): SessionId | undefined {
    return this.#executesAll ? undefined : this.#runAt(this.positionOf(i))?.session.id;
  }

  callerOf(i: number): Caller {
    const position = this.positionOf(i);
    let end = 0;
    const subBatch = this.#reader.subBatches.find(({ count }) => (end += count) > position);
    const member = (subBatch as SubBatchHeader).origin;
    const session = this.#executesAll ? undefined : this.#runAt(position)?.session;
    if (session === undefined) return { member };
    const { id, owner: user } = session;
    return user === undefined ? { member, session: id } : { member, session: id, user };
  }

  positionOf(i: number): number {
    return this.#executesAll ? i : (this.#includedPositions[i] as number);
  }

  /** The positions of the commands that execute, or undefined if all do. */
  get positions(): Uint32Array | undefined {
    const isAll = this.count === this.#reader.count;
    return isAll ? undefined : this.#includedPositions.slice(0, this.count);
  }

  // ---- before execution

  /** Plans the batch that is loaded in the reader, and applies its control commands. */
  begin(slot: Slot, timeMs: number, live: boolean): void {
    this.slot = slot;
    this.timeMs = timeMs;
    this.live = live;
    this.resetsTime = false;
    this.switch = undefined;
    const { count, subBatches } = this.#reader;
    this.#clear(count);
    this.#executesAll = subBatches.every(
      ({ isControl, session, version }) =>
        !isControl && session === undefined && this.#allows(version),
    );
    this.count = this.#executesAll ? count : 0;
    if (this.#executesAll) return;
    this.#runNumbers.fill(0, 0, count);
    let first = 0;
    for (const subBatch of subBatches) {
      this.#planSubBatch(subBatch, first);
      first += subBatch.count;
    }
  }

  #allows(version: number): boolean {
    const { settings } = this;
    if (version <= settings.applicationVersion) return true;
    const hasRelease = settings.release?.id !== undefined && this.switch === undefined;
    return hasRelease && version === releaseStampOf(settings);
  }

  #clear(count: number): void {
    this.results.reset(count);
    if (this.#outcomes.size > 0) this.#outcomes.clear();
    if (this.#duplicates.size > 0) this.#duplicates.clear();
    if (this.#runs.length > 0) this.#runs = [];
    if (this.closedSessions.length > 0) this.closedSessions = [];
    if (this.#includedPositions.length >= count) return;
    this.#runNumbers = new Uint32Array(2 * count);
    this.#resultSlots = new Float64Array(2 * count);
    this.#includedPositions = new Uint32Array(2 * count);
  }

  #planSubBatch({ count, isControl, session, version }: SubBatchHeader, first: number): void {
    if (!this.#allows(version)) {
      if (session !== undefined) this.#sessions.touch(session);
      for (let position = first; position < first + count; position += 1)
        this.#outcomes.set(position, version >= firstReleaseStamp ? 'stale' : 'version');
    } else if (isControl) {
      for (let position = first; position < first + count; position += 1)
        this.#outcomes.set(position, this.#applyControl(position));
    } else if (session === undefined) {
      this.#include(first, count);
    } else {
      this.#planSession(session, first, count);
    }
  }

  #planSession(header: SubBatchSession, first: number, count: number): void {
    const session = this.#sessions.touch(header);
    if (session === undefined) {
      for (let position = first; position < first + count; position += 1)
        this.#outcomes.set(position, 'expired');
      return;
    }
    this.#sessions.acknowledge(session, header.acknowledged);
    for (let i = 0; i < count;) {
      i += this.#planRun(session, header.firstSequence + i, first + i, count - i);
    }
  }

  /** Plans the next run, or rejects one command. Returns the number of commands consumed. */
  #planRun(session: SessionState, sequence: number, position: number, countMax: number): number {
    const status = session.statusOf(sequence);
    if (status === 'new') {
      const count = session.begin(sequence, countMax);
      this.#runs.push({ session, sequence, position, count });
      this.#runNumbers.fill(this.#runs.length, position, position + count);
      this.#include(position, count);
      return count;
    }
    const outcome = status === 'executed' ? session.resultOf(sequence) : status;
    if (outcome === undefined) this.#duplicates.set(position, { session, sequence });
    else this.#outcomes.set(position, outcome);
    return 1;
  }

  #runAt(position: number): Run | undefined {
    const runNumber = this.#runNumbers[position] as number;
    return runNumber === 0 ? undefined : this.#runs[runNumber - 1];
  }

  #include(position: number, count: number): void {
    const included = this.#includedPositions;
    const before = this.count;
    for (let i = 0; i < count; i += 1) included[before + i] = position + i;
    this.count += count;
  }

  #applyControl(position: number): CommandOutcome {
    const { bytes } = this.#reader;
    const control = decodeControl(
      bytes.subarray(this.#reader.start(position), this.#reader.end(position)),
    );
    if (control.kind === 'settings') {
      this.settings = mergeSettings(control.settings, this.settings);
      this.#sessions.setMemoryLimit(this.memoryBytesMax);
      return emptyResult;
    }
    if (control.kind === 'switch') {
      const isNext = control.number === (this.settings.release?.number ?? 0);
      if (isNext && position === 0) this.switch = control;
      return emptyResult;
    }
    if (control.kind === 'reset-time') {
      if (this.#reader.isTimeDisputed) return 'clocks-disagree';
      this.resetsTime = true;
      return emptyResult;
    }
    if (control.kind === 'open') {
      const key = { slot: this.slot, offset: position };
      const session = this.#sessions.open(key, control.ttlMs, control.owner);
      return session === undefined ? 'too-many-sessions' : encodeSessionKey(session);
    }
    const session = this.#sessions.touch(control.key);
    if (session === undefined) return 'expired';
    if (control.kind === 'keep-alive') {
      this.#sessions.acknowledge(session, control.acknowledged);
    } else {
      this.#sessions.close(session);
      this.closedSessions.push(session);
    }
    return emptyResult;
  }

  // ---- during and after execution

  /** True if a session retains the result of command `i`. */
  isResultRetained(i: number): boolean {
    return !this.#executesAll && this.#runNumbers[this.positionOf(i)] !== 0;
  }

  storeResult(i: number, result: Uint8Array): void {
    const position = this.positionOf(i);
    this.results.put(position, result);
    this.#resultSlots[position] = this.slot;
  }

  dropResult(i: number): void {
    this.#outcomes.set(this.positionOf(i), 'dropped');
  }

  /** Copies the stored results to their sessions, many to a buffer to save objects. */
  retainResults(): void {
    for (const { count, position, sequence, session } of this.#runs) {
      if (!this.#sessions.isOpen(session)) continue;
      for (let i = 0, end = 0; i < count;) {
        for (end = Math.max(i, end); end < count && this.hasResult(position + end);) end += 1;
        const chunk = end > i && this.results.copyChunk(sequence + i, position + i, end - i);
        if (chunk) this.#sessions.retain(session, chunk);
        i += chunk ? chunk.ends.length : 1;
      }
    }
  }

  /** True if the command executed and its result was stored in `results`. */
  hasResult(position: number): boolean {
    return this.#resultSlots[position] === this.slot;
  }

  /** The outcome of a control, duplicate or rejected command. Undefined for any other. */
  outcomeAt(position: number): CommandOutcome | undefined {
    const duplicate = this.#duplicates.get(position);
    if (duplicate === undefined) return this.#outcomes.get(position);
    // The original may be in this slot.
    const { sequence, session } = duplicate;
    const run = this.#runs.find(
      (one) => one.session === session && containsSequence(one, sequence),
    );
    if (run === undefined) return 'gone';
    const original = run.position + sequence - run.sequence;
    return this.hasResult(original) ? this.results.at(original) : 'gone';
  }
}

/**
 * Returns `next`, but never lowers a version. A new leader may propose outdated versions if it has
 * not yet executed the previous leader's last change of settings.
 */
const mergeSettings = (next: GroupSettings, current: GroupSettings): GroupSettings => ({
  protocolVersion: Math.max(next.protocolVersion, current.protocolVersion),
  applicationVersion: Math.max(next.applicationVersion, current.applicationVersion),
  payloadBytesMax: next.payloadBytesMax,
  memoryBytesMax: next.memoryBytesMax,
  ...(current.release && { release: current.release }),
});

const containsSequence = (run: Run, sequence: number): boolean =>
  sequence >= run.sequence && sequence < run.sequence + run.count;
