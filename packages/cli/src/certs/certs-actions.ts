/** Implements `rsl certs`. Each subcommand prints what to do next. */
import { X509Certificate } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import {
  createAuthority,
  issueCertificate,
  issueClientCertificate,
  issueMemberCertificate,
  type KeyAndCertificate,
} from '@rsl/certificates';
import { InvalidOptionError } from '@rsl/core';
import { parseAddress } from '@rsl/transport-tcp';
import { removeFileSync } from '@rsl/platform';
import { printJson, printMessage, programName } from '../common/output.ts';
import { CertificateDirectory } from './certificate-directory.ts';
import type {
  AddClientOptions,
  AddMemberOptions,
  AddOptions,
  DirectoryOptions,
  InitOptions,
  IssueOptions,
} from './certs-options.ts';

/** Included in every member's certificate, so that an operator can connect to a member locally. */
const loopbackHosts = ['localhost', '127.0.0.1', '::1'];
const initialClients = [
  { name: 'admin', role: 'admin' },
  { name: 'app', role: 'read-write' },
] as const;
const reloadAdvice =
  'reload every node (reloadTls, or SIGHUP for rsl-server) or restart it, and then the clients';
const rotationAdvice = `Before each of the two, distribute the changed files, ${reloadAdvice}`;

export async function init({ days, dir, group, host, members }: InitOptions): Promise<void> {
  const directory = new CertificateDirectory(dir);
  const authority = await createAuthority(newAuthorityName());
  const groupAndExpiry = { group, notAfter: expiryIn(days) };
  const files = new Map<string, KeyAndCertificate>([['ca', authority]]);
  for (const { addresses, id } of members) {
    const memberHosts = Object.values(addresses).flatMap(
      (text) => parseAddress(text ?? '')?.host ?? [],
    );
    const hosts = [...new Set([...memberHosts, ...host, ...loopbackHosts])];
    files.set(
      `member-${id}`,
      await issueMemberCertificate(authority, { ...groupAndExpiry, id, hosts }),
    );
  }
  for (const client of initialClients) {
    const issued = await issueClientCertificate(authority, { ...groupAndExpiry, ...client });
    files.set(`client-${client.name}`, issued);
  }
  for (const name of files.keys()) {
    requireAbsent(directory, name, 'use another --dir, or `certs member` and `certs client`');
  }
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  for (const [name, issued] of files) directory.write(name, issued);
  printMessage(`Created a CA and certificates for group ${group}, valid for ${days} days.`);
  printMessage(`Keep ${directory.pathOf('ca.key')} secret, and do not copy it to the servers.`);
  for (const { id } of members) printMemberFlags(directory, id);
  for (const { name, role } of initialClients) printClientFlags(directory, name, role);
}

export async function addMember(id: number, options: AddMemberOptions): Promise<void> {
  const { authority, directory, groupAndExpiry } = prepareToAdd(`member-${id}`, options);
  const hosts = [...new Set([...options.host, ...loopbackHosts])];
  const issued = await issueMemberCertificate(authority, { ...groupAndExpiry, id, hosts });
  directory.write(`member-${id}`, issued);
  printMessage(`Issued a certificate for ${hosts.join(', ')} in group ${groupAndExpiry.group}.`);
  printMemberFlags(directory, id);
}

export async function addClient(name: string, options: AddClientOptions): Promise<void> {
  const { authority, directory, groupAndExpiry } = prepareToAdd(`client-${name}`, options);
  const { role } = options;
  const issued = await issueClientCertificate(authority, { ...groupAndExpiry, name, role });
  directory.write(`client-${name}`, issued);
  printMessage(`Issued a certificate for group ${groupAndExpiry.group}.`);
  printClientFlags(directory, name, role);
}

export function list({ dir }: DirectoryOptions): void {
  const directory = new CertificateDirectory(dir);
  const summarize = ({ fingerprint256, issuer, validTo }: X509Certificate): object => ({
    issuer,
    expires: new Date(validTo).toISOString(),
    fingerprint: fingerprint256,
  });
  for (const ca of directory.readTrusted()) printJson({ file: 'ca.crt', ...summarize(ca) });
  for (const { certificate, name, request } of directory.readIssued()) {
    const { hosts, uris } = request;
    printJson({ file: `${name}.crt`, identities: uris, hosts, ...summarize(certificate) });
  }
}

export async function rotateAuthority({ dir }: DirectoryOptions): Promise<void> {
  const directory = new CertificateDirectory(dir);
  const old = directory.readAuthority();
  if (directory.readTrusted().length > 1) {
    const advice = `finish it with \`certs renew\` and \`certs retire-ca\`. ${rotationAdvice}`;
    throw new InvalidOptionError('--dir', `a CA rotation is in progress in ${dir}; ${advice}`);
  }
  const { cert, key } = await createAuthority(newAuthorityName());
  directory.writeKey('ca-old', old.key);
  directory.write('ca', { key, cert: cert + old.cert });
  printMessage(`Created a new CA. ${directory.pathOf('ca.crt')} now lists the new and the old CA.`);
  printMessage(`Next: distribute that file, ${reloadAdvice}.`);
  printMessage(`Only then run: rsl certs renew --dir ${dir}`);
}

