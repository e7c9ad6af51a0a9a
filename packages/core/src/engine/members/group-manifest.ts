/**
 * Derives a group's application version and manifest from those of its voters. A manifest lists
 * what a state machine's code defines: *features*, such as commands, and *requirements*, such as
 * migrations.
 */
import type { GroupSettings } from '../../codec/group-settings.ts';
import { encodeManifest, type Manifest, manifestBytesMax } from '../../codec/manifest.ts';
import type { ReplicaId } from '../../paxos/membership.ts';

/** What a voter last reported about its code. */
export interface VoterRelease {
  readonly id: ReplicaId;
  /** The highest version that the voter allows, and its manifest at that version. */
  readonly version: number;
  readonly manifest: Manifest;
  /** True if `groupVersionMax` is below the version of the voter's code. */
  readonly isHeld: boolean;
  /** True until the voter has caught up after its start. */
  readonly isBehind?: boolean;
}

type GroupRelease = Pick<GroupSettings, 'applicationVersion' | 'manifest'>;

/**
 * Returns what the group should run. Its `manifest` is `current.manifest` itself if that need not
 * change. `voters` holds those that have reported, and `areAllCurrent` is true if all voters have
 * done so on their current connections.
 */
export function targetRelease(
  current: GroupRelease,
  voters: readonly VoterRelease[],
  areAllCurrent: boolean,
): GroupRelease {
  const [oldest] = voters.toSorted(
    (a, b) => a.version - b.version || sizeOf(a.manifest) - sizeOf(b.manifest) || a.id - b.id,
  );
  if (oldest === undefined) return current;
  const sets = voters.map(({ manifest }) => new Set(manifest.features));
  const isCommon = (feature: string): boolean => sets.every((set) => set.has(feature));
  const common = oldest.manifest.features.filter(isCommon);
  const { requirements: offered } = oldest.manifest;
  const highest = Math.max(current.applicationVersion, oldest.version);
  // A new group does not wait for absent voters. Its commands would run before its migrations.
  if (current.manifest === undefined)
    return { applicationVersion: highest, manifest: { features: common, requirements: offered } };
  const isHeld = voters.some((voter) => voter.isHeld);
  const isUnanimous =
    areAllCurrent && voters.every(({ manifest }) => areEqual(manifest.requirements, offered));
  // While a voter is held, the previous release must remain able to run.
  const adopts =
    isUnanimous &&
    oldest.version >= current.applicationVersion &&
    (!isHeld || oldest.version > current.applicationVersion);
  const applicationVersion = adopts ? highest : current.applicationVersion;
  const requirements = adopts ? offered : current.manifest.requirements;
  // A new command may need the migrated state, so it waits for the version of its code.
  const mayAdd = areAllCurrent && !isHeld && applicationVersion === oldest.version;
  // A voter that is behind may yet stop at a call that it lacks. Keep the feature for the others.
  const kept = current.manifest.features.filter((feature) =>
    sets.every((set, i) => set.has(feature) || voters[i]?.isBehind === true),
  );
  const all = [...new Set([...common, ...kept])];
  // Each voter's manifest fits, but the group may still have the entries of other code.
  const fits = encodeManifest({ features: all, requirements }).length <= manifestBytesMax;
  const features = mayAdd && fits ? all : kept;
  const isUnchanged =
    areEqual(features, current.manifest.features) &&
    areEqual(requirements, current.manifest.requirements);
  const manifest = isUnchanged ? current.manifest : { features, requirements };
  return { applicationVersion, manifest };
}

/** Maps each of `features` that a voter keeps the group from adding to the reason. */
export function blockedFeaturesOf(
  features: readonly string[],
  voters: readonly VoterRelease[],
): Map<string, string> {
  const reasons = new Map<string, string>();
  for (const { id, isHeld, manifest } of voters) {
    const defined = new Set(manifest.features);
    for (const feature of features) {
      if (!defined.has(feature)) reasons.set(feature, `the code of member ${id} lacks it`);
      else if (isHeld && !reasons.has(feature))
        reasons.set(feature, `member ${id} runs with groupVersionMax`);
    }
  }
  return reasons;
}

const sizeOf = ({ requirements }: Manifest): number => requirements.length;

/** Ignores the order, so that members whose code differs only in order agree. */
function areEqual(a: readonly string[], b: readonly string[]): boolean {
  const set = new Set(a);
  return a.length === b.length && b.every((entry) => set.has(entry));
}
