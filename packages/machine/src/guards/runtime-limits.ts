/**
 * Recognizes the errors by which the runtime reports that it has reached a limit, such as the size
 * of its stack. Those limits differ between replicas, so such an error must stop the replica, and
 * never become a result. The runtime marks these errors only by their class and their message.
 *
 * This file uses no regular expression, because compiling one on a full stack can end the process,
 * and no method of arrays, which the failed call may have replaced.
 */
import { constants } from 'node:buffer';
import { types } from 'node:util';

/** How the messages start. "Invalid array length" is missing, because `Array(-1)` has it too. */
const rangeMessages = [
  'Maximum call stack size exceeded',
  'Array buffer allocation failed',
  'Invalid string length',
  'Map maximum size exceeded',
  'Set maximum size exceeded',
  'Maximum BigInt size exceeded',
  'Too many properties to enumerate',
  'WebAssembly.Memory(): could not allocate memory',
  'WebAssembly.Memory.grow(): Unable to grow instance memory',
  'WebAssembly.Instance(): Out of memory',
  'Out of memory', // Bun reports all sizes like this.
  // With a lower number, this is zlib's option `maxOutputLength`.
  `Cannot create a Buffer larger than ${constants.MAX_LENGTH} bytes`,
];
/** These are followed by a length, and report a limit only if the language allows that length. */
const lengthMessages = [
  'Invalid typed array length: ',
  `The value of "size" is out of range. It must be >= 0 && <= ${constants.MAX_LENGTH}. Received `,
];
/** How the message ends if the stack is too small to compile a regular expression. */
const patternMessages = [
  ': Stack overflow',
  ': Maximum call stack size exceeded',
  ': Regular expression too large',
];
const nodeCodes = ['ERR_STRING_TOO_LONG', 'ERR_MEMORY_ALLOCATION_FAILED'];
/** Ends a cycle of causes. */
const causesMax = 32;

let areLimitsResults = false;

/**
 * Calls `run`. If `isEarly` is true, a limit fails only the call that reaches it, as it did in the
 * slots of a release that commit 0fd7b2993 of RSL has stored.
 */
export function withLimitsOf<T>({ isEarly = false }: { isEarly?: boolean }, run: () => T): T {
  const before = areLimitsResults;
  areLimitsResults = isEarly;
  try {
    return run();
  } finally {
    areLimitsResults = before;
  }
}

/**
 * Returns the error that reports a limit: `exception`, one of its causes, or one of the two errors
 * in a `SuppressedError`. Runs no getter.
 */
export function findLimitError(exception: unknown): Error | undefined {
  if (areLimitsResults) return undefined;
  const errors = [exception];
  for (let i = 0; i < errors.length && i < causesMax; i += 1) {
    const error = errors[i];
    if (!types.isNativeError(error)) continue;
    if (reportsLimit(error)) return error;
    const isPair = fieldOf(error, 'name') === 'SuppressedError';
    if (isPair) errors[errors.length] = fieldOf(error, 'error');
    errors[errors.length] = fieldOf(error, isPair ? 'suppressed' : 'cause');
  }
  return undefined;
}

/** Starts each `catch` that could otherwise turn a limit into a result. */
export function throwIfLimit(exception: unknown): void {
  if (findLimitError(exception) !== undefined) throw exception;
}

function reportsLimit(error: Error): boolean {
  const message = fieldOf(error, 'message');
  if (typeof message !== 'string') return false;
  // `instanceof` would miss an error of another realm.
  switch (fieldOf(error, 'name')) {
    case 'RangeError':
      return (
        some(rangeMessages, (start) => message.startsWith(start)) ||
        some(lengthMessages, (start) => message.startsWith(start) && isLength(message, start))
      );
    case 'TypeError':
      return message === 'Invalid string length'; // From `toHex` and `toBase64`.
    case 'SyntaxError':
      return (
        message.startsWith('Invalid regular expression: ') &&
        some(patternMessages, (end) => message.endsWith(end))
      );
    case 'Error':
      return some(nodeCodes, (code) => code === fieldOf(error, 'code'));
    default:
      return false;
  }
}

function some(texts: readonly string[], test: (text: string) => boolean): boolean {
  for (let i = 0; i < texts.length; i += 1) if (test(texts[i] as string)) return true;
  return false;
}

function isLength(message: string, start: string): boolean {
  const length = Number(message.slice(start.length).replaceAll('_', ''));
  return length >= 0 && length <= Number.MAX_SAFE_INTEGER;
}

/** Reads a data property, which may be inherited, without running the application's code. */
function fieldOf(error: Error, key: string): unknown {
  let owner: object | null = error;
  for (; owner !== null && !types.isProxy(owner); owner = Reflect.getPrototypeOf(owner)) {
    const descriptor = Reflect.getOwnPropertyDescriptor(owner, key);
    if (descriptor !== undefined) return descriptor.value;
  }
  return undefined;
}
