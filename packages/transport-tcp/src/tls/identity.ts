/**
 * Finds which members and clients a certificate identifies, from the `rsl:` URIs in its subject
 * alternative names or from the `members` and `clients` options.
 */
import type { X509Certificate } from 'node:crypto';
import type { Role } from '@rsl/core';
import { type ClientIdentity, roles } from '@rsl/core/protocol';
import type { TlsIdentity } from './api.ts';

/** A certificate's subject, as a map from each attribute type (such as `CN`) to its values. */
export type SubjectAttributes = ReadonlyMap<string, readonly string[]>;

/** One entry of the option `members` or `clients`. */
export interface IdentityRule {
  readonly identity: TlsIdentity;
  readonly subjects: readonly SubjectAttributes[];
  /** In upper case with colons, like `X509Certificate.fingerprint256`. */
  readonly fingerprints: readonly string[];
}

/**
 * The rules from the options `members` and `clients`. If `members` is set, even with no entries,
 * `rsl:member` URIs are ignored. Likewise, `clients` disables `rsl:client` URIs.
 */
export type IdentityRules = Readonly<
  Record<TlsIdentity['kind'], readonly IdentityRule[] | undefined>
>;

export const isRole = (value: unknown): value is Role => roles.includes(value as Role);

export const isMemberId = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= 65_535;

/**
 * Returns the certificate's identities. Its subject and URI names are used only if a trusted CA
 * signed it. Otherwise only its fingerprint can match.
 */
export function findIdentities(
  certificate: X509Certificate,
  rules: IdentityRules,
  trust: 'ca-signed' | 'fingerprint-only',
): TlsIdentity[] {
  const isSigned = trust === 'ca-signed';
  const subject = isSigned ? parseSubject(certificate.subject ?? '', '\n') : undefined;
  const uriIdentities = isSigned ? parseUriIdentities(certificate.subjectAltName ?? '') : [];
  // If a certificate has only client URIs, never match it to a member by subject. Its subject holds
  // the client's name, which could be the same as a member's host name.
  const hasOnlyClientUris =
    uriIdentities.length > 0 && uriIdentities.every(({ kind }) => kind === 'client');
  const matchingRules = [...(rules.member ?? []), ...(rules.client ?? [])].filter(
    ({ fingerprints, identity, subjects }) =>
      fingerprints.includes(certificate.fingerprint256) ||
      (subject !== undefined &&
        !(hasOnlyClientUris && identity.kind === 'member') &&
        subjects.some((wanted) => hasAttributes(subject, wanted))),
  );
  return [
    ...matchingRules.map(({ identity }) => identity),
    ...uriIdentities.filter(({ kind }) => rules[kind] === undefined),
  ];
}

/**
 * Matches one entry of `subjectAltName`. Node separates entries with `, `, and writes a name that
 * contains a comma or a quote as a JSON string. Matching whole entries prevents text inside one
 * name from being mistaken for a separate name.
 */
