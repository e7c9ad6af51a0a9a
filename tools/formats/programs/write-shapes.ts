/** Writes the format numbers, the fields and the golden files to the folder in its argument. */
import fs from 'node:fs';
import { join } from 'node:path';
import { writeArchive } from '../archive.ts';
import { fieldSamples } from './field-samples.ts';
import { type Format, formatConstants, numberOf, pathOf } from './format-numbers.ts';
import { goldenSamples } from './golden-files.ts';

const write = (name: string, content: object): void =>
  writeArchive(join(process.argv[2] as string, `${name}.json.gz`), content);

// This program also runs in the checkouts of earlier commits, which lack the later formats.
const formats = (Object.keys(formatConstants) as Format[]).filter((format) =>
  fs.existsSync(pathOf(formatConstants[format][1])),
);
write('numbers', Object.fromEntries(formats.map((format) => [format, numberOf(format)])));
write('golden', goldenSamples());
write('fields', await fieldSamples());
