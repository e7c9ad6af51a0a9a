/** Implements `rsl users`. An edit keeps the comments and the other lines of the file. */
import { existsSync, statSync } from 'node:fs';
import { InvalidOptionError, type Role } from '@rsl/core';
import { createUsers, hashPassword } from '@rsl/client';
import { replaceFile } from '@rsl/platform';
import { printJson, printMessage } from '../common/output.ts';
import { findPasswordDoubt, readOptionFile, readPasswordFile } from '../common/read-secret.ts';
import { toFlagError } from '../common/tls-files.ts';
import { askForPassword } from './password-prompt.ts';

interface UsersOptions {
  readonly usersFile: string;
}

interface AddUserOptions extends UsersOptions {
  readonly role: Role;
  readonly passwordFile?: string;
  readonly replace: boolean;
}

const reloadAdvice =
  'Copy the file to every node, and reload it (reloadUsers, or SIGHUP for rsl-server) or restart.';

export async function addUser(name: string, options: AddUserOptions): Promise<void> {
  const { passwordFile, replace, role, usersFile } = options;
  const readOtherLines = (): string[] => {
    const lines = existsSync(usersFile) ? readLines(usersFile) : ['# NAME ROLE HASH'];
    const others = withoutUser(lines, name);
    if (replace || others.length === lines.length) return others;
    const reason = `${usersFile} already has the user ${name}; pass --replace to change it`;
    throw new InvalidOptionError('--users-file', reason);
  };
  // Check the file now, to fail before prompting. It is read again below in case it has changed.
  readOtherLines();
  const password =
    passwordFile === undefined ? await askForPassword() : readPasswordFile(passwordFile);
  const doubt = findPasswordDoubt(password);
  if (doubt !== undefined)
    throw new InvalidOptionError('password', `${doubt}; remove that, or choose another password`);
  const hash = await hashPassword(password);
  writeLines(usersFile, [...readOtherLines(), `${name} ${role} ${hash}`]);
  printMessage(`Saved the user ${name} with the role ${role}. ${reloadAdvice}`);
}

export function removeUser(name: string, { usersFile }: UsersOptions): void {
  const lines = readLines(usersFile);
  const others = withoutUser(lines, name);
  if (others.length === lines.length) {
    throw new InvalidOptionError('--users-file', `${usersFile} has no user ${name}`);
  }
  writeLines(usersFile, others);
  printMessage(`Removed the user ${name}. ${reloadAdvice}`);
}

export function listUsers({ usersFile }: UsersOptions): void {
  for (const [name, role] of readLines(usersFile).map(fieldsOf)) {
    if (name !== '') printJson({ name, role });
  }
}

/** Reads the users file. Throws RSL_INVALID_OPTION if a server would reject the file. */
function readLines(path: string): string[] {
  const contents = readOptionFile('--users-file', path);
  try {
    createUsers(contents);
  } catch (error) {
    throw toFlagError(error);
  }
  return contents.trimEnd().split('\n');
}

function writeLines(path: string, lines: readonly string[]): void {
  const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0o600;
  replaceFile(path, `${lines.join('\n')}\n`, { mode, isShared: true });
}

const fieldsOf = (line: string): string[] => line.replace(/#.*/s, '').trim().split(/\s+/);

const withoutUser = (lines: readonly string[], name: string): string[] =>
  lines.filter((line) => fieldsOf(line)[0] !== name);
