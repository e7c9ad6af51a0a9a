/** Tests the removal of contracts for coverage. */
import { expect, test } from 'vitest';
import { withoutContracts } from './without-contracts.ts';

const remainingLines = (text: string): string[] =>
  withoutContracts('some.ts', text)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

test('removes contracts and the code that only they use', () => {
  const text = `
    const isFine = (n: number): boolean => n > 0 || n < -5;
    export class Some {
      #n = 0;
      change(by: number): number {
        requires(() => isFine(by), 'some-1 fine');
        const before = old(() => this.#snapshot());
        this.#n += by;
        ensures(() => this.#isNewerVersion(before), 'some-2 later', () => by > 0);
        if (CONTRACTS) checkAll(this);
        return by > 3 ? this.#n : 0;
      }
      #isNewerVersion(before: number): boolean {
        return before < this.#snapshot();
      }
      #snapshot(): number {
        return this.#n;
      }
    }`;
  expect(remainingLines(text)).toEqual([
    'export class Some {',
    '#n = 0;',
    'change(by: number): number {',
    'this.#n += by;',
    'return by > 3 ? this.#n : 0;',
    '}',
    '}',
  ]);
});

test('preserves line numbers and code that is used or exported', () => {
  const text = `import { requires } from '@rsl/contracts';
export const kept = (n: number): number => {
  requires(
    () => n > 0,
    'some-1 fine',
  );
  return used(n);
};
function used(n: number): number {
  return n;
}
`;
  const result = withoutContracts('some.ts', text);
  expect(result.split('\n')).toHaveLength(text.split('\n').length);
  expect(result).toContain('return used(n);');
  expect(result).toContain('function used');
  expect(result).not.toContain('some-1');
});
