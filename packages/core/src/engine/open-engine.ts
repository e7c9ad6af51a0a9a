/** Opens the log, transport and protocol wrappers, then starts the engine (event loop). */
import type { LeaseOptions } from '../api/replica-options.ts';
import { noOutcomes } from '../codec/recorded-outcomes.ts';
import { copiedLogError } from '../errors/copied-log.ts';
import { missingSnapshotsError } from '../errors/missing-snapshots.ts';
import { wrongStateError } from '../errors/wrong-state.ts';
import type { Timings } from '../limits.ts';
import type { Installed, Offers, SkipOptions } from '../options/options.ts';
import type { ElectionPolicy } from '../paxos/election/policy.ts';
import { mayPeersReplaceState, type Membership, type StoreId } from '../paxos/membership.ts';
import type { ProtocolFactory, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import { MultiPaxos } from '../paxos/multi-paxos.ts';
import type { ProtocolWrapper, WrapperContext } from '../ports/optional-parts.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Factory, OpenContext } from '../ports/factory.ts';
import type { PeerAddress, Transport } from '../ports/transport.ts';
import type { Application } from '../boundary.ts';
import type { ProtocolServices } from './engine-options.ts';
import { LocalEngine } from './local-engine.ts';
import { checkLostVotes } from './startup/lost-votes.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import { type RecoveredState, recoverLog, advanceToSnapshot, deferFrom } from './recovery.ts';
import { planSkips, type SkipPlan } from './skips/skip-plan.ts';

export interface EngineFactories {
  readonly log: Factory<LogStore>;
  readonly transport: Factory<Transport>;
  readonly snapshots?: { readonly wrapper: Factory<ProtocolWrapper> } | undefined;
  readonly configChange?: { readonly wrapper: Factory<ProtocolWrapper> } | undefined;
}

export interface EngineResources {
  readonly log: LogStore;
  readonly recovered: RecoveredState;
  readonly skipPlan: SkipPlan;
  readonly transport: Transport;
  readonly snapshots: ProtocolWrapper | undefined;
  readonly configChange: ProtocolWrapper | undefined;
  close(): Promise<void>;
}

export async function openEngineResources(
  factories: EngineFactories,
  context: OpenContext,
  skips: SkipOptions,
): Promise<EngineResources> {
  const { log, recovered: stored } = await openLog(factories.log, context);
  const warnOnFailure = (name: string, closing: Promise<void>): Promise<void> =>
    closing.catch((error: unknown) => {
      context.logger.warn({ err: error }, `failed to close the ${name}`);
    });
  const closeLog = (): Promise<void> => warnOnFailure('log', log.close());
  try {
    const skipPlan = planSkips(stored, skips, context.logger);
    const restored = await deferFrom(log, stored.restored, skipPlan.heldSlot ?? Infinity);
    const recovered = { ...stored, restored };
    const snapshots = await factories.snapshots?.wrapper.open(context);
    const configChange = await factories.configChange?.wrapper.open(context);
    const transport = await factories.transport.open(context);
    const close = async (): Promise<void> => {
      await warnOnFailure('transport', transport.close());
      await closeLog();
    };
    return { log, recovered, skipPlan, transport, snapshots, configChange, close };
  } catch (error) {
    await closeLog();
    throw error;
  }
}

/** Opens and recovers the log. Refuses a copy, which could take the place of its original. */
async function openLog(
  factory: Factory<LogStore>,
  context: OpenContext,
): Promise<Pick<EngineResources, 'log' | 'recovered'>> {
  const log = await factory.open({ ...context, refusesCopies: true });
  try {
    const recovered = await recoverLog(log);
    const { copyStatus, store } = recovered.info;
    if (copyStatus === 'copied') throw copiedLogError(factory.location ?? 'the log');
    if (copyStatus === 'device-changed') {
      context.logger.warn({ store }, 'the log was created on a different device');
    }
    const lostVoteCount = recovered.restored.lost.size;
    if (lostVoteCount > 0) {
      const message = 'the log has lost votes; abstaining in their slots until peers repair them';
      context.logger.warn({ store, slots: lostVoteCount }, message);
    }
    return { log, recovered };
  } catch (error) {
    await log.close().catch(() => undefined);
    throw error;
  }
}

export interface EngineOptions {
  readonly timings: Timings;
  readonly peers: readonly PeerAddress[];
  readonly expectedAddresses?: readonly string[] | undefined;
  readonly lease: LeaseOptions | undefined;
  /** A random number that identifies this run of the replica. */
  readonly runId: number;
  readonly installed: Installed;
  readonly offers: Offers;
  readonly leaderCookie: string | undefined;
  readonly policy: ElectionPolicy;
}

/** Creates an engine that runs Multi-Paxos inside its wrappers. Call `startEngine` next. */
export function createEngine(
  options: EngineOptions,
  context: OpenContext,
  { configChange, log, recovered, skipPlan, snapshots }: EngineResources,
  deps: Instrumentation & { readonly application: Application },
): LocalEngine {
  const { group, self, limits, clock, random, logger } = context;
  const { peers, expectedAddresses, lease, runId, installed, offers } = options;
  const timings = { ...options.timings };
  const electionState = { policy: options.policy, timings };
  const { created: isNewStore, store } = recovered.info;
  const userData = { leaderCookie: options.leaderCookie, votePayload: 0n };
  const makePaxos = (
    membership: Membership,
    restored: RestoredState,
    services: ProtocolServices,
  ) => {
    // Fail if the log's first slots are gone and no snapshot replaces them, because a replica that
    // started from an empty state would diverge. If the replica has snapshots, their wrapper
    // handles this case and clears `isAwaitingSnapshot`.
    if (restored.isAwaitingSnapshot) throw missingSnapshotsError(/* slot */ 1, restored.firstSlot);
    checkLostVotes(membership, restored, store, context);
    const views = {
      userData,
      policy: electionState.policy,
      links: services.links(),
      gate: services.gate,
    };
    const base = { self, store, limits, timings, random, ...views };
    const settings = lease === undefined ? base : { ...base, lease };
    return new MultiPaxos(membership, restored, settings, clock.nowMs());
  };
  const createProtocolFactory = (services: ProtocolServices): ProtocolFactory => {
    const wrapperContext: WrapperContext = {
      ...services,
      self,
      store,
      isNewStore,
      limits,
      timings,
      randomInt: (limit) => random.nextInt(limit),
      groupSettings: () => deps.application.progress.settings,
    };
    let makeProtocol: ProtocolFactory = (...args) => makePaxos(...args, services);
    // Snapshots go outermost, so that the chain of configurations sees each installed snapshot.
    if (configChange !== undefined) makeProtocol = configChange.wrap(makeProtocol, wrapperContext);
    if (snapshots !== undefined) makeProtocol = snapshots.wrap(makeProtocol, wrapperContext);
    // A replica that has diverged may wait for a snapshot by choice. If its stored state is also
    // untrusted, `restoreState` has made this check, because the log belongs to a group.
    if (recovered.recordedDivergence !== undefined) return makeProtocol;
    return withStoredStateCheck(makeProtocol, store);
  };
  const codecs = { snapshots: snapshots?.codec, configChange: configChange?.codec };
  const common = { group, self, limits, timings, clock, logger, peers, runId, codecs };
  const state = { log, recovered, skipPlan, installed, offers, userData, electionState };
  const detectSuspends = lease !== undefined;
  const rest = { createProtocolFactory, detectSuspends, expectedAddresses };
  return new LocalEngine({ ...common, ...deps, ...state, ...rest });
}

/**
 * A replica that awaits a snapshot although its log is complete has an untrusted stored state. The
 * returned factory throws RSL_WRONG_STATE if the replica's group cannot replace that state.
 */
function withStoredStateCheck(makeProtocol: ProtocolFactory, store: StoreId): ProtocolFactory {
  return (membership, restored) => {
    const hasUntrustedState = restored.isAwaitingSnapshot === true && restored.firstSlot === 1;
    if (hasUntrustedState && !mayPeersReplaceState(membership, store))
      throw wrongStateError(`is older than group ${membership.group}, which was just created`);
    return makeProtocol(membership, restored);
  };
}

/** What the application must know about the log at startup. Survives structured cloning. */
export interface OpenedLog
  extends Pick<RecoveredState, 'membership' | 'outcomes' | 'recordedDivergence' | 'startCount'>,
    Pick<RestoredState, 'decidedThrough' | 'firstSlot'> {
  readonly store: StoreId;
  /** The agreed skips, and those that the `skip` option asks for. */
  readonly skips: Readonly<Record<'agreed' | 'requested', readonly Slot[]>>;
}

export function describeLog({ recovered, skipPlan }: EngineResources): OpenedLog {
  const { info, membership, outcomes = noOutcomes, recordedDivergence, startCount } = recovered;
  const { decidedThrough, firstSlot } = recovered.restored;
  const skips = { agreed: recovered.skippedSlots, requested: skipPlan.requested };
  const history = { outcomes, recordedDivergence, startCount, decidedThrough, firstSlot, skips };
  return { store: info.store, membership, ...history };
}

/** Resolves with the checksum of the slot's newest value, or undefined if it is missing or lost. */
export async function checksumAt(
  { log, recovered }: EngineResources,
  slot: Slot,
): Promise<number | undefined> {
  if (slot > recovered.info.lastSlot || recovered.info.damaged.has(slot)) return undefined;
  const [stored] = await log.read(slot, slot, /* bytesMax */ 1);
  return stored?.value.checksum;
}

/**
 * Connects the engine to its peers. The state machine must already have been restored, unless
 * `isAwaitingSnapshot` is true.
 */
export function startEngine(
  engine: LocalEngine,
  { group, self }: OpenContext,
  { log, recovered, transport }: EngineResources,
  { runId, isAwaitingSnapshot }: { readonly runId: number; readonly isAwaitingSnapshot: boolean },
): void {
  const { info, restored } = recovered;
  const { executedThrough } = engine;
  // If the snapshot is ahead of the log, the slots in between may hold votes for values that were
  // not chosen. Truncate those slots, or a later `decided-through` record would mark those
  // values as decided.
  if (executedThrough > restored.decidedThrough) log.truncate(executedThrough + 1);
  const identity = { group, id: self, store: info.store, instance: runId };
  const state = isAwaitingSnapshot
    ? { ...restored, isAwaitingSnapshot }
    : advanceToSnapshot(restored, executedThrough);
  engine.start((events) => transport.open(identity, events), state);
}
