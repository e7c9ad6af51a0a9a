/** Tests the dashboard's files and calculations. tools/cluster/integration runs it in a browser. */
import { expect, test } from 'vitest';
import { predictQuorum } from '../dashboard/membership.ts';
import { describeRelease, listDeploys } from '../dashboard/releases.ts';
import { markGaps, mergeSamples } from '../dashboard/samples.ts';
import { assetPaths, loadAsset } from '../src/http/assets.ts';

const samplesAt = (...seconds: number[]) => seconds.map((s) => ({ atMs: s * 1_000, members: {} }));

test('the page refers to exactly the other assets, by relative URLs', async () => {
  const page = new TextDecoder().decode((await loadAsset('/')).body);
  const paths = [...page.matchAll(/(?:src|href)="(.+?)"/g)].map(([, name]) => `/${name}`);
  expect(new Set(['/', ...paths])).toEqual(new Set(assetPaths));
  for (const path of paths) expect((await loadAsset(path)).body.length).toBeGreaterThan(0);
});

test('the history keeps five minutes, without duplicates', () => {
  expect(mergeSamples(samplesAt(1, 2, 301), samplesAt(301, 302), 302_000)).toEqual(
    samplesAt(2, 301, 302),
  );
});

test('the history continues on a member whose clock is behind', () => {
  expect(mergeSamples(samplesAt(1, 2, 3, 4), [], 2_500)).toEqual(samplesAt(1, 2));
});

test('a chart draws no line across missing samples', () => {
  expect(markGaps(samplesAt(1, 2, 9)).map(({ atMs }) => atMs)).toEqual([
    1_000, 2_000, 2_001, 9_000,
  ]);
});

test('the predicted quorum counts only voters that are voting', () => {
  const up = { role: 'voter', isVoting: true } as const;
  const down = { ...up, isVoting: false };
  expect(predictQuorum([up, up, up, up]).text).toMatch(/need 3 .* tolerate 1 failure/);
  expect(predictQuorum([up, up, down]).text).toContain('one more failure will stop it');
  expect(predictQuorum([up, down, { ...up, role: 'observer' }]).text).toContain('no quorum');
});

test("a member's release is marked as active, failed or not active", () => {
  const overview = { release: { active: 'a', failed: 'b', waitsFor: [] } };
  const texts = ['a', 'b', 'c', undefined].map((release) => describeRelease({ release }, overview));
  expect(texts).toEqual([
    'release a (active)',
    'release b (failed)',
    'release c (not active)',
    undefined,
  ]);
});

test('a deploy says what it is waiting for', () => {
  const deploysOf = (...waitsFor: number[]) => listDeploys({ release: { next: 'b', waitsFor } });
  expect([...deploysOf(2, 3), ...deploysOf(3), ...deploysOf()]).toMatchObject([
    { title: 'Deploying release b', detail: 'Waiting for members 2, 3 to start with it' },
    { detail: 'Waiting for member 3 to start with it' },
    { detail: 'Waiting for the leader to switch' },
  ]);
  expect(listDeploys({ release: { active: 'a', waitsFor: [] } })).toEqual([]);
});
