/** How a Redis connection reports to the server, which limits the number of connections. */
import type { Principal } from '../security/access-level.ts';

/**
 * Applies the server's connection limits to one connection. A *guest* is a connection that has not
 * authenticated. A *surplus* connection is one that the server has no room for; it is served only
 * so that an operator can manage a full server.
 */
export interface ConnectionLimiter {
  /** Who the client is before it sends a password. */
  readonly principal: Principal;
  /**
   * Counts the connection towards the server's connection limit. Returns false if there is no room
   * for it. Otherwise first calls `reserve`, which may throw.
   */
  tryCount(reserve: () => void): boolean;
  /** Keeps a surplus connection open because an operator is using it, and restarts its timeout. */
  countAsOperator(): void;
  /** Keeps newer guests from displacing the connection while its password is checked. */
  markLoggingIn(): void;
  /** Counts and logs that the connection was refused for lack of room. */
  onRefused(): void;
  /** Counts the connection as a guest again, after its client has logged out. */
  countAsGuest(): void;
}
