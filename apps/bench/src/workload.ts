import { sessionLimits } from '@rsl/core';

/** How new what is read must be; `at-least`: what its client has read before, on any replica. */
export const readLevels = ['linearizable', 'at-least', 'local'] as const;

/** A group that runs already, of `rsl-server` with `--session-listen`. */
export interface ExternalGroupOptions {
  readonly name: string;
  readonly addresses: readonly string[];
  /** What is written there goes by itself after so long. */
  readonly ttlMs: number;
}

/** What is measured. */
export interface Workload {
  readonly replicas: number;
  /** Between replicas; clients always come over TCP. */
  readonly transport: 'memory' | 'rdma' | 'tcp';
  /** Of this machine, where replicas listen. */
  readonly host: string;
  /** Each replica in a process of its own, or all of them in one; clients never. */
  readonly processes: 'each' | 'one';
  /** `unsynced`: in files too, but the machine may lose what is acknowledged. */
  readonly store: 'file' | 'unsynced' | 'memory' | 'nvm';
  /** Logs are taken to be on persistent memory, wherever they are. */
  readonly assumesPmem: boolean;
  readonly isolation: 'inline' | 'thread';
  /** Questions of that level in the place of commands. */
  readonly reads: (typeof readLevels)[number] | undefined;
  /** Of one command: 8 bytes at least. */
  readonly payloadBytes: number;
  /** Commands on their way at any time; not with a rate. */
  readonly inFlight: number;
  /** Commands that are due every second, whatever becomes of them. */
  readonly perSecond: number | undefined;
  /** Processes that share the load. */
  readonly clients: number;
  /** Sessions that each of them has: each has a connection of its own. */
  readonly sessions: number;
  /** What happens to each slot is marked, if somebody wants to see it; not on another thread. */
  readonly isTraced?: boolean;
  /** Not a group of our own: what speaks of replicas means nothing then. */
  readonly server?: ExternalGroupOptions;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

/** As few as may have so many commands on their way. */
export const sessionsFor = (inFlight: number): number =>
  Math.ceil(inFlight / sessionLimits.sessionWindowMax);

/** What number `i` of so many has of `all`: whole, and together they have all of it. */
export const shareOf = (all: number, i: number, count: number): number =>
  Math.floor((all + i) / count);

export const defaultGroupName = 'measured';

/** What clients saw while a measurement was on. */
export interface Measurement {
  readonly ms: number;
  /** Answered, each with the result that it must have. */
  readonly done: number;
  readonly errors: number;
  readonly firstError: string | undefined;
  /** The rate at which commands were scheduled, answered or not. Zero without `--rate`. */
  readonly offeredPerSecond?: number;
  /** Answered in each tenth of a second. */
  readonly completedPer100Ms: readonly number[];
  /** See `Latencies.packed`. */
  readonly latencies: string;
  /** Seconds of processor time for each second that passed. */
  readonly cores: number;
}
