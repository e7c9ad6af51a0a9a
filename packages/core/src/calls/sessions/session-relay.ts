/** Proposes commands for remote clients. Each client numbers its commands within a *session*. */
import type { CallOptions, CommandList, ResultListener, SessionRelay } from '../../api/api.ts';
import type { RelayOptions, SessionCommandRange } from '../../api/relay-types.ts';
import { asRslError } from '../../errors/as-rsl-error.ts';
import {
  OverloadedError,
  commandUnreadableError,
  InvalidOptionError,
  isRslError,
  RslError,
} from '../../errors/errors.ts';
import { checkInteger } from '../../options/check-integer.ts';
import type { Role } from '../../ports/client-transport.ts';
import { checkRole, hasRole, permissionDeniedError } from '../../api/roles.ts';
import type { CallGate, CommandCodec, StateMachine } from '../../ports/state-machine.ts';
import {
  type SessionControl,
  decodeSessionKey,
  encodeControl,
  encodeSessionKey,
  isValidOwner,
} from '../../sessions/control.ts';
import { sessionLimits } from '../../sessions/session-limits.ts';
import {
  type SessionId,
  sessionIdOf,
  type SessionKey,
  parseSessionId,
} from '../../sessions/session-key.ts';
import { type ProposalApi, timeoutOf } from '../../proposals/proposal-api.ts';
import { commandAt, commandCountOf } from '../../proposals/command-list.ts';
import { controlMarker, type ProposalTag, type SessionRef } from '../../proposals/proposal-ring.ts';

const { sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;
const { multicallBytesMax, multicallCallsMax } = sessionLimits;
/** Validation may enlarge a multicall by this factor, as a schema with default values does. */
const multicallGrowthMax = 32;

type EncodedApi = Pick<
  ProposalApi<unknown, unknown>,
  'guardListener' | 'proposeEncoded' | 'proposeMany'
>;
type Decoder = Pick<
  CommandCodec<unknown, unknown>,
  'callErrorsOf' | 'countCalls' | 'decodeCommand' | 'validateCommand'
>;
type RelayMachine = Pick<StateMachine, 'commandRole' | 'sessionRefusal'> & {
  readonly codec?: Decoder | undefined;
};

/** What the relay needs to know of its replica. */
interface RelayHost extends Pick<SessionRelay, 'load' | 'lookUp'> {
  /** Returns the error for this command if it does not free memory, while a heap is full. */
  heapRefusalOf(session: SessionKey, sequence: number): RslError | undefined;
  sessionRefusal(owner: string | undefined): RslError | undefined;
  commandBytesMax(): number;
}

/** One call of `propose`. */
interface RelayedCall {
  readonly session: SessionRef;
  readonly client: SessionId;
  readonly firstSequence: number;
  readonly isExclusive: boolean; // True for a single command that executes alone in its slot.
  readonly results: Required<ResultListener>;
  readonly options: { readonly timeoutMs?: number };
  readonly role: Role;
  readonly isResent: boolean;
  readonly refuseIfLate: RelayOptions['refuseIfLate'];
  readonly onCallFailed: RelayOptions['onCallFailed'];
  /** The commands as the client has sent them, and the role to check them for, if any. */
  readonly commands: CommandList;
  readonly checkedRole: Role | undefined;
}

export class LocalSessionRelay implements SessionRelay {
  readonly #api: EncodedApi;
  readonly #machine: RelayMachine;
  readonly #codec: Decoder;
  readonly #host: RelayHost;
  readonly lookUp: SessionRelay['lookUp'];
  readonly load: SessionRelay['load'];
  readonly countCalls: SessionRelay['countCalls'];

  constructor(api: EncodedApi, machine: RelayMachine, host: RelayHost) {
    this.#api = api;
    this.#machine = machine;
    this.#codec = machine.codec ?? {};
    this.#host = host;
    this.lookUp = host.lookUp;
    this.load = host.load;
    this.countCalls = this.#codec.countCalls?.bind(this.#codec);
  }

  get multicallBytesMax(): number {
    if (this.countCalls === undefined) return 0;
    const bytes = Math.floor(this.#host.commandBytesMax() / multicallGrowthMax);
    return Math.min(multicallBytesMax, bytes);
  }

  async open(
    ttlMs: number,
    { owner, ...options }: CallOptions & { readonly owner?: string } = {},
  ): Promise<SessionId> {
    checkInteger('ttlMs', ttlMs, sessionTtlMsMin, sessionTtlMsMax);
    if (owner !== undefined && !isValidOwner(owner))
      throw new InvalidOptionError('owner', 'expected 1 to 64 visible ASCII characters');
    const refusal = this.#machine.sessionRefusal?.() ?? this.#host.sessionRefusal(owner);
    if (refusal instanceof OverloadedError) this.load.onRefused(1, refusal);
    if (refusal !== undefined) throw refusal;
    const decode = (key: Uint8Array): SessionId => sessionIdOf(decodeSessionKey(key));
    return this.#proposeControl({ kind: 'open', ttlMs, owner }, decode, options);
  }

  propose(
    { acknowledged, firstSequence, isExclusive = false, session }: SessionCommandRange,
    commands: CommandList,
    results: ResultListener,
    { refuseIfLate, isResent = false, onCallFailed, role = 'admin', timeoutMs }: RelayOptions = {},
  ): void {
    const { slot, offset } = parseKey(session);
    const firstSequenceMax = Number.MAX_SAFE_INTEGER - sessionWindowMax - commandCountOf(commands);
    checkInteger('firstSequence', firstSequence, 1, firstSequenceMax);
    checkInteger('acknowledged', acknowledged, 0, firstSequence - 1);
    if (isExclusive) checkInteger('commands.length', commandCountOf(commands), 1, 1);
    const options = timeoutMs === undefined ? {} : { timeoutMs: timeoutOf(timeoutMs) };
    const guarded = this.#api.guardListener(results); // Logs the listener's exceptions.
    const { validateCommand, decodeCommand } = this.#codec;
    const skipsRoleCheck =
      role === 'admin' || (role === 'read-write' && this.#machine.commandRole === undefined);
    const call: RelayedCall = {
      session: { slot, offset, acknowledged },
      client: session,
      firstSequence,
      isExclusive,
      results: guarded,
      options,
      role,
      isResent,
      refuseIfLate,
      onCallFailed,
      commands,
      checkedRole: skipsRoleCheck ? undefined : role,
    };
    const skipsValidation = (validateCommand ?? decodeCommand) === undefined;
    if (skipsRoleCheck && skipsValidation) this.#proposeRange(call, /* from */ 0, commands);
    else this.#validateAndPropose(call);
  }

  /** Like `validate`, but first checks that `checkedRole` allows the command, if it is given. */
  #validateForRole(
    { checkedRole: role, refuseIfLate, isResent }: RelayedCall,
    command: Uint8Array,
  ): Uint8Array | RslError {
    const lateError = refuseIfLate?.();
    if (lateError !== undefined) return lateError;
    if (role === undefined) return validate(command, this.#codec, isResent);
    const validated = this.#roleErrorOf(role, command) ?? validate(command, this.#codec, isResent);
    if (validated === command || validated instanceof RslError) return validated;
    // The codec rewrote the command. Check the role again for the bytes that will execute.
    return this.#roleErrorOf(role, validated) ?? validated;
  }

  /** Like `validate`, for command `i` of `call`, which claims to hold `weight` calls. */
  #validateMulticall(
    { firstSequence, refuseIfLate, isResent, onCallFailed, role, session }: RelayedCall,
    i: number,
    command: Uint8Array,
    weight: number,
  ): Uint8Array | RslError {
    if (weight > multicallCallsMax || command.length > multicallBytesMax)
      return multicallTooLargeError(weight, command.length);
    const heapRefusal = this.#host.heapRefusalOf(session, firstSequence + i);
    const validated = validate(command, this.#codec, isResent, {
      refusalOf: (required = 'read-write', freesMemory) => {
        const lateError = refuseIfLate?.();
        if (lateError !== undefined) return lateError;
        if (!hasRole(role, required)) return permissionDeniedError(role, required, 'this command');
        return freesMemory ? undefined : heapRefusal;
      },
      onRefused: (index, error) => onCallFailed?.(i, index, error),
    });
    if (validated instanceof RslError || role === 'admin') return validated;
    // The state machine has the last word, because it may be stricter than its codec.
    return this.#roleErrorOf(role, validated) ?? validated;
  }

  #roleErrorOf(role: Role, command: Uint8Array): RslError | undefined {
    try {
      // Every command needs `read-write`. The state machine may require a higher role.
      checkRole(role, 'read-write', 'a command');
      checkRole(role, this.#machine.commandRole?.(command) ?? 'read-write', 'this command');
      return undefined;
    } catch (error) {
      return isRslError(error, 'RSL_PERMISSION_DENIED') ? error : commandUnreadableError(error);
    }
  }

  /** Validates command `i` of `call`, which is `command`. */
  #validate(call: RelayedCall, i: number, command: Uint8Array, weight: number | undefined) {
    return weight === undefined
      ? this.#validateForRole(call, command)
      : this.#validateMulticall(call, i, command, weight);
  }

  /**
   * Validates each command and proposes the valid ones. A rejected command leaves a gap in the
   * session's sequence numbers, which is allowed.
   */
  #validateAndPropose(call: RelayedCall): void {
    const count = commandCountOf(call.commands);
    let range: Uint8Array[] = [];
    for (let i = 0; i < count; i += 1) {
      const command = commandAt(call.commands, i);
      const weight = this.countCalls?.(command, 0, command.length);
      const validated = this.#validate(call, i, command, weight);
      if (weight === undefined && !(validated instanceof RslError)) {
        range.push(validated);
        continue;
      }
      this.#proposeRange(call, i - range.length, range);
      range = [];
      if (validated instanceof RslError) call.results.error(i, validated);
      else if (weight !== undefined) this.#proposeMulticall(call, i, validated, weight);
    }
    this.#proposeRange(call, count - range.length, range);
  }

  #proposeMulticall(call: RelayedCall, i: number, multicall: Uint8Array, weight: number): void {
    const resultRange = (_: number, bytes: Uint8Array, start: number, end: number): void => {
      const errors = this.#codec.callErrorsOf?.(bytes.subarray(start, end)) ?? [];
      for (const [index, error] of errors) call.onCallFailed?.(i, index, error);
      call.results.resultRange(i, bytes, start, end);
    };
    const results: RelayedCall['results'] = {
      result: (_, result) => resultRange(i, result, 0, result.length),
      resultRange,
      error: (_, error) => call.results.error(i, error),
    };
    this.#proposeRange({ ...call, results }, i, [multicall], weight);
  }

  /** Proposes `range`: consecutive commands of `call`, starting at index `from`. */
  #proposeRange(call: RelayedCall, from: number, range: CommandList, weight?: number): void {
    const count = commandCountOf(range);
    if (count === 0) return;
    const { client, firstSequence, options, results, session } = call;
    const placement = call.isExclusive ? 'exclusive' : undefined;
    const firstSessionSequence = firstSequence + from;
    const recheck = (i: number): Uint8Array => {
      const command = commandAt(call.commands, from + i);
      // The wait for a switch of releases does not make a call late.
      const validated = this.#validate(
        { ...call, refuseIfLate: undefined },
        from + i,
        command,
        weight,
      );
      if (validated instanceof RslError) throw validated;
      return validated;
    };
    const tag: ProposalTag = { session, firstSessionSequence, placement, weight, recheck, client };
    try {
      this.#api.proposeMany(
        range,
        from === 0 ? results : shiftIndexes(results, from),
        options,
        tag,
      );
    } catch (thrown) {
      const error = asRslError(thrown);
      // Proposing the commands one by one confines the error to the command that caused it.
      const shouldSplit = count > 1 && commandErrorCodes.has(error.code);
      for (let i = 0; i < count; i += 1) {
        if (shouldSplit) this.#proposeRange(call, from + i, [commandAt(range, i)]);
        else results.error(from + i, error);
      }
    }
  }

  async keepAlive(
    session: SessionId,
    acknowledged: number,
    options: CallOptions = {},
  ): Promise<void> {
    checkInteger('acknowledged', acknowledged, 0, Number.MAX_SAFE_INTEGER);
    const key = parseKey(session);
    return this.#proposeControl({ kind: 'keep-alive', key, acknowledged }, () => {}, options);
  }

  /** The end of a session waits in the same queue as its commands, so as not to overtake them. */
  async close(session: SessionId, options: CallOptions = {}): Promise<void> {
    const control = { kind: 'close', key: parseKey(session) } as const;
    return this.#proposeControl(control, () => {}, options, session);
  }

  /** For sessions in this process, whose commands share one queue with its other callers. */
  readonly forOwnSessions: Pick<SessionRelay, 'close' | 'keepAlive'> = {
    keepAlive: (...args) => this.keepAlive(...args),
    close: async (session, options = {}) =>
      this.#proposeControl({ kind: 'close', key: parseKey(session) }, () => {}, options),
  };

  /** Proposes a *control* command: one that opens, keeps alive or closes a session. */
  async #proposeControl<T>(
    control: SessionControl,
    decode: (result: Uint8Array) => T,
    options: CallOptions,
    client?: SessionId,
  ): Promise<T> {
    const isUrgent = control.kind !== 'close';
    const tag = (): ProposalTag => ({ session: controlMarker, isUrgent, client });
    return this.#api.proposeEncoded(() => encodeControl(control), decode, options, tag);
  }
}

