/** BITFIELD and BITFIELD_RO, which read and write big-endian integers at any bit of a string. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { StringValue } from '../../state/paged-string.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { requireInteger, stringOf, stringOrEmpty } from '../values.ts';
import { byteAt, byteIndexOf, requireBitOffset } from './bits.ts';
import { estimateWrite, writeBytes } from './ranges.ts';

const overflowModes = ['WRAP', 'SAT', 'FAIL'] as const;
const actions = ['GET', 'SET', 'INCRBY'] as const;

interface Operation {
  readonly action: (typeof actions)[number];
  readonly isSigned: boolean;
  readonly bits: number;
  /** In bits. */
  readonly offset: number;
  /** The value for SET, or the increment for INCRBY. */
  readonly operand: bigint;
  readonly overflow: (typeof overflowModes)[number];
}

/** The cost of one operation, in steps (the server's units of work). It includes the parsing. */
const stepsByAction = { GET: 30, SET: 60, INCRBY: 60 };
const replyBytesPerOperation = 24;

function parseOperations(args: Args): Operation[] {
  const operations: Operation[] = [];
  let overflow: Operation['overflow'] | undefined = 'WRAP';
  for (let i = 1; i < args.count;) {
    if (args.is(i, 'OVERFLOW') && i + 1 < args.count) {
      overflow = overflowModes.find((mode) => args.is(i + 1, mode));
      if (overflow === undefined) throw new CommandError('ERR Invalid OVERFLOW type specified');
      i += 2;
      continue;
    }
    const action = actions.find((name) => args.is(i, name));
    const next = i + (action === 'GET' ? 3 : 4);
    if (action === undefined || next > args.count) throw new CommandError(syntaxError);
    const { bits, isSigned } = parseType(args.text(i + 1));
    const position = args.text(i + 2);
    // `#2` is the offset of the third field in an array of such fields.
    const offset = position.startsWith('#')
      ? requireBitOffset(position.slice(1), bits)
      : requireBitOffset(position);
    const operand = action === 'GET' ? 0n : BigInt(requireInteger(args.text(i + 3)));
    operations.push({ action, isSigned, bits, offset, operand, overflow });
    i = next;
  }
  return operations;
}

function parseType(text: string): Pick<Operation, 'bits' | 'isSigned'> {
  const isSigned = text.startsWith('i');
  const bits = Number(parseInteger(text.slice(1)) ?? 0);
  if ((isSigned || text.startsWith('u')) && bits >= 1 && bits <= (isSigned ? 64 : 63))
    return { bits, isSigned };
  throw new CommandError(
    'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but ' +
      'i64 is.',
  );
}

const endIndexOf = ({ bits, offset }: Operation): number => Math.ceil((offset + bits) / 8);

/** The length that the string needs for all writes, or 0 if there are none. */
const neededLengthOf = (operations: readonly Operation[]): number =>
  operations.reduce((max, one) => (one.action === 'GET' ? max : Math.max(max, endIndexOf(one))), 0);

export function estimateBitField(keyspace: Keyspace, args: Args, work: Work): void {
  const operations = parseOperations(args);
  for (const { action } of operations) work.itemSteps += stepsByAction[action];
  work.estimationSteps += args.count;
  work.replyBytes += operations.length * replyBytesPerOperation;
  const length = neededLengthOf(operations);
  if (length > 0) estimateWrite(keyspace, args.text(0), length, work);
}

export function bitFieldReadOnly(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const operations = parseOperations(args);
  if (neededLengthOf(operations) > 0)
    throw new CommandError('ERR BITFIELD_RO only supports the GET subcommand');
  run(keyspace, args.text(0), operations, reply);
}

export function bitField(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  run(keyspace, args.text(0), parseOperations(args), reply);
}

function run(keyspace: Keyspace, key: string, operations: Operation[], reply: ReplySink): void {
  const length = neededLengthOf(operations);
  // As in Redis, the string grows even if every write then fails. No later write can throw.
  const hasGrown = length > (stringOf(keyspace.find(key))?.length ?? 0);
  if (hasGrown) writeBytes(keyspace, key, length - 1, '\0');
  let hasChanged = false;
  reply.array(operations.length);
  for (const operation of operations) {
    const { action, operand } = operation;
    const window = readWindow(stringOrEmpty(keyspace, key), operation);
    const old = wrap(window >> trailingBitsOf(operation), operation);
    // Redis reads the operand of an unsigned SET as unsigned, so that -1 overflows upward.
    const assigned = operation.isSigned ? operand : BigInt.asUintN(64, operand);
    const next =
      action === 'GET' ? old : fit(action === 'SET' ? assigned : old + operand, operation);
    if (next === undefined) {
      reply.null();
      continue;
    }
    if (next !== old) {
      const flipped = BigInt.asUintN(operation.bits, old ^ next) << trailingBitsOf(operation);
      writeWindow(keyspace, key, window ^ flipped, operation);
    }
    hasChanged ||= next !== old || (hasGrown && action !== 'GET');
    reply.integerString(String(action === 'INCRBY' ? next : old));
  }
  if (hasChanged) keyspace.notify('string', 'setbit', key);
}

/** A field's *window* is the whole bytes that contain it, as one integer. */
function readWindow(value: StringValue, operation: Operation): bigint {
  let window = 0n;
  for (let i = byteIndexOf(operation.offset); i < endIndexOf(operation); i++)
    window = (window << 8n) | BigInt(byteAt(value, i));
  return window;
}

function writeWindow(keyspace: Keyspace, key: string, window: bigint, operation: Operation): void {
  const index = byteIndexOf(operation.offset);
  const hex = window.toString(16).padStart(2 * (endIndexOf(operation) - index), '0');
  writeBytes(keyspace, key, index, Buffer.from(hex, 'hex').toString('latin1'));
}

/** The number of bits in the window after the field. */
const trailingBitsOf = (operation: Operation): bigint =>
  BigInt(8 * endIndexOf(operation) - operation.offset - operation.bits);

const wrap = (value: bigint, { bits, isSigned }: Operation): bigint =>
  isSigned ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value);

/** Applies the overflow mode to `value`. Returns undefined if the operation fails. */
function fit(value: bigint, operation: Operation): bigint | undefined {
  const { bits, isSigned, overflow } = operation;
  const wrapped = wrap(value, operation);
  if (wrapped === value || overflow === 'WRAP') return wrapped;
  if (overflow === 'FAIL') return undefined;
  const max = (1n << BigInt(isSigned ? bits - 1 : bits)) - 1n;
  if (value > max) return max;
  return isSigned ? -max - 1n : 0n;
}
