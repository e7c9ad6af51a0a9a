/**
 * A set-up file of vitest: properties see the same cases every time, so that a test which fails
 * fails for what was changed. RSL_PROPERTY_SEED is another number, or `fresh` for one by the clock.
 */
import { configureGlobal } from 'fast-check';

const given = process.env['RSL_PROPERTY_SEED'] ?? '1';
if (given !== 'fresh') configureGlobal({ seed: seedOf(given) });

function seedOf(text: string): number {
  const seed = Number(text);
  if (Number.isInteger(seed)) return seed;
  throw new Error(`RSL_PROPERTY_SEED is a whole number or "fresh", not ${JSON.stringify(text)}`);
}
