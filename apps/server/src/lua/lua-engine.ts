/**
 * Runs Lua in WebAssembly. The whole memory is restored from a saved image before each script, so
 * no script can affect the next. A script's work budget is given in *steps*, and converted to
 * *fuel*, which counts WebAssembly instructions.
 */
import { createHash } from 'node:crypto';
import { RslError } from '@rsl/core';
import { type CompiledScripts, type MemoryImage, uncompiledScript } from './compiled-scripts.ts';
import { loadEngineBinary } from './engine-binary.ts';
import {
  argumentsLengthOf,
  checkRange,
  decodeList,
  type LuaReplyWriter,
  ScriptAbort,
  writeArguments,
  writeText,
} from './engine-codec.ts';
import { badArgumentError, engineLayout, memoryPages, pageBytes } from './engine-layout.ts';
import { prelude } from './prelude.ts';

type WasmFunction = (...values: number[]) => number;
type Exports = Record<'fuel' | 'depthLeft' | 'stackPointer' | 'longjmpValue', { value: number }> &
  Record<
    | '__wasm_call_ctors'
    | 'set_compat'
    | 'set_limits'
    | 'init'
    | 'alloc'
    | 'free_mem'
    | 'eval_with_args'
    | 'setThrew'
    | 'sprintf',
    WasmFunction
  > & {
    memory: { buffer: ArrayBuffer; grow: WasmFunction };
    __indirect_function_table: { get(index: number): WasmFunction };
  };

/** Declared here, because TypeScript provides these types only in its browser libraries. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: Exports };
  RuntimeError: new () => Error;
};

export interface ScriptHost {
  /** The engine sets this before each call, and the host subtracts what the call costs. */
  stepsLeft: number;
  /** Executes the command encoded in a range of `memory`. Throws only ScriptAbort. */
  call(memory: Buffer, start: number, end: number): LuaReplyWriter;
  setRespVersion(version: 2 | 3): void;
}

export interface ScriptRun {
  /** Identifies the source. */
  readonly sha: string;
  readonly source: string;
  /** The keys, followed by the other arguments. */
  readonly words: readonly string[];
  readonly keyCount: number;
  /** The seed of `math.random`. Without a seed, the script is only compiled. */
  readonly seed?: number;
}

const fuelPerStep = 256;
/** Low enough that a script never overflows the native stack, whose size varies by replica. */
const callDepthMax = 1_200;
/** The cost, in steps, of each operation that runs outside WebAssembly. */
const costs = {
  /** Restoring one page of the memory, and saving one in an image. */
  restoredPage: 50,
  savedPage: 500,
  protectedCall: 4,
  throw: 100,
  hash: 30,
  grow: 3_000,
  page: 256,
  number: 2,
};
/** The most steps that a script can have left, so that the fuel fits in 31 bits. */
export const stepsLeftMax = 8_000_000;
/** A script whose compilation needs more memory than this gets no image. */
const imagePagesMax = 16 * memoryPages.initial;
const copiedBytesPerStep = 32;
/** The prelude makes `_G` callable. Calling it compiles and runs the script. */
const runScriptCode = 'return _G()';
/** Thrown to emulate C's `longjmp`, with which Lua raises errors. `#callProtected` catches it. */
const longjmp = new Error('longjmp');

export const sha1Of = (bytes: Uint8Array): string => createHash('sha1').update(bytes).digest('hex');

export class LuaEngine {
  static #shared: LuaEngine | undefined;
  readonly #module = new WebAssembly.Module(loadEngineBinary());
  #wasm = this.#instantiate();
  #memory = Buffer.from(this.#wasm.memory.buffer);
  /** Memory cannot shrink, so images of each size need an instance of their own. */
  readonly #idleInstancesByPages = new Map<number, Exports>();
  /** The memory after the prelude. */
  readonly #baseImage: MemoryImage;
  #host: ScriptHost | undefined;

