/**
 * Compiles and runs a Lua script within the command's work budget, and writes its reply. Throws
 * LimitError to stop a script. The caller must then undo the script's effects.
 */
import { ScriptAbort } from '../../lua/engine-codec.ts';
import { memoryPages, pageBytes } from '../../lua/engine-layout.ts';
import { LuaEngine, type ScriptRun } from '../../lua/lua-engine.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { outOfMemory, overloaded } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { scriptWorkLimits } from '../../state/scripts/script-meter.ts';
import type { ScriptState } from '../../state/scripts/script-state.ts';
import { framingBytes } from '../../state/work.ts';
import { CommandError, LimitError } from '../command.ts';
import { type FindCommand, ScriptCalls } from './script-calls.ts';
import { parseShebang } from './shebang.ts';

interface ScriptRequest extends Omit<ScriptRun, 'seed'> {
  readonly isReadOnly: boolean;
  readonly findCommand: FindCommand;
}

const abortReasons = {
  memory: `it needs more than ${memoryPages.max * pageBytes} bytes of memory; use smaller values`,
  stack: 'its calls, patterns or data are nested too deeply; use less nesting',
  fault: 'it caused a fault in the Lua engine; check its arguments to library functions',
};

/**
 * Throws LimitError if scripts have no steps left. Call it before any other work on a script, even
 * hashing, because no budget pays for that work.
 */
export function checkStepsLeft({ scripts }: Keyspace): void {
  if (scripts.allowance.stepsLeft === 0) throw onStepsExhausted(scripts);
}

/** Throws CommandError if the script does not compile. */
export function checkScript(keyspace: Keyspace, sha: string, source: string): void {
  const calls = new ScriptCalls(keyspace, /* findCommand */ () => undefined, /* flags */ []);
  runAndCharge(keyspace, { sha, source: parseShebang(source).body, words: [], keyCount: 0 }, calls);
}

export function runScript(keyspace: Keyspace, request: ScriptRequest, reply: ReplySink): void {
  const { findCommand, isReadOnly, keyCount, sha, source, words } = request;
  const { memoryLimits, random, scripts, totalBytes } = keyspace;
  const { body, flags } = parseShebang(source);
  if (flags !== undefined && !flags.includes('no-writes')) {
    if (isReadOnly)
      throw new CommandError('ERR Can not execute a script with write flag using *_ro command.');
    const mayOvershoot = keyspace.hasUncommittedChanges || flags.includes('allow-oom');
    if (totalBytes > memoryLimits.bytesMax && !mayOvershoot)
      throw new LimitError(outOfMemory, 'memory');
  }
  const calls = new ScriptCalls(keyspace, findCommand, isReadOnly ? ['no-writes'] : (flags ?? []));
  const seed = random.below(2 ** 31);
  const result = runAndCharge(keyspace, { sha, source: body, words, keyCount, seed }, calls);
  chargeReply(keyspace, result);
  scripts.recordRun(sha, source);
  const [kind, text = '', , line] = result; // For example, ['thrownText', 'oops', 'line', '3'].
  if (kind === 'thrownText' || kind === 'thrownReply') {
    const code = kind === 'thrownReply' ? '' : 'ERR ';
    return writeError(reply, `${code}${toLine(text)} script: ${sha}, on @user_script:${line}.`);
  }
  for (let i = 0; i < result.length; i += 2)
    writeValue(reply, result[i] ?? '', result[i + 1] ?? '');
}

/** Runs Lua, and returns a result of the form [type name, value, type name, value, ...]. */
function runAndCharge({ scripts }: Keyspace, run: ScriptRun, calls: ScriptCalls): string[] {
  const { allowance, compiled } = scripts;
  const { stepsLeft } = allowance;
  const engine = LuaEngine.shared;
  const result = engine.run(run, stepsLeft, calls, compiled);
  // If the Lua engine crashed, charge the whole remaining budget. The work measured at a
  // WebAssembly trap may depend on how V8 compiled the engine, and so may differ between replicas.
  const isFault =
    result instanceof ScriptAbort && result.reason === 'fault' && calls.exception === undefined;
  const steps = stepsLeft + calls.earnedSteps - (isFault ? 0 : engine.stepsLeft);
  allowance.chargeScript(steps);
  if (calls.exception !== undefined) throw calls.exception;
  if (result instanceof ScriptAbort) {
    if (result.reason === 'work') throw onStepsExhausted(scripts);
    throw createStopError(abortReasons[result.reason]);
  }
  // Cheap scripts count half towards the limit of their transaction. A job queue adds many jobs in
  // one transaction, and should reach the limit on its size first.
  if (steps <= scriptWorkLimits.cheapStepsMax) allowance.earn(Math.floor(steps / 2));
  if (result[0] === 'tooDeep') throw createStopError(abortReasons.stack);
  if (result[0] !== 'syntaxError') return result;
  throw new CommandError(`ERR Error compiling script (new function): ${result[1]}`);
}

/** Returns the error for a script that needs more steps than it was given. */
function onStepsExhausted({ allowance, unloggedRead }: ScriptState): LimitError {
  if (allowance.isThrottled) return new LimitError(overloaded, 'busy');
  const need = `it needs more than ${allowance.stepsMax} steps of work`;
  if (unloggedRead === undefined) return createStopError(`${need}; do less at a time`);
  return createStopError(
    `${need}, the limit for reads (a transaction without writes is one read); do less at a time, ` +
      `or use EVAL without the flag no-writes, which allows ${scriptWorkLimits.stepsMax}`,
  );
}

function chargeReply({ scripts }: Keyspace, result: readonly string[]): void {
  let bytes = 0;
  for (let i = 1; i < result.length; i += 2) bytes += (result[i] as string).length + framingBytes;
  if (bytes > scripts.replyBytesLeft) {
    throw createStopError(
      `its reply needs ${bytes} bytes, but there is room for only ` +
        `${scripts.replyBytesLeft}; return less, or send fewer commands at a time`,
    );
  }
  scripts.replyBytesLeft -= bytes;
}

const createStopError = (reason: string): LimitError =>
  new LimitError(`ERR script stopped, and had no effect: ${reason}`, 'too-costly');

/**
 * Truncates `text` at the first NUL, and replaces line breaks with spaces so that they cannot end
 * the reply early. A loop is faster than a regular expression when there are many line breaks.
 */
function toLine(text: string): string {
  const bytes = Buffer.from(text.split('\0', 1)[0] ?? '', 'latin1');
  for (let i = 0; i < bytes.length; i++)
    if (bytes[i] === 0x0a || bytes[i] === 0x0d) bytes[i] = 0x20;
  return bytes.toString('latin1');
}

/** A script must not imitate an error of the server, because a retry could run it twice. */
function writeError(reply: ReplySink, text: string): void {
  reply.error(/^(EXECABORT|RSL_)/.test(text) ? `ERR ${text}` : text);
}

function writeValue(reply: ReplySink, kind: string, text: string): void {
  switch (kind) {
    case 'bulk':
    case 'verbatim':
    case 'integerString':
    case 'double':
      return reply[kind](text);
    case 'simple':
    case 'bigNumber':
      return reply[kind](toLine(text));
    case 'error':
      return writeError(reply, toLine(text));
    case 'array':
    case 'map':
    case 'set':
      return reply[kind](Number(text) >>> 0);
    case 'boolean':
      return reply.boolean(text === '1');
    default:
      return reply.null();
  }
}
