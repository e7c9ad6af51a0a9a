/**
 * Rewrites the Lua engine's WebAssembly so that it is bounded and deterministic. The rewritten code
 * traps when it exceeds its instruction budget (*fuel*) or its call depth limit. It also gives
 * every NaN result the same bit pattern, and corrects the engine's conversions of large numbers and
 * its errors from commands.
 */
import { createRequire } from 'node:module';
import type * as WasmParser from 'wasmparser';
import { badArgumentError, engineLayout, memoryPages, pageBytes } from './engine-layout.ts';

const op = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  select: 0x1b,
  localGet: 0x20,
  localSet: 0x21,
  globalGet: 0x23,
  globalSet: 0x24,
  store8: 0x3a,
  i32Const: 0x41,
  f32Const: 0x43,
  f64Const: 0x44,
  lessThan: 0x48,
  aboveUnsigned: 0x4b,
  equalF32: 0x5b,
  equalF64: 0x61,
  lessThanF64: 0x63,
  atLeastF64: 0x66,
  add: 0x6a,
  subtract: 0x6b,
  or: 0x72,
  shiftRight: 0x76,
  absF64: 0x99,
  truncateF64: 0x9d,
  subtractF64: 0xa1,
  multiplyF64: 0xa2,
  minF64: 0xa4,
  wrapI64: 0xa7,
  clampToI32: 0xfc02,
  clampToU32: 0xfc03,
  clampToI64: 0xfc06,
  memoryCopy: 0xfc0a,
  memoryFill: 0xfc0b,
} as const;
const types = { none: 0x40, i32: 0x7f, f32: 0x7d, f64: 0x7c } as const;
const sections = { memory: 5, global: 6, export: 7, code: 10 } as const;
/** Values of wasmparser's `BinaryReaderState`. */
const readerStates = { type: 11, function: 13, functionBody: 28 } as const;
const memoryCount = 1; // The number of entries in the memory section.
const hasMaximumFlag = 1;
const mutableFlag = 1;
const exportKinds = { function: 0, global: 3 } as const;
/** The indexes of the globals. The original binary has the first two; this module adds the rest. */
const globals = {
  stackPointer: 0,
  longjmpValue: 1,
  fuel: 2,
  depthLeft: 3,
  scratchI32: 4,
  scratchF32: 5,
  scratchF64: 6,
} as const;

/** The arithmetic and conversions whose NaN results differ between processors. */
const mayGiveNanF32 = (code: number): boolean => (code >= 0x8d && code <= 0x97) || code === 0xb6;
const mayGiveNanF64 = (code: number): boolean => (code >= 0x9b && code <= 0xa5) || code === 0xbb;
const nanF32 = [op.f32Const, 0, 0, 0xc0, 0xff];
const nanF64 = [op.f64Const, 0, 0, 0, 0, 0, 0, 0xf8, 0xff];

/** Encodes a non-negative number, in a form that is valid as signed and as unsigned LEB128. */
const leb = (value: number): number[] =>
  value < 64 ? [value] : [(value & 0x7f) | 0x80, ...leb(value >>> 7)];
const constant = (value: number): number[] => [op.i32Const, ...leb(value)];
const constantF64 = (value: number): number[] => [
  op.f64Const,
  ...new Uint8Array(Float64Array.of(value).buffer),
];
const withLength = (bytes: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(leb(bytes.length)), bytes]);

function updateGlobal(global: number, operator: number, operand: number[]): number[] {
  return [op.globalGet, global, ...operand, operator, op.globalSet, global];
}

function trapIfBelow(global: number, limit: number): number[] {
  return [
    op.globalGet,
    global,
    ...constant(limit),
    op.lessThan,
    op.if,
    types.none,
    op.unreachable,
    op.end,
  ];
}

/** Returns code that replaces `x`, the top of the stack, with `x == x ? x : nan`. */
function replaceNan(scratch: number, nan: number[], equal: number): number[] {
  const value = [op.globalGet, scratch];
  return [op.globalSet, scratch, ...value, ...nan, ...value, ...value, equal, op.select];
}

