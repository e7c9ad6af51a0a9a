/**
 * Holds the `tls` and `resolve` options of a transport, listener or connector. The options stay on
 * the *owner* thread, where the user passed them in. A transport or listener that runs on a worker
 * gets its TLS settings from the owner. The user's `authorize` and `resolve` hooks always run on
 * the owner.
 */
import { randomUUID } from 'node:crypto';
import { InvalidOptionError } from '@rsl/core';
import { type HostPort, parseAddress } from '@rsl/peering';
import { openThreadCalls } from './thread-calls.ts';
import type {
  AddressResolver,
  AuthorizeRequest,
  TlsControl,
  TlsIdentity,
  TlsOptions,
} from './tls/api.ts';
import { type Authorize, TlsContext, type TlsEnvironment } from './tls/context.ts';
import { isIdentity } from './tls/identity.ts';
import { checkBySelfHandshake } from './tls/self-handshake.ts';
import {
  checkRotation,
  checkTlsOptionNames,
  parseTlsOptions,
  tlsStatusOf,
  type CertificateUse,
  type TlsSettings,
} from './tls/settings.ts';

/** The TLS state and resolver of one open transport, listener or connector. */
export interface Security {
  readonly tls: TlsContext | undefined;
  readonly resolve: ((address: string) => Promise<HostPort>) | undefined;
  /** If true, plaintext connections without a login must be with our own account or root. */
  readonly isPrivate?: boolean;
  close(): void;
}

export interface SecuritySource {
  open(environment: TlsEnvironment): Security | Promise<Security>;
}

/** The channel through which a worker thread reaches a `SecurityOptions`. Contains no secrets. */
export interface SecuritySpec {
  readonly channel: string;
}

interface OwnerMethods {
  attach(): { tls: TlsSettings | undefined; hasResolver: boolean };
  detach(): void;
  authorize: Authorize;
  resolve(address: string): Promise<HostPort>;
}

interface WorkerMethods {
  reload(settings: TlsSettings): Promise<void>;
}

/**
 * The time limit for a hook. It is shorter than the default handshake timeout, so that a slow hook
 * is reported as a hook failure rather than a handshake timeout.
 */
const hookTimeoutMs = 3_000;
/**
 * How long to wait for a worker to confirm a TLS reload. The timeout is long because the worker
 * first reopens its connections.
 */
const workerTimeoutMs = 300_000;

export class SecurityOptions implements SecuritySource {
  readonly control: TlsControl = {
    reloadTls: (changes) => this.#reload(changes),
    tlsStatus: () => this.#tls && tlsStatusOf(this.#tls.settings),
  };
  readonly #usedBy: CertificateUse;
  readonly #resolver: AddressResolver | undefined;
  readonly #subscribers = new Set<WorkerMethods>();
  #tls: { readonly options: TlsOptions; readonly settings: TlsSettings } | undefined;
  /** Settles when the latest reload has been accepted or rejected. */
  #lastChange: Promise<unknown> = Promise.resolve();

  /** Validates the options. Throws RSL_INVALID_OPTION. */
  constructor(
    { resolve, tls }: { tls?: TlsOptions | undefined; resolve?: AddressResolver | undefined },
    usedBy: CertificateUse,
  ) {
    if (resolve !== undefined && typeof resolve !== 'function')
      throw new InvalidOptionError('resolve', `expected a function, got ${typeof resolve}`);
    this.#usedBy = usedBy;
    this.#resolver = resolve;
    if (tls !== undefined) this.#store(tls, parseTlsOptions(tls, usedBy, Date.now()));
  }

  open(environment: TlsEnvironment): Security {
    const tls = this.#tls && this.openTls(environment);
    return {
      tls,
      resolve: this.#resolver && ((address) => this.#resolve(address)),
      close: () => {
        if (tls) this.#subscribers.delete(tls);
      },
    };
  }

