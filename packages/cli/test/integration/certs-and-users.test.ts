/** `rsl certs` and `rsl users`, which only read and write files. */
import { X509Certificate } from 'node:crypto';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createUsers } from '@rsl/client';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rsl-certs-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

const certs = (...args: string[]): Promise<string> => rsl('certs', ...args, '--dir', dir);
const read = (file: string): string => readFileSync(join(dir, file), 'utf8');
const namesIn = (file: string): string | undefined =>
  new X509Certificate(read(file)).subjectAltName;
const modeOf = (file: string): number => statSync(join(dir, file)).mode & 0o777;
const readAll = (): string[] => readdirSync(dir).map(read);

test('one command creates everything for three members, and prints the options', async () => {
  const output = await certs();
  const names = ['ca', 'client-admin', 'client-app', 'member-1', 'member-2', 'member-3'];
  expect(readdirSync(dir)).toEqual(names.flatMap((name) => [`${name}.crt`, `${name}.key`]));
  expect(names.map((name) => modeOf(`${name}.key`))).toEqual(names.map(() => 0o600));
  expect(output).toContain(
    `--tls-cert ${dir}/member-2.crt --tls-key ${dir}/member-2.key --tls-ca ${dir}/ca.crt`,
  );
  expect(output).not.toContain('PRIVATE');
});

test('later certificates inherit the group, and nothing is overwritten unasked', async () => {
  await certs('init', '--group', 'a, b', '--members', '1=db1:7401', '--host', 'db.example');
  await certs('member', '4', '--host', '10.0.0.4');
  await certs('client', 'report', '--role', 'read-only');
  expect(namesIn('member-1.crt')).toContain('member/a%2C%20b/1, DNS:db1, DNS:db.example');
  expect(namesIn('member-4.crt')).toContain('member/a%2C%20b/4, IP Address:10.0.0.4');
  expect(namesIn('client-report.crt')).toBe('URI:rsl:client/a%2C%20b/read-only/report');
  const before = readAll();
  await expect(certs('init')).rejects.toThrow('ca.crt exists');
  await expect(certs('member', '4')).rejects.toThrow('pass --replace');
  await expect(certs('client', '../x', '--role', 'admin')).rejects.toThrow('Expected 1 to 64');
  expect(readAll()).toEqual(before);
  await certs('client', 'report', '--role', 'admin', '--replace');
  expect(namesIn('client-report.crt')).toContain('/admin/report');
});

test('certificates last 365 days, and can be renewed under the same CA', async () => {
  const daysLeft = (name: string): number =>
    Math.round((Date.parse(new X509Certificate(read(`${name}.crt`)).validTo) - Date.now()) / 864e5);
  await certs('init', '--days', '1');
  await certs('member', '4');
  const names = ['member-1', 'client-app', 'member-4'];
  expect(names.map(daysLeft)).toEqual([1, 1, 365]);
  const ca = read('ca.crt');
  await certs('renew');
  expect(names.map(daysLeft)).toEqual([365, 365, 365]);
  expect(read('ca.crt')).toBe(ca);
  expect(daysLeft('ca')).toBeGreaterThan(5 * 365);
});

test('a CA rotation keeps all names, and refuses to skip a step', async () => {
  await certs('init', '--group', "it's");
  const [oldCa, names] = [read('ca.crt'), namesIn('member-1.crt')];
  await expect(certs('retire-ca')).rejects.toThrow('run `certs rotate-ca` first');
  await certs('rotate-ca');
  expect(read('ca.crt')).toContain(oldCa);
  await expect(certs('rotate-ca')).rejects.toThrow('a CA rotation is in progress');
  await expect(certs('retire-ca')).rejects.toThrow('run `certs renew` first');
  await certs('renew');
  await certs('retire-ca');
  expect(read('ca.crt')).not.toContain(oldCa);
  expect(readdirSync(dir)).not.toContain('ca-old.key');
  expect(namesIn('member-1.crt')).toBe(names);
  const { publicKey } = new X509Certificate(read('ca.crt'));
  expect(new X509Certificate(read('member-1.crt')).verify(publicKey)).toBe(true);
  expect((await certs('list')).trim().split('\n')).toHaveLength(6);
});

test('users are added, listed and removed, and the file keeps its comments', async () => {
  const users = (...args: string[]): Promise<string> =>
    rsl('users', ...args, '--users-file', join(dir, 'users'));
  writeFileSync(join(dir, 'password'), 'open sesame\n');
  const add = ['add', 'ann', '--password-file', join(dir, 'password'), '--role'];
  await users(...add, 'admin');
  appendFileSync(join(dir, 'users'), '# ann is on call\n');
  await expect(users(...add, 'read-only')).rejects.toThrow('pass --replace');
  await users(...add, 'read-only', '--replace');
  expect(await users('list')).toBe('{"name":"ann","role":"read-only"}\n');
  expect(modeOf('users')).toBe(0o600);
  expect(read('users')).not.toContain('sesame');
  const user = await createUsers(read('users')).authenticate('ann', 'open sesame');
  expect(user.role).toBe('read-only');
  await users('remove', 'ann');
  await expect(users('remove', 'ann')).rejects.toThrow('has no user ann');
  expect(read('users')).toBe('# NAME ROLE HASH\n# ann is on call\n');
});
