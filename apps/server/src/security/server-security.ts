/** Loads a server's certificates and users, and reloads them on SIGHUP. */
import type { Logger } from '@rsl/core';
import { createUsers, type Users } from '@rsl/client';
import {
  type TlsAcceptor,
  type TlsAcceptorOptions,
  type TlsControl,
  type TlsOptions,
  tlsAcceptor,
} from '@rsl/transport-tcp';
import { readOptionFile, readTlsFiles, toFlagError, usesTls } from 'rsl/internal';
import type { SecuritySettings } from './security-options.ts';

export class ServerSecurity {
  /** The TLS options that were loaded at startup. Undefined without TLS. */
  readonly tls: TlsOptions | undefined;
  /** Performs the TLS handshakes on the Redis port. Undefined without TLS. */
  readonly tlsAcceptor: TlsAcceptor | undefined;
  readonly users: Users | undefined;
  readonly allowPlaintext: boolean;
  readonly #settings: SecuritySettings & { readonly group: string };
  readonly #logger: Logger;
  readonly #ports: TlsControl[] = [];
  #reloading = Promise.resolve();
  #isReloadQueued = false;

  /** Throws RSL_INVALID_OPTION if a file is missing or invalid. */
  constructor(settings: SecuritySettings & { readonly group: string }, logger: Logger) {
    const { group, tlsClientCerts, tlsMode: mode, usersFile } = settings;
    this.#settings = settings;
    this.#logger = logger;
    this.allowPlaintext = settings.allowPlaintext;
    try {
      if (usersFile !== undefined) this.users = createUsers(readUsersFile(usersFile));
      if (!usesTls(settings)) return;
      const requiresClientCertificate = tlsClientCerts !== 'optional';
      const tls = { ...readTlsFiles(settings), mode, requiresClientCertificate };
      const formatRefusal = (description: string): string => `-ERR TLS: ${description}\r\n`;
      // With `acceptsMembers`, a client may also present the certificate of a group member.
      const options = { tls, group, logger, formatRefusal, acceptsMembers: true };
      this.tls = tls;
      this.tlsAcceptor = this.registerForTlsReload(tlsAcceptor(options));
    } catch (error) {
      throw toFlagError(error);
    }
  }

  /** Returns an acceptor that also accepts clients without a certificate. Undefined without TLS. */
  createAcceptorWithOptionalCerts(
    options: Pick<TlsAcceptorOptions, 'formatRefusal' | 'handshakesMax'>,
  ): TlsAcceptor | undefined {
    if (this.tls === undefined) return undefined;
    const tls = { ...this.tls, requiresClientCertificate: false };
    const { group } = this.#settings;
    const logger = this.#logger;
    return this.registerForTlsReload(
      tlsAcceptor({ ...options, tls, group, logger, acceptsMembers: true }),
    );
  }

  /**
   * Registers `port` to receive the new certificates on every reload, and returns it. The port for
   * peers comes first, because it also needs a certificate with which it can dial.
   */
  registerForTlsReload<Port extends TlsControl>(port: Port, { servesPeers = false } = {}): Port {
    if (servesPeers) this.#ports.unshift(port);
    else this.#ports.push(port);
    return port;
  }

  /**
   * Reloads the users and certificates, and logs the outcome. Never rejects. Calls made during a
   * reload are combined into one further reload.
   */
  reload(): Promise<void> {
    if (this.#isReloadQueued) return this.#reloading;
    this.#isReloadQueued = true;
    this.#reloading = this.#reloading.then(() => {
      this.#isReloadQueued = false;
      return this.#reloadFiles();
    });
    return this.#reloading;
  }

  /** Reloads users and certificates separately, so that an error in one cannot block the other. */
  async #reloadFiles(): Promise<void> {
    const parts = { users: () => this.#reloadUsers(), certificates: () => this.#reloadTls() };
    let hasFailed = false;
    for (const [part, reload] of Object.entries(parts)) {
      try {
        await reload();
      } catch (cause) {
        hasFailed = true;
        const { message: error } = toFlagError(cause) as Error;
        const message = `failed to reload the ${part}; the previous ones stay in use`;
        this.#logger.error({ event: 'reload-failed', error }, message);
      }
    }
    if (hasFailed) return;
    const fields = {
      event: 'reloaded',
      users: this.users?.size,
      tls: this.tlsAcceptor?.tlsStatus(),
    };
    const hasFiles = (this.users ?? this.tls) !== undefined;
    this.#logger.info(fields, hasFiles ? 'reloaded the files' : 'there are no files to reload');
  }

  #reloadUsers(): void {
    const { usersFile } = this.#settings;
    if (usersFile !== undefined) this.users?.reload(readUsersFile(usersFile));
  }

  /** Reloads every port. An invalid file fails on the first port, before any port has changed. */
  async #reloadTls(): Promise<void> {
    if (this.tls === undefined) return;
    const files = readTlsFiles(this.#settings);
    for (const port of this.#ports) await port.reloadTls(files);
  }
}

const readUsersFile = (path: string): string => readOptionFile('--users-file', path);
