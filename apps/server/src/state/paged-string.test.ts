/** Compares a paged string with a plain one, under writes at and around the page boundaries. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pageBytes, PagedString } from './paged-string.ts';

const nearBoundary = fc
  .tuple(fc.nat(3), fc.constantFrom(-1, 0, 1, 500))
  .map(([pages, shift]) => Math.max(0, pages * pageBytes + shift));

test('writes match those to a plain string, leave copies alone, and can be undone', async () => {
  const property = fc.property(fc.array(fc.tuple(nearBoundary, nearBoundary)), (writes) => {
    const paged = new PagedString();
    let plain = '';
    const history = writes.map(([offset, length], i) => {
      const text = String.fromCharCode(0xf0 + i).repeat(length + 1);
      const [before, copy] = [plain, paged.cloneForWriting()];
      const undo = paged.undoOfWrite(offset, text.length);
      paged.write(offset, text);
      plain =
        plain.padEnd(offset, '\0').slice(0, offset) + text + plain.slice(offset + text.length);
      expect([paged.length, paged.toString()]).toEqual([plain.length, plain]);
      expect(paged.slice(length, offset + 9)).toBe(plain.slice(length, offset + 9));
      expect(paged.charCodeAt(offset)).toBe(plain.charCodeAt(offset));
      return { before, copy, undo };
    });
    for (const { before, copy, undo } of history.reverse()) {
      undo();
      expect([paged.length, paged.pages]).toEqual([before.length, PagedString.of(before).pages]);
      expect(copy.toString()).toBe(before);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
