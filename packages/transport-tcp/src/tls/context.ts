/**
 * The TLS state of one open transport, listener or connector. It verifies new connections, and
 * closes open connections whose certificate has expired or is no longer accepted after a reload. It
 * also warns before our own certificate or a CA expires.
 */
import type { Duplex } from 'node:stream';
import type { SecureContext, TLSSocket } from 'node:tls';
import type { Clock, Logger } from '@rsl/core';
import { TransportLog } from '@rsl/peering';
import type { AuthorizeRequest, TlsIdentity } from './api.ts';
import { checkChain, expiryOf, readChain, subjectNameOf } from './certificate-check.ts';
import { describeIdentities, describeIdentity, hasMemberIdentity } from './identity.ts';
import type { TlsProblem } from './refusals.ts';
import { TlsSession } from './session.ts';
import { checkOwnChain, createSecureContextFor, type TlsSettings } from './settings.ts';

/** Runs the user's `authorize` hook. Resolves with undefined if it refuses the certificate. */
export type Authorize = (request: AuthorizeRequest) => Promise<readonly TlsIdentity[] | undefined>;

export interface TlsEnvironment {
  readonly clock: Pick<Clock, 'nowMs' | 'wallMs'>;
  readonly logger: Logger;
}

const warningIntervalMs = 3_600_000;
/** Warnings start this long before a certificate expires. */
const expiryWarningMs = 30 * 24 * 3_600_000;
/** The maximum number of connection problems that are logged in any ten seconds. */
const loggedProblemsMax = 64;
/** How many connections a reload checks at once, to avoid flooding the `authorize` hook. */
const concurrentRechecksMax = 64;

export class TlsContext {
  /** Called after a reload, to reopen the connections that still use outdated TLS settings. */
  renewConnections: () => Promise<void> = () => Promise.resolve();
  readonly #authorize: Authorize;
  readonly #environment: TlsEnvironment;
  readonly #log: TransportLog;
  readonly #streams = new Map<TlsSession, Duplex>();
  #settings: TlsSettings;
  #secureContext: SecureContext;
  /** No session expires before this wall time. */
  #nextExpiryMs = Infinity;
  #nextWarningMs = 0;

  constructor(settings: TlsSettings, authorize: Authorize, environment: TlsEnvironment) {
    const { clock, logger } = environment;
    this.#settings = settings;
    this.#secureContext = createSecureContextFor(settings);
    this.#authorize = authorize;
    this.#environment = environment;
    this.#log = new TransportLog(logger, clock, loggedProblemsMax);
    this.tick();
  }

  get settings(): TlsSettings {
    return this.#settings;
  }

  get dialsTls(): boolean {
    return this.#settings.mode !== 'dial-plaintext';
  }

