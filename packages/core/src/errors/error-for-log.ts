/**
 * Keeps the arguments of calls out of the log, which usually has more readers than the state. The
 * caller still gets the whole error.
 */
import { isMap, isNativeError, isProxy, isSet } from 'node:util/types';
import { messageOf, RslError } from './errors.ts';

const causesMax = 4;
const messageLengthMax = 2_000;
const valuesMax = 10_000;
/** A shorter text is more likely to be a part of the message by chance. */
const textLengthMin = 4;
/** A message may have only the start of a long text. */
const matchedLengthMax = 32;
const placeholder = '[argument]';
/** Other fields may hold a whole request, as in the errors of HTTP and database clients. */
const keptFields = ['name', 'code', 'errno', 'syscall', 'status', 'statusCode', 'outcome', 'slot'];

/** A path in one of RSL's messages, such as `state.users.get("ann").age`. Any key may be data. */
const pathPattern = new RegExp(
  String.raw`(?<![\w.\`])(state\.[\w$]+|state|args|result|value|error\.data)` +
    String.raw`(?:(?:\.[\w$]+|…)|[[(](?:"(?:\\.|[^"\\])*"|[^\])])*[\])]?)*`,
  'g',
);

const argumentByError = new WeakMap<object, unknown>();

/** Notes that `error` has failed a call with the argument `args`, and returns `error`. */
export function withArgument<E extends Error>(error: E, args: unknown): E {
  argumentByError.set(error, args);
  return error;
}

/** Returns the argument that `withArgument` has noted. */
export const argumentOf = (error: unknown): unknown => argumentByError.get(error as object);

/**
 * Returns a copy of what a call with the argument `args` has thrown, with its stack and its causes.
 * The messages lack the texts in `args`, the keys in paths, and a schema's issues. Never throws.
 */
export function errorForLog(thrown: unknown, args: unknown): unknown {
  try {
    return copyError(thrown, textsIn(args), causesMax);
  } catch {
    return 'a value that cannot be printed';
  }
}

function copyError(error: unknown, texts: readonly string[], causesLeft: number): unknown {
  if (!(isNativeError(error) || error instanceof Error)) return redact(messageOf(error), texts);
  const { cause, stack } = error;
  const original = messageOf(error.message);
  const isOwn = error instanceof RslError;
  // A schema's issues and exceptions quote the argument of a call that an effect has made.
  const isFromSchema = isOwn && error.code === 'RSL_INVALID_ARGUMENT';
  let message = original.slice(0, messageLengthMax);
  if (isFromSchema) message = message.replace(/: .*/s, '');
  else if (isOwn) message = message.replace(pathPattern, omitKeys);
  message = redact(message, texts);
  const hasCause = cause !== undefined && causesLeft > 0 && !isFromSchema;
  const copy = new Error(
    message,
    hasCause ? { cause: copyError(cause, texts, causesLeft - 1) } : {},
  );
  if (isOwn) Object.setPrototypeOf(copy, RslError.prototype);
  for (const field of keptFields) {
    const value: unknown = Reflect.get(error, field);
    if (typeof value === 'string' || typeof value === 'number') Reflect.set(copy, field, value);
  }
  // Skip the original message, because its lines may look like frames.
  const frames = stack?.replace(original, '').match(/\n {4}at .*/g) ?? [];
  copy.stack = `${copy.name}: ${message}${frames.join('')}`;
  return copy;
}

const omitKeys = (path: string, root: string): string => (path === root ? root : `${root}…`);

function redact(text: string, texts: readonly string[]): string {
  // `JSON.parse` quotes a few characters from the middle of its input, and `RegExp` all of it.
  let message = text
    .slice(0, messageLengthMax)
    .replace(/"([^]*)"(?=(\.{3})? is not valid JSON)/, '…')
    .replace(/(?<=Invalid regular expression: \/)[^]*(?=\/\w*: )/, '…');
  for (const secret of texts) {
    const start = secret.slice(0, matchedLengthMax);
    for (let at = message.indexOf(start); at >= 0; at = message.indexOf(start, at + 1)) {
      message = message.slice(0, at) + '\0' + message.slice(at + secret.length);
    }
  }
  return message.replaceAll('\0', placeholder);
}

/**
 * Returns the strings and numbers in `args`, longest first. It calls no getter or proxy, because
 * only some replicas log an exception, so logging must not run the application's code.
 */
function textsIn(args: unknown): string[] {
  const values = new Set([args]);
  for (const value of values) {
    for (const item of itemsOf(value)) {
      if (values.size === valuesMax) break;
      values.add(item);
    }
  }
  return [...values]
    .filter((value) => ['string', 'number', 'bigint'].includes(typeof value))
    .map(String)
    .filter(({ length }) => length >= textLengthMin)
    .sort((a, b) => b.length - a.length);
}

function* itemsOf(value: unknown): Iterable<unknown> {
  if (typeof value !== 'object' || value === null) return;
  if (isProxy(value) || ArrayBuffer.isView(value)) return;
  if (isSet(value)) yield* Set.prototype.values.call(value);
  else if (isMap(value)) for (const entry of Map.prototype.entries.call(value)) yield* entry;
  else
    for (const key of Object.keys(value)) yield Reflect.getOwnPropertyDescriptor(value, key)?.value;
}
