/** The kinds of faults, and the choice of their intensity for each seed. */
import { InvalidOptionError } from '@rsl/core';
import { suggestName } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';

/** Every kind of fault. Reordering the keys changes which faults a given seed produces. */
export const faultKinds = {
  loss: 'a frame is dropped',
  duplicate: 'a frame is delivered twice',
  delay: 'a frame is delayed by up to 1.5 s, and so reordered',
  heavyTail: 'a few frames take hundreds of times longer than most',
  slowLink: 'some connections gain up to 0.4 s of latency for a while',
  isolate: 'a replica is cut off from most of its peers for a while',
  oneWayPartition: 'a replica cannot send, or cannot receive, for a while',
  partition: 'the network splits in two for a while',
  flap: 'a replica is repeatedly disconnected and reconnected',
  connectionReset: "some of a node's connections to peers and clients are reset",
  halfOpen: 'some connections go silent for good, and at most one end is told',
  hangingDial: 'new connections from or to a node hang for a while',
  largePacketLoss: 'full-size packets from or to a node are lost for a while, but small ones pass',
  dnsFailure: 'name lookups fail, take seconds or return a wrong address for a while',
  crash: 'a process is killed or its host loses power, and it restarts',
  powerLoss: 'all hosts lose power at once',
  crashMidTurn: 'a process crashes between two actions in one pass of its event loop',
  crashMidWrite:
    'a process crashes during a write or a sync, or between two changes of a directory',
  crashAfterSend: 'a process crashes right after sending a 1a, 1b, 2b or lease grant',
  leaderChurn: 'a leader is isolated, its successor crashes, and the old leader returns',
  restart: 'a replica shuts down cleanly and restarts',
  pause: 'a process is paused',
  blockEventLoop: 'a state machine blocks the event loop',
  clockRate: 'a clock changes speed',
  clockJump: 'a machine is suspended, its monotonic clock jumps ahead, or its wall clock is reset',
  slowDisk: 'one disk access takes up to 0.8 s, or all take tens of milliseconds for a while',
  diskStall: 'a disk stalls for up to 3 s',
  diskFull: 'one disk, or every disk, has little or no free space for a while',
  writeError: 'writes, syncs and renames fail once or for a while, and may leave torn data',
  readError: 'reads fail once or for a while',
  descriptorShortage: 'a process cannot open files for a while',
  logCorruption: "bits are flipped in a log's files",
  wipe: 'a replica restarts with empty disks',
  storeRollback: "a replica's disks are restored from an old backup",
  snapshotCorruption: 'one bit of a snapshot is flipped',
  snapshotLoss: 'all snapshots of a replica with a truncated log are corrupted or deleted',
  membershipChange: 'members are added, removed, replaced, promoted or demoted',
  replicaLoss: 'a replica and its disks are lost permanently',
  lostTail: 'a replica restarts without the newest records of its log',
  wrongClock: 'one wall clock, or most of them, is years ahead or behind for a while',
  limitsChange: 'replicas restart with a different commandBytesMax and memoryBytesMax',
  versionChange: 'replicas restart with a newer or an older application version',
  throwingCommand: 'a command throws an exception, or cannot be decoded, on every replica',
  divergence: 'some replicas get a different result, error or decided value than the others',
  forgery: 'an outsider or a removed member sends forged and replayed messages of every kind',
  leadershipTransfer: 'a replica calls transferLeadership or campaign',
  gracefulRestart: 'a replica transfers leadership if it leads, shuts down and restarts',
  exclusiveCommand: 'a command requests its own slot, or the last slot of the current ballot',
  veto: 'one replica, or every replica, is barred from leading for a while',
  eviction: 'some replicas withhold their votes from a member for a while',
  priorityChange: "a replica's priority changes",
  electionTimeoutChange: "a replica's election timeout changes",
  stuckSlot: '2a or 2b messages are lost for a while, but heartbeats still arrive',
  bandwidthDrop: 'a replica sends or receives up to 128 times more slowly for a while',
  repeatedCreation: 'createGroup is called on several nodes at once, and later again by mistake',
  groupGrowth: 'the group is created with one member, and the others are added',
  rollingRestart: 'the members restart one after the other',
  duplicateStart: 'a node that is running is started again on the same directory',
  addressChange: 'one, several or all members move to other addresses',
  backup: 'a running node is backed up',
  restore: 'the group is stopped, and a backup is restored into a new group',
  majorityLoss: 'a majority is lost for good, and a new group is recovered from a survivor',
  lateNetwork: 'a node starts before its network is up',
  longRoundTrips: 'round trips to one node, or between all, take up to 2 s for a long time',
  slowWrites: 'durable writes on one node, or on all, take up to 3 s for a long time',
  hungDisk: 'the writes of one or two nodes never complete',
  brokenLink: 'some links of a node lose all packets, or the full-size ones, for a long time',
  vanishedClient: "a client's host loses power, and none of its connections is closed",
  carelessDeploy: 'one member, or all, restart with code that gives other results for old slots',
  killerEffect: 'a side effect kills the process of each leader that runs it',
  needlessRepair: 'an executed slot is skipped, or an intact member renewed, without an override',
  overload: 'for a while, callers offer several times as many commands as the group can execute',
  slowFollower: 'for a while, one follower takes up to 0.3 s to execute each command',
  fatalSlot: 'a slot ends the processes of some or all members, and skips are tried at any moment',
} as const;

