/** The public types for configuring TLS and address resolution. */
import type { KeyObject, X509Certificate } from 'node:crypto';
import type { Role } from '@rsl/core';

/** Text in PEM format, or the bytes of a file that contains it. */
export type Pem = string | Uint8Array;

/**
 * Which connections use TLS. To move a running group from plaintext to TLS, go through these modes
 * in order. Every member must complete one step before any member takes the next:
 *
 * 1. `dial-plaintext`: accepts both TLS and plaintext, and dials plaintext.
 * 2. `dial-tls`: accepts both, and dials TLS. It never falls back to plaintext.
 * 3. `tls-only`: refuses plaintext. Only this mode keeps unauthenticated peers out.
 */
export type TlsMode = 'dial-plaintext' | 'dial-tls' | 'tls-only';

/** Selects certificates. A certificate matches if it has any of the subjects or fingerprints. */
export interface CertificateMatch {
  /**
   * Attributes that the subject must have, as in `CN=db1.example, O=Example`. Attribute types that
   * are not listed are ignored. The certificate must also be signed by `ca`.
   */
  readonly subject?: string | readonly string[];
  /**
   * The SHA-256 fingerprint in hex, with or without colons. A certificate with this fingerprint is
   * trusted even if `ca` did not sign it.
   */
  readonly fingerprint?: string | readonly string[];
}

/** Selects the certificates of one client. */
export interface ClientCertificateMatch extends CertificateMatch {
  /** If omitted, the certificate only lets the client connect, and grants no role. */
  readonly role?: Role;
}

/** Identifies the holder of a certificate. An identity without `group` is valid in every group. */
export type TlsIdentity = { readonly group?: string | undefined } & (
  | { readonly kind: 'member'; readonly id: number }
  | { readonly kind: 'client'; readonly name: string; readonly role?: Role | undefined }
);

/** The argument of `TlsOptions.authorize`. */
export interface AuthorizeRequest {
  /**
   * The other end's certificate. It has not expired, and either is signed by `ca` or has its
   * fingerprint listed in `members` or `clients`.
   */
  readonly certificate: X509Certificate;
  /**
   * The certificate's identities, taken from the URIs in its subjectAltName and from the `members`
   * and `clients` options. May be empty.
   */
  readonly identities: readonly TlsIdentity[];
  /** The address of the other end, as `host:port`. */
  readonly remote: string;
}

/**
 * The result of `authorize`. `true` keeps the certificate's identities, a list replaces them, and
 * `false` refuses the connection.
 */
export type AuthorizeResult = boolean | readonly TlsIdentity[];

/** The `tls` option. `key`, `cert` and `ca` are enough for mutual TLS. */
export interface TlsOptions {
  /** The private key. Only a client that uses a password may omit `key` and `cert`. */
  readonly key?: Pem | KeyObject | undefined;
  /** The certificate for `key`, followed by the certificates of any intermediate CAs. */
  readonly cert?: Pem | undefined;
  /** Decrypts `key`. */
  readonly passphrase?: string | undefined;
  /**
   * The trusted CAs, which may be intermediate CAs. Required unless certificates are selected by
   * `fingerprint`. The system's root CAs are never trusted.
   */
  readonly ca?: Pem | readonly Pem[] | undefined;
  /**
   * Maps each member ID to its certificates. Applies to every group. If this option is set, URI
   * names of the form `rsl:member/GROUP/ID` in certificates are ignored.
   */
  readonly members?: Readonly<Record<number, CertificateMatch>> | undefined;
  /**
   * Maps each client name to its certificates. Applies to every group. If this option is set, URI
   * names of the form `rsl:client/GROUP/ROLE/NAME` in certificates are ignored.
   */
  readonly clients?: Readonly<Record<string, ClientCertificateMatch>> | undefined;
  /**
   * Decides which identities a trusted certificate has. The hook is called for each new connection
   * in either direction, and again for each open connection after `reloadTls`. It always runs on
   * the thread that supplied this option. The connection is refused if the hook throws, rejects,
   * returns anything other than `true` or a list of identities, or takes more than 3 s.
   */
  readonly authorize?:
    | ((request: AuthorizeRequest) => AuthorizeResult | Promise<AuthorizeResult>)
    | undefined;
  /** Defaults to `tls-only`. */
  readonly mode?: TlsMode | undefined;
  /**
   * Whether a listener refuses clients that present no certificate. Set it to false to let clients
   * log in with only a password. Defaults to true, or to false if you pass `users` to `startNode`.
   */
  readonly requiresClientCertificate?: boolean | undefined;
}

/** The TLS settings in use, without any secrets. */
export interface TlsStatus {
  readonly mode: TlsMode;
  /** The SHA-256 fingerprint of `cert`, in hex with colons. Undefined without `cert`. */
  readonly fingerprint: string | undefined;
  /** When `cert`, or an intermediate certificate in it, expires. */
  readonly expiresAt: Date | undefined;
  /** The earliest expiry among the trusted CAs. Undefined without `ca`. */
  readonly caExpiresAt: Date | undefined;
}

/** Inspects and changes TLS at run time. */
export interface TlsControl {
  /**
   * Replaces the given TLS options and keeps the others. To remove an option, pass `undefined`.
   * Connections whose certificate is no longer accepted are closed. A peer connection is reopened
   * if it uses the previous `cert`, or if it is plaintext and the new mode dials TLS. Peers are
   * reconnected one at a time, and the promise resolves after the last one.
   *
   * Rejects with RSL_INVALID_OPTION, and changes nothing, if `tls` was not set at startup, if an
   * option is invalid, or if the new options would refuse this member's own certificate.
   */
  readonly reloadTls: (changes: TlsOptions) => Promise<void>;
  /** Returns the TLS settings in use, or undefined if `tls` is not set. */
  readonly tlsStatus: () => TlsStatus | undefined;
}

/**
 * Maps the address of a member, as `host:port`, to the address to connect to, in the same format.
 * The resolver is called for every new connection, on the thread that supplied it. If it throws,
 * rejects or takes more than 3 s, the connection attempt fails and is retried.
 */
export type AddressResolver = (address: string) => string | Promise<string>;
