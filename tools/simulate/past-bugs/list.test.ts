/** Checks that the past bugs can still be brought back. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { applyMutant } from '../../mutants/mutant.ts';
import { disableContracts, pastBugs } from './list.ts';

const read = (file: string): string =>
  readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');

test.each(pastBugs)('every edit of $name applies exactly once', ({ edits, name }) => {
  const edited = new Map<string, string>();
  for (const edit of [...edits, disableContracts]) {
    const source = edited.get(edit.file) ?? read(edit.file);
    edited.set(edit.file, applyMutant(source, { ...edit, name }));
    expect(edited.get(edit.file)).not.toBe(source);
  }
});
