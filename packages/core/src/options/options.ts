/** Validates replica options and fills in defaults. Every check throws InvalidOptionError. */
import { findAddressProblem } from '../codec/membership-codec.ts';
import {
  applicationVersionMax,
  defaultMemoryBytesMax,
  type GroupSettings,
} from '../codec/group-settings.ts';
import { leaderCookieBytesMax } from '../codec/message-codec.ts';
import type { CallOptions, ProposeOptions, ReadLevel } from '../api/api.ts';
import type { LeaseOptions, ReplicaOptions } from '../api/replica-options.ts';
import type { Placement } from '../codec/sub-batch.ts';
import { checkInteger } from './check-integer.ts';
import { resolveElectionPolicy } from './election-options.ts';
import { resolveNumericOptions } from './numeric-options.ts';
import { checkNoDuplicateCore } from '../errors/duplicate-core.ts';
import { InvalidOptionError, messageOf } from '../errors/errors.ts';
import {
  defaultPrimaryLimits,
  defaultSlowThresholds,
  defaultPrimaryTimings,
  type DerivedLimits,
  deriveLimits,
  deriveTimings,
  highestLimits,
  type Limits,
  type PrimaryLimits,
  type SlowThresholds,
  type Timings,
} from '../limits.ts';
import type { ElectionPolicy } from '../paxos/election/policy.ts';
import { leaseMsMax, leaseMsMin } from '../paxos/reads/lease.ts';
import type { InstalledParts } from '../codec/status-codec.ts';
import type { UnfinishedSlot } from '../ports/slot-watchdog.ts';
import type { Releases } from '../ports/state-machine.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { PeerAddress } from '../ports/transport.ts';
import { jsRuntime } from '../system/js-runtime.ts';
import { describeRuntime } from '../system/runtime-text.ts';
import {
  allowsInternalOptions,
  checkOptionNames,
  type OptionNames,
  suggestName,
} from './suggest.ts';

/** The bounds of `lease.drift`, the maximum rate error of a clock, as a fraction. */
const driftMin = 0.00001;
const driftMax = 0.25;
/** The most skipped slots that a replica keeps a record of. */
export const skippedSlotsMax = 1_024;

export interface SkipOptions {
  readonly skip: ReadonlySet<Slot>;
  /** The members whose confirmation a new skip does not need. */
  readonly without: ReadonlySet<ReplicaId>;
  readonly acceptMismatchAt?: Slot | undefined;
  readonly unfinished?: UnfinishedSlot | undefined;
}

/** The code that a replica was started with, which decides what it can execute. */
export interface Installed extends InstalledParts {
  readonly applicationVersion: number;
  readonly releases?: Pick<Releases, 'available' | 'own'> | undefined;
  /** The JavaScript runtime and the processor; see `jsRuntime.describe`. */
  readonly jsRuntime: string;
  /** The same, with the libraries; see `describeRuntime`. */
  readonly runtime: string;
}

/** The highest values of the group's settings that a replica agrees to. */
export type Offers = Pick<GroupSettings, 'applicationVersion' | 'memoryBytesMax'>;

export interface ResolvedOptions {
  readonly limits: Limits;
  readonly timings: Timings;
  readonly slow: SlowThresholds;
  readonly skips: SkipOptions;
  readonly installed: Installed;
  readonly offers: Offers;
  /** The initial value, which `Replica.setLeaderCookie` can replace. */
  readonly leaderCookie: string | undefined;
  readonly policy: ElectionPolicy;
  readonly expectedAddresses?: readonly string[] | undefined;
}

export const replicaOptionNames: OptionNames<ReplicaOptions<unknown, unknown>> = {
  group: true,
  self: true,
  stateMachine: true,
  log: true,
  transport: true,
  sharedTransport: true,
  peers: true,
  expectedAddresses: true,
  limits: true,
  timings: true,
  slow: true,
  skip: true,
  skipWithout: true,
  acceptMismatchAt: true,
  recentOutcomes: true,
  snapshots: true,
  configChange: true,
  groupVersionMax: true,
  leaderCookie: true,
  lease: true,
  priority: true,
  canLead: true,
  acceptLeader: true,
  isolation: true,
  heap: true,
  logger: true,
  clock: true,
  random: true,
};

