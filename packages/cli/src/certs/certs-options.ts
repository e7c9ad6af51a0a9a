/** The parsed options of the `certs` subcommands. */
import type { PeerAddress, Role } from '@rsl/core';

export interface DirectoryOptions {
  readonly dir: string;
}

export interface IssueOptions extends DirectoryOptions {
  /** How long a new certificate is valid. */
  readonly days: number;
}

export interface InitOptions extends IssueOptions {
  readonly group: string;
  readonly members: readonly PeerAddress[];
  /** The host names and IP addresses to include in every member's certificate. */
  readonly host: readonly string[];
}

export interface AddOptions extends IssueOptions {
  /** Defaults to the group of the certificates in the directory. */
  readonly group?: string;
  readonly replace: boolean;
}

export type AddMemberOptions = AddOptions & Pick<InitOptions, 'host'>;
export type AddClientOptions = AddOptions & { readonly role: Role };