export function instrument(original: Uint8Array): Buffer {
  const [reader, parameterCounts] = [openReader(original), readParameterCounts(original)];
  reader.read(); // The module header.
  const parts = [original.subarray(0, reader.position)];
  while (reader.position < original.length) {
    reader.read(); // The section header.
    const id: number = (reader.result as WasmParser.ISectionInformation).id;
    const body =
      id === sections.code ? rewriteCode(reader, parameterCounts) : rewriteSection(id, reader);
    parts.push(Buffer.of(id), withLength(body));
  }
  return Buffer.concat(parts);
}

function openReader(binary: Uint8Array): WasmParser.BinaryReader {
  const parser = createRequire(import.meta.url)('wasmparser') as typeof WasmParser;
  const reader = new parser.BinaryReader();
  reader.setData(new Uint8Array(binary).buffer, 0, binary.length);
  return reader;
}

/** Returns the number of parameters of each function that the binary defines. */
function readParameterCounts(binary: Uint8Array): number[] {
  const reader = openReader(binary);
  const [byType, byFunction]: [number[], number[]] = [[], []];
  while (reader.read() && (reader.state as number) !== readerStates.functionBody) {
    if ((reader.state as number) === readerStates.type)
      byType.push((reader.result as WasmParser.ITypeEntry).params?.length ?? 0);
    if ((reader.state as number) === readerStates.function)
      byFunction.push(byType[(reader.result as WasmParser.IFunctionEntry).typeIndex] as number);
  }
  return byFunction;
}

function rewriteSection(id: number, reader: WasmParser.BinaryReader): Uint8Array {
  reader.fetchSectionRawData();
  reader.read(); // The contents of the section.
  const body = reader.result as Uint8Array;
  reader.read(); // The end of the section.
  // Appends entries to the section. The entry count is small enough to fit in the first byte.
  const extend = (entries: number[][]): Buffer =>
    Buffer.of((body[0] as number) + entries.length, ...body.subarray(1), ...entries.flat());
  if (id === sections.memory)
    return Buffer.of(
      memoryCount,
      hasMaximumFlag,
      ...leb(memoryPages.initial),
      ...leb(memoryPages.max),
    );
  if (id === sections.export) {
    const entry = (name: string, kind: number, index: number): number[] => [
      ...withLength(Buffer.from(name)),
      kind,
      ...leb(index),
    ];
    return extend([
      ...Object.entries(globals).map(([name, index]) => entry(name, exportKinds.global, index)),
      entry('sprintf', exportKinds.function, engineLayout.sprintfFunction),
    ]);
  }
  if (id !== sections.global) return body;
  // Declare the added globals in the order of `globals`.
  const integer = [types.i32, mutableFlag, ...constant(0), op.end];
  return extend([
    integer, // fuel
    integer, // depthLeft
    integer, // scratchI32
    [types.f32, mutableFlag, ...nanF32, op.end],
    [types.f64, mutableFlag, ...nanF64, op.end],
  ]);
}

function rewriteCode(reader: WasmParser.BinaryReader, parameterCounts: number[]): Buffer {
  const bodies: Buffer[] = [];
  // `reader.result` is null at the end of a function or section.
  while (reader.read() && reader.result !== null) {
    const index = engineLayout.importCount + bodies.length;
    const parameterCount = parameterCounts[bodies.length] as number;
    bodies.push(withLength(rewriteFunction(reader, index, parameterCount)));
  }
  return Buffer.concat([Buffer.from(leb(bodies.length)), ...bodies]);
}

/**
 * The function counts its instructions in a new local, which V8 can keep in a register. It takes
 * them from the fuel at the start of each iteration of a loop, and when it returns.
 */
