/**
 * Makes a sample of each field that a type declares or a real run shows. Whether a run shows an
 * optional field can depend on timing, but its type declares it, so the union is always the same.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Samples } from '../samples/sample.ts';
import { declaredFields } from './declared-fields.ts';
import { observedFields } from './observed-fields.ts';

export async function fieldSamples(): Promise<Samples> {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-fields-'));
  try {
    const lists = [declaredFields(), await observedFields(dataDir)].flatMap((one) =>
      Object.entries(one),
    );
    const names = lists.flatMap(([of, fields]) => fields.map((field) => `${of} field: ${field}`));
    return Object.fromEntries(names.sort().map((name) => [name, 'present']));
  } finally {
    fs.rmSync(dataDir, { recursive: true, force: true });
  }
}
