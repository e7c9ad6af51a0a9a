import type { CallOptions, CommandList, ManyResults, Relay, RelayedPart } from '../api.ts';
import { InvalidOptionError, RslError } from '../errors.ts';
import { checkInteger } from '../options.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { type Control, decodeName, encodeControl } from '../sessions/control.ts';
import { sessionLimits } from '../sessions/session-limits.ts';
import {
  type SessionId,
  sessionIdOf,
  type SessionName,
  sessionNameOf,
} from '../sessions/session-name.ts';
import type { Calls } from './calls.ts';
import { commandAt, countOf } from './command-list.ts';
import { control } from './proposal-ring.ts';

const { sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;
/** Of what a codec throws, which may quote all of the command: it goes back in one frame. */
const saidCharactersMax = 200;

/** Of commands that are bytes. */
type Edge = Pick<Calls<unknown, unknown>, 'one' | 'proposeMany'>;
type Decoder = Pick<CommandCodec<unknown, unknown>, 'decodeCommand'>;

/** Sessions of clients elsewhere, as this replica's callers. */
export class HostRelay implements Relay {
  readonly #calls: Edge;
  readonly #codec: Decoder;

  constructor(calls: Edge, codec: Decoder = {}) {
    this.#calls = calls;
    this.#codec = codec;
  }

  async open(ttlMs: number, options: CallOptions = {}): Promise<SessionId> {
    checkInteger('ttlMs', ttlMs, sessionTtlMsMin, sessionTtlMsMax);
    return this.#say({ kind: 'open', ttlMs }, (name) => sessionIdOf(decodeName(name)), options);
  }

  propose(
    { acknowledged, firstSequence, session }: RelayedPart,
    commands: CommandList,
    results: ManyResults,
    options: { readonly timeoutMs?: number } = {},
  ): void {
    const { slot, offset } = checkedName(session);
    const last = Number.MAX_SAFE_INTEGER - sessionWindowMax - countOf(commands);
    checkInteger('firstSequence', firstSequence, 1, last);
    checkInteger('acknowledged', acknowledged, 0, firstSequence - 1);
    checkReadable(commands, this.#codec);
    const under = { slot, offset, acknowledged };
    this.#calls.proposeMany(commands, results, options, { under, firstNumber: firstSequence });
  }

  async use(session: SessionId, acknowledged: number, options: CallOptions = {}): Promise<void> {
    checkInteger('acknowledged', acknowledged, 0, Number.MAX_SAFE_INTEGER);
    return this.#say({ kind: 'use', name: checkedName(session), acknowledged }, () => {}, options);
  }

  async close(session: SessionId, options: CallOptions = {}): Promise<void> {
    return this.#say({ kind: 'close', name: checkedName(session) }, () => {}, options);
  }

  #say<T>(word: Control, decode: (answer: Uint8Array) => T, options: CallOptions): Promise<T> {
    return this.#calls.one(
      () => encodeControl(word),
      decode,
      options,
      () => ({ under: control }),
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
    for (let i = 0; i < countOf(commands); i += 1) codec.decodeCommand(commandAt(commands, i));
  } catch (cause) {
    const said = String(cause).slice(0, saidCharactersMax);
    const why = `a command cannot be decoded; use the codec of the replicas: ${said}`;
    throw new RslError('RSL_COMMAND_UNREADABLE', 'not-executed', why, { cause });
  }
}

function checkedName(session: SessionId): SessionName {
  const name = sessionNameOf(session);
  if (name === undefined) throw new InvalidOptionError('session', 'no session has such an id');
  return name;
}
