/** The packages are published one at a time; see docs/decisions/publishing.md. */
import { expect, test } from 'vitest';
import { listPackages } from '../publishing/workspace.ts';
import { allFiles, read, root } from './source-files.ts';

const manifests = listPackages(root).map(({ manifest }) => manifest);
const ownAmong = (ranges = {}): [string, unknown][] =>
  Object.entries(ranges).filter(([name]) => name === 'rsl' || name.startsWith('@rsl/'));
/** These must bring what they need even if the package manager installs no peers. */
const selfContained = [
  '@rsl/client',
  '@rsl/node',
  '@rsl/simulator',
  'rsl',
  '@rsl/server',
  '@rsl/bench',
];

test.each(manifests)('$name has the other packages as peers, with caret ranges', (manifest) => {
  const peers = ownAmong(manifest.peerDependencies);
  expect(peers.filter(([, range]) => range !== 'workspace:^')).toEqual([]);
  const isSelfContained = selfContained.includes(manifest.name);
  const required = peers.filter(([name]) => manifest.peerDependenciesMeta?.[name] === undefined);
  expect(ownAmong(manifest.dependencies)).toEqual(isSelfContained ? required : []);
  if (!isSelfContained) return;
  const peersOfPeers = manifests
    .filter(({ name }) => manifest.peerDependencies?.[name] !== undefined)
    .filter(({ name }) => !selfContained.includes(name))
    .flatMap(({ peerDependencies }) => ownAmong(peerDependencies));
  expect(peers).toEqual(expect.arrayContaining(peersOfPeers));
});

test.each(manifests)('$name admits only the versions of Node that start', (manifest) => {
  expect(manifest).toHaveProperty('engines', { node: '>=26' });
});

test.each(['deploy', 'examples'])(
  'the images in %s run a version of Node that starts',
  (folder) => {
    const majors = allFiles(folder)
      .filter((path) => path.endsWith('Dockerfile'))
      .flatMap((path) => [...read(path).matchAll(/^(?:FROM node:|ARG NODE_VERSION=)(\d+)/gm)])
      .map(([, major]) => Number(major));
    expect(majors).not.toEqual([]);
    expect(majors.filter((major) => major < 26)).toEqual([]);
  },
);

test('the stores and transports import nothing that a third party lacks', () => {
  const adapters =
    /^packages\/((log-\w+|transport-\w+|storage|peering|addon)\/src|snapshot\/src\/store)\//;
  const sources = allFiles('packages').filter((path) => adapters.test(path));
  const importers = sources.filter((path) => /'@rsl\/[\w-]+\/internal'/.test(read(path)));
  expect(importers.filter((path) => !path.endsWith('.test.ts'))).toEqual([]);
});
