import type {
  CallOptions,
  CommandList,
  ResultListener,
  SessionRelay,
  SessionCommandRange,
} from '../api.ts';
import { InvalidOptionError, RslError } from '../errors/errors.ts';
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
import type { ProposalApi } from '../proposals/proposal-api.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import { controlMarker } from '../proposals/proposal-ring.ts';

const { sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;
/** Of what a codec throws, which may quote all of the command: it goes back in one frame. */
const saidCharactersMax = 200;

/** Of commands that are bytes. */
type Edge = Pick<ProposalApi<unknown, unknown>, 'proposeEncoded' | 'proposeMany'>;
type Decoder = Pick<CommandCodec<unknown, unknown>, 'decodeCommand'>;

/** Sessions of clients elsewhere, as this replica's callers. */
export class LocalSessionRelay implements SessionRelay {
  readonly #calls: Edge;
  readonly #codec: Decoder;

  constructor(calls: Edge, codec: Decoder = {}) {
    this.#calls = calls;
    this.#codec = codec;
  }

  async open(ttlMs: number, options: CallOptions = {}): Promise<SessionId> {
    checkInteger('ttlMs', ttlMs, sessionTtlMsMin, sessionTtlMsMax);
    return this.#say(
      { kind: 'open', ttlMs },
      (name) => sessionIdOf(decodeSessionKey(name)),
      options,
    );
  }

  propose(
    { acknowledged, firstSequence, session }: SessionCommandRange,
    commands: CommandList,
    results: ResultListener,
    options: { readonly timeoutMs?: number } = {},
  ): void {
    const { slot, offset } = checkedName(session);
    const last = Number.MAX_SAFE_INTEGER - sessionWindowMax - commandCountOf(commands);
    checkInteger('firstSequence', firstSequence, 1, last);
    checkInteger('acknowledged', acknowledged, 0, firstSequence - 1);
    checkReadable(commands, this.#codec);
    const under = { slot, offset, acknowledged };
    this.#calls.proposeMany(commands, results, options, {
      session: under,
      firstSessionSequence: firstSequence,
    });
  }

  async keepAlive(
    session: SessionId,
    acknowledged: number,
    options: CallOptions = {},
  ): Promise<void> {
    checkInteger('acknowledged', acknowledged, 0, Number.MAX_SAFE_INTEGER);
    return this.#say(
      { kind: 'keep-alive', key: checkedName(session), acknowledged },
      () => {},
      options,
    );
  }

  async close(session: SessionId, options: CallOptions = {}): Promise<void> {
    return this.#say({ kind: 'close', key: checkedName(session) }, () => {}, options);
  }

  #say<T>(
    word: SessionControl,
    decode: (answer: Uint8Array) => T,
    options: CallOptions,
  ): Promise<T> {
    return this.#calls.proposeEncoded(
      () => encodeControl(word),
      decode,
      options,
      () => ({ session: controlMarker }),
    );
  }
}

/**
 * What nobody can decode would stop every replica, at every start. It is refused here, and not when
 * it is executed: replicas of two versions might differ there on what they can read (P7).
 */
function checkReadable(commands: CommandList, codec: Decoder): void {
  if (codec.decodeCommand === undefined) return;
  try {
    for (let i = 0; i < commandCountOf(commands); i += 1)
      codec.decodeCommand(commandAt(commands, i));
  } catch (cause) {
    const said = String(cause).slice(0, saidCharactersMax);
    const why = `a command cannot be decoded; use the codec of the replicas: ${said}`;
    throw new RslError('RSL_COMMAND_UNREADABLE', 'not-executed', why, { cause });
  }
}

function checkedName(session: SessionId): SessionKey {
  const name = parseSessionId(session);
  if (name === undefined) throw new InvalidOptionError('session', 'no session has such an id');
  return name;
}
