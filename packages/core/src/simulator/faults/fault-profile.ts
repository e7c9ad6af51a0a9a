import type { SeededRandom } from '../../testing/seeded-random.ts';

/** Every kind of fault, and what it does. */
export const faultKinds = {
  loss: 'a frame never arrives',
  duplicate: 'a frame arrives twice',
  delay: 'a frame arrives up to 1.5 s late, and so out of order',
  heavyTail: 'few frames take a hundred times as long as most',
  slowLink: 'everything between two replicas takes up to 0.4 s longer for a while',
  isolate: 'a replica cannot talk with most others for a while',
  oneWayPartition: 'a replica is not heard, or does not hear, for a while',
  partition: 'the replicas fall into two groups for a while',
  flap: 'a replica is cut off and back many times in a row',
  connectionReset: 'a connection breaks, with every frame that is on its way in it',
  clientConnectionReset:
    'the connections of clients with a replica break, with what is on its way in them',
  crash: 'a process is gone and comes back',
  powerLoss: 'all processes are gone at once',
  crashMidTurn: 'a process is gone between two effects of a turn',
  crashAfterSend: 'a process is gone right after a 1a, 1b, 2b or grant of it has left',
  leaderChurn: 'a leader is cut off, its heir dies as soon as it leads, the old one comes back',
  restart: 'a replica is closed and started again',
  pause: 'everything in a process waits',
  blockEventLoop: 'a state machine blocks its process',
  clockRate: 'a clock changes its speed',
  clockJump: 'a machine is suspended, or a clock jumps ahead, or its calendar either way',
  slowDisk: 'a write takes up to 0.8 s',
  diskStall: 'a disk stands still for up to 3 s',
  writeFailure: 'a write fails; of what was being written any first part is there',
  diskFull: 'every write fails until somebody makes room',
  lowDiskSpace: 'a medium has little room left for a while',
  readError: 'what is stored cannot be read for a while',
  logCorruption: 'a vote has lost its value when the replica is started again (S3)',
  wipe: 'a medium is lost for good',
  storeRollback: 'a medium is put back to an older copy',
  snapshotCorruption: 'a snapshot has a byte that is another one',
  snapshotLoss: 'every snapshot of a replica has, while its log is cut',
  snapshotDiskFull: 'nothing more fits on a shelf for a while, after so many bytes',
  snapshotWriteFailure:
    'what is written to a shelf, made durable or removed there fails for a while',
  snapshotReadError: 'what is on a shelf cannot be read for a while',
  crashMidSave: 'a process is gone while a snapshot gets its name',
  snapshotDiskStall: 'a shelf stands still for up to 5 s',
  slowSnapshotDisk: 'what is read or written on a shelf takes up to 0.3 s longer',
  membershipChange:
    'members are added, removed, replaced, promoted, demoted; sometimes all of them',
  replicaLoss: 'a replica is gone for good, with all that it had: others have to take its place',
} as const;

/** The name of each kind of fault. */
export type FaultKind = keyof typeof faultKinds;

/** 0: never. 1 to 3: rarely to often. */
export type FaultLevel = 0 | 1 | 2 | 3;

/** How hard each kind of fault is, in one seed. */
export type FaultProfile = Readonly<Record<FaultKind, FaultLevel>>;

/** These take away what was durable: how many members may lose something is accounted for. */
const lossyKinds: readonly FaultKind[] = ['logCorruption', 'wipe', 'storeRollback'];

/** Only where a layer can change members, and there are others to take their places. */
const memberKinds: readonly FaultKind[] = ['membershipChange', 'replicaLoss'];

export const hasDataLossFaults = (mix: FaultProfile): boolean =>
  lossyKinds.some((kind) => mix[kind] > 0);

/** Frames meet these one by one; every other kind is an event of its own. */
export const frameFaultKinds: readonly FaultKind[] = ['loss', 'duplicate', 'delay', 'heavyTail'];

/** Shelves have snapshots on them, where there is a layer that keeps some. */
export const snapshotFaultKinds: readonly FaultKind[] = [
  'snapshotCorruption',
  'snapshotLoss',
  'snapshotDiskFull',
  'snapshotWriteFailure',
  'snapshotReadError',
  'crashMidSave',
  'snapshotDiskStall',
  'slowSnapshotDisk',
];

/** Only where they are asked for. */
const undrawnKinds: readonly FaultKind[] = [];

const kinds = Object.keys(faultKinds) as FaultKind[];

export const faultFreeProfile: FaultProfile = Object.fromEntries(
  kinds.map((kind) => [kind, 0]),
) as FaultProfile;

/** Swarm testing: many kinds are off in one seed, so that the others get far. */
export function randomFaultProfile(random: SeededRandom): FaultProfile {
  const onPercent = random.pick([15, 30, 30, 60]);
  const level = (): FaultLevel => (random.chance(onPercent) ? random.pick([1, 1, 2, 3]) : 0);
  const drawn = kinds.filter((kind) => !undrawnKinds.includes(kind));
  const levels = drawn.map((kind) => [kind, level()]);
  const mix = { ...faultFreeProfile, ...Object.fromEntries(levels) } as FaultProfile;
  // Single frames do not count, what takes away data happens but a few times, and shelves may be
  // empty.
  const rare = [...frameFaultKinds, ...lossyKinds, ...snapshotFaultKinds, ...memberKinds];
  const hasEvents = kinds.some((kind) => mix[kind] > 0 && !rare.includes(kind));
  return hasEvents ? mix : { ...mix, crash: 2 };
}
