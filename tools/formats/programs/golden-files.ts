/**
 * Presents the golden files of the packages as samples. Each package compares its code with those
 * files, so rewriting one only moves the failure to the comparison with the released commits.
 */
import fs from 'node:fs';
import { type Samples, samplesOf } from '../samples/sample.ts';
import { pathOf } from './format-numbers.ts';

const read = (file: string): string => fs.readFileSync(pathOf(file), 'utf8');

function hexFilesOf(name: string): Record<string, string> {
  const folder = `packages/${name}/test/fixtures`;
  const files = fs.readdirSync(pathOf(folder)).filter((file) => file.endsWith('.hex'));
  return Object.fromEntries(
    files.map((file) => [`${name} ${file}`, read(`${folder}/${file}`).replace(/#.*|\s/g, '')]),
  );
}

export const goldenSamples = (): Samples => ({
  ...samplesOf('golden frame', JSON.parse(read('packages/core/test/fixtures/frames.json'))),
  ...samplesOf('golden file', { ...hexFilesOf('peering'), ...hexFilesOf('transport-tcp') }),
});
