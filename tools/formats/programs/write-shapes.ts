/** Writes the format numbers, the fields and the golden files to the folder in its argument. */
import { join } from 'node:path';
import { writeArchive } from '../archive.ts';
import { fieldSamples } from './field-samples.ts';
import { type Format, formatConstants, numberOf } from './format-numbers.ts';
import { goldenSamples } from './golden-files.ts';

const write = (name: string, content: object): void =>
  writeArchive(join(process.argv[2] as string, `${name}.json.gz`), content);

const formats = Object.keys(formatConstants) as Format[];
write('numbers', Object.fromEntries(formats.map((format) => [format, numberOf(format)])));
write('golden', goldenSamples());
write('fields', await fieldSamples());
