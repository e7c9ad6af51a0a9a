/** Authenticates the client of a connection, determines its role, and logs refusals. */
import { createHash } from 'node:crypto';
import { type Clock, isRslError, type Logger, type Role, RslError } from '@rsl/core';
import { type ClientConnection, LogLimit } from '@rsl/core/protocol';
import type { Hello } from '../../protocol/client-messages.ts';
import type { Users } from './users.ts';

/** The client of a connection, once it has logged in. */
export interface Principal {
  /** The name of the user or certificate. Undefined if the listener authenticates nobody. */
  readonly name: string | undefined;
  readonly role: Role;
  /** The ID recorded as the owner of the client's sessions. Every replica derives the same ID. */
  readonly owner: string | undefined;
  /** Set for a member's certificate, whose holder may send only `admin` requests. */
  readonly memberIds?: readonly number[];
  /** Aborts when the user is removed, or when its role or password changes. */
  readonly revoked?: AbortSignal;
  /** Lets the client log in at other replicas without scrypt. It is as secret as the password. */
  readonly ticket?: Uint8Array | undefined;
}

const refusalMessages = {
  'auth-failed': 'refused a client that failed to authenticate',
  'auth-overloaded': 'refused a client because too many passwords are waiting to be checked',
  'client-too-old': 'refused a client with an older protocol version; upgrade RSL on the client',
  'auth-timeout': 'closed a client connection that took too long to log in',
  'permission-denied': 'refused a client that lacks a role',
  'foreign-session': "refused a client's use of another user's session",
  'frame-failed': 'closed a client connection, because one of its frames could not be handled',
  'memory-full': 'refused a client because its user has too many connections for the heap',
  'buffers-full': 'closed a client connection to free memory',
} as const;

export type RefusalEvent = keyof typeof refusalMessages;

/** In ten seconds, each event is logged once per host, and for at most this many hosts. */
const loggedHostsMax = 16;

export class AccessControl {
  readonly #users: Users | undefined;
  readonly #logger: Logger;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #logLimits = new Map<RefusalEvent, LogLimit>();

  constructor(users: Users | undefined, logger: Logger, clock: Pick<Clock, 'nowMs'>) {
    this.#users = users;
    this.#logger = logger;
    this.#clock = clock;
  }

  /** True if the client must authenticate, which is the case with TLS or a users file. */
  isRequiredFor({ identity, isEncrypted }: ClientConnection): boolean {
    return this.#users !== undefined || identity !== undefined || isEncrypted === true;
  }

  /**
   * Authenticates the client. A password takes precedence over a certificate. The result is a
   * promise only if a password has to be checked. Fails with RSL_AUTH_FAILED,
   * RSL_PERMISSION_DENIED, RSL_OVERLOADED or RSL_ABORTED.
   */
  logIn(
    connection: ClientConnection,
    { auth, isForAdmin }: Pick<Hello, 'auth' | 'isForAdmin'>,
    signal: AbortSignal,
  ): Principal | Promise<Principal> {
    const { identity, remote } = connection;
    if (!this.isRequiredFor(connection)) {
      // Without authentication, every client is an admin. If the client gave a user name, that user
      // owns its sessions, so that they stay usable if authentication is turned on later.
      return { name: undefined, role: 'admin', owner: auth && ownerOf('user', auth.username) };
    }
    // Ignore a password here, because the certificate may be that of a removed member.
    if (identity?.memberIds !== undefined) {
      const { memberIds, name } = identity;
      if (isForAdmin) return { name, role: 'read-only', owner: undefined, memberIds };
      const problem = `the certificate identifies ${name}, not a client`;
      throw new RslError(
        'RSL_PERMISSION_DENIED',
        `${problem}; issue one with \`rsl certs client\``,
      );
    }
    const users = this.#users;
    if (auth !== undefined && users !== undefined) {
      const { password, ticket, username } = auth;
      const owner = ownerOf('user', username);
      return users
        .authenticate(username, password, { remote, signal, ticket })
        .then((user) => ({ ...user, owner, ticket: users.ticketOf(user) }));
    }
    if (identity?.role !== undefined) {
      const { name, role } = identity;
      return { name, role, owner: ownerOf('certificate', name) };
    }
    const certificate = 'a client certificate that names a role';
    const requirement = this.#users === undefined ? certificate : `\`auth\` or ${certificate}`;
    if (identity === undefined)
      throw new RslError('RSL_AUTH_FAILED', `the replica requires ${requirement}`);
    throw new RslError(
      'RSL_PERMISSION_DENIED',
      `the client's certificate has no role in this group; the replica requires ${requirement}`,
    );
  }

  /** Logs `error` if it says that the client lacks a role. */
  logIfDenied(error: unknown, remote: string, principal: Principal | undefined): void {
    if (isRslError(error, 'RSL_PERMISSION_DENIED'))
      this.logRefusal('permission-denied', remote, { user: principal?.name, error: error.message });
  }

  /**
   * Logs a refusal, subject to rate limiting. `fields` must not include the user name of a failed
   * login, because a password may have been entered as the name by mistake.
   */
  logRefusal(event: RefusalEvent, remote: string, fields: object = {}): void {
    const limit = this.#logLimits.get(event) ?? new LogLimit({ keysMax: loggedHostsMax });
    this.#logLimits.set(event, limit);
    const suppressed = limit.tryLog(remote.replace(/:\d+$/, ''), this.#clock.nowMs());
    if (suppressed === undefined) return;
    this.#logger.warn({ event, remote, ...fields, suppressed }, refusalMessages[event]);
  }
}

const ownerIdLength = 22;

/** Returns a session owner ID. The name is hashed because certificate names can have any length. */
const ownerOf = (kind: 'certificate' | 'user', name: string): string =>
  createHash('sha256').update(`${kind}:${name}`).digest('base64url').slice(0, ownerIdLength);
