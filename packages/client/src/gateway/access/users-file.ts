/**
 * Parses a users file: one `NAME ROLE HASH` per line, with comments from `#` to the end of a line.
 * Errors never quote the file, because a misplaced field may be a password.
 */
import { InvalidOptionError, type Role } from '@rsl/core';
import { decodeText, roles } from '@rsl/core/protocol';
import { isValidUsername, usernameFormatText } from '../../protocol/credentials.ts';
import { hashFormatText, type PasswordHash, parsePasswordHash } from './password-hash.ts';

export interface UserRecord {
  readonly name: string;
  readonly role: Role;
  readonly hash: PasswordHash;
  readonly line: number;
}

const usersMax = 10_000;

/** Returns the users by name. Throws InvalidOptionError. */
export function parseUsersFile(contents: string | Uint8Array): Map<string, UserRecord> {
  if (typeof contents !== 'string' && !(contents instanceof Uint8Array))
    throw new InvalidOptionError('users', 'expected the contents of a users file');
  const text = decodeText('users', contents);
  const records = new Map<string, UserRecord>();
  for (const [index, lineText] of text.split('\n').entries()) {
    const [content = ''] = lineText.split('#', 1);
    if (content.trim() === '') continue;
    const record = parseLine(content.trim().split(/\s+/), index + 1);
    const earlier = records.get(record.name);
    if (earlier !== undefined)
      throw lineError(record.line, `the same name is already on line ${earlier.line}`);
    if (records.size === usersMax) throw lineError(record.line, `more than ${usersMax} users`);
    records.set(record.name, record);
  }
  return records;
}

function parseLine(fields: readonly string[], line: number): UserRecord {
  const [name = '', roleText, hashText = ''] = fields;
  if (fields.length !== 3) {
    const mayBePath = line === 1 && fields.length === 1;
    const advice = mayBePath ? "; if this is a path, pass the file's contents instead" : '';
    throw lineError(line, `expected 3 fields (NAME ROLE HASH), got ${fields.length}${advice}`);
  }
  if (!isValidUsername(name)) throw lineError(line, `the name must be ${usernameFormatText}`);
  const role = roles.find((known) => known === roleText);
  if (role === undefined) throw lineError(line, `the role must be one of ${roles.join(', ')}`);
  const hash = parsePasswordHash(hashText);
  if (hash === undefined)
    throw lineError(line, `the third field must be a password hash of the form ${hashFormatText}`);
  return { name, role, hash, line };
}

const lineError = (line: number, problem: string): InvalidOptionError =>
  new InvalidOptionError('users', `line ${line}: ${problem}`);