  /** Creates a TLS context that receives reloads. Throws RSL_INVALID_OPTION if `tls` is not set. */
  openTls(environment: TlsEnvironment): TlsContext {
    if (this.#tls === undefined) throw new InvalidOptionError('tls', 'is required');
    const authorize: Authorize = (request) => this.#authorize(request);
    const context = new TlsContext(this.#tls.settings, authorize, environment);
    this.#subscribers.add(context);
    return context;
  }

  /**
   * The data to pass to a worker, or undefined if neither option is set. `channel` is a getter that
   * opens a new channel. It runs when the data is cloned for a worker, so each worker gets its own
   * channel.
   */
  get spec(): SecuritySpec | undefined {
    if (this.#tls === undefined && this.#resolver === undefined) return undefined;
    const listen = (): string => this.#listenForWorker();
    return {
      get channel() {
        return listen();
      },
    };
  }

  #listenForWorker(): string {
    const name = `rsl-tcp-${randomUUID()}`;
    const worker: WorkerMethods = {
      reload: (settings) =>
        withTimeout(calls.reload(settings), workerTimeoutMs).catch((error: Error) => {
          // Ignore the failure if the worker has detached in the meantime.
          if (this.#subscribers.has(worker)) throw error;
        }),
    };
    const methods: OwnerMethods = {
      attach: () => {
        this.#subscribers.add(worker);
        return { tls: this.#tls?.settings, hasResolver: this.#resolver !== undefined };
      },
      detach: () => {
        this.#subscribers.delete(worker);
        calls.$close();
      },
      authorize: (request) => this.#authorize(request),
      resolve: (address) => this.#resolve(address),
    };
    const calls = openThreadCalls<WorkerMethods>(name, methods, { keepsThreadAlive: false });
    return name;
  }

  async #reload(changes: TlsOptions): Promise<void> {
    // Check one reload at a time, because each builds on the options of the previous one.
    const change = this.#lastChange.then(() => this.#change(changes));
    this.#lastChange = change.catch(() => {});
    const settings = await change;
    await Promise.all([...this.#subscribers].map((subscriber) => subscriber.reload(settings)));
  }

  async #change(changes: TlsOptions): Promise<TlsSettings> {
    if (this.#tls === undefined) {
      const problem = 'was not set at startup, so it cannot be reloaded; restart to enable TLS';
      throw new InvalidOptionError('tls', problem);
    }
    checkTlsOptionNames(changes);
    const options = { ...this.#tls.options, ...changes };
    const settings = parseTlsOptions(options, this.#usedBy, Date.now());
    if (this.#usedBy !== 'client') checkRotation(this.#tls.settings, settings, Date.now());
    await checkBySelfHandshake(settings, this.#usedBy);
    this.#store(options, settings);
    return settings;
  }

  /**
   * Stores the options with copies of the key and certificates, because the caller may erase or
   * reuse its buffers.
   */
  #store(given: TlsOptions, settings: TlsSettings): void {
    const { authorities, chain, key } = settings;
    const copies = { key, cert: key && chain.join(''), ca: authorities.map(String) };
    this.#tls = { options: { ...given, ...copies }, settings };
  }

  async #authorize(request: AuthorizeRequest): Promise<readonly TlsIdentity[] | undefined> {
    const hook = this.#tls?.options.authorize;
    const identities = structuredClone(request.identities);
    const result: unknown = await runHook(() => hook?.({ ...request, identities }));
    if (result === true) return request.identities;
    if (result === false) return undefined;
    if (Array.isArray(result) && result.every(isIdentity)) return structuredClone(result);
    // The caller prefixes the message with "the authorize hook failed".
    throw new Error('it returned neither true, false nor a list of identities');
  }

  async #resolve(address: string): Promise<HostPort> {
    const result: unknown = await runHook(() => this.#resolver?.(address));
    const target = typeof result === 'string' ? parseAddress(result) : undefined;
    if (target !== undefined && target.port !== 0) return target;
    const shown = typeof result === 'string' ? `'${result}'` : typeof result;
    throw new Error(`it returned ${shown} instead of host:port`);
  }
}

/** Runs a user's hook with a timeout. Converts anything that the hook throws to an Error. */
async function runHook(hook: () => unknown): Promise<unknown> {
  try {
    return await withTimeout(Promise.resolve().then(hook), hookTimeoutMs);
  } catch (cause) {
    throw cause instanceof Error ? cause : new Error(String(cause));
  }
}

function withTimeout<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error(`no answer within ${timeoutMs} ms`));
    const timer = setTimeout(fail, timeoutMs);
    void promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Returns a worker thread's proxy for the `SecurityOptions` that created `spec`. */
export function createSecurityProxy(spec: SecuritySpec | undefined): SecuritySource {
  if (spec === undefined) return new SecurityOptions({}, 'member');
  return {
    async open(environment) {
      const methods: WorkerMethods = {
        reload: async (settings) => (await opening).tls?.reload(settings),
      };
      const owner = openThreadCalls<OwnerMethods>(spec.channel, methods, {
        keepsThreadAlive: true,
      });
      const authorize: Authorize = (request) => owner.authorize(request);
      const opening = owner.attach().then(
        ({ hasResolver, tls }): Security => ({
          tls: tls && new TlsContext(tls, authorize, environment),
          resolve: hasResolver ? (address) => owner.resolve(address) : undefined,
          close() {
            // The owner closes the channel without replying, so ignore the failure of this call.
            owner.detach().catch(() => {});
            owner.$close();
          },
        }),
      );
      return opening;
    },
  };
}
