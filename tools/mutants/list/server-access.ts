/** Mutants in how the server authenticates its clients and checks their roles. */
import { inFile, type Mutant } from '../mutant.ts';

const source = 'apps/server/src';
const tlsTest = 'apps/server/test/tls.test.ts';
const optionsTest = 'apps/server/test/options.test.ts';

export const serverAccessMutants: readonly Mutant[] = inFile(
  `${source}/connection/connection.ts`,
  ['apps/server/test/authentication.test.ts'],
  [
    {
      name: 'runs Redis commands while a password is being checked',
      rule: 'access',
      find: '!this.#output.isFull && !this.#isCheckingPassword;',
      replace: '!this.#output.isFull;',
    },
    {
      name: 'checks no role inside a Redis transaction',
      rule: 'access',
      find: '? this.#access.findRefusal(command, args)',
      replace: '? this.#transaction ? undefined : this.#access.findRefusal(command, args)',
    },
    {
      name: 'quotes the arguments of an unknown Redis command although users have passwords',
      rule: 'access',
      find: 'this.server.users === undefined ? args : undefined',
      replace: 'args',
    },
    {
      name: 'renews the allowance of an unauthenticated Redis client on RESET',
      rule: 'bounds',
      find: 'this.#guestUsage ??= {',
      replace: 'this.#guestUsage = {',
    },
    {
      name: 'keeps the Redis connections of a removed user',
      rule: 'access',
      file: `${source}/connection/client-access.ts`,
      find: "user.revoked.addEventListener('abort', this.#onRevoked);",
      replace: '',
    },
    {
      name: 'keeps any number of unauthenticated Redis clients',
      rule: 'bounds',
      file: `${source}/connection/guest-pool.ts`,
      find: 'this.#guests.size > guestsMax',
      replace: 'this.#guests.size > guestsMax * 1_000',
    },
    {
      name: "ignores the roles of the commands in a session client's transaction",
      rule: 'access',
      file: `${source}/bundle/bundle-role.ts`,
      find: "role = higherRole(role, readCommandRole(cursor, 'in-transaction'));",
      replace: "readCommandRole(cursor, 'in-transaction');",
    },
    {
      name: 'makes a Redis client an admin if its certificate has no role',
      rule: 'access',
      file: `${source}/security/access-level.ts`,
      killers: [tlsTest],
      find: 'isEncrypted || users !== undefined',
      replace: 'isEncrypted && users !== undefined',
    },
    {
      name: 'exposes the server in a TLS mode that accepts plaintext, without --allow-plaintext',
      rule: 'access',
      file: `${source}/security/security-options.ts`,
      killers: [optionsTest],
      find: 'settings.allowPlaintext || !acceptsPlaintext(settings)',
      replace: 'settings.allowPlaintext || usesTls(settings)',
    },
  ],
);