  /**
   * The options for a TLS socket. Node's automatic rejection is disabled, because `verify` checks
   * the certificate instead and can report the reason for a refusal.
   */
  get socketOptions(): { secureContext: SecureContext; rejectUnauthorized: false } {
    return { secureContext: this.#secureContext, rejectUnauthorized: false };
  }

  trackPlaintext(stream: Duplex, remote: string): TlsSession {
    return this.#track(new TlsSession(this, remote, undefined), stream);
  }

  /**
   * Checks the other end's certificate after the handshake. `handshakeSettings` are the settings
   * from when the handshake began; a reload may have replaced them since.
   *
   * Resolves even if the certificate is refused. To learn the result, the caller must call one of
   * the session's `check…` methods, such as `checkConnection`.
   */
  async verify(
    socket: TLSSocket,
    remote: string,
    handshakeSettings: TlsSettings,
  ): Promise<TlsSession> {
    const ownFingerprint = handshakeSettings.chain[0]?.fingerprint256;
    const handshake = { version: socket.getProtocol(), ownFingerprint, chain: readChain(socket) };
    // Track the session before evaluating it, so that a concurrent reload also rechecks it.
    const session = this.#track(new TlsSession(this, remote, handshake), socket);
    await this.#evaluate(session);
    return session;
  }

  async reload(settings: TlsSettings): Promise<void> {
    this.#secureContext = createSecureContextFor(settings);
    this.#settings = settings;
    this.#nextWarningMs = 0;
    this.tick();
    const sessions = [...this.#streams.keys()];
    while (sessions.length > 0) {
      const batch = sessions.splice(0, concurrentRechecksMax);
      await Promise.all(batch.map((session) => this.#recheck(session)));
    }
    await this.renewConnections();
  }

  /** Explains why peers with our settings would not accept us as member `id` of `group`, if so. */
  findOwnIdentityProblem(group: string, id: number): string | undefined {
    const { hasAuthorizeHook, rules } = this.#settings;
    const result = checkOwnChain(this.#settings, this.#environment.clock.wallMs());
    // The rules may cover only the other members. In that case, our certificate cannot be checked.
    const isUnlisted = rules.member?.every(
      ({ identity }) => !hasMemberIdentity([identity], group, id),
    );
    if (result === undefined || isUnlisted === true) return undefined;
    const isRefused = 'reason' in result;
    if (!isRefused && (hasAuthorizeHook || hasMemberIdentity(result.identities, group, id)))
      return undefined;
    const problem = isRefused
      ? result.detail
      : `its certificate identifies ${describeIdentities(result.identities)}`;
    const member = describeIdentity({ kind: 'member', group, id });
    return `peers will refuse this replica as ${member}: ${problem}`;
  }

  /** Logs a connection problem, at most once every ten seconds for each host and reason. */
  report(action: string, remote: string, { detail, reason }: Report): void {
    const key = `${action} ${remote.slice(0, remote.lastIndexOf(':'))} ${reason}`;
    const fields = { code: 'RSL_PEER_REFUSED', remote, reason };
    this.#log.writeLimited('warn', key, fields, `${action} ${remote}: ${detail}`);
  }

  tick(): void {
    const nowMs = this.#environment.clock.wallMs();
    if (nowMs >= this.#nextWarningMs) this.#warn(nowMs);
    if (nowMs < this.#nextExpiryMs) return;
    this.#nextExpiryMs = Infinity;
    for (const session of this.#streams.keys()) {
      if (nowMs >= session.expiresAtMs) this.#close(session, expired);
      else this.#nextExpiryMs = Math.min(this.#nextExpiryMs, session.expiresAtMs);
    }
  }

  #track(session: TlsSession, stream: Duplex): TlsSession {
    if (stream.destroyed) return session;
    this.#streams.set(session, stream);
    stream.once('close', () => this.#streams.delete(session));
    return session;
  }

  /**
   * Checks the session's certificate, and stores the identities or the problem in the session.
   * Starts over if the settings change while the `authorize` hook runs.
   */
  async #evaluate(session: TlsSession): Promise<void> {
    const chain = session.handshake?.chain;
    if (chain === undefined) return;
    const settings = this.#settings;
    let result = checkChain(chain, settings, this.#environment.clock.wallMs());
    if (!('reason' in result) && settings.hasAuthorizeHook) {
      const { certificate } = chain;
      const request = { certificate, identities: result.identities, remote: session.remote };
      const hookResult = await this.#runHook(request);
      if (settings !== this.#settings) return this.#evaluate(session);
      result = 'reason' in hookResult ? hookResult : { ...result, identities: hookResult };
    }
    if ('reason' in result) session.problem = result;
    else {
      session.identities = result.identities;
      session.expiresAtMs = result.expiresAtMs;
      this.#nextExpiryMs = Math.min(this.#nextExpiryMs, result.expiresAtMs);
    }
  }

  async #runHook(request: AuthorizeRequest): Promise<readonly TlsIdentity[] | TlsProblem> {
    const name = `its certificate ${subjectNameOf(request.certificate)}`;
    try {
      const detail = `the authorize hook refused ${name}`;
      return (await this.#authorize(request)) ?? { reason: 'not-authorized', detail };
    } catch (error) {
      const detail = `the authorize hook failed for ${name}: ${(error as Error).message}`;
      return { reason: 'authorize-failed', detail };
    }
  }

  async #recheck(session: TlsSession): Promise<void> {
    // A connection that was refused is closing already.
    if (session.problem !== undefined) return;
    const before = session.identities.map(describeIdentity);
    await this.#evaluate(session);
    const after = new Set(session.identities.map(describeIdentity));
    const lostIdentity = before.find((identity) => !after.has(identity));
    const problem = session.isClient
      ? session.checkClientIgnoringGroup()
      : session.checkConnection();
    if (problem !== undefined) this.#close(session, problem);
    else if (lostIdentity !== undefined) {
      const detail = `its certificate no longer identifies ${lostIdentity}`;
      this.#close(session, { reason: 'wrong-certificate', detail });
    }
  }

  #close(session: TlsSession, problem: TlsProblem): void {
    const stream = this.#streams.get(session);
    if (stream === undefined) return;
    this.#streams.delete(session);
    session.problem = problem;
    this.report('closed the connection with', session.remote, problem);
    stream.destroy(new Error(problem.detail));
  }

  #warn(nowMs: number): void {
    const { authorities, chain, mode } = this.#settings;
    const { logger } = this.#environment;
    this.#nextWarningMs = nowMs + warningIntervalMs;
    if (mode !== 'tls-only') {
      const message = `the TLS mode ${mode} still allows plaintext; finish the move to tls-only`;
      logger.warn({ event: 'tls-plaintext', mode }, message);
    }
    for (const certificate of [...chain, ...authorities]) {
      const expiresAtMs = expiryOf(certificate);
      if (expiresAtMs - nowMs > expiryWarningMs) continue;
      const expiresAt = new Date(expiresAtMs).toISOString();
      const kind = certificate === chain[0] ? 'TLS certificate' : 'CA certificate';
      const verb = nowMs < expiresAtMs ? 'expires' : 'expired';
      const name = subjectNameOf(certificate);
      const message = `the ${kind} ${name} ${verb} at ${expiresAt}; replace it`;
      logger.warn({ event: 'tls-expiry', expiresAt }, message);
    }
  }
}

interface Report {
  readonly reason: string;
  readonly detail: string;
}

const expired: TlsProblem = {
  reason: 'certificate-expired',
  detail: 'its certificate, or a CA in its chain, has expired',
};
