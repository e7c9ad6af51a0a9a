/** Tests the users file, password hashes and the verifier. */
import { createHash, scryptSync } from 'node:crypto';
import { inspect } from 'node:util';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { hashPassword } from './password-hash.ts';
import { runScrypt } from './scrypt-thread.ts';
import { createUsers } from './users.ts';

vi.mock('./scrypt-thread.ts', { spy: true });

const hash = await hashPassword('secret', { cost: 10 });
const otherHash = await hashPassword('other', { cost: 10 });
const file = `# The users\r\n\r\nann admin ${hash} # on call\r\n\tbob  read-only ${otherHash}\n`;
const failed = { code: 'RSL_AUTH_FAILED', outcome: 'not-executed' };
const scryptCosts = (): number[] => vi.mocked(runScrypt).mock.calls.map(([job]) => job.options.N);
const codeOf = (attempt: Promise<unknown>): Promise<string> =>
  attempt.then(
    () => 'accepted',
    (error: { code: string }) => error.code,
  );

beforeEach(() => void vi.mocked(runScrypt).mockClear());

describe('hashPassword', () => {
  test('returns the SHA-256 of a salted scrypt hash', async () => {
    const [, , parameters, salt = '', key = ''] = hash.split('$');
    expect(parameters).toBe('ln=10,r=8,p=1');
    const expected = scryptSync('secret', Buffer.from(salt, 'base64'), 32, { N: 1024 });
    expect(Buffer.from(key, 'base64')).toEqual(createHash('sha256').update(expected).digest());
    expect(await hashPassword('secret', { cost: 10 })).not.toBe(hash);
  });

  test('rejects unusable passwords and costs', async () => {
    for (const password of ['', 'a\0', 'x'.repeat(1025)])
      await expect(hashPassword(password)).rejects.toThrow('password: expected 1 to 1024 bytes');
    await expect(hashPassword('a', { cost: 18 })).rejects.toMatchObject({ option: 'cost' });
  });
});

describe('a users file', () => {
  test.each([
    ['hunter2', 'expected 3 fields'],
    [`cy admin ${hash} hunter2`, 'expected 3 fields'],
    [`hunter2! admin ${hash}`, 'the name must be'],
    [`cy hunter2 ${hash}`, 'the role must be'],
    ['cy admin hunter2', 'the third field'],
    [`cy admin ${hash.replace('ln=10', 'ln=18')}`, 'the third field'],
    [`cy admin ${hash.replace('ln=10', 'ln=09')}`, 'the third field'],
    [`cy admin ${hash.replace('p=1', 'p=999')}`, 'the third field'],
    [`cy admin ${hash.slice(0, -1)}`, 'the third field'],
    [`ann admin ${hash}`, 'the same name is already on line 3'],
  ])('is rejected with a line number and without its contents: case %#', (line, problem) => {
    let error: unknown;
    try {
      createUsers(`${file}${line}`);
    } catch (thrown) {
      error = thrown;
    }
    expect(String(error)).toContain(`users: line 5: ${problem}`);
    expect(inspect(error)).not.toContain('hunter2');
    expect(inspect(error)).not.toContain(hash.slice(-30, -10));
  });
});

