/** Reads a new password from stdin, without showing it. */
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { InvalidOptionError } from '@rsl/core';
import { decodeText } from '@rsl/core/protocol';
import { parsePassword } from '../common/read-secret.ts';

/** Prompts for the password twice on a terminal. Otherwise reads the password from stdin. */
export async function askForPassword(): Promise<string> {
  if (!process.stdin.isTTY)
    return parsePassword('stdin', decodeText('stdin', await buffer(process.stdin)));
  // Hide the input: `terminal` turns off the terminal's echo, and readline has no `output`.
  const reader = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  const lines = reader[Symbol.asyncIterator]();
  const ask = async (prompt: string): Promise<string> => {
    process.stderr.write(prompt);
    const line = await lines.next();
    process.stderr.write('\n');
    if (line.done === true) throw new InvalidOptionError('password', 'no password was entered');
    return line.value;
  };
  try {
    const password = await ask('Password: ');
    if (password === (await ask('Repeat the password: '))) return password;
    throw new InvalidOptionError('password', 'the two passwords differ; try again');
  } finally {
    reader.close();
  }
}
