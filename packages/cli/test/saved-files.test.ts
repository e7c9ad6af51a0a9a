/** Tests files, variables and paths in the forms in which editors and Windows tools save them. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createUsers, hashPassword } from '@rsl/client';
import { defineMachine, startNode } from '@rsl/node';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { parseNvmLogPath } from '../src/common/option-parsers.ts';
import { readLoginPassword, readPasswordFile } from '../src/common/read-secret.ts';
import { readTlsFiles } from '../src/common/tls-files.ts';
import { createBaseProgram } from '../src/program.ts';
import { addUser } from '../src/users/users-actions.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'rsl-saved-'));
afterAll(() => fs.rmSync(folder, { recursive: true }));
afterEach(() => void vi.unstubAllEnvs());

let fileCount = 0;
function save(contents: string | Uint8Array): string {
  const file = join(folder, String(fileCount++));
  fs.writeFileSync(file, contents);
  return file;
}

/** Returns the flags that a command receives. */
async function parse(...args: string[]): Promise<object> {
  const program = createBaseProgram('rsl', () => {});
  const command = program
    .command('start')
    .option('--group <name>')
    .option('--data <directory>')
    .option('--log <nvm:path>', '', parseNvmLogPath)
    .action(() => {});
  await program.parseAsync(['start', ...args], { from: 'user' });
  return command.opts();
}

const hash = await hashPassword('secret');
const readers: Record<string, [text: string, read: (file: string) => unknown]> = {
  password: ['sécret\n', readPasswordFile],
  users: [`# é\nann admin ${hash}\n`, (file) => createUsers(fs.readFileSync(file)).size],
  'users as a string': [
    `# é\nann admin ${hash}\n`,
    (file) => createUsers(fs.readFileSync(file, 'utf8')).size,
  ],
  identities: [
    '{"members":\n{"1": {"subject": "CN=é"}}}\n',
    (f) => readTlsFiles({ tlsIdentities: f }),
  ],
  config: ['group: é\ndata: /data\n', (file) => parse('--config', file)],
};

test.each(Object.entries(readers))('%s: reads any UTF-8, and refuses UTF-16', async (_, entry) => {
  const read = async (contents: string | Uint8Array) => entry[1](save(contents));
  const [text] = entry;
  const forms = [
    `\uFEFF${text}`,
    text.replaceAll('\n', '\r\n'),
    text.replaceAll('\n', '\r'),
    `\n${text} \n\n`,
    text.trimEnd(),
  ];
  for (const form of forms) expect(await read(form)).toEqual(await read(text));
  for (const form of [text, `\uFEFF${text}`])
    await expect(read(Buffer.from(form, 'utf16le'))).rejects.toThrow('UTF-16');
});

test.each([
  [Buffer.from('sécret', 'latin1'), 'UTF-8'],
  ['secret\n# for the shop\n', 'line breaks'],
  ['secret \r\n', 'white space'],
  ['"secret"\r\n', 'quotes'],
])('saves no password from the file %j', async (contents, cause) => {
  const usersFile = join(folder, 'users');
  const options = { usersFile, role: 'admin', replace: false } as const;
  await expect(addUser('ann', { ...options, passwordFile: save(contents) })).rejects.toThrow(cause);
  expect(fs.existsSync(usersFile)).toBe(false);
});

test.each([
  ['RSL_GROUP', 'shop\r', { group: 'shop' }],
  ['RSL_GROUP', 'shop ', { group: 'shop' }],
  ['\uFEFFRSL_GROUP', 'shop', { group: 'shop' }],
  ['RSL_DATA', '\r', {}],
])('reads the variable %j=%j', async (name, value, expected) => {
  vi.stubEnv(name, value);
  expect(await parse()).toEqual(expected);
});

test('reads RSL_PASSWORD without its line ending', () => {
  vi.stubEnv('RSL_PASSWORD', 'two words\r');
  expect(readLoginPassword(undefined)).toBe('two words');
});

test('refuses the quotes of a file of variables, and the line endings of a script', async () => {
  await expect(parse('--group', 'shop\r')).rejects.toThrow('carriage return');
  vi.stubEnv('RSL_GROUP', '"shop"');
  await expect(parse()).rejects.toThrow('RSL_GROUP: is enclosed in quotes');
});

test.each([
  ['~/rsl', 'home directory'],
  ['~ann', 'home directory'],
  ['$HOME/rsl', 'variable'],
  ['%APPDATA%\\rsl', 'variable'],
  ['data\r', 'carriage return'],
  ['data ', 'white space'],
  ['"data"', 'quotes'],
])('refuses the path %j, wherever it comes from', async (path, cause) => {
  const machine = defineMachine({ state: () => ({}), commands: {} });
  await expect(startNode({ machine, dataDir: path })).rejects.toThrow(cause);
  await expect(parse('--data', path)).rejects.toThrow(cause);
  await expect(parse('--config', path)).rejects.toThrow(cause);
  for (const config of [{ data: path }, { log: `nvm:${path}` }])
    await expect(parse('--config', save(JSON.stringify(config)))).rejects.toThrow(cause);
  vi.stubEnv('RSL_DATA', path);
  await expect(parse()).rejects.toThrow(cause);
});

test.each(['./~/rsl', 'C:\\PROGRA~1\\rsl', '/my data/$x', "ann's"])('accepts %j', async (data) => {
  expect(await parse('--data', data)).toEqual({ data });
});