const alternativeName = /([^:,"]+):("(?:[^"\\]|\\.)*"|[^,"]*)(?:, |$)/gy;

export function parseUriIdentities(subjectAltName: string): TlsIdentity[] {
  return [...subjectAltName.matchAll(alternativeName)].flatMap(([, type, text = '']) => {
    if (type !== 'URI' || !/^"?rsl:(member|client)\//.test(text)) return [];
    try {
      return parseUri(text.startsWith('"') ? (JSON.parse(text) as string) : text) ?? [];
    } catch {
      return []; // The name has an invalid escape sequence.
    }
  });
}

/** Parses `rsl:member/GROUP/ID` or `rsl:client/GROUP/ROLE/NAME`. The group `*` means any group. */
function parseUri(uri: string): TlsIdentity | undefined {
  const [kind, encodedGroup = '', ...rest] = uri.split('/');
  const group = encodedGroup === '*' ? undefined : decodeURIComponent(encodedGroup);
  const [idOrRole = '', name = ''] = rest;
  if (kind === 'rsl:member' && rest.length === 1 && /^[1-9]\d*$/.test(idOrRole))
    return { kind: 'member', group, id: Number(idOrRole) };
  if (kind === 'rsl:client' && rest.length === 2 && isRole(idOrRole) && name !== '')
    return { kind: 'client', group, name: decodeURIComponent(name), role: idOrRole };
  return undefined;
}

/** Matches `TYPE=value` and trims unescaped spaces. A space can match in only one way. */
const subjectPart = /^ *([\w.]+) *= *(?! )((?: *(?:\\.|[^\\ ]))*) *$/;

/**
 * Parses a subject whose parts are separated by `separator` or `+`. Returns undefined unless every
 * part is `TYPE=value`. A backslash escapes the next character.
 */
export function parseSubject(text: string, separator: '\n' | ','): SubjectAttributes | undefined {
  const attributes = new Map<string, string[]>();
  const parts = text.match(new RegExp(String.raw`(?:\\.|[^\\+${separator}])+`, 'g')) ?? [];
  for (const part of parts) {
    const [, type, value] = subjectPart.exec(part) ?? [];
    if (type === undefined || value === undefined) return undefined;
    const key = type.toUpperCase();
    // Unescape punctuation, and leave all other escape sequences as they are.
    const unescaped = value.replaceAll(/\\([ "#+,;<=>])|(\\.)/g, '$1$2');
    const values = attributes.get(key) ?? [];
    values.push(unescaped);
    attributes.set(key, values);
  }
  return attributes.size === 0 ? undefined : attributes;
}

/**
 * Returns true if `subject` has exactly the wanted values for each attribute type in `wanted`. A
 * subject with an extra `CN` does not match, because the CA may have checked only one `CN`.
 */
function hasAttributes(subject: SubjectAttributes, wanted: SubjectAttributes): boolean {
  const canonical = (values: readonly string[] = []): string => JSON.stringify(values.toSorted());
  return [...wanted].every(([type, values]) => canonical(values) === canonical(subject.get(type)));
}

/** Checks a value that the `authorize` hook returned. */
export function isIdentity(value: unknown): value is TlsIdentity {
  const { group, id, kind, name, role } = Object(value) as Readonly<Record<string, unknown>>;
  if (group !== undefined && typeof group !== 'string') return false;
  if (kind === 'member') return isMemberId(id);
  const hasName = typeof name === 'string' && name !== '';
  return kind === 'client' && hasName && (role === undefined || isRole(role));
}

const isValidInGroup = (identity: TlsIdentity, group: string): boolean =>
  identity.group === undefined || identity.group === group;

/** True if `identities` includes member `id` of `group`. An omitted argument matches any value. */
export const hasMemberIdentity = (
  identities: readonly TlsIdentity[],
  group?: string,
  id?: number,
): boolean =>
  identities.some(
    (identity) =>
      identity.kind === 'member' &&
      (group === undefined || isValidInGroup(identity, group)) &&
      (id === undefined || identity.id === id),
  );

/** Returns the member IDs that are valid in `group`, or in any group if it is undefined. */
export const findMemberIds = (identities: readonly TlsIdentity[], group?: string): number[] =>
  identities.flatMap((identity) =>
    identity.kind === 'member' && hasMemberIdentity([identity], group) ? identity.id : [],
  );

/** Returns the first client identity that is valid in `group`. */
export function findClientIdentity(
  identities: readonly TlsIdentity[],
  group: string,
): ClientIdentity | undefined {
  for (const identity of identities) {
    if (identity.kind === 'client' && isValidInGroup(identity, group))
      return { name: identity.name, role: identity.role };
  }
  return undefined;
}

export const describeGroup = (group: string | undefined): string =>
  group === undefined ? 'any group' : `group ${JSON.stringify(group)}`;

/** Describes an identity. Callers also compare descriptions to test identities for equality. */
export function describeIdentity(identity: TlsIdentity): string {
  const holder =
    identity.kind === 'member'
      ? `member ${identity.id}`
      : `client ${JSON.stringify(identity.name)} (${identity.role ?? 'no role'})`;
  return `${holder} of ${describeGroup(identity.group)}`;
}

const describedIdentitiesMax = 4;

export function describeIdentities(identities: readonly TlsIdentity[]): string {
  if (identities.length === 0) return 'no member or client';
  const more = identities.length > describedIdentitiesMax ? ' and others' : '';
  return identities.slice(0, describedIdentitiesMax).map(describeIdentity).join(' and ') + more;
}
