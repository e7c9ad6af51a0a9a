/** The reasons for which one end of a connection refuses the other because of TLS. */
import { refusalReasons } from '@rsl/peering';

/** Their order gives their codes in the handshake with a client, so this list must not change. */
export const codedTlsRefusalReasons = [
  'tls-required',
  'tls-version',
  'no-certificate',
  'certificate-expired',
  'certificate-untrusted',
  'wrong-certificate',
  'not-authorized',
  'authorize-failed',
] as const;

const tlsRefusalReasons = [...codedTlsRefusalReasons, 'certificate-unusable'] as const;

export type TlsRefusalReason = (typeof tlsRefusalReasons)[number];

export interface TlsProblem {
  readonly reason: TlsRefusalReason;
  /** A lower-case phrase about the other end, for our own log. The other end gets only `reason`. */
  readonly detail: string;
}

/** Explains a refusal from the point of view of the end that was refused. */
export const describeTlsRefusal = (reason: TlsRefusalReason): string =>
  refusalReasons[reason].description;

/**
 * Encodes a refusal notice: 'RSL' followed by the reason code. If the connecting end refuses the
 * listener's certificate, it sends this notice instead of its first message. It cannot use a TLS
 * alert, because Node cannot send one after the TLS handshake has completed.
 */
export const encodeRefusalNotice = (reason: TlsRefusalReason): Uint8Array =>
  Buffer.from([...Buffer.from('RSL'), refusalReasons[reason].code]);

export const decodeRefusalNotice = (bytes: Buffer): TlsRefusalReason | undefined =>
  tlsRefusalReasons.find((reason) => bytes.subarray(0, 4).equals(encodeRefusalNotice(reason)));