/** The errors that may apply to only some of the commands in a call. */
const commandErrorCodes: ReadonlySet<string> = new Set([
  'RSL_COMMAND_TOO_LARGE',
  'RSL_COMMAND_UNREADABLE',
  'RSL_HEAP_FULL',
]);

/**
 * Validates a command. Returns the bytes to propose, or the error to reject it with. An undecodable
 * command must stay out of the log, because a state machine that throws on it stops the replica.
 */
function validate(
  command: Uint8Array,
  codec: Decoder,
  isResent: boolean,
  gate?: CallGate,
): Uint8Array | RslError {
  try {
    if (codec.validateCommand !== undefined) return codec.validateCommand(command, gate, isResent);
    codec.decodeCommand?.(command);
    return command;
  } catch (cause) {
    const isDeliberateRejection = codec.validateCommand !== undefined && cause instanceof RslError;
    return isDeliberateRejection ? cause : commandUnreadableError(cause);
  }
}

const multicallTooLargeError = (calls: number, bytes: number): RslError =>
  new RslError(
    'RSL_COMMAND_TOO_LARGE',
    `a multicall has ${calls} calls in ${bytes} bytes; send at most ${multicallCallsMax} calls ` +
      `in ${multicallBytesMax} bytes`,
  );

const shiftIndexes = (results: Required<ResultListener>, by: number): ResultListener => ({
  result: (i, result) => results.result(by + i, result),
  resultRange: (i, bytes, start, end) => results.resultRange(by + i, bytes, start, end),
  error: (i, error) => results.error(by + i, error),
});

/** Encodes a session's ID for a remote client, which passes it to `SessionSender`. */
export const encodeSessionId = (id: SessionId): Uint8Array => encodeSessionKey(parseKey(id));

function parseKey(session: SessionId): SessionKey {
  const key = parseSessionId(session);
  if (key === undefined) throw new InvalidOptionError('session', 'not a valid session ID');
  return key;
}