function rewriteFunction(
  reader: WasmParser.BinaryReader,
  index: number,
  parameterCount: number,
): Buffer {
  const { locals } = reader.result as WasmParser.IFunctionInformation;
  const output = leb(locals.length + 1);
  // The parser returns negative type codes. The mask restores the byte: -1 becomes 0x7f (i32).
  for (const { count, type } of locals) output.push(...leb(count), type.code & 0x7f);
  output.push(/* count */ 1, types.i32);
  const counter = leb(locals.reduce((sum, { count }) => sum + count, parameterCount));
  const payFuel = updateGlobal(globals.fuel, op.subtract, [op.localGet, ...counter]);
  const resetCounter = [...constant(0), op.localSet, ...counter];
  output.push(...trapIfBelow(globals.fuel, 0), ...trapIfBelow(globals.depthLeft, 0));
  output.push(...checkAllocationSize(index));
  let [uncounted, openBlocks] = [0, 1];
  for (
    let start = reader.position;
    reader.read() && reader.result !== null;
    start = reader.position
  ) {
    const operator = reader.result as WasmParser.IOperatorInformation;
    const code: number = operator.code;
    uncounted++;
    // At each control instruction, count the instructions since the previous one.
    if (code >= op.loop && code <= op.return) {
      output.push(op.localGet, ...counter, ...constant(uncounted), op.add, op.localSet, ...counter);
      uncounted = 0;
    }
    if (code >= op.block && code <= op.if) openBlocks++;
    if (code === op.end) openBlocks--;
    // These are the only ways in which the binary's functions return.
    if (code === op.return || openBlocks === 0) output.push(...payFuel);
    const bytes = rewriteOperator(code, [...reader.data.subarray(start, reader.position)]);
    const corrected =
      correctConversion(index, operator, bytes) ?? correctCommandError(index, operator, bytes);
    output.push(...(corrected ?? bytes));
    if (code === op.loop) output.push(...payFuel, ...resetCounter, ...trapIfBelow(globals.fuel, 0));
  }
  return Buffer.from(output);
}

/**
 * Returns code for the start of function `index`. If the function allocates more than the maximum
 * memory, the code asks for that much memory, which stops the script. `malloc` would refuse a size
 * of 2 GiB by itself, and Lua would turn the refusal into an error that the script can catch.
 */
function checkAllocationSize(index: number): number[] {
  const parameter = engineLayout.sizeParameterByFunction.get(index);
  if (parameter === undefined) return [];
  const size = [op.localGet, parameter];
  const isTooLarge = [...size, ...constant(memoryPages.max * pageBytes), op.aboveUnsigned];
  const resize = [...size, op.call, engineLayout.resizeHeapImport, op.drop];
  return [...isTooLarge, op.if, types.none, ...resize, op.end];
}

/**
 * Returns the replacement for an instruction that converts a number in function `index`, or
 * undefined for any other instruction. WebAssembly clamps a number that is too large for an integer
 * type, and the engine's `long` has only 32 bits. The C code expects neither.
 */
function correctConversion(
  index: number,
  operator: WasmParser.IOperatorInformation,
  bytes: number[],
): number[] | undefined {
  const code: number = operator.code;
  const layout = engineLayout;
  const store = [op.globalSet, globals.scratchF64];
  const x = [op.globalGet, globals.scratchF64];
  // As in Redis, `redis.call` converts numbers to strings with 17 digits instead of Lua's 14.
  if (index === layout.redisCallFunction && operator.funcIndex === layout.toStringFunction)
    return [...setPrecision(17), ...bytes, ...setPrecision(14)];
  // Let `LuaEngine` print numbers, because the engine's `sprintf` is slow even for integers.
  const isToString = layout.numberToStringFunctions.some((other) => other === index);
  if (isToString && operator.funcIndex === layout.sprintfFunction)
    return [op.call, layout.spareImport.index, op.drop];
  // cmsgpack packs a whole number as an integer unless `abs(x)` is infinite. Make that test true
  // for all numbers outside the range of 64-bit integers, so that they are packed as floats.
  if (index === layout.msgpackEncodeFunction && code === op.absF64) {
    const isAbove = [...x, ...constantF64(2 ** 63), op.atLeastF64];
    const isBelow = [...x, ...constantF64(-(2 ** 63)), op.lessThanF64];
    return [...store, ...constantF64(Infinity), ...x, ...isAbove, ...isBelow, op.or, op.select];
  }
  // cjson takes a key for an array index if `trunc(x) == x`. Make that test false above 31 bits.
  if (index === layout.jsonEncodeFunction && code === op.truncateF64)
    return [...bytes, ...constantF64(2 ** 31 - 1), op.minF64];
  // As in Redis, struct keeps the low bits of an integer. Compute `x - trunc(x / 2^32) * 2^32`.
  if (index === layout.structPackFunction && (code === op.clampToI32 || code === op.clampToU32)) {
    const quotient = [...x, ...constantF64(1 / 2 ** 32), op.multiplyF64, op.truncateF64];
    const rest = [...x, ...quotient, ...constantF64(2 ** 32), op.multiplyF64, op.subtractF64];
    return [...store, ...rest, op.clampToI64 >> 8, op.clampToI64 & 0xff, op.wrapI64];
  }
  return undefined;
}

