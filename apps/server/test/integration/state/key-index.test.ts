/** Checks KeyIndex against a Map model. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Entry } from '../../../src/state/entry.ts';
import { KeyIndex } from '../../../src/state/key-index.ts';

const keys = Array.from({ length: 16 }, (_, n) => `key-${n}`);

test('behaves like a Map, including for keys in the overflow map', async () => {
  const step = fc.tuple(
    fc.constantFrom('add', 'add', 'replace', 'delete', 'clear'),
    fc.integer({ min: 0, max: 15 }),
  );
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 200 }), (steps) => {
      const index = new KeyIndex(4);
      const map = new Map<string, Entry>();
      for (const [name, n] of steps) {
        const entry = new Entry(`key-${n}`, '', 0);
        const exists = map.has(entry.key);
        if (name === 'clear' && n === 0) {
          index.clear();
          map.clear();
        } else if ((name === 'add' && !exists) || (name === 'replace' && exists)) {
          index[name](entry);
          map.set(entry.key, entry);
        } else if (name === 'delete' && exists) {
          index.delete(entry.key);
          map.delete(entry.key);
        }
        const isSame = keys.every((key) => index.get(key) === map.get(key));
        expect(isSame).toBe(true);
      }
    }),
    { seed: 6, numRuns: 200 },
  );
});
