/**
 * Makes the changesets bump every package whose code has changed, or whose peer gets a major
 * version. Changesets does not know that private packages are bundled into published ones. Paths
 * are relative to the root of the checkout.
 */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import parse from '@changesets/parse';

const bumpsInOrder = ['none', 'patch', 'minor', 'major'];

/** Returns the manifest of each package, with its `directory`, by name. */
export function readPackages() {
  const directories = ['packages', 'apps']
    .flatMap((parent) => readdirSync(parent).map((name) => `${parent}/${name}`))
    .filter((directory) => existsSync(`${directory}/package.json`));
  return new Map(
    directories.map((directory) => {
      const manifest = JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
      return [manifest.name, { ...manifest, directory }];
    }),
  );
}

/** Returns the changesets to write, as `{ path, text, originalText }`. */
export function completeChangesets() {
  const packages = readPackages();
  const published = [...packages.values()]
    .filter((one) => !one.private)
    .map((one) => ({ ...one, contents: contentsOf(one, packages) }));
  const containersOf = (name) =>
    published.filter(({ contents }) => contents.has(packages.get(name))).map((one) => one.name);
  const isPrivate = ({ name }) => packages.get(name)?.private;

  const edits = [];
  const bumped = new Set();
  const majors = new Set();
  for (const file of readdirSync('.changeset').filter((name) => /(?<!^README)\.md$/.test(name))) {
    const path = `.changeset/${file}`;
    const originalText = readFileSync(path, 'utf8');
    const { releases: bumps, summary } = parse(originalText);
    const replaced = bumps.flatMap((bump) =>
      isPrivate(bump) ? containersOf(bump.name).map((name) => ({ ...bump, name })) : bump,
    );
    for (const { name, type } of replaced) {
      if (type !== 'none') bumped.add(name);
      if (type === 'major') majors.add(name);
    }
    if (bumps.some(isPrivate)) edits.push({ path, text: format(replaced, summary), originalText });
  }

  // Changesets would give these a patch, which a caret range accepts although its peers conflict.
  const dependents = dependentsOf(majors, published);
  for (const name of dependents) bumped.add(name);
  if (dependents.length > 0)
    edits.push({
      path: `.changeset/major-dependents-${randomUUID()}.md`,
      text: format(
        dependents.map((name) => ({ name, type: 'major' })),
        'Needs a new major version of another RSL package.',
      ),
    });

  // Another package may already use such a change, and would fail with the published version.
  const patches = published
    .filter((one) => !bumped.has(one.name) && hasChangedSinceTag(one))
    .map(({ name }) => ({ name, type: 'patch' }));
  if (patches.length > 0)
    edits.push({
      path: `.changeset/unlisted-changes-${randomUUID()}.md`,
      text: format(patches, 'Internal changes.'),
    });
  return edits;
}

/** Returns the other packages that have one of `names` as a peer, directly or through others. */
function dependentsOf(names, published) {
  const reached = new Set(names);
  for (const peer of reached)
    for (const { name, peerDependencies = {} } of published)
      if (peer in peerDependencies) reached.add(name);
  return [...reached.difference(names)];
}

/**
 * Returns `container` and the private packages that it bundles. This follows the imports, because
 * `devDependencies` also lists packages that only the tests use.
 */
function contentsOf(container, packages) {
  const contents = new Set([container]);
  for (const { directory } of contents) {
    for (const file of readdirSync(`${directory}/src`, { recursive: true, encoding: 'utf8' })) {
      if (!/(?<!\.test)\.tsx?$/.test(file)) continue;
      const code = readFileSync(`${directory}/src/${file}`, 'utf8');
      for (const name of code.match(/(?<=(?:from |import[ (])')@rsl\/[\w-]+/g) ?? [])
        if (packages.get(name)?.private) contents.add(packages.get(name));
    }
  }
  return contents;
}

/** Returns false if the version has no tag, because it is then still to be published. */
function hasChangedSinceTag({ name, version, contents }) {
  const tag = `refs/tags/${name}@${version}`;
  if (spawnSync('git', ['show-ref', '--verify', tag]).status !== 0) return false;
  const sources = [...contents].flatMap(({ directory }) =>
    ['src', 'native', 'dashboard', 'tsup.config.ts'].map((path) => `${directory}/${path}`),
  );
  const paths = [...sources, ':!*.test.ts', ':!*/test/*'];
  return spawnSync('git', ['diff', '--quiet', tag, '--', ...paths]).status !== 0;
}

/** A package that is listed twice gets the higher of its bumps. */
function format(bumps, summary) {
  const rankOf = ({ type }) => bumpsInOrder.indexOf(type);
  const ascending = bumps.toSorted((a, b) => rankOf(a) - rankOf(b));
  const lines = new Map(ascending.map(({ name, type }) => [name, `'${name}': ${type}\n`]));
  return `---\n${[...lines.values()].join('')}---\n\n${summary}\n`;
}
