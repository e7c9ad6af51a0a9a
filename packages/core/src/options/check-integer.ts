/** The range check for every integer option and argument. */
import { InvalidOptionError } from '../errors/errors.ts';

/**
 * Returns `value` if it is a multiple of `step` from `min` through `max`. Otherwise throws
 * RSL_INVALID_OPTION.
 */
export function checkInteger(
  option: string,
  value: unknown,
  min: number,
  max: number,
  step = 1,
): number {
  const isInteger = typeof value === 'number' && Number.isSafeInteger(value);
  if (isInteger && value >= min && value <= max && value % step === 0) return value;
  const expected = `${step === 1 ? 'an integer' : `a multiple of ${step}`} from ${min} to ${max}`;
  const text = typeof value === 'object' && value !== null ? 'an object' : String(value);
  const actual = typeof value === 'string' ? JSON.stringify(value) : text;
  throw new InvalidOptionError(option, `expected ${expected}, got ${actual}`);
}
