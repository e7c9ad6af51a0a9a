/** What docs/internals/mutants.md, and whoever else wants to know, is made from. */

/** One line of results.json. */
export interface MutantRecord {
  readonly mutant: string;
  readonly rule: string;
  readonly file: string;
  /** A contract by its sentence, or a test by its name: whoever was the first to notice. */
  readonly firstReport: string;
  readonly contract: string | null;
  readonly test: string;
  readonly killer: string;
  readonly plainTest: string;
  readonly plainKiller: string;
  readonly seeds: string | null;
}

const head = `# Mutants

A mutant is one rule, broken on purpose: a short piece of one source file and what takes its place.
Each has to be killed by a test that it names, twice: with contracts, and without them, as
published. So no rule is kept by a contract alone. A mutant that no longer applies, that survives,
or that ends in a time-out fails the run.

\`\`\`sh
npm run mutants                                  # all of them
npm run mutants -- --only 'vote below'           # those whose file or name has these words
npm run mutants -- --jobs 2 --json               # two at a time; verdicts as JSON
npm run mutants -- --recent 80                   # those whose files changed last, as CI does
npm run mutants -- --write                       # and puts what was found into this document
\`\`\`

The test that killed a mutant the last time is tried first, then all that the mutant names. In the
end whatever has killed runs once more, on the sources as they are: a test that fails anyway kills
nobody. The lists are in \`tools/mutants/list\`, the results in \`tools/mutants/results.json\`. How
to add one: [CONTRIBUTING.md](../CONTRIBUTING.md).

Beside them stands whether a fixed range of seeds of the simulator finds the mutant, without
contracts. It decides nothing: random seeds do not find every broken rule; that is what the killers
are for.

A contract is named by its sentence if it was the first thing that was false; else the test is, in
quotation marks.

## Not here yet

| mutant | why |
|---|---|
| session table ahead of the state | both are saved by one call: there is no line to change |
`;

/** docs/internals/mutants.md, from what the last whole run found. */
export function renderMutantsDocument(results: readonly MutantRecord[]): string {
  const files = [...new Set(results.map(({ file }) => file))];
  const tables = files.map((file) => tableOf(file, results));
  return `${head}\n${tables.join('\n')}`;
}

function tableOf(file: string, results: readonly MutantRecord[]): string {
  const rows = results
    .filter((result) => result.file === file)
    .map(({ mutant, rule, firstReport, plainTest, seeds }) => {
      const cells = [mutant, rule, firstReport, `“${plainTest}”`, seeds ?? '–'];
      return `| ${cells.map(cell).join(' | ')} |`;
    });
  const columns = '| mutant | rule | first to report | without contracts | seeds |';
  const heading = `## ${file.replace('/src', '')}`;
  return [heading, '', columns, '|---|---|---|---|---|', ...rows, ''].join('\n');
}

const cell = (text: string): string => text.replaceAll('|', '\\|');