  /** The process-wide engine, loaded on first use. It keeps no state between scripts. */
  static get shared(): LuaEngine {
    try {
      return (LuaEngine.#shared ??= new LuaEngine());
    } catch (error) {
      throw localFailure(error);
    }
  }

  constructor() {
    const wasm = this.#wasm;
    this.#resetGlobals(stepsLeftMax * fuelPerStep);
    wasm.__wasm_call_ctors();
    wasm.set_compat(0); // No `os`, `print` or `server`.
    // Disable the engine's built-in instruction limit, whose error a script could catch. Fuel
    // limits scripts instead.
    wasm.set_limits(/* instructions */ 2 ** 32 - 1, 0, 0);
    wasm.init();
    writeText(this.#memory, badArgumentError.address, badArgumentError.text);
    // Run the setup code in prelude.ts, and save the resulting memory.
    this.#evaluate(
      "assert(loadstring(ARGV[1], '=redis'))() collectgarbage() return {}",
      [prelude],
      /* keyCount */ 0,
    );
    this.#baseImage = this.#saveImage();
  }

  /** The remaining work budget of the current or most recent script. */
  get stepsLeft(): number {
    return Math.max(0, Math.floor(this.#wasm.fuel.value / fuelPerStep));
  }

  /** Charges the current script, and throws ScriptAbort if it cannot afford the steps. */
  #spend(steps: number): void {
    const fuel = this.#wasm.fuel.value - Math.ceil(steps * fuelPerStep);
    this.#wasm.fuel.value = Math.max(-1, fuel);
    if (fuel < 0) throw new ScriptAbort('work');
  }

  /**
   * Runs a script with a budget of `steps`. See prelude.ts for the format of the result.
   *
   * The engine notes each script in `compiled`, and adds an image when the script comes again.
   *
   * Throws RSL_INCOMPATIBLE after a failure that may be specific to this replica. That error must
   * stop the replica, which could otherwise diverge.
   */
  run(
    { keyCount, seed, sha, source, words }: ScriptRun,
    steps: number,
    host: ScriptHost,
    compiled: CompiledScripts,
  ): string[] | ScriptAbort {
    this.#host = host;
    try {
      const isCompiled = this.#prepareMemory(sha, source, steps * fuelPerStep, compiled);
      this.#spend(words.length);
      const keysAndArgs = [...words, isCompiled ? '' : source, String(seed ?? '')];
      return this.#evaluate(runScriptCode, keysAndArgs, keyCount);
    } catch (error) {
      if (error instanceof ScriptAbort) return error;
      if (error !== longjmp && !(error instanceof WebAssembly.RuntimeError))
        throw localFailure(error);
      const { depthLeft, fuel, stackPointer } = this.#wasm;
      if (fuel.value < 0) return new ScriptAbort('work');
      const isTooDeep = depthLeft.value < 0 || stackPointer.value < engineLayout.stackBottomAddress;
      return new ScriptAbort(isTooDeep ? 'stack' : 'fault');
    } finally {
      this.#host = undefined;
    }
  }

  /** Prepares the memory for a run. Returns true if the memory holds the compiled script. */
  #prepareMemory(sha: string, source: string, fuel: number, compiled: CompiledScripts): boolean {
    const script = compiled.scripts.get(sha);
    const hasImage = script !== undefined && script.imageBytes > 0 && script.source === source;
    compiled.renew(sha, hasImage ? script : uncompiledScript);
    if (hasImage) {
      // Other replicas may still have the image, so making it again must cost no steps.
      if (script.image === undefined) {
        this.#restoreImage(this.#baseImage, stepsLeftMax * fuelPerStep);
        try {
          this.#compile(source);
        } finally {
          this.#wasm.fuel.value = fuel; // Even an abort must not leave the script the extra fuel.
        }
        script.image = this.#saveImage();
      }
      this.#restoreImage(script.image, fuel);
      return true;
    }
    this.#restoreImage(this.#baseImage, fuel);
    if (script === undefined || !this.#compile(source)) return false;
    if (this.#pages <= imagePagesMax) {
      this.#spend(this.#pages * costs.savedPage);
      const compileSteps = Math.ceil((fuel - this.#wasm.fuel.value) / fuelPerStep);
      const image = this.#saveImage();
      compiled.renew(sha, { source, imageBytes: image.bytes.length, compileSteps, image });
    }
    return true;
  }

  /** Returns false if the source has a syntax error. */
  #compile(source: string): boolean {
    return this.#evaluate(runScriptCode, [source, ''], /* keyCount */ 0).length === 0;
  }

  get #pages(): number {
    return this.#memory.length / pageBytes;
  }

  #saveImage(): MemoryImage {
    const words = new Int32Array(this.#memory.buffer);
    let end = words.length;
    while (words[end - 1] === 0) end--;
    return { bytes: Buffer.from(this.#memory.subarray(0, 4 * end)), pages: this.#pages };
  }

  #restoreImage({ bytes, pages }: MemoryImage, fuel: number): void {
    if (pages !== this.#pages) this.#switchInstance(pages);
    this.#resetGlobals(fuel);
    this.#spend(pages * costs.restoredPage);
    this.#memory.set(bytes);
    this.#memory.fill(0, bytes.length);
  }

  #switchInstance(pages: number): void {
    const idle = this.#idleInstancesByPages;
    if (this.#pages <= imagePagesMax) idle.set(this.#pages, this.#wasm);
    this.#wasm = idle.get(pages) ?? this.#instantiate();
    idle.delete(pages);
    const { memory } = this.#wasm;
    const missingPages = pages - memory.buffer.byteLength / pageBytes;
    if (missingPages > 0) memory.grow(missingPages);
    this.#memory = Buffer.from(memory.buffer);
  }

  #resetGlobals(fuel: number): void {
    this.#wasm.fuel.value = fuel;
    this.#wasm.depthLeft.value = callDepthMax;
    this.#wasm.stackPointer.value = engineLayout.stackTopAddress;
    this.#wasm.longjmpValue.value = 0;
  }

  #evaluate(code: string, keysAndArgs: readonly string[], keyCount: number): string[] {
    // The engine stores the address and length of its output here, as two u32 values.
    const resultAddress = this.#wasm.alloc(8);
    const codeAddress = this.#allocate(code.length);
    writeText(this.#memory, codeAddress, code);
    const argumentsLength = argumentsLengthOf(keysAndArgs);
    const argumentsAddress = this.#allocate(argumentsLength);
    writeArguments(this.#memory, argumentsAddress, keysAndArgs);
    this.#wasm.eval_with_args(
      resultAddress,
      codeAddress,
      code.length,
      argumentsAddress,
      argumentsLength,
      keyCount,
    );
    this.#wasm.free_mem(argumentsAddress); // Otherwise an image would waste room on its source.
    const range = this.#view(resultAddress, 8);
    return decodeList(this.#view(range.readUInt32LE(0), range.readUInt32LE(4)));
  }

  #view(address: number, length: number): Buffer {
    this.#spend(length / copiedBytesPerStep);
    return this.#memory.subarray(checkRange(this.#memory, address, length), address + length);
  }

  /** Allocates room for a copy, and charges for the copying. May replace `#memory`. */
  #allocate(length: number): number {
    this.#spend(length / copiedBytesPerStep);
    const address = this.#wasm.alloc(length);
    return checkRange(this.#memory, address, length);
  }

  /** Allocates a result, and stores its address and length at `resultAddress`. */
  #allocateResult(resultAddress: number, length: number): number {
    const address = this.#wasm.alloc(length);
    const memory = this.#memory; // The allocation may have replaced it.
    memory.writeUInt32LE(checkRange(memory, address, length), checkRange(memory, resultAddress, 8));
    memory.writeUInt32LE(length, resultAddress + 4);
    return address;
  }

  #callCommand(resultAddress: number, address: number, length: number): void {
    checkRange(this.#memory, address, length);
    const host = this.#host as ScriptHost;
    // Each access to the fuel is a call into C++, so read and write it only once.
    const { fuel } = this.#wasm;
    host.stepsLeft = fuel.value / fuelPerStep;
    let reply: LuaReplyWriter;
    try {
      reply = host.call(this.#memory, address, address + length);
      host.stepsLeft -= (length + reply.length) / copiedBytesPerStep;
    } finally {
      fuel.value = Math.max(-1, host.stepsLeft * fuelPerStep);
    }
    if (host.stepsLeft < 0) throw new ScriptAbort('work');
    const replyAddress = this.#allocateResult(resultAddress, reply.length);
    reply.copyTo(this.#memory, replyAddress);
  }

  /** Does what `sprintf` does for Lua's number format, but is much faster for small integers. */
  #printNumber(address: number, format: number, valueAddress: number): void {
    const memory = this.#memory;
    const value = memory.readDoubleLE(checkRange(memory, valueAddress, 8));
    this.#spend(costs.number);
    // The format may have only 14 digits, and gives 0 a sign.
    if (Number.isInteger(value) && Math.abs(value) < 1e14 && !Object.is(value, -0)) {
      const text = String(value);
      memory[writeText(memory, checkRange(memory, address, text.length + 1), text)] = 0;
    } else this.#wasm.sprintf(address, format, valueAddress);
  }

  #instantiate(): Exports {
    const call = this.#callCommand.bind(this);
    const provided: Record<string | symbol, (...values: number[]) => unknown> = {
      host_redis_call: call,
      host_redis_pcall: call,
      // Returns an empty result: address 0, length 0.
      host_redis_props: (resultAddress) => void this.#view(resultAddress, 8).fill(0),
      host_redis_setresp: (version) => this.#host?.setRespVersion(version === 3 ? 3 : 2),
      // Sets a table's read-only flag for the setup code in prelude.ts, and does nothing in a
      // script. It borrows `redis.log` because the prebuilt engine has no import for this purpose.
      // For example, `redis.log(1, 'table: 0x1a2b')` makes the table at address 0x1a2b read-only.
      host_redis_log: (flag, address, length) => {
        const isInScript = this.#host !== undefined;
        if (isInScript) return;
        const table = Number(String(this.#view(address, length)).slice('table: '.length));
        this.#memory[table + engineLayout.readOnlyOffset] = flag;
      },
      host_sha1hex: (resultAddress, address, length) => {
        this.#spend(costs.hash);
        const digest = sha1Of(this.#view(address, length >>> 0));
        const digestAddress = this.#allocateResult(resultAddress, digest.length);
        writeText(this.#memory, digestAddress, digest);
      },
      [engineLayout.spareImport.name]: this.#printNumber.bind(this),
      invoke_vii: (index, first, second) => this.#callProtected(index, first, second),
      _emscripten_throw_longjmp: () => {
        const callDepth = callDepthMax - this.#wasm.depthLeft.value;
        this.#spend(costs.throw + 2 * callDepth);
        throw longjmp;
      },
      emscripten_resize_heap: (bytes) => this.#grow(bytes >>> 0),
    };
    // Calling any other import (for files, the clock or exiting) aborts the script.
    const env = new Proxy(provided, { get: (_, name) => provided[name] ?? refuseImport });
    return new WebAssembly.Instance(this.#module, { env, wasi_snapshot_preview1: env }).exports;
  }

  #callProtected(index: number, first: number, second: number): void {
    const { depthLeft, stackPointer, setThrew, __indirect_function_table: table } = this.#wasm;
    const [depthBefore, stackBefore] = [depthLeft.value, stackPointer.value];
    this.#spend(costs.protectedCall);
    try {
      table.get(index)(first, second);
    } catch (error) {
      if (error !== longjmp) throw error;
      depthLeft.value = depthBefore;
      stackPointer.value = stackBefore;
      setThrew(1, 0); // Tells Emscripten that the call ended with a `longjmp`.
    }
  }

  #grow(bytes: number): number {
    if (bytes > memoryPages.max * pageBytes) throw new ScriptAbort('memory');
    // Doubling keeps the number of sizes, and so of idle instances, small.
    let pages = 2 * this.#pages;
    while (pages * pageBytes < bytes) pages *= 2;
    const addedPages = Math.min(memoryPages.max, pages) - this.#pages;
    this.#spend(costs.grow + addedPages * costs.page);
    this.#wasm.memory.grow(addedPages);
    this.#memory = Buffer.from(this.#wasm.memory.buffer);
    return 1; // Tells Emscripten that the memory has grown.
  }
}

function refuseImport(): never {
  throw new ScriptAbort('fault');
}

function localFailure(error: unknown): RslError {
  return new RslError(
    'RSL_INCOMPATIBLE',
    `this server cannot run a Lua script: ${String(error)}; check that it has free memory, and ` +
      'restart it without --jitless, a reduced --stack-size or a limit on virtual memory',
  );
}