const leaseOptionNames: OptionNames<LeaseOptions> = { durationMs: true, drift: true };
export const callOptionNames: OptionNames<CallOptions> = { timeoutMs: true, signal: true };
export const proposeOptionNames: OptionNames<ProposeOptions> = {
  ...callOptionNames,
  exclusive: true,
  last: true,
};
export const proposeManyOptionNames = { timeoutMs: true };

/**
 * The default for per-call options. A shared object avoids allocation and validation on each call.
 */
export const noOptions = Object.freeze({});

export function checkCallOptions(options: unknown, known: object = callOptionNames): void {
  if (options !== noOptions) checkOptionNames(options, known);
}

/** Validates the options of `propose`. Returns undefined unless `exclusive` or `last` is set. */
export function placementFromOptions(options: ProposeOptions): Placement | undefined {
  if (options === noOptions) return undefined;
  checkOptionNames(options, proposeOptionNames);
  const { exclusive = false, last = false } = options;
  checkBoolean('exclusive', exclusive);
  checkBoolean('last', last);
  if (last) return 'last';
  return exclusive ? 'exclusive' : undefined;
}

export function checkBoolean(name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value;
  throw new InvalidOptionError(name, `expected true or false, got ${typeof value}`);
}

export function checkReadLevel(level: ReadLevel): void {
  if (level === 'linearizable' || level === 'local') return;
  if (typeof level !== 'object' || level === null) {
    const advice = suggestName(String(level), ['linearizable', 'local', '{ atLeast: slot }']);
    throw new InvalidOptionError('level', `unknown level ${String(level)}; ${advice}`);
  }
  checkOptionNames(level, { atLeast: true }, 'level.');
  checkInteger('atLeast', level.atLeast, 0, Number.MAX_SAFE_INTEGER);
}

export function resolveOptions<C, R>(options: ReplicaOptions<C, R>): ResolvedOptions {
  checkGroup(options.group);
  checkInteger('self', options.self, 1, 65_535);
  for (const name of ['stateMachine', 'log', 'transport'] as const) {
    if (typeof options[name] !== 'object' || options[name] === null) {
      throw new InvalidOptionError(name, 'is required');
    }
  }
  checkIsolation(options);
  checkParts(options);
  const limits = resolveLimits(options.limits);
  const timings = resolveNumericOptions('timings', options.timings, {
    defaults: { ...defaultPrimaryTimings, tickMs: defaultTickMsOf(options.timings?.heartbeatMs) },
    derive: deriveTimings,
  });
  const slow = resolveNumericOptions('slow', options.slow, {
    defaults: defaultSlowThresholds,
    derive: (thresholds) => thresholds,
  });
  checkTimings(timings);
  if (options.isolation === 'thread' && timings.quiesceAfterMs !== 0) {
    const reason = "quiescence is not supported with isolation: 'thread'; omit it or set it to 0";
    throw new InvalidOptionError('timings.quiesceAfterMs', reason);
  }
  if (options.lease !== undefined) checkLease(options.lease, timings);
  if (options.peers !== undefined) checkPeers('peers', options.peers, limits.membersMax);
  const { expectedAddresses = [] } = options;
  if (!Array.isArray(expectedAddresses) || expectedAddresses.some((one) => typeof one !== 'string'))
    throw new InvalidOptionError('expectedAddresses', 'expected an array of strings');
  const installed = resolveInstalled(options);
  const offers = resolveOffers(options, installed);
  const leaderCookie = resolveLeaderCookie(options.leaderCookie);
  const skips = resolveSkips(options);
  checkStateMachine(options.stateMachine);
  const policy = resolveElectionPolicy(options, timings);
  return {
    limits,
    timings,
    slow,
    skips,
    installed,
    offers,
    leaderCookie,
    policy,
    expectedAddresses,
  };
}

