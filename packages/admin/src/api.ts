/** The public interface of the admin handler. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger, Replica, Role } from '@rsl/core';
import type { MemberAddresses, RslNode } from '@rsl/node';
import type { AddOptions, GroupOverview, MembersChangeResult } from '@rsl/node/internal';
import type { Snapshots } from '@rsl/snapshot';
import type { Registry } from 'prom-client';

/**
 * The node from `startNode`. If you use `startReplica` instead, pass `{ replica }` and any of the
 * optional fields that you have. The handler omits data and actions that need a missing field.
 */
export interface AdminTarget {
  readonly replica: Replica<unknown, unknown>;
  readonly snapshots?: Snapshots | undefined;
  readonly members?: Pick<RslNode['members'], 'add' | 'remove'> | undefined;
  /** The users that may log in with HTTP Basic authentication. */
  readonly users?: RslNode['users'];
  /**
   * Reports when the certificates expire. If it returns a status, the handler assumes that the node
   * uses TLS, and refuses anonymous requests.
   */
  readonly tlsStatus?: RslNode['tlsStatus'] | undefined;
  /** Admits anonymous requests from the other accounts of this machine. */
  readonly allowPlaintext?: boolean | undefined;
}

/** What the dashboard's actions call. An `AdminTarget` has all of it. */
export interface ActionTarget {
  readonly replica: Pick<AdminTarget['replica'], 'id' | 'transferLeadership'>;
  readonly snapshots?:
    | {
        /** Saves a snapshot. */
        saveNow(): Promise<{ meta: { readonly slot: number } }>;
      }
    | undefined;
  readonly members?:
    | {
        /** As in `RslNode.members`. */
        add(
          members: MemberAddresses,
          options?: Pick<AddOptions, 'role'>,
        ): Promise<MembersChangeResult>;
        /** As in `RslNode.members`. */
        remove(id: number): Promise<MembersChangeResult>;
      }
    | undefined;
}

/** The remote group that `dashboardHandler` shows. The page displays an `RslError`'s message. */
export interface DashboardSource extends ActionTarget {
  /** Asks a member about the whole group. */
  overview(): Promise<GroupOverview>;
  /** The user whose credentials the source uses. */
  user(): AdminUser;
  /** The host names that browsers may use, besides IP addresses and `localhost`. */
  readonly hosts: readonly string[];
  readonly logger: Logger;
}

/** The sender of a request. Every role may read, and only `admin` may request actions. */
export interface AdminUser {
  readonly name: string;
  readonly role: Role;
}

/** Options for `adminHandler`. */
export interface AdminOptions {
  /**
   * Identifies the sender of a request, for example by a session cookie. It is not called if the
   * node has `users` and the request uses HTTP Basic authentication. Return undefined to refuse the
   * request with status 401. If the function throws, the status is 500. `/livez` and `/readyz`
   * never need credentials.
   *
   * Without this option, anonymous requests are refused if the node has `users` or `tls`, and
   * otherwise get the role `read-only`. Those of this machine's other accounts, except root, are
   * refused unless the node has `allowPlaintext`.
   */
  readonly authenticate?:
    | ((request: IncomingMessage) => AdminUser | undefined | Promise<AdminUser | undefined>)
    | undefined;
  /**
   * Called once the sender of a request has been identified, before the request is served. If your
   * server limits connections, use it to keep those without credentials from displacing this one.
   */
  readonly onAuthenticated?: ((request: IncomingMessage, user: AdminUser) => void) | undefined;
  /** The prefix of all paths, such as `/rsl`. Omit it if your framework strips the prefix. */
  readonly basePath?: string;
  /**
   * Additional host names that browsers may use to reach the handler without TLS, such as a proxy's
   * name. IP addresses, `localhost`, and the names of this machine and of the members are always
   * allowed. Other names get status 403, which prevents DNS rebinding.
   */
  readonly hosts?: readonly string[];
  /** Your program's version, up to 64 characters, for the dashboard and the `rsl_info` metric. */
  readonly version?: string | undefined;
  /** Receives a line for each action, and for internal errors. Defaults to `stderrLogger`. */
  readonly logger?: Logger;
}

/** A request listener for `node:http`. It answers every request, and never throws. */
export interface AdminHandler {
  (request: IncomingMessage, response: ServerResponse): void;
  /**
   * The `rsl_*` metrics. Register your own metrics here to serve them too, or merge this registry
   * into yours. `/metrics` also serves process metrics, which are not in this registry.
   */
  readonly registry: Registry;
  /**
   * Resolves with the document that `/status` serves. It gathers new evidence and reports, which
   * can take 3 s if a member has a problem, and up to 40 s if the timeouts have grown.
   */
  overview(): Promise<GroupOverview>;
}
