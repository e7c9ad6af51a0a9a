/** Keeps apps/server/commands.md current. Run it with `-u` to rewrite the page. */
import { readFileSync } from 'node:fs';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { findCommand } from '@rsl/fixtures/server/database.ts';
import { expect, test } from 'vitest';
import { unsupportedReasons } from '../../src/server-commands/unsupported.ts';
import { useReference } from './reference.ts';

const reference = useReference();
const path = packagePath('@rsl/server', 'commands.md');
const generated = /(?<=<!-- generated from the command table -->\n)[^]*(?=<!-- end of generated)/;

const titles = {
  string: 'Strings',
  generic: 'Keys and expiry',
  hash: 'Hashes',
  list: 'Lists',
  set: 'Sets',
  'sorted-set': 'Sorted sets',
  stream: 'Streams',
  transactions: 'Transactions',
  pubsub: 'Pub/sub',
  scripting: 'Scripts',
  connection: 'Connections',
  server: 'Server',
  cluster: 'Cluster',
  sentinel: 'Sentinel',
  bitmap: 'Bitmaps',
  hyperloglog: 'HyperLogLog',
  geo: 'Geospatial indexes',
};

const exists = (name: string): boolean => findCommand(name) !== undefined;
const groupOf = (name: string): string => reference.grammar[name]?.group ?? name;
/** Redis reports SENTINEL only in Sentinel mode. */
const allNames = (): string[] => [...Object.keys(reference.grammar), 'sentinel'].sort();
const formatNames = (names: readonly string[]): string =>
  names.map((name) => `\`${name.toUpperCase()}\``).join(', ');
const wrap = (text: string): string => (text.match(/\S.{0,116}(?= |$)/g) ?? []).join('\n  ');

/** Returns a list with an item for each distinct note, which names the commands that have it. */
function renderNotes(
  names: readonly string[],
  noteOf: (name: string) => string | undefined,
): string {
  return [...new Set(names.flatMap((name) => noteOf(name) ?? []))]
    .map((note) => wrap(`- ${formatNames(names.filter((name) => noteOf(name) === note))}: ${note}`))
    .join('\n');
}

function renderDifferences([group, title]: readonly [string, string]): string[] {
  const names = allNames().filter((name) => groupOf(name) === group);
  const notes = renderNotes(names, (name) => findCommand(name)?.differenceFromRedis);
  return notes === '' ? [] : [`### ${title}`, notes];
}

test('every command of Redis exists, or is omitted for a stated reason', () => {
  const missing = allNames().filter((name) => !exists(name));
  expect(missing).toEqual([...unsupportedReasons.keys()].sort());
});

test('the compatibility page lists every unsupported command and every difference', async () => {
  expect(allNames().filter((name) => !(groupOf(name) in titles))).toEqual([]);
  const text = readFileSync(path, 'utf8');
  expect(text).toMatch(generated);
  const lists = [
    '## Unsupported commands',
    renderNotes(allNames(), (name) => unsupportedReasons.get(name)),
    '## Differences by command',
    ...Object.entries(titles).flatMap(renderDifferences),
  ].join('\n\n');
  await expect(text.replace(generated, () => `\n${lists}\n\n`)).toMatchFileSnapshot(path);
});
