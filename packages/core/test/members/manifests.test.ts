/** Tests how a group's manifest, the list of what its code defines, gets into the log. */
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Manifest, Release } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { sealBatch } from '../../src/codec/batch.ts';
import { type GroupSettings, initialGroupSettings } from '../../src/codec/group-settings.ts';
import { checksumOfManifest, manifestBytesMax } from '../../src/codec/manifest.ts';
import { encodeSubBatch } from '../../src/codec/sub-batch.ts';
import { highestLimits } from '../../src/limits.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { encodeControl } from '../../src/sessions/control.ts';
import { bytesOf, Cluster, clusterMode, until } from '../cluster.ts';
import { StandaloneMachine } from '../standalone-machine.ts';

const manifestOf = (...features: string[]): Manifest => ({ features, requirements: [] });

/** Keeps what the library last reported to its release. */
class ReleasedMachine extends DigestMachine {
  readonly version = 2;
  readonly release: Release;
  settings: GroupSettings | undefined;
  blocked: ReadonlyMap<string, string> = new Map();

  constructor(manifest: Manifest) {
    super();
    this.release = {
      manifestAt: () => manifest,
      onGroupSettings: (settings) => void (this.settings = settings),
      onBlockedFeatures: (reasons) => void (this.blocked = reasons),
      rehearseUpgrade: async () => {},
      startAudits() {},
      takeAuditRequest: () => false,
      slotChecksum: 0,
      describeSlotsAfter: () => '',
    };
  }
}

describe('a change of settings', () => {
  const [a, ab] = [manifestOf('a'), manifestOf('a', 'b')];

  function createReplica() {
    const machine = new ReleasedMachine(ab);
    const replica = new StandaloneMachine(machine);
    /** Executes a change that a leader derived from the manifest `base`. */
    const change = (base: Manifest | undefined, changes: Partial<GroupSettings>): void => {
      const settings = { ...initialGroupSettings, ...changes };
      const manifestChecksum = checksumOfManifest(base);
      const command = encodeControl({ kind: 'settings', settings, manifestChecksum });
      const header = { origin: 0, runId: 0, firstSequence: 0, isControl: true };
      replica.executeValue(sealBatch(1, zeroBallot, [encodeSubBatch(header, [command])]));
    };
    return { change, machine, state: replica.state, log: replica.log };
  }

  test('is ignored if its leader had not executed the latest manifest', () => {
    const { change, machine } = createReplica();
    change(undefined, { manifest: a });
    change(a, { manifest: ab });
    for (const stale of [undefined, a]) change(stale, { applicationVersion: 2, manifest: a });
    expect(machine.settings).toEqual({ ...initialGroupSettings, manifest: ab });
    change(ab, { applicationVersion: 2 });
    expect(machine.settings).toMatchObject({ applicationVersion: 2, manifest: ab });
  });

  test.each<[string, boolean, Manifest | undefined, Partial<GroupSettings>]>([
    ['raises the version', true, ab, { applicationVersion: 2 }],
    ['drops a feature', true, ab, { manifest: a }],
    ['renames a feature', true, ab, { manifest: manifestOf('a', 'c') }],
    ['adds a feature', false, a, { manifest: ab }],
    ['changes a limit', false, ab, { payloadBytesMax: 70_000 }],
    ['starts a group', false, undefined, { applicationVersion: 2, manifest: ab }],
  ])('that %s requests a snapshot: %s', (_, isRequested, before, changes) => {
    const { change, state } = createReplica();
    change(undefined, { manifest: before });
    change(before, changes);
    expect(state.isSnapshotRequested).toBe(isRequested);
  });

  test('survives in a snapshot', async () => {
    const { change, state } = createReplica();
    change(undefined, { manifest: ab });
    const other = createReplica();
    await other.state.load(1, state.save());
    other.log.truncate(2);
    expect(other.machine.settings?.manifest).toEqual(ab);
    other.change(ab, { manifest: a });
    expect(other.machine.settings?.manifest).toEqual(a);
  });
});

describe.each([false, true])('with a worker: %s', (useWorker) => {
  function createCluster(manifestFor: (id: number) => Manifest, limits = {}) {
    clusterMode.useWorker = useWorker;
    const cluster = new Cluster({ limits, machine: (id) => new ReleasedMachine(manifestFor(id)) });
    onTestFinished(async () => {
      clusterMode.useWorker = false;
      await cluster.close();
    });
    const machineOf = (id: number) => cluster.machines.get(id) as ReleasedMachine;
    const untilAdopted = ({ features }: Manifest): Promise<void> =>
      until('all replicas have the manifest', () =>
        cluster.ids.every(
          (id) => machineOf(id).settings?.manifest?.features.join() === features.join(),
        ),
      );
    return { cluster, machineOf, untilAdopted };
  }

  /** The encoding of a manifest with one feature takes 7 more bytes than the feature. */
  const ofSize = (bytes: number): Manifest => manifestOf('x'.repeat(bytes - 7));

  test('a feature is added with the last voter, and dropped with the first', async () => {
    const upgraded = new Set([1, 2]);
    const { cluster, machineOf, untilAdopted } = createCluster((id) =>
      upgraded.has(id) ? manifestOf('a', 'b') : manifestOf('a'),
    );
    await cluster.bootstrap();
    await untilAdopted(manifestOf('a'));
    await until('a reason', () => machineOf(1).blocked.size > 0);
    expect([...machineOf(1).blocked]).toEqual([['b', 'the code of member 3 lacks it']]);

    upgraded.add(3);
    await cluster.stop(3);
    await cluster.start(3);
    await untilAdopted(manifestOf('a', 'b'));
    await until('no reason', () => machineOf(1).blocked.size === 0);

    upgraded.delete(2);
    await cluster.stop(2);
    await cluster.start(2);
    await untilAdopted(manifestOf('a'));
  });

  test('the largest manifest works with the lowest limits', async () => {
    const lowest = Object.keys(highestLimits).map((key) => [key, key === 'membersMax' ? 3 : 1]);
    const largest = ofSize(manifestBytesMax);
    const { cluster, untilAdopted } = createCluster(() => largest, Object.fromEntries(lowest));
    await cluster.bootstrap();
    await Promise.all(cluster.ids.map((id) => cluster.replica(id).propose(bytesOf('x'))));
    await untilAdopted(largest);
  });

  test('a larger manifest is refused at startup', async () => {
    const { cluster } = createCluster(() => ofSize(manifestBytesMax + 1));
    await expect(cluster.start(1)).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
      message: expect.stringContaining(`the limit is ${manifestBytesMax}`),
    });
  });
});