/**
 * Returns the replacement for an instruction that raises the error of a command in function
 * `index`, or undefined for any other instruction. The engine raises a string, which could not be
 * told from a script's own error. As in Redis, `redis.call` must raise a table `{err = text}`, and
 * `redis.pcall` must return that table.
 */
function correctCommandError(
  index: number,
  operator: WasmParser.IOperatorInformation,
  bytes: number[],
): number[] | undefined {
  const layout = engineLayout;
  const isArgumentCheck = index === layout.redisCallFunction;
  if (!isArgumentCheck && index !== layout.decodeReplyFunction) return undefined;
  const code: number = operator.code;
  if (isArgumentCheck && code === op.i32Const) {
    const { address, length } = layout.badArgumentPlaceholder;
    if (operator.literal === address) return constant(badArgumentError.address);
    if (operator.literal === length) return constant(badArgumentError.text.length);
  }
  if (operator.funcIndex !== layout.errorFunction) return undefined;
  // The Lua state is the pending operand, and the text is on top of the Lua stack.
  const state = [op.localGet, 0];
  const belowTop = [op.i32Const, 0x7e]; // -2
  const call = (callee: number): number[] => [op.call, ...leb(callee)];
  const pushTable = [
    [...constant(0), ...constant(1), ...call(layout.createTableFunction)],
    [...state, ...belowTop, ...call(layout.pushValueFunction)],
    [...state, ...belowTop, ...constant(layout.errFieldAddress), ...call(layout.setFieldFunction)],
  ].flat();
  const raise = [...state, ...bytes];
  if (!isArgumentCheck) return [...pushTable, ...raise];
  const shouldRaise = [op.localGet, 1];
  const oneResult = constant(1);
  return [...pushTable, ...shouldRaise, op.if, types.i32, ...raise, op.else, ...oneResult, op.end];
}

/** Returns code that overwrites the last digit of the engine's number format, `%.14g`. */
function setPrecision(digits: 14 | 17): number[] {
  const lastDigitAddress = engineLayout.numberFormatAddress + '%.1'.length;
  return [
    ...constant(lastDigitAddress),
    ...constant(String(digits).charCodeAt(1)),
    op.store8,
    0, // Alignment.
    0, // Offset.
  ];
}

function rewriteOperator(code: number, bytes: number[]): number[] {
  const { depthLeft, fuel, scratchF32, scratchF64, scratchI32, stackPointer } = globals;
  if (code === op.call || code === op.callIndirect) {
    return [
      ...updateGlobal(depthLeft, op.subtract, constant(1)),
      ...bytes,
      ...updateGlobal(depthLeft, op.add, constant(1)),
    ];
  }
  if (code === op.globalSet && bytes[1] === stackPointer) {
    return [...bytes, ...trapIfBelow(stackPointer, engineLayout.stackBottomAddress)];
  }
  if (code === op.memoryCopy || code === op.memoryFill) {
    // Charge one unit of fuel per 4 bytes.
    const length = [op.globalGet, scratchI32];
    const charge = updateGlobal(fuel, op.subtract, [...length, ...constant(2), op.shiftRight]);
    return [op.globalSet, scratchI32, ...charge, ...trapIfBelow(fuel, 0), ...length, ...bytes];
  }
  if (mayGiveNanF32(code)) return [...bytes, ...replaceNan(scratchF32, nanF32, op.equalF32)];
  if (mayGiveNanF64(code)) return [...bytes, ...replaceNan(scratchF64, nanF64, op.equalF64)];
  return bytes;
}
