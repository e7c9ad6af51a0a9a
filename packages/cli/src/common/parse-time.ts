/** Parses the times that an operator passes. Bad input throws InvalidArgumentError. */
import { InvalidArgumentError } from 'commander';

const pattern = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?(\.\d+)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/;
const examples = 'such as 2027-01-05T14:30:00Z or 2027-01-05T15:30:00+01:00';

/** Returns Unix milliseconds. Requires a zone, because this machine's may not be the one meant. */
export function parseTime(text: string): number {
  const [, date, minute, second = ':00', fraction = '.', zone] =
    pattern.exec(text.toUpperCase()) ?? [];
  if (date !== undefined && zone === undefined)
    throw new InvalidArgumentError(`The time has no zone; expected one ${examples}.`);
  const local = `${date}T${minute}${second}${fraction.padEnd(4, '0').slice(0, 4)}`;
  const digits = zone?.replace(':', '').padEnd(5, '0') ?? '';
  const offset = /^[+-]/.test(digits) ? `${digits.slice(0, 3)}:${digits.slice(3)}` : 'Z';
  const timeMs = Date.parse(local + offset);
  // `Date.parse` takes February 30 for a day in March.
  if (!Number.isNaN(timeMs) && new Date(`${local}Z`).toISOString() === `${local}Z`) return timeMs;
  throw new InvalidArgumentError(`Expected a date and a time with a zone, ${examples}.`);
}
