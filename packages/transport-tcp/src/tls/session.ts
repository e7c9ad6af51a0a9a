/**
 * Records and checks the identity of a connection's other end. When the `tls` option is set, even a
 * plaintext connection has a `TlsSession`.
 */
import type { ClientIdentity } from '@rsl/core/protocol';
import type { SocketSecurity } from '@rsl/peering';
import type { TlsIdentity } from './api.ts';
import type { PresentedChain } from './certificate-check.ts';
import {
  describeGroup,
  describeIdentities,
  findClientIdentity,
  findMemberIds,
  hasMemberIdentity,
} from './identity.ts';
import type { TlsProblem } from './refusals.ts';
import type { TlsSettings } from './settings.ts';

export interface TlsHandshake {
  /** The protocol version, such as `TLSv1.3`. */
  readonly version: string | null;
  /** The fingerprint of the certificate that we presented. */
  readonly ownFingerprint: string | undefined;
  /** Undefined if the other end presented no certificate. */
  readonly chain: PresentedChain | undefined;
}

export class TlsSession implements SocketSecurity {
  readonly remote: string; // The address of the other end.
  /** Undefined if the connection is in plaintext. */
  readonly handshake: TlsHandshake | undefined;
  /** Set if the certificate of the other end was refused. */
  problem: TlsProblem | undefined;
  identities: readonly TlsIdentity[] = [];
  expiresAtMs = Infinity;
  /** True if the other end connected as a client. */
  isClient = false;
  readonly #owner: { readonly settings: TlsSettings };

  constructor(
    owner: { readonly settings: TlsSettings },
    remote: string,
    handshake: TlsHandshake | undefined,
  ) {
    this.#owner = owner;
    this.remote = remote;
    this.handshake = handshake;
  }

  get isEncrypted(): boolean {
    return this.handshake !== undefined;
  }

  get fingerprint(): string | undefined {
    return this.handshake?.chain?.certificate.fingerprint256;
  }

  /**
   * True if a new connection would use a different local certificate, or TLS instead of plaintext.
   */
  get isOutdated(): boolean {
    const { chain, mode } = this.#owner.settings;
    if (this.handshake === undefined) return mode !== 'dial-plaintext';
    return this.handshake.ownFingerprint !== chain[0]?.fingerprint256;
  }

  /**
   * Returns a problem if the certificate was refused, or if the connection uses plaintext in
   * `tls-only` mode. This check applies to both members and clients.
   */
  checkConnection(): TlsProblem | undefined {
    if (this.isEncrypted || this.#owner.settings.mode !== 'tls-only') return this.problem;
    return { reason: 'tls-required', detail: 'it uses plaintext, but the mode is tls-only' };
  }

  /** Checks that the other end is a member. An omitted `group` or `id` matches any. */
  checkMember(group?: string, id?: number): TlsProblem | undefined {
    const { handshake } = this;
    if (handshake === undefined || this.problem !== undefined) return this.checkConnection();
    if (handshake.version !== 'TLSv1.3')
      return { reason: 'tls-version', detail: `it uses ${handshake.version} instead of TLSv1.3` };
    if (handshake.chain === undefined) return noCertificate;
    if (hasMemberIdentity(this.identities, group, id)) return undefined;
    const member = id === undefined ? 'a member' : `member ${id}`;
    return this.#wrongCertificate(`${member} of ${describeGroup(group)}`);
  }

  /** Checks that the other end may connect as a client of `group`. */
  checkClient(group: string): TlsProblem | undefined {
    if (this.handshake?.chain === undefined || this.problem !== undefined)
      return this.checkClientIgnoringGroup();
    if (findClientIdentity(this.identities, group) !== undefined) return undefined;
    return this.#wrongCertificate(`a client of ${describeGroup(group)}`);
  }

  /** Like `checkClient`, but also accepts a member, which may read the status of its group. */
  checkClientOrMember(group: string): TlsProblem | undefined {
    return this.memberIdsIn(group).length > 0 ? this.checkConnection() : this.checkClient(group);
  }

  /** The part of `checkClient` that does not depend on the group. */
  checkClientIgnoringGroup(): TlsProblem | undefined {
    const lacksCertificate = this.isEncrypted && this.handshake?.chain === undefined;
    if (lacksCertificate && this.#owner.settings.requiresClientCertificate) return noCertificate;
    return this.checkConnection();
  }

  clientIdentityIn(group: string): ClientIdentity | undefined {
    const client = findClientIdentity(this.identities, group);
    const memberIds = this.memberIdsIn(group);
    if (client !== undefined || memberIds.length === 0) return client;
    return { name: `member ${memberIds.join(' and ')}`, role: undefined, memberIds };
  }

  memberIdsIn(group: string | undefined): readonly number[] {
    return findMemberIds(this.identities, group);
  }

  #wrongCertificate(expected: string): TlsProblem {
    const actual = describeIdentities(this.identities);
    const detail = `its certificate identifies ${actual}, instead of ${expected}`;
    return { reason: 'wrong-certificate', detail };
  }
}

const noCertificate: TlsProblem = {
  reason: 'no-certificate',
  detail: 'it presented no certificate',
};
