/** Parses the arguments that several stream commands share. A failure throws CommandError. */
import type { Args } from '../../args.ts';
import { type Integer, parseInteger } from '../../state/integers.ts';
import {
  boundAfter,
  createId,
  idPartMax,
  maxId,
  type StreamId,
  zeroId,
} from '../../state/streams/stream-id.ts';
import { CommandError } from '../command.ts';

export const invalidId = 'ERR Invalid stream ID specified as stream command argument';
export const noSuchKey = 'ERR no such key';

const idLengthMax = 127;
/** Redis allows leading spaces, zeros and a plus sign in both numbers. */
const idPattern = /^([ \t-\r]*\+?\d+)(?:-([ \t-\r]*\+?\d+))?$/;
const safeDigitsMax = 15;

/** Parses `ms-sequence` or `ms`. Returns undefined if `text` is neither. */
export function parseId(text: string, defaultSequence: Integer = 0): StreamId | undefined {
  const [, msText, sequenceText] = (text.length <= idLengthMax && idPattern.exec(text)) || [];
  if (msText === undefined) return undefined;
  const ms = parsePart(msText);
  const sequence = sequenceText === undefined ? defaultSequence : parsePart(sequenceText);
  return ms > idPartMax || sequence > idPartMax ? undefined : createId(ms, sequence);
}

const parsePart = (text: string): Integer =>
  text.length <= safeDigitsMax ? Number(text) : BigInt(text);

export function requireId(text: string, defaultSequence: Integer = 0): StreamId {
  const id = parseId(text, defaultSequence);
  if (id === undefined) throw new CommandError(invalidId);
  return id;
}

/** Like `requireId`, but also accepts `-` for the lowest ID and `+` for the highest. */
export const requireIdOrExtreme = (text: string, defaultSequence: Integer = 0): StreamId =>
  text === '-' ? zeroId : text === '+' ? maxId : requireId(text, defaultSequence);

/** Returns the lowest string that is in a range. As in all bounds, `(` excludes the given ID. */
export function parseRangeStart(text: string): string {
  if (!text.startsWith('(')) return requireIdOrExtreme(text);
  const id = requireId(text.slice(1));
  if (id === maxId) throw new CommandError('ERR invalid start ID for the interval');
  return boundAfter(id);
}

/** Returns the lowest string that is beyond a range. */
export function parseRangeEnd(text: string): string {
  if (!text.startsWith('(')) return boundAfter(requireIdOrExtreme(text, idPartMax));
  const id = requireId(text.slice(1), idPartMax);
  if (id === zeroId) throw new CommandError('ERR invalid end ID for the interval');
  return id;
}

export function requireIntegerOr(message: string, text: string): Integer {
  const value = parseInteger(text);
  if (value === undefined) throw new CommandError(message);
  return value;
}

/** Whether argument `index` is the option `word`, and a value follows it. */
export const isOptionWithValue = (args: Args, index: number, word: string): boolean =>
  index + 1 < args.count && args.is(index, word);

/** Quotes a name for an error message. Redis ends it at the first zero byte. */
export const quote = (name: string): string => `'${name.split('\0', 1)[0]}'`;

export const createSubcommandError = (command: string, args: Args): CommandError =>
  new CommandError(
    `ERR unknown subcommand or wrong number of arguments for ${quote(args.text(0))}. ` +
      `Try ${command} HELP.`,
  );
