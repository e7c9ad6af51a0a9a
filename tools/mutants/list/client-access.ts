/** Mutants of logins, roles and the ownership of sessions. */
import { inFile, type Mutant } from '../mutant.ts';

const core = 'packages/core/src';
const tcp = 'packages/transport-tcp/src';
const accessTest = 'packages/core/test/client-access.test.ts';
const usersTest = `${core}/client/access/users.test.ts`;
const loginTest = 'packages/transport-tcp/test/client-login.test.ts';

type Edit = readonly [name: string, find: string, replace: string];

const mutate = (file: string, killer: string, edits: readonly Edit[]): readonly Mutant[] =>
  inFile(
    file,
    [killer],
    edits.map(([name, find, replace]) => ({ name, rule: 'access', find, replace })),
  );

export const clientAccessMutants: readonly Mutant[] = [
  ...mutate(`${core}/client/access/users.ts`, usersTest, [
    [
      'accepts any password of a known user',
      '!isMatch || entry === undefined',
      'entry === undefined',
    ],
    [
      'accepts a user who was removed during the check',
      'if (this.#entries.get(check.username) !== entry) return this.#verify(check);',
      '',
    ],
    ['keeps the old role of a reloaded user', 'user.role === record.role &&', ''],
    ['runs scrypt for every valid login', 'entry.acceptedDigest = check.digest;', ''],
  ]),
  ...mutate(`${core}/client/access/access-control.ts`, accessTest, [
    ['makes a TLS client without a certificate an admin', ' || isEncrypted === true', ''],
  ]),
  ...mutate(`${core}/client/gateway-connection.ts`, accessTest, [
    [
      'keeps the connection of a revoked user',
      "principal.revoked?.addEventListener('abort', this.#onRevoked);",
      '',
    ],
    [
      "lets a client use another user's session",
      'found.owner === owner',
      'found.owner !== undefined',
    ],
    [
      'trusts a session that the replica does not know yet',
      "if (found === 'unknown')\n",
      "if (found === 'unknown' && owner !== undefined) return;\nif (found === 'unknown')\n",
    ],
    [
      'lets a read-only client open a session',
      "checkRole(role, 'read-write', 'opening a session');\n        const openOptions",
      'const openOptions',
    ],
    [
      'lets a read-only client renew a session',
      "checkRole(role, 'read-write', 'a command');\n    if (name",
      'if (name',
    ],
    ['ignores the role of a query', "queryRole(bytes) ?? 'read-only'", "'read-only'"],
    [
      'sends leader hints before the login',
      'if (this.#principal !== undefined) this.#sendOrQueue(hint);',
      'this.#sendOrQueue(hint);',
    ],
    ['waits forever for a login', 'this.#loginTicks += 1;', ''],
  ]),
  ...mutate(`${core}/application/session-relay.ts`, accessTest, [
    [
      'ignores the role of a command',
      "this.#machine.commandRole?.(command) ?? 'read-write'",
      "'read-write'",
    ],
  ]),
  ...mutate(`${core}/sessions/session-table-codec.ts`, accessTest, [
    [
      'loses the owners of sessions in a snapshot',
      'session.owner = readOwner(reader);',
      'readOwner(reader);',
    ],
  ]),
  ...mutate(`${core}/client/replica-connection.ts`, accessTest, [
    [
      'follows a redirect that would expose the password',
      'if (!isSafeToDial(leader, this.#options)) return this.#warnPlaintextLeader(leader);',
      '',
    ],
    ['retries a wrong password', 'this.#retryAtMs = clock.nowMs() + timings.cooldownMsMax;', ''],
  ]),
  ...mutate(`${tcp}/tcp-client-connection.ts`, loginTest, [
    ['accepts a large frame before the login', 'this.#isAwaitingLogin = !isAuthenticated;', ''],
  ]),
  ...mutate(`${tcp}/tcp-client-listener.ts`, loginTest, [
    [
      'refuses a client while strangers fill connectionsMax',
      'isFull && !this.#evictOne()',
      'isFull',
    ],
  ]),
];