function checkStateMachine(machine: object): void {
  const hasMethod = (name: string): boolean => typeof Reflect.get(machine, name) === 'function';
  const missing = ['execute', 'save', 'load'].filter((name) => !hasMethod(name));
  if (missing.length === 0) return;
  const advice = hasMethod('create')
    ? 'got a machine definition instead of an instance, so pass machine.create()'
    : 'spreading an instance, as in { ...machine }, drops its methods, so pass the instance itself';
  throw new InvalidOptionError('stateMachine', `has no method ${missing.join(', ')}; ${advice}`);
}

function resolveInstalled<C, R>(options: ReplicaOptions<C, R>): Installed {
  const { releases, version = 1 } = options.stateMachine;
  return {
    applicationVersion: checkInteger('stateMachine.version', version, 1, applicationVersionMax),
    releases: releases && { own: releases.own, available: [...releases.available] },
    hasSnapshots: options.snapshots !== undefined,
    hasConfigChange: options.configChange !== undefined,
    jsRuntime: jsRuntime.describe(),
    runtime: describeRuntime(options.stateMachine.runtimeParts),
  };
}

function resolveOffers<C, R>(options: ReplicaOptions<C, R>, installed: Installed): Offers {
  const { groupVersionMax = installed.applicationVersion, heap, stateMachine } = options;
  checkInteger('groupVersionMax', groupVersionMax, 1, installed.applicationVersion);
  if (installed.releases !== undefined && options.groupVersionMax !== undefined) {
    const advice = 'a group switches to a release only once all connected voters have it';
    throw new InvalidOptionError('groupVersionMax', `is only for byte-level machines; ${advice}`);
  }
  const fromHeap = heap && Math.min(Math.ceil(heap.sizeBytes / 4), Number.MAX_SAFE_INTEGER);
  const memoryBytesMax = stateMachine.memoryBytesMax ?? fromHeap ?? defaultMemoryBytesMax;
  checkInteger('stateMachine.memoryBytesMax', memoryBytesMax, 1, Number.MAX_SAFE_INTEGER);
  return { applicationVersion: groupVersionMax, memoryBytesMax };
}

/** Validates the `leaderCookie` option. Returns undefined if it is absent or empty. */
export function resolveLeaderCookie(cookie: unknown): string | undefined {
  // UTF-8 encoding replaces lone surrogates. Return the text as the followers will receive it.
  return encodeText('leaderCookie', cookie, leaderCookieBytesMax)?.toString();
}

/** Returns `text` as UTF-8, or undefined if it is absent or empty. Throws RSL_INVALID_OPTION. */
export function encodeText(option: string, text: unknown, bytesMax: number): Buffer | undefined {
  if (text === undefined || text === '') return undefined;
  if (typeof text !== 'string')
    throw new InvalidOptionError(option, `expected a string, got ${typeof text}`);
  const bytes = Buffer.from(text);
  if (bytes.length <= bytesMax) return bytes;
  const reason = `expected at most ${bytesMax} bytes of UTF-8, got ${bytes.length}`;
  throw new InvalidOptionError(option, reason);
}

export function checkGroup(group: unknown): void {
  if (typeof group !== 'string')
    throw new InvalidOptionError('group', `expected a string, got ${typeof group}`);
  // UTF-8 encodes every lone surrogate as U+FFFD, so different names would become the same.
  if (/\p{Surrogate}/u.test(group))
    throw new InvalidOptionError('group', `${JSON.stringify(group)} is not valid Unicode`);
  const bytes = Buffer.byteLength(group);
  if (bytes >= 1 && bytes <= 128) return;
  throw new InvalidOptionError('group', `expected 1 to 128 bytes of UTF-8, got ${bytes}`);
}

