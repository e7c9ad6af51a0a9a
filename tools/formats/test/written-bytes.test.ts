/**
 * This code writes the same bytes as every RSL version, which can thus read them after a rollback.
 * If a test fails, see "How a format changes" in docs/reference/compatibility.md.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { clientMessageKinds } from '@rsl/client/src/protocol/client-messages.ts';
import type { StateMachine } from '@rsl/core';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { binaryTypes } from '@rsl/machine/src/values/object-types.ts';
import { tags, unpackTokens } from '@rsl/machine/src/values/tokens.ts';
import { withReleases } from '@rsl/node';
import { directoryNameOf } from '@rsl/node/src/host/directory-names.ts';
import { KeyValueMachine } from '@rsl/server/src/key-value-machine.ts';
import { snapshotEntryKinds } from '@rsl/server/src/state/save.ts';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { replay } from '@rsl/snapshot/offline';
import { describe, expect, test } from 'vitest';
import { readArchive } from '../archive.ts';
import { ItemsStore } from '../items-store.ts';
import { hostGroups } from '../node-fixtures.ts';
import { fixtureFile, listVersions } from '../versions.ts';
import { formatSamples, interfaceSamples } from '../samples/index.ts';
import { clientMessages } from '../samples/messages.ts';
import { itemsMachine, plainValues, stateValues, valuesMachine } from '../values.ts';
import { contentsOf, copyFixture } from './open-fixtures.ts';

const versions = listVersions();
const newest = versions.at(-1) as string;
const storedSamples = (version: string) => readArchive<string>(fixtureFile(version, 'samples'));

/** Loads the snapshot of a fixture into a new machine, saves it, and returns both files. */
async function saveAgain(
  version: string,
  name: string,
  create: (directory: string) => Promise<StateMachine>,
  group?: string,
) {
  const folder = copyFixture(version, name);
  const groupPath = group === undefined ? '' : join('groups', directoryNameOf(group));
  const stateMachine = await create(join(folder, 'data', groupPath));
  const snapshots = join(folder, 'data', groupPath, 'snapshots');
  const [original] = (await inspectSnapshots(snapshots)).snapshots;
  const log = await openDecidedLog(join(folder, 'data/log'), group === undefined ? {} : { group });
  const through = original?.meta?.slot ?? 0;
  const { saved } = await replay({ log, snapshots, stateMachine, through, to: join(folder, 'to') });
  return [original?.file, saved?.location].map((file = '') => fs.readFileSync(file, 'latin1'));
}

const createValues = async (directory: string) =>
  (await withReleases(valuesMachine, directory)).create();
const createItems = async (directory: string) =>
  (await withReleases(itemsMachine, directory)).create({ store: () => new ItemsStore() });

describe.each(versions)('as in version %s', (version) => {
  test('every encoder gives the same bytes, and no name is removed or changed', () => {
    const current = { ...formatSamples(), ...interfaceSamples() };
    const changes = Object.entries(storedSamples(version))
      .filter(([name, stored]) => current[name] !== stored)
      .map(([name, stored]) => ({ name, stored, current: current[name] }));
    expect(changes).toEqual([]);
  });

  test.each([
    ['a node', 'node-file', createValues, undefined],
    ['a state on disk', 'host', createItems, hostGroups.items],
    ['a server', 'server-file', async () => new KeyValueMachine(0), undefined],
  ])('%s saves the same snapshot file', async (_, name, create, group) => {
    const [original, saved] = await saveAgain(version, name, create, group);
    expect(saved).toBe(original);
  });
});

describe('the newest fixtures are complete; if not, add those of the next version', () => {
  test('they have every sample of a format', () => {
    const stored = storedSamples(newest);
    expect(Object.keys(formatSamples()).filter((name) => !(name in stored))).toEqual([]);
    const kinds = new Set(clientMessages.map(({ kind }) => kind));
    expect(kinds).toEqual(new Set(Object.keys(clientMessageKinds)));
  });

  test('they have every type of value', async () => {
    const values = { ...plainValues, ...stateValues };
    const stored = contentsOf(copyFixture(newest, 'node-file'));
    expect([...stored.plainValues, ...stored.stateValues]).toEqual(Object.keys(values));
    expect(Object.keys(values)).toEqual(expect.arrayContaining([...binaryTypes.keys()]));

    const machine = valuesMachine.create();
    await machine.editOffline((state) => {
      for (const [name, create] of Object.entries(values))
        state.values.push({ phase: '', name, value: create() });
    });
    const part = Buffer.concat([...(machine.save(1) as Iterable<Uint8Array>)]);
    const tokens = unpackTokens(part, /* after its length */ 4, part.length);
    const used = new Set(tokens.filter((_, i) => tokens[i - 1] === null));
    expect(Object.entries(tags).filter(([, tag]) => !used.has(tag))).toEqual([]);
  });

  test("they have a key of each of the server's types", () => {
    const checks = fs.readFileSync(join(copyFixture(newest, 'server-file'), 'checks.json'), 'utf8');
    const missing = Object.keys(snapshotEntryKinds).filter(
      (type) => !new RegExp(`:${type}[ "]`).test(checks),
    );
    expect(missing).toEqual(['end', 'removedKeys']);
  });
});
