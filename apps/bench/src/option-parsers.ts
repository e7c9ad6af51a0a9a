/** Parsers for numeric command-line options. */
import { InvalidArgumentError } from 'commander';

export const integerParser =
  (from: number, through: number) =>
  (text: string): number => {
    const value = Number(text);
    if (Number.isSafeInteger(value) && value >= from && value <= through) return value;
    throw new InvalidArgumentError(`an integer from ${from} to ${through} is needed.`);
  };

export const decimalParser =
  (from: number, through: number) =>
  (text: string): number => {
    const value = Number(text);
    if (value >= from && value <= through) return value;
    throw new InvalidArgumentError(`a number from ${from} to ${through} is needed.`);
  };