function checkIsolation<C, R>({ isolation, clock, random }: ReplicaOptions<C, R>): void {
  if (isolation === undefined || isolation === 'inline') return;
  if (isolation !== 'thread') {
    throw new InvalidOptionError(
      'isolation',
      `expected inline or thread, got ${messageOf(isolation)}`,
    );
  }
  if (clock === undefined && random === undefined) return;
  const reason =
    "cannot be used with isolation: 'thread', because it cannot be passed to the worker thread";
  throw new InvalidOptionError(clock === undefined ? 'random' : 'clock', reason);
}

function checkParts<C, R>(options: ReplicaOptions<C, R>): void {
  for (const name of ['snapshots', 'configChange'] as const) {
    const part = options[name];
    if (part !== undefined && typeof part?.openService !== 'function')
      throw new InvalidOptionError(name, `expected the result of ${name}()`);
    checkNoDuplicateCore({ [name]: part?.wrapper });
  }
}

function resolveSkips<C, R>(options: ReplicaOptions<C, R>): SkipOptions {
  const { acceptMismatchAt, skip = [], skipWithout = [], stateMachine } = options;
  checkInteger('acceptMismatchAt', acceptMismatchAt ?? 1, 1, Number.MAX_SAFE_INTEGER);
  checkMemberIds('skipWithout', skipWithout);
  if (!Array.isArray(skip)) throw new InvalidOptionError('skip', 'expected an array of slots');
  // Otherwise a forgotten option would apply to the next skip.
  if (skipWithout.length > 0 && skip.length === 0)
    throw new InvalidOptionError('skipWithout', 'applies only together with skip; remove it');
  checkInteger('skip.length', skip.length, 0, skippedSlotsMax);
  for (const slot of skip) checkInteger('skip', slot, 1, Number.MAX_SAFE_INTEGER);
  const unfinished = stateMachine.watchdog?.unfinished;
  return { skip: new Set(skip), without: new Set(skipWithout), acceptMismatchAt, unfinished };
}

export function checkMemberIds(option: string, ids: readonly ReplicaId[]): void {
  if (!Array.isArray(ids)) throw new InvalidOptionError(option, 'expected an array of member IDs');
  for (const id of ids) checkInteger(option, id, 1, 65_535);
}

export function checkPeers(option: string, peers: readonly PeerAddress[], max: number): void {
  if (!Array.isArray(peers as unknown) || peers.some((peer) => !peer))
    throw new InvalidOptionError(option, 'expected an array of { id, addresses }');
  if (peers.length > max) {
    throw new InvalidOptionError(option, `expected at most ${max} members, got ${peers.length}`);
  }
  const seen = new Set<number>();
  for (const { id, addresses } of peers) {
    checkInteger(`${option}.id`, id, 1, 65_535);
    if (seen.has(id)) throw new InvalidOptionError(option, `ID ${id} is listed twice`);
    seen.add(id);
    if (
      typeof addresses !== 'object' ||
      addresses === null ||
      Object.keys(addresses).length === 0
    ) {
      throw new InvalidOptionError(option, `ID ${id} has no address`);
    }
    const problem = findAddressProblem(Object.entries(addresses));
    if (problem !== undefined) throw new InvalidOptionError(option, `ID ${id} ${problem}`);
  }
}

const pipelineAdvice = 'set slotsInFlightMax, commandBytesMax or batchBytesMax instead';
const fixedSizeAdvice =
  'it is large enough for any command or batch, so set only commandBytesMax or batchBytesMax';

