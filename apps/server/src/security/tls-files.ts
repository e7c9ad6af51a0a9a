/** Reads the files that the `--tls-…` options name, for a server or for a subcommand. */
import { InvalidOptionError } from '@rsl/core';
import type { TlsOptions } from '@rsl/transport-tcp';
import { readOptionFile } from '../cli-common/read-secret.ts';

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
 * Throws RSL_INVALID_OPTION. Every field is present, even if undefined, because a reload keeps the
 * previous value of an omitted one. The library checks the contents.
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
  const reason = 'expected a JSON object with "members", "clients" or both';
  throw new InvalidOptionError('--tls-identities', `${reason}; see docs/guide/security.md`);
}

/** Drops the error, because it quotes the text, and a key may have been passed by mistake. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** If `error` is about an option of the library, returns one that names the server's option. */
export function toFlagError(error: unknown): unknown {
  if (!(error instanceof InvalidOptionError)) return error;
  const rename = (text: string): string =>
    text
      .replaceAll(/\btls\.(cert|key|ca)\b/g, '--tls-$1')
      .replaceAll(/\btls\.(members|clients)\b/g, '--tls-identities $1')
      .replace('; pass the contents of the file, not its path', '')
      .replace("; if this is a path, pass the file's contents instead", '');
  const reason = error.message.slice(`${error.option}: `.length);
  if (error.option === 'tls.passphrase') {
    return new InvalidOptionError('--tls-key', 'is encrypted; pass an unencrypted key');
  }
  const option = error.option === 'users' ? '--users-file' : rename(error.option);
  return new InvalidOptionError(option, rename(reason));
}
