/** Tests how docs/internals/contracts.md selects the tests of each contract. */
import { expect, test } from 'vitest';
import { renderContractsDocument, parseDocumentedTests } from './document.ts';
import type { TestCoverage } from './test-coverage.ts';
import type { Contract } from './scan.ts';

const contract: Contract = {
  id: 'x-1',
  sentence: 'x-1: a | b',
  kind: 'ensures',
  file: 'packages/core/src/paxos/x.ts',
  scope: 'X.add',
  isConditional: true,
};
const [sentence, otherSentence] = [contract.sentence, 'y-1: another'];

const createCoverage = (file: string, title: string, ...sentences: string[]): TestCoverage => ({
  file: `packages/core/${file}`,
  title,
  applied: new Set(sentences),
  checked: new Set(sentences),
});

/** Returns the test and property cells of the contract's row. */
function renderCells(tests: readonly TestCoverage[], previousDocument = ''): string[] {
  const rows = renderContractsDocument([contract], {
    tests,
    previous: parseDocumentedTests(previousDocument),
  }).split('\n');
  return (rows.find((row) => row.startsWith('| x-1 ')) ?? '').slice(0, -2).split(' | ').slice(4);
}

test('lists a contract under the heading of its file', () => {
  const text = renderContractsDocument([contract], {
    tests: [],
    previous: new Map(),
  });
  expect(text).toContain('## core: paxos/x.ts\n');
  expect(text).toContain('| x-1 | `X.add` | a \\| b | ensures, *when* |  |  |\n');
});

test('prefers a test that targets the contract over one that only reaches it', () => {
  const targeted = createCoverage('test/contracts/x.test.ts', sentence, sentence, otherSentence);
  expect(renderCells([createCoverage('src/a.test.ts', 'short', sentence), targeted])[0]).toBe(
    '`contracts/x`',
  );
});

test('otherwise prefers the test of the same file, then the one reaching fewest contracts', () => {
  const tests = [
    createCoverage('src/engine/a.test.ts', 'in real time', sentence),
    createCoverage('src/paxos/b.test.ts', 'far', sentence, otherSentence),
    createCoverage('src/paxos/c.test.ts', 'near', sentence),
    createCoverage('src/paxos/d.test.ts', 'past it', otherSentence),
    createCoverage('test/properties/e.test.ts', 'random', sentence),
  ];
  expect(renderCells(tests)[0]).toBe('*c: “near”*');
  expect(
    renderCells([
      ...tests,
      createCoverage('src/paxos/x.test.ts', 'own', sentence, otherSentence),
    ])[0],
  ).toBe('*x: “own”*');
});

test('retains the previously listed test while it still reaches the contract', () => {
  const [a, b] = [
    createCoverage('src/a.test.ts', 'one', sentence),
    createCoverage('src/b.test.ts', 'two', sentence),
  ];
  const previousDocument = renderContractsDocument([contract], {
    tests: [b],
    previous: new Map(),
  });
  expect(renderCells([a, b], previousDocument)[0]).toBe('*b: “two”*');
  expect(renderCells([a], previousDocument)[0]).toBe('*a: “one”*');
});

test('lists the property test that reaches the fewest contracts', () => {
  const tests = [
    createCoverage('test/properties/a.test.ts', 'one', sentence),
    createCoverage('test/properties/a.test.ts', 'two', otherSentence),
    createCoverage('test/properties/b.test.ts', 'one', sentence),
    createCoverage('test/simulate.test.ts', 'seeds', sentence),
  ];
  expect(renderCells(tests)[1]).toBe('`b`');
  expect(renderCells(tests.slice(-1))[1]).toBe('`simulate`');
});
