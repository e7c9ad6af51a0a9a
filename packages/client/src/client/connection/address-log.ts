/**
 * Records the result of a client's last attempt to connect to each address, and builds errors that
 * list these results.
 */
import { ConnectError, RslError } from '@rsl/core';

export interface AddressAnswer {
  /**
   * - `replica`: a replica of the group completed the handshake.
   * - `refusal`: something else answered, such as another group or protocol. Retrying cannot help.
   * - `no-answer`: nothing answered, or the connection failed.
   */
  readonly kind: 'replica' | 'refusal' | 'no-answer';
  readonly description: string;
  readonly error?: Error | undefined;
}

export class AddressLog {
  readonly #group: string;
  readonly #configured = new Map<string, AddressAnswer>();
  /** The last address that the client has used because a replica named it as the leader's. */
  #redirect: readonly [string, AddressAnswer] | undefined;

  constructor(group: string, addresses: readonly string[]) {
    this.#group = JSON.stringify(group);
    for (const address of addresses) this.#configured.set(address, notTried);
  }

  /** Records an attempt in progress, unless the address has an earlier, more informative answer. */
  onDial(address: string): void {
    if (this.#configured.get(address) === notTried)
      this.record(address, { kind: 'no-answer', description: 'no answer yet' });
  }

  record(address: string, answer: AddressAnswer): void {
    if (this.#configured.has(address)) this.#configured.set(address, answer);
    else this.#redirect = [address, answer];
  }

  /**
   * True if the last attempt at any configured address reached a replica. Addresses from redirects
   * are ignored: they are not retried, so their answers become outdated.
   */
  get hasReachedReplica(): boolean {
    return [...this.#configured.values()].some(({ kind }) => kind === 'replica');
  }

  get isRefusedEverywhere(): boolean {
    return [...this.#configured.values()].every(({ kind }) => kind === 'refusal');
  }

  /** Makes `isRefusedEverywhere` false until every address has refused again. */
  expireRefusals(): void {
    for (const [address, answer] of this.#configured)
      if (answer.kind === 'refusal')
        this.#configured.set(address, { ...answer, kind: 'no-answer' });
  }

  /** The error for a timeout. `mayExecute` means that a command was sent and could still run. */
  timeoutError(mayExecute: boolean, hasReachedReplica: boolean): RslError {
    if (mayExecute) return this.#outcomeUnknownError('the command timed out');
    if (hasReachedReplica) {
      const problem =
        `group ${this.#group} did not answer before the timeout; it has no leader, ` +
        'or the replica is cut off or too busy';
      return new RslError('RSL_NOT_LEADER', ...this.#buildErrorArgs(problem, 'Try again'));
    }
    const problem = `no replica of group ${this.#group} was reached before the timeout`;
    const advice = [...this.#configured.values()].some(({ kind }) => kind === 'refusal')
      ? 'Some addresses refused this client; check the options `group`, `addresses` and `tls`'
      : 'Check the addresses, and that the replicas are running';
    return new RslError('RSL_UNREACHABLE', ...this.#buildErrorArgs(problem, advice));
  }

  /** The error for a call that fails because `isRefusedEverywhere` is true. */
  refusalError(mayExecute: boolean): RslError {
    const hasFailed = (reason: ConnectError['reason']): boolean =>
      [...this.#configured.values()].some(
        ({ error }) => error instanceof ConnectError && error.reason === reason,
      );
    let problem = `no address serves group ${this.#group}`;
    let advice = 'Check `group` and `addresses`';
    if (hasFailed('tls')) {
      problem = `TLS prevents a connection to group ${this.#group}`;
      advice = 'Check `tls` on both sides';
    } else if (hasFailed('other-account')) {
      problem = `this account may not connect to group ${this.#group}`;
      advice = 'Check `addresses`, and the account that runs this client';
    }
    if (mayExecute) return this.#outcomeUnknownError(problem);
    return new RslError('RSL_CLIENT_REFUSED', ...this.#buildErrorArgs(problem, advice));
  }

  /** The error for a call that fails because a replica has refused the login with `denial`. */
  loginError(mayExecute: boolean, denial: RslError): RslError {
    return mayExecute ? this.#outcomeUnknownError(denial.message) : denial;
  }

  #outcomeUnknownError(problem: string): RslError {
    const advice = 'It was sent and may still execute; check its effect before sending it again';
    return new RslError('RSL_OUTCOME_UNKNOWN', ...this.#buildErrorArgs(problem, advice));
  }

  /**
   * Returns the constructor arguments for an error that lists each address's answer. Its `cause` is
   * the connection error, or an AggregateError if several addresses had errors.
   */
  #buildErrorArgs(problem: string, advice: string): [message: string, options: ErrorOptions] {
    const answers = [...this.#configured, ...(this.#redirect ? [this.#redirect] : [])];
    const lines = answers.map(([address, { description }]) => `${address}: ${description}`);
    const message = `${problem}. ${advice}. The client tried:\n  ${lines.join('\n  ')}`;
    const errors = answers.flatMap(([, { error }]) => error ?? []);
    if (errors.length === 0) return [message, {}];
    const cause = errors.length === 1 ? errors[0] : new AggregateError(errors, 'errors by address');
    return [message, { cause }];
  }
}

const notTried: AddressAnswer = { kind: 'no-answer', description: 'not tried yet' };
