/** Tests that the library finds the `vm` context in which it runs. */
import fs from 'node:fs';
import vm from 'node:vm';
import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { findOwnContext } from './own-context.ts';

test('the main context needs no object', () => {
  expect(findOwnContext()).toBeUndefined();
});

test("finds a test runner's context, and leaves no global in it", async () => {
  const source = fs.readFileSync(new URL('own-context.ts', import.meta.url), 'utf8');
  const { code } = await transform(source, { loader: 'ts', format: 'cjs' });
  const context = vm.createContext({});
  const module = { exports: { findOwnContext } };
  const load = vm.compileFunction(code, ['module', 'require'], { parsingContext: context });
  Reflect.apply(load, undefined, [module, () => vm]);
  expect(module.exports.findOwnContext()).toBe(context);
  expect(Reflect.ownKeys(context)).toEqual([]);
});
