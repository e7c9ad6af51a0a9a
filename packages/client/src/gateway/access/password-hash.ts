/**
 * Creates, parses and verifies password hashes: `$scrypt-sha256$ln=15,r=8,p=1$SALT$KEY`.
 *
 * The output of scrypt is the user's *ticket*, and KEY is the SHA-256 of the ticket, like ClientKey
 * and StoredKey in SCRAM (RFC 5802). A ticket is therefore cheap to verify. It cannot be derived
 * from a hash, and deriving it from a password takes the salt and a run of scrypt.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames } from '@rsl/core/protocol';
import { isValidPassword, passwordFormatText } from '../../protocol/credentials.ts';
import { runScrypt } from './scrypt-thread.ts';

export interface PasswordHash {
  /** The base-2 logarithm of scrypt's N. Hashing a password uses 2^cost KiB of memory. */
  readonly cost: number;
  readonly salt: Uint8Array;
  readonly key: Uint8Array;
}

const costMin = 10;
const costMax = 17;
export const defaultScryptCost = 15;
export const saltBytes = 16;
export const keyBytes = 32;
export const hashFormatText = `$scrypt-sha256$ln=${costMin}…${costMax},r=8,p=1$SALT$KEY`;

/**
 * Returns a salted scrypt hash of `password`, for a line of a users file. `cost` is the base-2
 * logarithm of scrypt's N: 10 to 17, and 15 (32 MiB) by default. Rejects with RSL_INVALID_OPTION
 * unless the password has 1 to 1,024 bytes and no NUL character.
 */
export async function hashPassword(
  password: string | Uint8Array,
  options: { readonly cost?: number } = {},
): Promise<string> {
  checkOptionNames(options, { cost: true });
  const { cost = defaultScryptCost } = options;
  checkInteger('cost', cost, costMin, costMax);
  const bytes = typeof password === 'string' ? Buffer.from(password) : password;
  if (!(bytes instanceof Uint8Array) || !isValidPassword(bytes))
    throw new InvalidOptionError('password', `expected ${passwordFormatText}`);
  const salt = randomBytes(saltBytes);
  const key = keyOf(await deriveTicket(bytes, { cost, salt }));
  return `$scrypt-sha256$ln=${cost},r=8,p=1$${toBase64(salt)}$${toBase64(key)}`;
}

const hashPattern = /^\$scrypt-sha256\$ln=(\d\d),r=8,p=1\$([A-Za-z\d+/]{22})\$([A-Za-z\d+/]{43})$/;

/** Returns undefined if `text` is not a hash, or if its cost is out of range. */
export function parsePasswordHash(text: string): PasswordHash | undefined {
  const [, digits, salt = '', key = ''] = hashPattern.exec(text) ?? [];
  const cost = Number(digits);
  if (!(cost >= costMin && cost <= costMax)) return undefined;
  return { cost, salt: Buffer.from(salt, 'base64'), key: Buffer.from(key, 'base64') };
}

const keyOf = (ticket: Uint8Array): Uint8Array => createHash('sha256').update(ticket).digest();

export const matchesKey = (ticket: Uint8Array, key: Uint8Array): boolean =>
  timingSafeEqual(keyOf(ticket), key);

export function deriveTicket(
  password: Uint8Array,
  { cost, salt }: Omit<PasswordHash, 'key'>,
): Promise<Uint8Array> {
  const neededBytes = 1024 * 2 ** cost;
  const options = { N: 2 ** cost, r: 8, p: 1, maxmem: 2 * neededBytes };
  return runScrypt({ password, salt, keyBytes, options });
}

const toBase64 = (bytes: Uint8Array): string =>
  Buffer.from(bytes).toString('base64').replaceAll('=', '');
