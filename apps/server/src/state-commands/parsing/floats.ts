/**
 * Floating-point numbers as Redis reads and prints them. Scores are doubles. INCRBYFLOAT and
 * HINCRBYFLOAT use the 80-bit long double of x86-64, which is emulated here with bigints.
 */
import { parseDigits } from '../../state/integers.ts';
import { CommandError } from '../command.ts';

export const notAFloat = 'ERR value is not a valid float';

/** The number `significand` × 2^`exponent`. */
interface Finite {
  readonly significand: bigint;
  readonly exponent: number;
}

/** A parsed long double. Infinity needs no sign, because `addLongDoubles` rejects it anyway. */
export type LongDouble = Finite | 'infinite';

/** The smallest positive number is 2^`exponentMin`, and 2^`exponentMax` overflows. */
const longDouble = { bits: 64, exponentMin: -16_445, exponentMax: 16_384 };
const double = { bits: 53, exponentMin: -1_074, exponentMax: 1_024 };
type Format = typeof double;

/** The maximum length of a string that Redis parses as a long double. */
export const longDoubleLengthMax = 5_119;

const decimalPattern = /^[+-]?(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const hexPattern = /^[+-]?0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const infinityPattern = /^[+-]?inf(?:inity)?$/i;

const scratch = new DataView(new ArrayBuffer(8));

/** Parses a double or `inf`. Returns undefined for NaN, whitespace, overflow or underflow to 0. */
export function parseDouble(text: string): number | undefined {
  const integer = parseDigits(text);
  if (integer !== undefined) return integer;
  if (decimalPattern.test(text)) {
    const value = Number(text);
    // A result of 0 is an underflow if the text has a nonzero digit before its exponent.
    const isInRange = value === 0 ? !/^[+\-0.]*[1-9]/.test(text) : Number.isFinite(value);
    return isInRange ? value : undefined;
  }
  const parsed = parseExactly(text, double);
  if (parsed === undefined) return undefined;
  const magnitude = parsed === 'infinite' ? Infinity : magnitudeOf(parsed);
  return text.startsWith('-') ? -magnitude : magnitude;
}

/** Prints like `%.17g` in C. */
export function formatDouble(value: number): string {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (value < 0) return `-${formatDouble(-value)}`;
  if (value === Infinity) return 'inf';
  const [mantissa = '', power] = roundTo17Digits(value).split('e');
  const exponent = Number(power);
  if (exponent < -4 || exponent >= 17) {
    const suffix = String(Math.abs(exponent)).padStart(2, '0');
    return `${trimFraction(mantissa)}e${exponent < 0 ? '-' : '+'}${suffix}`;
  }
  return insertPoint(mantissa.replace('.', ''), 16 - exponent);
}

/** Like `parseDouble`, with the range and precision of a long double. */
export const parseLongDouble = (text: string): LongDouble | undefined =>
  parseExactly(text, longDouble);

/** Returns the sum with up to 17 decimals. Throws CommandError if the sum is not finite. */
export function addLongDoubles(a: LongDouble, b: LongDouble): string {
  const sum = a === 'infinite' || b === 'infinite' ? undefined : add(a, b);
  if (sum === undefined) throw new CommandError('ERR increment would produce NaN or Infinity');
  const scaled = divideAndRound(abs(sum.significand) * 10n ** 17n, 1n, sum.exponent);
  const text = (sum.significand < 0n && scaled > 0n ? '-' : '') + insertPoint(String(scaled), 17);
  // Copy the string, because it will be stored. V8 uses extra memory for a string that was built by
  // slicing and concatenating.
  return Buffer.from(text, 'latin1').toString('latin1');
}

/**
 * Estimates the cost of one operand of `addLongDoubles`, in steps (units of work). A short operand
 * is still costly if its exponent is large: 1e4900 has 4,901 digits.
 */
export const longDoubleSteps = (text: string): number =>
  text.length > 100 || /[ep][+-]?\d{3}/i.test(text) ? 5_000 : 50;

function add(a: Finite, b: Finite): Finite | undefined {
  const exponent = Math.min(a.exponent, b.exponent);
  const align = (term: Finite): bigint => term.significand << BigInt(term.exponent - exponent);
  return round(align(a) + align(b), 1n, exponent, longDouble);
}

function parseExactly(text: string, format: Format): LongDouble | undefined {
  if (text.length > longDoubleLengthMax) return undefined;
  if (infinityPattern.test(text)) return 'infinite';
  const hex = hexPattern.exec(text);
  const [, whole, fraction = '', power = '0'] = hex ?? decimalPattern.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const digits = BigInt((hex ? '0x' : '') + whole + fraction) * (text.startsWith('-') ? -1n : 1n);
  if (digits === 0n) return { significand: 0n, exponent: 0 };
  const exponentPerDigit = hex ? 4 : 1; // A hex digit is a factor of 2^4, a decimal digit of 10^1.
  const exponent = Number(power) - fraction.length * exponentPerDigit;
  // Reject a huge exponent early, because the number would be slow to compute. It is certain to be
  // out of range: all nonzero long doubles lie between 1e-5000 and 1e5000 in magnitude.
  if (Math.abs(exponent) > (5_000 + text.length) * exponentPerDigit) return undefined;
  // 10^n = 5^n × 2^n, and `round` applies the power of two.
  const powerOfFive = hex ? 1n : 5n ** BigInt(Math.abs(exponent));
  const value =
    exponent < 0
      ? round(digits, powerOfFive, exponent, format)
      : round(digits * powerOfFive, 1n, exponent, format);
  return value?.significand === 0n ? undefined : value;
}

/** Rounds `dividend` / `divisor` × 2^`scale` to the format. Returns undefined on overflow. */
function round(dividend: bigint, divisor: bigint, scale: number, to: Format): Finite | undefined {
  const magnitude = abs(dividend);
  const divisorBits = bitLength(divisor);
  // Shift before dividing, so that a quotient below 1 is not truncated to 0.
  const quotientBits = bitLength((magnitude << BigInt(divisorBits)) / divisor) - divisorBits;
  const exponent = Math.max(to.exponentMin, scale + quotientBits - to.bits);
  const rounded = divideAndRound(magnitude, divisor, scale - exponent);
  if (exponent + bitLength(rounded) > to.exponentMax) return undefined;
  return { significand: dividend < 0n ? -rounded : rounded, exponent };
}

/**
 * Rounds `dividend` / `divisor` × 2^`scale` to the nearest integer, with ties to even. `dividend`
 * and `divisor` must not be negative.
 */
function divideAndRound(dividend: bigint, divisor: bigint, scale: number): bigint {
  const top = dividend << BigInt(Math.max(0, scale));
  const bottom = divisor << BigInt(Math.max(0, -scale));
  const quotient = top / bottom;
  // The low bit breaks a tie: 3.5 (odd quotient) rounds up to 4, and 2.5 (even) down to 2.
  return 2n * (top % bottom) + (quotient & 1n) > bottom ? quotient + 1n : quotient;
}

/**
 * Returns the absolute value as a double. Assembles the IEEE 754 bits directly, because
 * `2 ** exponent` is inexact in some versions of V8.
 */
function magnitudeOf({ significand, exponent }: Finite): number {
  if (significand === 0n) return 0;
  // The addition may carry into the exponent field, on purpose. For 1.0 = 2^52 × 2^-52, the shift
  // puts 1022 in that field, and adding 2^52 raises it to the correct 1023.
  const bits = (BigInt(exponent - double.exponentMin) << 52n) + abs(significand);
  scratch.setBigUint64(0, bits);
  return scratch.getFloat64(0);
}

/** Like `toExponential(16)`, but rounds a tie to even, as C does. JavaScript rounds a tie up. */
function roundTo17Digits(value: number): string {
  const tie = /^(.*[02468])5e(.+)/.exec(value.toExponential(17));
  const decimals = 17 - Number(tie?.[2]);
  // A true tie, such as 1000000000000000.25, has no digits after the 5. Check for that, because
  // `toExponential` may have rounded some away. A double has at most n decimals if value × 2^n is
  // an integer.
  const canShift = decimals > 0 && decimals < 31; // A true tie has at most 25 decimals.
  const isExact = canShift && Number.isInteger(value * (1 << decimals));
  return tie !== null && isExact ? `${tie[1]}e${tie[2]}` : value.toExponential(16);
}

function insertPoint(digits: string, decimals: number): string {
  const padded = digits.padStart(decimals + 1, '0');
  const point = padded.length - decimals;
  return padded.slice(0, point) + trimFraction(`.${padded.slice(point)}`);
}

const trimFraction = (text: string): string => text.replace(/\.?0*$/, '');
const abs = (value: bigint): bigint => (value < 0n ? -value : value);

function bitLength(value: bigint): number {
  if (value <= 0xffff_ffffn) return Math.max(1, 32 - Math.clz32(Number(value)));
  const hex = value.toString(16); // Much faster than printing in binary.
  return 4 * (hex.length - 1) + 32 - Math.clz32(Number.parseInt(hex.charAt(0), 16));
}
