/** Tracks who the client of one connection is, and decides which commands it may run. */
import type { User } from '@rsl/client';
import { isRslError } from '@rsl/core';
import type { Args } from '../args.ts';
import { isLevelAtLeast, isOutsider, type Principal } from '../security/access-level.ts';
import {
  type Credentials,
  type RedisCommand,
  requiredRoleOf,
  type ServerContext,
} from '../server-commands/command-types.ts';
import { CommandError } from '../state-commands/command.ts';

/** These messages match Redis exactly, because client libraries recognize them. */
const notAuthenticatedMessage = 'NOAUTH Authentication required.';
const wrongPasswordMessage = 'WRONGPASS invalid username-password pair or user is disabled.';

const outsiderMessage =
  'NOPERM the certificate of a replica that is not a member cannot be used to log in.';

export class ClientAccess {
  principal: Principal;
  /** The client's identity before it sends a password, for example from its certificate. */
  readonly #initialPrincipal: Principal;
  readonly #remote: string;
  readonly #server: ServerContext;
  readonly #onRevoked: () => void;
  #user: User | undefined;
  #passwordCheck: AbortController | undefined;

  /** `onRevoked` is called if a reload of the users file removes or changes the client's user. */
  constructor(initial: Principal, remote: string, server: ServerContext, onRevoked: () => void) {
    this.principal = this.#initialPrincipal = initial;
    this.#remote = remote;
    this.#server = server;
    this.#onRevoked = onRevoked;
  }

  /** Returns an error reply if the client may not run the command. */
  findRefusal(command: RedisCommand, args: Args): string | undefined {
    const { level: role, name: user } = this.principal;
    const needed = requiredRoleOf(command, args);
    if (isLevelAtLeast(role, needed)) return undefined;
    const isAnonymous = role === 'anyone';
    if (isAnonymous) return this.refuseUnauthenticated();
    const { name } = command;
    const fields = { remote: this.#remote, user, role, command: name, needed };
    this.#server.refusals.add('missing-role', fields);
    return (
      `NOPERM this user has no permissions to run the '${name}' command; ` +
      `it needs the role ${needed}, not ${role}`
    );
  }

  /** Returns the error reply for a client that has to authenticate first. */
  refuseUnauthenticated(): string {
    this.#server.refusals.add('not-authenticated', { remote: this.#remote });
    return notAuthenticatedMessage;
  }

  /**
   * Returns the user for these credentials, without logging in. Rejects with CommandError if they
   * are wrong or the client may not log in, or with RSL_OVERLOADED.
   */
  async checkPassword({ password, username }: Credentials): Promise<User> {
    const { refusals, users } = this.#server;
    const remote = this.#remote;
    this.#checkNotOutsider();
    const { signal } = (this.#passwordCheck = new AbortController());
    const user = await users
      ?.authenticate(username, password, { remote, signal })
      .catch((error: unknown) => {
        if (isRslError(error, 'RSL_AUTH_FAILED')) return undefined;
        throw error;
      });
    this.#checkNotOutsider(); // The members may have changed during the check.
    if (user !== undefined) return user;
    // Do not log the user name. A client that swaps the arguments sends its password as the name.
    refusals.add('wrong-password', { remote });
    throw new CommandError(wrongPasswordMessage);
  }

  /** Keeps a removed member from using its certificate with a password that it has seen. */
  #checkNotOutsider(): void {
    const { memberIds } = this.#initialPrincipal;
    const { refusals, replica } = this.#server;
    if (memberIds === undefined || !isOutsider(this.#initialPrincipal, replica.status())) return;
    refusals.add('not-a-member', { remote: this.#remote, memberIds });
    throw new CommandError(outsiderMessage);
  }

  logIn(user: User): void {
    this.logOut();
    if (user.revoked.aborted) return this.#onRevoked();
    this.#user = user;
    this.principal = { name: user.name, level: user.role };
    user.revoked.addEventListener('abort', this.#onRevoked);
  }

  /** Restores the client's initial identity, and aborts any password check in progress. */
  logOut(): void {
    this.#passwordCheck?.abort();
    this.#user?.revoked.removeEventListener('abort', this.#onRevoked);
    this.#passwordCheck = this.#user = undefined;
    this.principal = this.#initialPrincipal;
  }
}
