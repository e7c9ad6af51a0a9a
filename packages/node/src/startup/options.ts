/** Checks the options of `startNode` that no other package checks. */
import { describeValue, hasMethod, isRecord, parseHostPort } from '@rsl/client/internal';
import {
  defaultLimits,
  type Factory,
  type Heap,
  InvalidOptionError,
  type PeerAddress,
  processHeap,
  type StateMachine,
} from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { checkEffectHandlers } from '@rsl/machine/internal';
import { checkWorkerModule } from '@rsl/core/internal';
import { checkPath, checkInteger, checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import { checkId, parseMembers } from '../addresses.ts';
import type { NodeOptions, SharedReplicaOptions } from '../api.ts';
import { checkedStoreOf } from '../storage/memory-storage.ts';

const forwardedOptionNames: OptionNames<SharedReplicaOptions> = {
  limits: true,
  timings: true,
  slow: true,
  skip: true,
  skipWithout: true,
  acceptMismatchAt: true,
  groupVersionMax: true,
  leaderCookie: true,
  lease: true,
  priority: true,
  canLead: true,
  acceptLeader: true,
  isolation: true,
  logger: true,
  clock: true,
  random: true,
};

export const nodeOptionNames: OptionNames<NodeOptions> = {
  machine: true,
  effects: true,
  holdEffects: true,
  store: true,
  id: true,
  members: true,
  dataDir: true,
  group: true,
  listen: true,
  tls: true,
  resolve: true,
  allowPlaintext: true,
  allowMemoryStorage: true,
  renewsLostStores: true,
  log: true,
  transport: true,
  clients: true,
  users: true,
  snapshots: true,
  reports: true,
  slotTimeoutMs: true,
  queryTimeoutMs: true,
  heap: true,
  ...forwardedOptionNames,
};

const booleanOptionNames = [
  'allowMemoryStorage',
  'allowPlaintext',
  'holdEffects',
  'renewsLostStores',
] as const;

/** Validates the options and returns the parsed `members`. Throws RSL_INVALID_OPTION. */
export function checkNodeOptions(
  options: Omit<NodeOptions, 'machine'> & { readonly machine?: unknown },
): readonly PeerAddress[] {
  checkOptionNames(options, nodeOptionNames);
  const { dataDir, id, limits, listen } = options;
  checkId('id', id);
  const definition = hasMethod(options.machine, 'create')
    ? (options.machine as Machine)
    : undefined;
  for (const name of booleanOptionNames) {
    if (options[name] === undefined || typeof options[name] === 'boolean') continue;
    throw new InvalidOptionError(
      name,
      `expected true or false, got ${describeValue(options[name])}`,
    );
  }
  if (options.holdEffects !== true || options.effects !== undefined)
    checkEffectHandlers(definition?.effects ?? {}, options.effects);
  for (const name of ['log', 'transport', 'clients', 'snapshots'] as const) {
    const value = options[name];
    if (value === undefined || isRecord(value) || (name === 'clients' && value === false)) continue;
    throw new InvalidOptionError(name, `expected an object, got ${describeValue(value)}`);
  }
  if (options.heap !== undefined && options.heap !== false && !hasMethod(options.heap, 'measure'))
    throw new InvalidOptionError(
      'heap',
      `expected false or a Heap, got ${describeValue(options.heap)}`,
    );
  if (dataDir !== undefined) checkPath('dataDir', dataDir);
  if (options.slotTimeoutMs !== undefined)
    checkInteger('slotTimeoutMs', options.slotTimeoutMs, 1_000, 2_000_000_000);
  if (listen !== undefined) parseHostPort('listen', listen);
  const members = parseMembers('members', options.members);
  const hasCustomTransport = hasMethod(options.transport, 'open');
  if (!hasCustomTransport) for (const member of members) checkTcpMember(member);
  const membersMax = limits?.membersMax ?? defaultLimits.membersMax;
  if (members.length > membersMax) {
    const reason = `expected at most ${membersMax} (limits.membersMax), got ${members.length}`;
    throw new InvalidOptionError('members', reason);
  }
  return members;
}

/**
 * The address names that are valid with the default transport. `rdma` is included so that a group
 * can use one member list while it switches transports.
 */
const addressNames = { tcp: true, client: true, rdma: true };

/** Throws if a member has an unknown address name, or no TCP address for the default transport. */
function checkTcpMember({ addresses, id }: PeerAddress): void {
  checkOptionNames(addresses, addressNames, `members.${id}.`);
  if (addresses.tcp !== undefined) return;
  throw new InvalidOptionError(
    `members.${id}`,
    'has no `tcp` address; add one, or pass `transport`',
  );
}

export const forwardedOptionsOf = (options: NodeOptions): SharedReplicaOptions =>
  Object.fromEntries(
    Object.entries(options).filter(
      ([name, value]) => Object.hasOwn(forwardedOptionNames, name) && value !== undefined,
    ),
  );

/** Returns the heap to watch. The real one would make a simulated run irreproducible. */
export function resolveHeap({ clock, heap }: NodeOptions): Heap | undefined {
  if (heap === false) return undefined;
  return heap ?? (clock === undefined ? processHeap() : undefined);
}

function canOpenOnThread({ remote }: Factory<unknown>): boolean {
  if (remote === undefined) return false;
  try {
    checkWorkerModule(structuredClone(remote).module);
    return true;
  } catch {
    return false; // Its options cannot be cloned, or a bundler has moved its module.
  }
}

/** A database blocks now and then, so a state on disk gets the engine thread if that can work. */
export function ownEngineOptions<T extends Factory<unknown>>(
  { clock, isolation, random, store, timings }: NodeOptions,
  log: Factory<unknown>,
  { transport }: { readonly transport: T },
): { readonly isolation: 'inline' | 'thread'; readonly transport: T } {
  const wantsThread = store && !(clock ?? random ?? timings?.quiesceAfterMs);
  const usesThread = wantsThread && canOpenOnThread(log) && canOpenOnThread(transport);
  return { isolation: isolation ?? (usesThread ? 'thread' : 'inline'), transport };
}

export interface ResolvedMachine {
  readonly stateMachine: StateMachine;
  /** The same object as `stateMachine` if it came from `defineMachine`, otherwise undefined. */
  readonly instance: MachineInstance | undefined;
}

export function resolveMachine(options: NodeOptions): ResolvedMachine {
  const { holdEffects, machine, queryTimeoutMs } = options;
  const store = checkedStoreOf(options);
  // Do not use `hasMethod` here: it rejects iterables, and a state machine may extend Map.
  if (typeof (machine as Partial<StateMachine> | undefined)?.execute === 'function')
    return { stateMachine: machine as StateMachine, instance: undefined };
  if (!hasMethod(machine, 'create')) {
    const reason = 'expected the result of defineMachine({ … }), or a byte-level StateMachine';
    throw new InvalidOptionError('machine', reason);
  }
  const instance = (machine as Machine).create({
    holdEffects,
    queryTimeoutMs,
    ...(store !== undefined && { store }),
  });
  return { stateMachine: instance, instance };
}
