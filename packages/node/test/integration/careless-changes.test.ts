/**
 * Deploys each of many careless changes in four ways. Either the deploy is safe, or it is refused
 * with a message that names the change. No acknowledged result changes, and no quorum is lost.
 */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkUpgrade, isRslError } from '../../src/index.ts';
import { patiently } from '../test-group.ts';
import { bugFix, type Change, changes } from '../upgrades/changes.ts';
import { FileHosts } from '../upgrades/file-hosts.ts';
import { MemoryHosts } from '../upgrades/memory-hosts.ts';
import { commands, type Edit, releaseWith } from '../upgrades/releases.ts';
import { type Hosts, ShopGroup } from '../upgrades/shop-group.ts';

type Deploy = (
  group: ShopGroup,
  change: Pick<Change, 'adds' | 'edit' | 'removes'>,
) => Promise<void>;

const notActive = { code: 'RSL_VERSION_NOT_ACTIVE' };

const call = (group: ShopGroup, id: number, command: string): Promise<unknown> | undefined =>
  group.node(id).commands[command]?.('sofa', patiently);

const deployOneAtATime: Deploy = async (group, { adds, edit, removes }) => {
  for (const id of group.ids) {
    await group.untilCanStop(id);
    if (id > 1 && adds) await expect(call(group, 1, adds)).rejects.toMatchObject(notActive);
    if (id > 1 && removes) await expect(call(group, 3, removes)).rejects.toMatchObject(notActive);
    await group.stop(id);
    await group.addEverywhere(group.ids.filter((other) => other !== id));
    await group.start(id, edit);
    await group.addEverywhere();
  }
};

const deployAllAtOnce: Deploy = async (group, { edit }) => {
  await group.stop(...group.ids);
  await group.startAll(edit);
};

async function expectSafe(group: ShopGroup, change: Change, deploy: Deploy): Promise<void> {
  const { adds, edit, fields = {}, next } = change;
  const slotBefore = await group.node(1).replica.barrier('linearizable', patiently);
  await deploy(group, change);
  // The leader adopts the release in its next slot, once it knows the code of all members.
  await group.untilCanStop(1);
  await group.until('the group runs the new version', async () => {
    await group.add(group.node(1));
    return group.node(1).status().settings.applicationVersion === (edit['version'] ?? 3);
  });
  await group.expectIntact();
  if (adds !== undefined) expect(await call(group, 1, adds)).toBe(2);
  expect(await group.node(1).queries.state(undefined, patiently)).toMatchObject(fields);
  if (next === undefined) return;
  await group.untilSavedAfter(slotBefore);
  await deploy(group, { edit: next });
  await group.expectIntact();
}

/** The start has nothing to replay, so only the other members can tell that the code differs. */
async function expectFirstMemberStops(group: ShopGroup, edit: Edit): Promise<void> {
  await group.untilCanStop(1);
  await group.stop(1);
  await group.start(1, edit);
  await group.add(group.node(1)).catch((error: unknown) => expect(isRslError(error)).toBe(true));
  await group.addEverywhere([2, 3]);
  const { results } = await group.node(2).queries.state(undefined, patiently);
  for (const [id, result] of group.acknowledged) expect(result).toBe(results.get(id));
  await group.until('node 1 stops', () => group.failures.has(1));
  expect(group.failures.get(1)).toMatchObject({ code: 'RSL_DIVERGED' });
  await group.stop(1);
  await group.start(1, {});
  const { replica } = group.node(1);
  await group.until('node 1 serves', () =>
    replica.status().alarms.every(({ kind }) => kind !== 'diverged'),
  );
  await group.expectIntact();
}

interface Way {
  readonly name: string;
  readonly isRolling: boolean;
  readonly hasSnapshot: boolean;
}

const ways: readonly Way[] = [
  { name: 'one node at a time', isRolling: true, hasSnapshot: false },
  { name: 'one node at a time, after a snapshot', isRolling: true, hasSnapshot: true },
  { name: 'all at once', isRolling: false, hasSnapshot: false },
  { name: 'all at once, after a snapshot', isRolling: false, hasSnapshot: true },
];

const verdictOf = ({ afterSnapshot, verdict }: Change, { hasSnapshot }: Way) =>
  hasSnapshot ? (afterSnapshot ?? verdict) : verdict;

async function prepare(group: ShopGroup, { hasSnapshot }: Way): Promise<void> {
  await group.create();
  if (hasSnapshot) await group.saveSnapshots();
}

// A refused start changes no file, so all refused changes are tried on the same stopped nodes.
describe.each(ways)('the start is refused: $name', (way) => {
  const stopped = way.isRolling ? [1] : [1, 2, 3];
  let group: ShopGroup<FileHosts>;

  beforeAll(async () => {
    group = new ShopGroup(await FileHosts.reserve(3));
    await prepare(group, way);
    if (way.isRolling) await group.untilCanStop(1);
    await group.stop(...stopped);
  });
  afterAll(() => group.dispose());

  for (const change of changes) {
    const [{ edit, name }, verdict] = [change, verdictOf(change, way)];
    if (!(verdict instanceof RegExp)) continue;
    test(name, async () => {
      for (const id of stopped) {
        const { code, message } = await group.expectRefusal(id, edit, verdict);
        // An invalid definition gives no machine to check.
        if (id > 1 || code === 'RSL_INVALID_OPTION') continue;
        const report = await checkUpgrade({
          machine: releaseWith(edit),
          dataDir: group.hosts.dataDir(id),
        });
        expect(report).toMatchObject({ canStart: false, refusal: { code, message } });
      }
      if (way.isRolling) await group.addEverywhere([2, 3]);
    });
  }

  test('the previous release starts again', async () => {
    for (const id of stopped) await group.start(id, {});
    await group.expectIntact();
  });
});

async function expectDeployed(hosts: Hosts, change: Change, way: Way): Promise<void> {
  const group = new ShopGroup(hosts);
  onTestFinished(() => group.dispose());
  await prepare(group, way);
  if (!way.isRolling) return expectSafe(group, change, deployAllAtOnce);
  if (verdictOf(change, way) === 'safe') return expectSafe(group, change, deployOneAtATime);
  return expectFirstMemberStops(group, change.edit);
}

// Each of these deploys needs a group of its own, and would mostly wait for real timers.
describe.each(ways)('the start succeeds: $name', (way) => {
  for (const change of changes) {
    if (verdictOf(change, way) instanceof RegExp) continue;
    test(change.name, () => expectDeployed(new MemoryHosts(3), change, way));
  }
});

test.each(ways.filter(({ hasSnapshot }) => !hasSnapshot))(
  'a command is fixed on real files: $name',
  async (way) => expectDeployed(await FileHosts.reserve(3), bugFix, way),
);

test.each([1, 2, 3])(
  'a majority refuses an edit that affects only the last call, made on node %i',
  async (id) => {
    const group = new ShopGroup(new MemoryHosts(3));
    onTestFinished(() => group.dispose());
    await group.create();
    await group.node(id).commands['unused']?.(undefined, patiently);
    await group.stop(...group.ids);
    const edit = { commands: { ...commands, unused: () => 'called' } };
    const starts = await Promise.allSettled(group.ids.map((other) => group.start(other, edit)));
    const refusals = starts.flatMap((start) =>
      start.status === 'rejected' ? start.reason.code : [],
    );
    expect(refusals.slice(0, 2)).toEqual(['RSL_REPLAY_MISMATCH', 'RSL_REPLAY_MISMATCH']);
  },
);