/** The advice for a user who sets a derived limit, which is fixed or computed from others. */
const adviceByDerivedLimit: Partial<Record<keyof DerivedLimits, string>> = {
  batchCommandsMax: 'set batchBytesMax instead',
  undecidedBytesMax: pipelineAdvice,
  voteAheadSlotsMax: 'set slotsInFlightMax instead',
  frameBytesMax: fixedSizeAdvice,
  sendQueueBytesMax: fixedSizeAdvice,
  forwardedBytesMax: pipelineAdvice,
  forwardsInFlightMax: 'set slotsInFlightMax instead',
  replyValueBytesMax: pipelineAdvice,
  logQueueBytesMax: fixedSizeAdvice,
  logReserveBytes: pipelineAdvice,
  stagedBytesMax: pipelineAdvice,
};

/**
 * Returns the limits that a replica with this `limits` option uses, including the derived ones.
 * Throws RSL_INVALID_OPTION if `options` has an unknown or derived limit, or a value out of range.
 */
export function resolveLimits(options: Partial<PrimaryLimits> = {}): Limits {
  for (const [name, advice] of Object.entries(adviceByDerivedLimit)) {
    if (!Object.hasOwn(options ?? {}, name) || allowsInternalOptions(options)) continue;
    throw new InvalidOptionError(`limits.${name}`, `is derived and cannot be set; ${advice}`);
  }
  return resolveNumericOptions('limits', options, {
    defaults: defaultPrimaryLimits,
    highest: highestLimits,
    derive: deriveLimits,
  });
}

const diskStallMsMin = 1_000;

/** Heartbeats are sent on ticks, so a short heartbeat interval needs shorter ticks. */
const defaultTickMsOf = (heartbeatMs = Infinity): number =>
  Math.min(defaultPrimaryTimings.tickMs, Math.ceil(heartbeatMs / 2));

function checkTimings(timings: Timings): void {
  if (timings.electionTimeoutMsMin < 3 * timings.heartbeatMs) {
    const reason = 'must be at least three times heartbeatMs, to tolerate a late heartbeat';
    throw new InvalidOptionError('timings.electionTimeoutMsMin', reason);
  }
  const { electionTimeoutMsMin, quiesceAfterMs } = timings;
  if (quiesceAfterMs !== 0 && quiesceAfterMs < electionTimeoutMsMin) {
    const reason = 'must be 0 or at least electionTimeoutMsMin, to avoid quiescing mid-election';
    throw new InvalidOptionError('timings.quiesceAfterMs', reason);
  }
  if (timings.diskStallMsMax < diskStallMsMin) {
    const reason = `must be at least ${diskStallMsMin}, because a working disk can pause that long`;
    throw new InvalidOptionError('timings.diskStallMsMax', reason);
  }
  if (timings.tickMs > timings.heartbeatMs) {
    throw new InvalidOptionError('timings.tickMs', 'must be at most heartbeatMs');
  }
}

/**
 * Throws RSL_INVALID_OPTION unless `lease` follows two rules:
 * - It must expire before any follower campaigns, or it would block the next election.
 * - It must last until the next heartbeat renews it, or it would keep lapsing.
 */
export function checkLease(lease: LeaseOptions, timings: Timings): void {
  checkOptionNames(lease, leaseOptionNames, 'lease.');
  const { durationMs, drift } = lease;
  if (!(drift >= driftMin && drift <= driftMax)) {
    const reason = `expected a fraction from ${driftMin} to ${driftMax}, got ${String(drift)}`;
    throw new InvalidOptionError('lease.drift', reason);
  }
  const { durationMsMin, durationMsMax } = leaseRangeOf(drift, timings);
  if (durationMsMin > durationMsMax) {
    const reason = `${drift} is too high: a ${durationMsMax} ms lease would expire before renewal`;
    throw new InvalidOptionError('lease.drift', reason);
  }
  checkInteger('lease.durationMs', durationMs, durationMsMin, durationMsMax);
}

/** Returns the valid durations of a lease. There are none if the minimum exceeds the maximum. */
export const leaseRangeOf = (drift: number, timings: Timings) => ({
  durationMsMin: leaseMsMin(drift, timings),
  durationMsMax: Math.min(timings.electionTimeoutMsMin - 1, leaseMsMax),
});
