/**
 * Reads and writes the files of `rsl certs`. `ca.crt` lists the trusted CAs, and `ca.key` is
 * the key of the CA that signs new certificates. Each *holder* (a member or a client) has the files
 * `NAME.crt` and `NAME.key`.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { constants, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificateRequest, KeyAndCertificate } from '@rsl/certificates';
import { InvalidOptionError } from '@rsl/core';
import { decodeText } from '@rsl/core/protocol';
import { checkAccess } from '@rsl/node/internal';
import { replaceFile } from '@rsl/platform';

export interface IssuedCertificate {
  /** The base name of the holder's files, such as `member-1`. */
  readonly name: string;
  readonly certificate: X509Certificate;
  /** The fields to copy into the new certificate when this one is renewed. */
  readonly request: Required<Omit<CertificateRequest, 'notBefore' | 'notAfter'>>;
}

export class CertificateDirectory {
  readonly #directory: string;

  constructor(directory: string) {
    checkAccess(directory, constants.R_OK | constants.X_OK);
    this.#directory = directory;
  }

  pathOf(file: string): string {
    return join(this.#directory, file);
  }

  /** Returns the path of the certificate or key called `name`, if either exists. */
  findFile(name: string): string | undefined {
    return [`${name}.crt`, `${name}.key`].map((file) => this.pathOf(file)).find(existsSync);
  }

  readTrusted(): X509Certificate[] {
    const blocks = this.#read('ca.crt').match(/-----BEGIN CERT[^]+?END CERTIFICATE-----/g) ?? [];
    if (blocks.length === 0) throw this.#foreignFileError('ca.crt');
    return blocks.map((block) => this.#parse('ca.crt', () => new X509Certificate(block)));
  }

  /** Returns the CA that signs new certificates. */
  readAuthority(): KeyAndCertificate {
    const key = this.#read('ca.key');
    const privateKey = this.#parse('ca.key', () => createPrivateKey(key));
    const certificate = this.readTrusted().find((ca) => ca.checkPrivateKey(privateKey));
    if (certificate !== undefined) return { key, cert: certificate.toString() };
    const reason = `${this.pathOf('ca.key')} is not the key of a CA in ${this.pathOf('ca.crt')}`;
    throw new InvalidOptionError('--dir', `${reason}; restore the files that belong together`);
  }

  readIssued(): IssuedCertificate[] {
    const files = readdirSync(this.#directory).filter((file) =>
      /^(member|client)-.+\.crt$/.test(file),
    );
    return files.sort().map((file) => {
      const text = this.#read(file);
      const certificate = this.#parse(file, () => new X509Certificate(text));
      const request = {
        commonName: certificate.subject.replace(/^CN=/, ''),
        uris: alternativeNames(certificate, /^URI:/),
        hosts: alternativeNames(certificate, /^(DNS|IP Address):/),
        isServer: file.startsWith('member-'),
        isClient: true,
      };
      return { name: file.slice(0, -'.crt'.length), certificate, request };
    });
  }

  writeCertificates(name: string, pem: string): void {
    replaceFile(this.pathOf(`${name}.crt`), pem, { mode: 0o644, isShared: true });
  }

  writeKey(name: string, pem: string): void {
    replaceFile(this.pathOf(`${name}.key`), pem, { mode: 0o600, isShared: true });
  }

  /**
   * Writes a certificate and then its key. In this order, an interrupted CA rotation never leaves
   * `ca.key` without a matching certificate, which `readAuthority` requires.
   */
  write(name: string, { cert, key }: KeyAndCertificate): void {
    this.writeCertificates(name, cert);
    this.writeKey(name, key);
  }

  #parse<T>(file: string, parse: () => T): T {
    try {
      return parse();
    } catch (cause) {
      throw this.#foreignFileError(file, cause);
    }
  }

  #foreignFileError(file: string, cause?: unknown): InvalidOptionError {
    const problem = `${this.pathOf(file)} is damaged, or was not written by \`rsl certs\``;
    const advice = 'pass the directory that `rsl certs init` created';
    return new InvalidOptionError('--dir', `${problem}; ${advice}`, { cause });
  }

  #read(file: string): string {
    const path = this.pathOf(file);
    if (existsSync(path)) return decodeText(path, readFileSync(path));
    const advice = 'pass the directory that `rsl certs init` created';
    throw new InvalidOptionError('--dir', `${path} does not exist; ${advice}`);
  }
}

/**
 * Returns the subject alternative names of the type that `prefix` matches. Splitting on commas is
 * safe: Node formats a name with special characters as a JSON string, with its commas escaped.
 */
function alternativeNames({ subjectAltName = '' }: X509Certificate, prefix: RegExp): string[] {
  return subjectAltName
    .split(', ')
    .filter((entry) => prefix.test(entry))
    .map((entry) => entry.replace(prefix, ''))
    .map((name) => (name.startsWith('"') ? (JSON.parse(name) as string) : name));
}
