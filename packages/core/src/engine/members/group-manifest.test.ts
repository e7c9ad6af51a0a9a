/** Tests how a group's version and manifest follow from those of its voters. */
import { expect, test } from 'vitest';
import { encodeManifest, type Manifest, manifestBytesMax } from '../../codec/manifest.ts';
import { blockedFeaturesOf, targetRelease, type VoterRelease } from './group-manifest.ts';

/** Parses `<version>:<features>:<requirements>`, which has one letter per entry. */
function parse(text: string): { applicationVersion: number; manifest: Manifest | undefined } {
  const [version, features, requirements = ''] = text.split(':');
  const manifest =
    features === undefined
      ? undefined
      : { features: features.split(''), requirements: requirements.split('') };
  return { applicationVersion: Number(version), manifest };
}

/** Parses voters, separated by spaces. Those that end in `:held` run with `groupVersionMax`. */
const votersOf = (texts: string): VoterRelease[] =>
  texts.split(' ').map((text, i) => {
    const { applicationVersion: version, manifest } = parse(text);
    return {
      id: i + 1,
      version,
      manifest: manifest as Manifest,
      isHeld: text.endsWith(':held'),
      isBehind: text.endsWith(':behind'),
    };
  });

test.each([
  // The behavior, the group, the voters, whether all are current, and the target.
  ['a new group starts without absent voters', '1', '2:ab:M', false, '2:ab:M'],
  ['a new group starts with its oldest code', '1', '2:ab:M 1:ac:H', true, '1:a:H'],
  ['a new group prefers fewer requirements', '1', '1:a:HK 1:a:H', true, '1:a:H'],
  ['a first manifest does not lower the version', '3', '2:a:', true, '3:a:'],
  ['a feature that all voters have is added', '1:a:', '1:ab: 1:ba:', true, '1:ab:'],
  ['a feature that one voter lacks is not added', '1:a:', '1:ab: 1:a:', true, '1:a:'],
  ['an absent voter blocks a new feature', '1:a:', '1:ab: 1:ab:', false, '1:a:'],
  ['a held voter blocks a new feature', '1:a:', '1:ab: 1:ab::held', true, '1:a:'],
  ['a feature that one voter loses is dropped', '1:ab:', '1:ab: 1:a:', true, '1:a:'],
  ['a voter that is behind drops nothing', '1:ab:', '1:abc: 1:ac::behind', true, '1:acb:'],
  ['an absent voter does not delay a drop', '1:ab:', '1:ab: 1:a:', false, '1:a:'],
  ['a rename first drops the old name', '1:ab:', '1:ab: 1:ac:', true, '1:a:'],
  ['a requirement that all voters have is adopted', '1:a:', '1:a:H 1:a:H', true, '1:a:H'],
  ['a requirement that one voter lacks waits', '1:a:', '1:a:H 1:a:', true, '1:a:'],
  ['an absent voter blocks a requirement', '1:a:', '1:a:H 1:a:H', false, '1:a:'],
  ['a held voter blocks a requirement', '1:a:', '1:a:H 1:a:H:held', true, '1:a:'],
  ['the version rises with its features', '1:a:', '2:ab:M 2:ab:M', true, '2:ab:M'],
  ['the version rises to the lowest', '1:a:', '3:a: 2:a:', true, '2:a:'],
  ['the version rises to where it is held', '1:a:', '2:ab:M:held 2:ab:M', true, '2:a:M'],
  ['an absent voter blocks the version', '1:a:', '2:ab:M 2:ab:M', false, '1:a:'],
  ['different migrations block a version and its features', '1:a:', '2:ab:M 2:ab:N', true, '1:a:'],
  ['older code undoes no version or migration', '2:a:M', '1:ab: 1:ab:', true, '2:a:M'],
  ['the order of entries does not matter', '1:ab:HK', '1:ba:KH 1:ab:HK', true, '1:ab:HK'],
])('%s', (_, group, voters, areAllCurrent, expected) => {
  const current = parse(group);
  const target = targetRelease(current, votersOf(voters), areAllCurrent);
  expect(target).toEqual(parse(expected));
  // The leader proposes a manifest whenever the object differs.
  expect(target.manifest === current.manifest).toBe(expected.slice(1) === group.slice(1));
  expect(targetRelease(current, votersOf(voters).toReversed(), areAllCurrent)).toEqual(target);
});

test('nothing changes while no voter has reported', () => {
  const current = parse('1:a:H');
  expect(targetRelease(current, [], true)).toBe(current);
});

test('features are not added if the manifest would exceed its size limit', () => {
  // Each voter's manifest fits, but their features do not fit with the group's requirements.
  const large = (letter: string): string => letter.repeat(manifestBytesMax / 2);
  const current = { applicationVersion: 1, manifest: { features: [], requirements: [large('R')] } };
  const voters = votersOf('1::H 1::K').map((voter) => ({
    ...voter,
    manifest: { ...voter.manifest, features: [large('a')] },
  }));
  const { manifest } = targetRelease(current, voters, true);
  expect(encodeManifest(manifest).length).toBeLessThanOrEqual(manifestBytesMax);
});

test('names the voter that blocks each feature, and prefers one that lacks it', () => {
  expect(blockedFeaturesOf(['a', 'b'], votersOf('1:ab: 1:ab:')).size).toBe(0);
  expect(Object.fromEntries(blockedFeaturesOf(['a', 'b'], votersOf('1:a: 1:ab::held')))).toEqual({
    a: 'member 2 runs with groupVersionMax',
    b: 'the code of member 1 lacks it',
  });
});
