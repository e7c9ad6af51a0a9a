/** Runs every `.script` file in test/scripts as a test. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runScript } from '../../scripts/interpreter.ts';

const scriptsFolder = new URL('../../scripts/', import.meta.url);

const readScripts = (folder: URL): readonly (readonly [string, string])[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.script'))
    .map((name) => [name, readFileSync(new URL(name, folder), 'utf8')] as const);

const summaryOf = (script: string): string => /^# (.+)/.exec(script)?.[1] ?? '';

for (const [name, script] of readScripts(scriptsFolder)) {
  test(`${name}: ${summaryOf(script)}`, () => runScript(script));
}

test('every script starts with a comment that summarizes it', () => {
  const withoutSummary = readScripts(scriptsFolder).filter(
    ([, script]) => summaryOf(script) === '',
  );
  expect(withoutSummary).toEqual([]);
});

test('a script fails on a false expectation or an unknown action', async () => {
  const badLines = ['executed 1 x', 'state 1 non-voter', 'no-leader 3000', 'outcome x', 'fly 1'];
  for (const line of badLines)
    await expect(runScript(`lead 1\n${line}`), line).rejects.toThrow(line);
});
