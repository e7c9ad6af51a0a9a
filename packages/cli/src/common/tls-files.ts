/** Reads the files given by the `--tls-…` options of a server or a subcommand. */
import { InvalidOptionError } from '@rsl/core';
import type { TlsOptions } from '@rsl/transport-tcp';
import { readOptionFile } from './read-secret.ts';

export interface TlsFiles {
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
  /** A JSON file with the `members` and `clients` of the library's `tls` option. */
  readonly tlsIdentities?: string;
}

export const usesTls = ({ tlsCa, tlsCert, tlsIdentities, tlsKey }: TlsFiles): boolean =>
  (tlsCa ?? tlsCert ?? tlsIdentities ?? tlsKey) !== undefined;

/**
 * Reads the files into the library's `tls` option, or throws RSL_INVALID_OPTION. The library
 * validates the contents. Unused fields are explicitly set to undefined, because a reload keeps the
 * previous value of an omitted field.
 */
export function readTlsFiles(files: TlsFiles): TlsOptions {
  const read = (option: string, path: string | undefined): string | undefined =>
    path === undefined ? undefined : readOptionFile(option, path);
  if ((files.tlsCert === undefined) !== (files.tlsKey === undefined)) {
    throw new InvalidOptionError('--tls-cert', 'must be used together with --tls-key');
  }
  if (files.tlsCa === undefined && files.tlsIdentities === undefined) {
    throw new InvalidOptionError('--tls-ca', 'required, unless --tls-identities pins fingerprints');
  }
  return {
    cert: read('--tls-cert', files.tlsCert),
    key: read('--tls-key', files.tlsKey),
    ca: read('--tls-ca', files.tlsCa),
    ...parseIdentities(read('--tls-identities', files.tlsIdentities) ?? '{}'),
  };
}

type Identities = Pick<TlsOptions, 'clients' | 'members'>;

function parseIdentities(text: string): Identities {
  const value = parseJson(text);
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    const { clients, members, ...others } = value as Identities;
    if (Object.keys(others).length === 0) return { clients, members };
  }
  const syntax = value === undefined ? 'is not JSON, which has no comments or final commas; ' : '';
  const reason = 'expected a JSON object with "members", "clients" or both';
  throw new InvalidOptionError(
    '--tls-identities',
    `${syntax}${reason}; see docs/guide/security.md`,
  );
}

/**
 * Returns undefined if the JSON is invalid. The parse error is discarded because it quotes the
 * input, which could be a private key that was passed by mistake.
 */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Rewrites an error about a library option to refer to the matching command-line flag. */
export function toFlagError(error: unknown): unknown {
  if (!(error instanceof InvalidOptionError)) return error;
  const rename = (text: string): string =>
    text
      .replaceAll(/\btls\.(cert|key|ca)\b/g, '--tls-$1')
      .replaceAll(/\btls\.(members|clients)\b/g, '--tls-identities $1')
      // The flags do take paths, so remove the library's advice against passing one.
      .replace('; pass the contents of the file, not its path', '')
      .replace("; if this is a path, pass the file's contents instead", '');
  const reason = error.message.slice(`${error.option}: `.length);
  if (error.option === 'tls.passphrase') {
    return new InvalidOptionError('--tls-key', 'is encrypted; pass an unencrypted key');
  }
  const option = error.option === 'users' ? '--users-file' : rename(error.option);
  return new InvalidOptionError(option, rename(reason));
}
