/** Proposes commands for remote clients. Each client numbers its commands within a *session*. */
import type {
  CallOptions,
  CommandList,
  ResultListener,
  SessionRelay,
  SessionCommandRange,
} from '../api.ts';
import { CommandUnreadableError, InvalidOptionError } from '../errors/errors.ts';
import { checkInteger } from '../options.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { type SessionControl, decodeSessionKey, encodeControl } from '../sessions/control.ts';
import { sessionLimits } from '../sessions/session-limits.ts';
import {
  type SessionId,
  sessionIdOf,
  type SessionKey,
  parseSessionId,
} from '../sessions/session-key.ts';
import type { ProposalApi, SessionTag } from '../proposals/proposal-api.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import { controlMarker } from '../proposals/proposal-ring.ts';

const { sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;

type EncodedApi = Pick<ProposalApi<unknown, unknown>, 'proposeEncoded' | 'proposeMany'>;
type Decoder = Pick<CommandCodec<unknown, unknown>, 'decodeCommand'>;

export class LocalSessionRelay implements SessionRelay {
  readonly #api: EncodedApi;
  readonly #codec: Decoder;

  constructor(api: EncodedApi, codec: Decoder = {}) {
    this.#api = api;
    this.#codec = codec;
  }

  async open(ttlMs: number, options: CallOptions = {}): Promise<SessionId> {
    checkInteger('ttlMs', ttlMs, sessionTtlMsMin, sessionTtlMsMax);
    const decode = (key: Uint8Array): SessionId => sessionIdOf(decodeSessionKey(key));
    return this.#proposeControl({ kind: 'open', ttlMs }, decode, options);
  }

  propose(
    { acknowledged, firstSequence, session }: SessionCommandRange,
    commands: CommandList,
    results: ResultListener,
    options: { readonly timeoutMs?: number } = {},
  ): void {
    const { slot, offset } = parseKey(session);
    const firstSequenceMax = Number.MAX_SAFE_INTEGER - sessionWindowMax - commandCountOf(commands);
    checkInteger('firstSequence', firstSequence, 1, firstSequenceMax);
    checkInteger('acknowledged', acknowledged, 0, firstSequence - 1);
    checkDecodable(commands, this.#codec);
    const tag = { session: { slot, offset, acknowledged }, firstSessionSequence: firstSequence };
    this.#api.proposeMany(commands, results, options, tag);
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

  async close(session: SessionId, options: CallOptions = {}): Promise<void> {
    return this.#proposeControl({ kind: 'close', key: parseKey(session) }, () => {}, options);
  }

  /** Proposes a *control* command: one that opens, keeps alive or closes a session. */
  #proposeControl<T>(
    control: SessionControl,
    decode: (result: Uint8Array) => T,
    options: CallOptions,
  ): Promise<T> {
    const tag = (): SessionTag => ({ session: controlMarker });
    return this.#api.proposeEncoded(() => encodeControl(control), decode, options, tag);
  }
}

/** Keeps undecodable commands out of the log. A raw state machine would stop on executing one. */
function checkDecodable(commands: CommandList, codec: Decoder): void {
  if (codec.decodeCommand === undefined) return;
  try {
    for (let i = 0; i < commandCountOf(commands); i += 1)
      codec.decodeCommand(commandAt(commands, i));
  } catch (cause) {
    throw new CommandUnreadableError(cause);
  }
}

function parseKey(session: SessionId): SessionKey {
  const key = parseSessionId(session);
  if (key === undefined) throw new InvalidOptionError('session', 'not a valid session ID');
  return key;
}
