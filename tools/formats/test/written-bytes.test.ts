/**
 * This code writes the same bytes as every released commit that has the same format numbers.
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
import {
  adviceFor,
  findUnnumberedChanges,
  hasSameNumbers,
  numberedCommits,
  releasedNumbers,
} from '../format-rules.ts';
import { type Format, numberOf } from '../programs/format-numbers.ts';
import { goldenSamples } from '../programs/golden-files.ts';
import { checks } from '../server-fixtures.ts';
import { fixtureFile } from '../versions.ts';
import { formatSamples, interfaceSamples } from '../samples/index.ts';
import { clientMessages } from '../samples/messages.ts';
import { itemsMachine, plainValues, stateValues, valuesMachine } from '../values.ts';
import { copyFixture } from './open-fixtures.ts';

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

const isStableName = (name: string): boolean => /^(CLI|operation|metric|error):/.test(name);

const storedSamples = (commit: string, keep: (name: string) => boolean) =>
  Object.entries(readArchive<string>(fixtureFile(commit, 'samples'))).filter(([name]) =>
    keep(name),
  );

test('no encoder gives other bytes under an old number', () => {
  const storedIn = (commit: string) =>
    Object.fromEntries(storedSamples(commit, (name) => !isStableName(name)));
  expect(findUnnumberedChanges(formatSamples(), storedIn)).toEqual([]);
});

test('no golden file has other bytes under an old number', () => {
  const storedIn = (commit: string) => readArchive<string>(fixtureFile(commit, 'golden'));
  expect(findUnnumberedChanges(goldenSamples(), storedIn)).toEqual([]);
});

describe.each(numberedCommits)('compared with %s', (commit) => {
  test('no format has a lower number', () => {
    for (const [format, number] of Object.entries(releasedNumbers(commit)))
      expect(numberOf(format as Format), format).toBeGreaterThanOrEqual(number);
  });

  test('no command, flag, operation, metric or error code is removed or changed', () => {
    const current = interfaceSamples();
    const changes = storedSamples(commit, isStableName)
      .filter(([name, stored]) => current[name] !== stored)
      .map(([name, stored]) => ({ name, stored, current: current[name] }));
    expect(changes).toEqual([]);
  });

  const snapshotFormats = ['protocol version', 'layout', 'snapshot format'] as const;
  const createServer = async () => new KeyValueMachine(0);
  const cases = [
    ['a node', 'node-file', createValues, undefined, snapshotFormats],
    ['a state on disk', 'host', createItems, hostGroups.items, snapshotFormats],
    ['a server', 'server-file', createServer, undefined, ['server version', ...snapshotFormats]],
  ] as const;
  for (const [title, name, create, group, formats] of cases) {
    if (!hasSameNumbers(commit, formats)) continue;
    test(`${title} saves the same snapshot file`, async () => {
      const [original, saved] = await saveAgain(commit, name, create, group);
      expect(saved, formats.map(adviceFor).join(', or ')).toBe(original);
    });
  }
});

describe('the writers of the next fixtures are complete', () => {
  test('they have a sample of every kind of client message', () => {
    const kinds = new Set(clientMessages.map(({ kind }) => kind));
    expect(kinds).toEqual(new Set(Object.keys(clientMessageKinds)));
  });

  test('they have every type of value', async () => {
    const values = { ...plainValues, ...stateValues };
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
    const missing = Object.keys(snapshotEntryKinds).filter(
      (type) => !new RegExp(`:${type}[ "]`).test(JSON.stringify(checks)),
    );
    expect(missing).toEqual(['end', 'removedKeys']);
  });
});
