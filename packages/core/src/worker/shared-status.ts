/**
 * The engine's worker thread publishes the replica's latest status and leader in shared memory.
 * Each update overwrites the last, so nothing piles up while the reading thread is blocked.
 */
import { deserialize, serialize } from 'node:v8';
import { requires } from '@rsl/contracts';
import { type Ballot, sameBallot } from '../paxos/ballot.ts';
import type { EngineHistograms, EngineMetrics, EngineStatus } from '../boundary.ts';
import { Histogram } from '../metrics/histogram.ts';
import type { SerializedError } from './serialized-error.ts';

export interface LeaderInfo {
  /** The ballot of the current leader, local or remote, if there is one. */
  readonly ballot: Ballot | undefined;
  /** True if this replica is the leader and is too low on log space to accept commands. */
  readonly isBlockedByFullLog: boolean;
}

export interface StatusUpdate {
  readonly status: EngineStatus;
  readonly metrics: EngineMetrics;
  readonly histograms?: EngineHistograms | undefined;
  /** How many times the worker thread has reset the metrics on request. */
  readonly resetCount: number;
  /** The error that has stopped the engine, if any. */
  readonly failure: SerializedError | undefined;
}

const emptyDistribution = new Histogram().distribution();
export const emptyMetrics = {
  appendUs: emptyDistribution,
  decideUs: emptyDistribution,
  logReadBytes: emptyDistribution,
  logReadUs: emptyDistribution,
  turnDelayUs: emptyDistribution,
  turnUs: emptyDistribution,
};

/** Selects the measurements that are taken on the engine's thread. */
export function engineMetricsOf<T>(all: Record<keyof EngineMetrics, T>): typeof all {
  const { appendUs, decideUs, logReadBytes, logReadUs, turnDelayUs, turnUs } = all;
  return { appendUs, decideUs, logReadBytes, logReadUs, turnDelayUs, turnUs };
}

/** The index of each 32-bit control word. The serialized status follows these words. */
const word = {
  version: 0,
  flags: 1,
  configuration: 2,
  round: 3,
  proposer: 4,
  lock: 5,
  length: 6,
  roundTripMs: 7,
};
const controlBytes = 32;
const flag = { hasLeader: 1, isBlockedByFullLog: 2 } as const;
const KiB = 1_024;
/**
 * The space for one member's status. The largest part is the member's addresses: up to 16, each
 * with a name and a value of up to 1,024 two-byte characters.
 */
const memberBytesMax = 64 * KiB;
/** The space for the rest of the status. */
const fixedBytes = 64 * KiB;
const readAttemptsMax = 1_000;

/** Allocates space for the status of `membersMax` members. */
export function allocateSharedStatus(membersMax: number): SharedArrayBuffer {
  const bytes = fixedBytes + membersMax * memberBytesMax;
  return new SharedArrayBuffer(controlBytes + bytes);
}

const noLeader: LeaderInfo = { ballot: undefined, isBlockedByFullLog: false };

const sameLeaderInfo = (a: LeaderInfo, b: LeaderInfo): boolean =>
  a.isBlockedByFullLog === b.isBlockedByFullLog &&
  (a.ballot === undefined || b.ballot === undefined
    ? a.ballot === b.ballot
    : sameBallot(a.ballot, b.ballot));

class SharedStatus {
  protected readonly control: Int32Array;
  protected readonly bytes: Buffer;

  constructor(memory: SharedArrayBuffer) {
    this.control = new Int32Array(memory, 0, controlBytes / 4);
    this.bytes = Buffer.from(memory, controlBytes);
  }

  protected load(name: keyof typeof word): number {
    return Atomics.load(this.control, word[name]);
  }

  protected store(name: keyof typeof word, value: number): void {
    Atomics.store(this.control, word[name], value);
  }

  /**
   * Returns false if the lock is held. Never waits, because the other thread may have died while
   * holding the lock.
   */
  protected tryLock(): boolean {
    return Atomics.compareExchange(this.control, word.lock, 0, 1) === 0;
  }
}

export class SharedStatusWriter extends SharedStatus {
  #lastWritten: LeaderInfo = noLeader;

  /** Publishes `info` under a seqlock: the version is odd while a write is in progress. */
  writeLeaderInfo(info: LeaderInfo): void {
    if (sameLeaderInfo(info, this.#lastWritten)) return;
    this.#lastWritten = info;
    const { ballot, isBlockedByFullLog } = info;
    this.store('version', this.load('version') + 1);
    const hasLeader = ballot === undefined ? 0 : flag.hasLeader;
    this.store('flags', hasLeader | (isBlockedByFullLog ? flag.isBlockedByFullLog : 0));
    this.store('configuration', ballot?.configuration ?? 0);
    this.store('round', ballot?.round ?? 0);
    this.store('proposer', ballot?.proposer ?? 0);
    this.store('version', this.load('version') + 1);
  }

  writeRoundTripMs(roundTripMs: number): void {
    this.store('roundTripMs', roundTripMs);
  }

  /** Returns false if the reader holds the lock; try again later. */
  tryWriteStatus(update: StatusUpdate): boolean {
    const bytes = serialize(update);
    requires(() => bytes.length <= this.bytes.length, 'shared-status-1: a status fits its buffer');
    if (!this.tryLock()) return false;
    this.bytes.set(bytes);
    this.store('length', bytes.length);
    this.store('lock', 0);
    return true;
  }
}

export class SharedStatusReader extends SharedStatus {
  #leaderInfo = noLeader;
  #version = 0;
  #lastUpdate: StatusUpdate | undefined;
  #lastBytes = Buffer.alloc(0);

  readRoundTripMs(): number {
    return this.load('roundTripMs');
  }

  readLeaderInfo(): LeaderInfo {
    for (let attempt = 0; attempt < readAttemptsMax; attempt += 1) {
      const version = this.load('version');
      if (version === this.#version) break;
      const flags = this.load('flags');
      const configuration = this.load('configuration') >>> 0;
      const round = this.load('round') >>> 0;
      const ballot = { configuration, round, proposer: this.load('proposer') };
      if (version % 2 !== 0 || version !== this.load('version')) continue;
      this.#version = version;
      this.#leaderInfo = {
        ballot: (flags & flag.hasLeader) === 0 ? undefined : ballot,
        isBlockedByFullLog: (flags & flag.isBlockedByFullLog) !== 0,
      };
    }
    return this.#leaderInfo;
  }

  /** Sets the status that `readStatus` returns until it has read one from shared memory. */
  setInitialStatus(update: StatusUpdate): void {
    this.#lastUpdate ??= update;
  }

  /** Returns the latest status, or the previously read one while a write is in progress. */
  readStatus(): StatusUpdate | undefined {
    for (let attempt = 1; !this.tryLock(); attempt += 1) {
      if (attempt === readAttemptsMax) return this.#lastUpdate;
    }
    const bytes = this.bytes.subarray(0, this.load('length'));
    const hasChanged = !this.#lastBytes.equals(bytes);
    if (hasChanged) this.#lastBytes = Buffer.from(bytes);
    this.store('lock', 0);
    if (hasChanged) this.#lastUpdate = deserialize(this.#lastBytes) as StatusUpdate;
    return this.#lastUpdate;
  }
}