export async function renew({ days, dir }: IssueOptions): Promise<void> {
  const directory = new CertificateDirectory(dir);
  const authority = directory.readAuthority();
  for (const { name, request } of directory.readIssued()) {
    const issued = await issueCertificate(authority, { ...request, notAfter: expiryIn(days) });
    directory.write(name, issued);
    printMessage(`Replaced ${directory.pathOf(`${name}.crt`)} and its key.`);
  }
  printMessage(`Next: distribute the new certificates and keys, ${reloadAdvice}.`);
  if (directory.readTrusted().length === 1) return;
  printMessage(`Only then run: rsl certs retire-ca --dir ${dir}`);
}

export function retireAuthority({ dir }: DirectoryOptions): void {
  const directory = new CertificateDirectory(dir);
  const { cert } = directory.readAuthority();
  if (directory.readTrusted().length === 1) {
    throw new InvalidOptionError('--dir', `${dir} has only one CA; run \`certs rotate-ca\` first`);
  }
  const { publicKey } = new X509Certificate(cert);
  const stale = directory.readIssued().filter(({ certificate }) => !certificate.verify(publicKey));
  if (stale.length > 0) {
    const names = stale.map(({ name }) => name).join(', ');
    const advice = `run \`certs renew\` first, and then \`certs retire-ca\`. ${rotationAdvice}`;
    throw new InvalidOptionError('--dir', `the old CA signed ${names}; ${advice}`);
  }
  directory.writeCertificates('ca', cert);
  removeFileSync(directory.pathOf('ca-old.key'));
  printMessage(`Removed the old CA from ${directory.pathOf('ca.crt')}, and deleted its key.`);
  printMessage(`Next: distribute that file, ${reloadAdvice}.`);
}

interface Issuer {
  readonly directory: CertificateDirectory;
  readonly authority: KeyAndCertificate;
  readonly groupAndExpiry: { readonly group: string; readonly notAfter: Date };
}

function prepareToAdd(name: string, { days, dir, group, replace }: AddOptions): Issuer {
  const directory = new CertificateDirectory(dir);
  const authority = directory.readAuthority();
  if (!replace) requireAbsent(directory, name, 'pass --replace to overwrite it');
  const groupAndExpiry = { group: group ?? findGroup(directory), notAfter: expiryIn(days) };
  return { directory, authority, groupAndExpiry };
}

/** Returns the group that the certificates are for. Throws unless they all name the same group. */
function findGroup(directory: CertificateDirectory): string {
  const uris = directory.readIssued().flatMap(({ request }) => request.uris);
  // A URI looks like `rsl:member/GROUP/ID`. A GROUP of `*` means any group.
  const [group, ...others] = new Set(uris.map((uri) => uri.split('/')[1] ?? '*'));
  if (group !== undefined && group !== '*' && others.length === 0) return decodeURIComponent(group);
  throw new InvalidOptionError('--group', 'required, since the certificates name no single group');
}

function requireAbsent(directory: CertificateDirectory, name: string, advice: string): void {
  const path = directory.findFile(name);
  if (path !== undefined) throw new InvalidOptionError('--dir', `${path} exists; ${advice}`);
}

/** Returns a name for a new CA. The timestamp distinguishes the old and new CA in a rotation. */
const newAuthorityName = (): string => `RSL CA ${new Date().toISOString()}`;

const expiryIn = (days: number): Date => new Date(Date.now() + days * 86_400_000);

function formatFlags(directory: CertificateDirectory, name: string, flags: string[]): string {
  const files = [`${name}.crt`, `${name}.key`, 'ca.crt'];
  return files.map((file, i) => `${flags[i]} ${directory.pathOf(file)}`).join(' ');
}

const serverFlags = ['--tls-cert', '--tls-key', '--tls-ca'];

function printMemberFlags(directory: CertificateDirectory, id: number): void {
  printMessage(`\nMember ${id}: read these files into \`tls\` of startNode, or pass rsl-server:`);
  printMessage(`  ${formatFlags(directory, `member-${id}`, serverFlags)}`);
}

function printClientFlags(directory: CertificateDirectory, name: string, role: string): void {
  const stem = `client-${name}`;
  printMessage(`\nClient ${name}, with the role ${role}:`);
  if (programName === 'rsl-server')
    printMessage(
      `  redis-cli --tls ${formatFlags(directory, stem, ['--cert', '--key', '--cacert'])}`,
    );
  printMessage(`  rsl status --address HOST:PORT ${formatFlags(directory, stem, serverFlags)}`);
}