/** The name of a kind of fault. */
export type FaultKind = keyof typeof faultKinds;

/** 0 disables a fault; 1 to 3 make it increasingly frequent. */
export type FaultLevel = 0 | 1 | 2 | 3;

/** The level of every kind of fault in one simulation. */
export type FaultProfile = Readonly<Record<FaultKind, FaultLevel>>;

/** These faults destroy durable data, so `LossBudget` limits how many replicas they affect. */
const dataLossKinds: readonly FaultKind[] = ['logCorruption', 'wipe', 'storeRollback', 'lostTail'];

/** These faults need spare replicas and a protocol extension that changes the membership. */
const membershipKinds: readonly FaultKind[] = ['membershipChange', 'replicaLoss'];

/** These faults replace the group, which loses acknowledged commands and lengthens the run. */
const disasterKinds: readonly FaultKind[] = ['restore', 'majorityLoss'];

/** These faults need the simulator's default state machine and workload. */
const builtInMachineKinds: readonly FaultKind[] = [
  'versionChange',
  'carelessDeploy',
  'needlessRepair',
  'fatalSlot',
  'throwingCommand',
  'killerEffect',
  'divergence',
  'exclusiveCommand',
  'overload',
  'longRoundTrips',
  'slowWrites',
  'hungDisk',
  'brokenLink',
  ...disasterKinds,
];

export const hasDataLossFaults = (profile: FaultProfile): boolean =>
  dataLossKinds.some((kind) => profile[kind] > 0);

/** The faults that affect individual frames. Every other kind is a discrete event. */
export const frameFaultKinds: readonly FaultKind[] = ['loss', 'duplicate', 'delay', 'heavyTail'];

const kinds = Object.keys(faultKinds) as FaultKind[];

const faultFreeProfile: FaultProfile = Object.fromEntries(
  kinds.map((kind) => [kind, 0]),
) as FaultProfile;

/**
 * Enables a random subset of the faults. This reaches rarer states than enabling all faults at once
 * (swarm testing, Groce et al.).
 */
function randomFaultProfile(random: SeededRandom): FaultProfile {
  const enabledPercent = random.pick([15, 30, 30, 60]);
  const randomLevel = (kind: FaultKind): FaultLevel =>
    random.chance(enabledPercent / (disasterKinds.includes(kind) ? 3 : 1))
      ? random.pick([1, 1, 2, 3])
      : 0;
  const profile = Object.fromEntries(
    kinds.map((kind) => [kind, randomLevel(kind)]),
  ) as FaultProfile;
  // These kinds may cause few fault events or none. If no other kind is enabled, add crashes.
  const infrequentKinds = [frameFaultKinds, dataLossKinds, membershipKinds].flat();
  infrequentKinds.push(
    'snapshotCorruption',
    'snapshotLoss',
    'limitsChange',
    'forgery',
    'bandwidthDrop',
    'groupGrowth',
    'lateNetwork',
    'vanishedClient',
    ...builtInMachineKinds,
  );
  const hasFrequentEvents = kinds.some(
    (kind) => profile[kind] > 0 && !infrequentKinds.includes(kind),
  );
  return hasFrequentEvents ? profile : { ...profile, crash: 2 };
}

/**
 * Returns a random profile, overridden by the `faults` option. Throws RSL_INVALID_OPTION for an
 * invalid kind or level.
 */
export function chooseFaultProfile(
  random: SeededRandom,
  faults: Partial<FaultProfile> | 'none',
  supports: Readonly<Record<'builtInMachine' | 'limitsChange', boolean>>,
): FaultProfile {
  if (faults === 'none') return faultFreeProfile;
  /** The reason for each kind of fault that this run cannot inject. */
  const unavailable = new Map<string, string>();
  for (const kind of supports.builtInMachine ? [] : builtInMachineKinds)
    unavailable.set(kind, 'needs the default state machine and workload');
  if (!supports.limitsChange) {
    const reason = 'cannot be combined with `boundaryLimits`, or with size limits in `limits`';
    unavailable.set('limitsChange', reason);
  }
  for (const [kind, level] of Object.entries(faults)) {
    if (!Object.hasOwn(faultKinds, kind))
      throw new InvalidOptionError(`faults.${kind}`, `is unknown; ${suggestName(kind, kinds)}`);
    if (![0, 1, 2, 3].includes(level))
      throw new InvalidOptionError(`faults.${kind}`, `must be 0, 1, 2 or 3, got ${String(level)}`);
    const reason = unavailable.get(kind);
    if (level > 0 && reason !== undefined) throw new InvalidOptionError(`faults.${kind}`, reason);
  }
  const disabled = Object.fromEntries([...unavailable.keys()].map((kind) => [kind, 0]));
  return { ...randomFaultProfile(random), ...disabled, ...faults };
}
