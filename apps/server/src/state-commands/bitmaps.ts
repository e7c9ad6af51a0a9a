/** The bitmap commands, which work on the bits of a string. */
import { defaultsOf, type StateCommand } from './command.ts';
import { ignoreCommandErrors } from './keys/estimates.ts';
import { bitField, bitFieldReadOnly, estimateBitField } from './strings/bit-fields.ts';
import {
  bitCount,
  bitOp,
  bitPos,
  estimateBitCount,
  estimateBitOp,
  estimateBitPos,
  estimateSetBit,
  getBit,
  setBit,
} from './strings/bits.ts';

const { read, fastRead, growingWrite } = defaultsOf('bitmap');
const sizeNote =
  'Strings are limited to 32 MiB, so the highest bit that can be written is 2^28 − 1.';

export const bitmapCommands: readonly StateCommand[] = [
  {
    ...growingWrite,
    name: 'setbit',
    id: 249,
    arity: 4,
    differenceFromRedis: sizeNote,
    summary: 'Sets or clears one bit of a string, and returns its previous value.',
    estimate: ignoreCommandErrors(estimateSetBit),
    execute: setBit,
  },
  {
    ...fastRead,
    name: 'getbit',
    id: 250,
    arity: 3,
    summary: 'Returns one bit of a string.',
    estimate: 'argument-size-only',
    execute: getBit,
  },
  {
    ...read,
    name: 'bitcount',
    id: 251,
    arity: -2,
    summary: 'Counts the set bits of a string, or of a range of it.',
    estimate: ignoreCommandErrors(estimateBitCount),
    execute: bitCount,
  },
  {
    ...read,
    name: 'bitpos',
    id: 252,
    arity: -3,
    summary: 'Returns the offset of the first set or clear bit of a string, or of a range of it.',
    estimate: ignoreCommandErrors(estimateBitPos),
    execute: bitPos,
  },
  {
    ...growingWrite,
    name: 'bitop',
    id: 253,
    arity: -4,
    keys: [2, -1, 1],
    differenceFromRedis: 'The work limit allows two sources of 32 MiB, or about 130 of 1 MiB.',
    summary: 'Combines strings with AND, OR, XOR or NOT, and stores the result.',
    estimate: estimateBitOp,
    execute: bitOp,
  },
  {
    ...growingWrite,
    name: 'bitfield',
    id: 254,
    arity: -2,
    differenceFromRedis: sizeNote,
    summary: 'Reads, sets and increments integers of up to 64 bits within a string.',
    estimate: ignoreCommandErrors(estimateBitField),
    execute: bitField,
  },
  {
    ...fastRead,
    name: 'bitfield_ro',
    id: 248,
    arity: -2,
    summary: 'Reads integers of up to 64 bits within a string.',
    estimate: ignoreCommandErrors(estimateBitField),
    execute: bitFieldReadOnly,
  },
];