describe('the verifier', () => {
  test('accepts only the password of the named user', async () => {
    const users = createUsers(Buffer.from(file));
    expect(await users.authenticate('ann', 'secret')).toMatchObject({ name: 'ann', role: 'admin' });
    expect(await users.authenticate('bob', Buffer.from('other'))).toMatchObject({ name: 'bob' });
    for (const password of ['other', '', 'secret\0', hash])
      await expect(users.authenticate('ann', password)).rejects.toMatchObject(failed);
    expect(inspect(users, { showHidden: true, depth: 9 })).not.toMatch(/secret|Buffer|scrypt/);
  });

  test('does the same work and gives the same error for an unknown user', async () => {
    const users = createUsers(file);
    const wrong = await users.authenticate('ann', 'guess').catch(String);
    expect(await users.authenticate('nobody', 'guess').catch(String)).toBe(wrong);
    expect(scryptCosts()).toEqual([1024, 1024]);
  });

  test('accepts a ticket from another process without scrypt, for its own hash only', async () => {
    const [first, second] = [createUsers(file), createUsers(file)];
    const ticket = first.ticketOf(await first.authenticate('ann', 'secret'));
    expect(await second.authenticate('ann', 'guess', { ticket })).toMatchObject({ name: 'ann' });
    expect(scryptCosts()).toHaveLength(1);
    const storedKey = Buffer.from(hash.split('$')[4] ?? '', 'base64');
    const attempts = [
      second.authenticate('ann', 'guess'),
      second.authenticate('ann', 'guess', { ticket: storedKey }),
      second.authenticate('ann', 'guess', { ticket: Buffer.from('secret') }),
      second.authenticate('bob', 'guess', { ticket }),
      second.authenticate('nobody', 'guess', { ticket }),
    ];
    expect(await Promise.all(attempts.map(codeOf))).toEqual(attempts.map(() => failed.code));
  });

  test("checks the password, and issues a new ticket, once a user's hash has changed", async () => {
    const users = createUsers(file);
    const before = await users.authenticate('ann', 'secret');
    const ticket = users.ticketOf(before);
    users.reload(`ann admin ${otherHash}`);
    await expect(users.authenticate('ann', 'secret', { ticket })).rejects.toMatchObject(failed);
    const after = await users.authenticate('ann', 'other', { ticket });
    expect(users.ticketOf(after)).toHaveLength(32);
    expect(users.ticketOf(after)).not.toEqual(ticket);
    expect(users.ticketOf(before)).toBeUndefined();
  });

  test('runs scrypt once for a storm of valid logins', async () => {
    const users = createUsers(file);
    await Promise.all(Array.from({ length: 500 }, () => users.authenticate('ann', 'secret')));
    users.reload(file);
    await users.authenticate('ann', 'secret');
    expect(scryptCosts()).toHaveLength(1);
  });

  test.each([
    ['another host', (i: number) => `user${i}`, '10.0.0.2:1'],
    ['the same host', () => 'bob', '10.0.0.1:1'],
  ])('checks a valid password from %s ahead of a flood', async (_, nameOf, remote) => {
    const users = createUsers(file);
    const abort = new AbortController();
    const attempt = (i: number) =>
      users.authenticate(nameOf(i), `guess${i}`, {
        remote: `10.0.0.1:${i}`,
        signal: AbortSignal.any([abort.signal]),
      });
    const flood = Array.from({ length: 100 }, (__, i) => codeOf(attempt(i)));
    await users.authenticate('ann', 'secret', { remote });
    abort.abort();
    const codes = await Promise.all(flood);
    expect(codes.filter((code) => code === 'RSL_OVERLOADED')).toHaveLength(36);
    expect(codes.filter((code) => code === 'RSL_AUTH_FAILED')).toHaveLength(1);
    // The abandoned checks have left the queue.
    await users.authenticate('bob', 'other', { remote: '10.0.0.1:1' });
    expect(scryptCosts()).toHaveLength(4);
  });

  test('keeps a waiting check although a flood for the same user and host follows', async () => {
    const users = createUsers(file);
    const abort = new AbortController();
    const attempt = (password: string) =>
      users.authenticate('ann', password, { signal: AbortSignal.any([abort.signal]) });
    const [running, waiting] = [codeOf(attempt('guess')), attempt('secret')];
    const flood = Array.from({ length: 300 }, (_, i) => codeOf(attempt(`guess${i}`)));
    expect(await waiting).toMatchObject({ name: 'ann' });
    abort.abort();
    const codes = await Promise.all([running, ...flood]);
    expect(codes.filter((code) => code === 'RSL_AUTH_FAILED').length).toBeLessThanOrEqual(2);
  });

  test.each([
    ['removed', ''],
    ['given another role', `ann read-only ${hash}`],
    ['given another password', `ann admin ${otherHash}`],
  ])('revokes a user who is %s, and no other', async (_, line) => {
    const users = createUsers(file);
    const ann = await users.authenticate('ann', 'secret');
    const bob = await users.authenticate('bob', 'other');
    users.reload(`bob read-only ${otherHash}\n${line}`);
    expect([ann.revoked.aborted, bob.revoked.aborted]).toEqual([true, false]);
    const again = await users.authenticate('ann', 'secret').catch(() => undefined);
    expect(again?.role).toBe(line.includes(hash) ? 'read-only' : undefined);
  });

  test('rejects a user who is removed while the password is checked', async () => {
    const users = createUsers(file);
    const attempt = users.authenticate('ann', 'secret');
    users.reload(`bob read-only ${otherHash}`);
    await expect(attempt).rejects.toMatchObject(failed);
  });

  test('changes nothing if a reloaded file is invalid', async () => {
    const users = createUsers(file);
    const ann = await users.authenticate('ann', 'secret');
    expect(() => users.reload(`bob admin ${hash}\nbroken`)).toThrow('line 2');
    expect([users.size, ann.revoked.aborted]).toEqual([2, false]);
    await expect(users.authenticate('bob', 'secret')).rejects.toMatchObject(failed);
  });
});
