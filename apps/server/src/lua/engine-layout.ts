/**
 * Function indexes and addresses in the lua-redis-wasm binary, found with `disassemble-wasm` from
 * wasmparser.
 *
 * Changing the binary requires a new application version. A script may run only a limited number of
 * WebAssembly instructions, so replicas with different binaries could stop it at different points.
 */
export const engineLayout = {
  sha256: 'c95b450f963b03479fe34da98bfecff67f277708dff89893ce2e40f898a0b42a',
  importCount: 21,
  /** The only caller of the import `host_redis_call`. */
  redisCallFunction: 51,
  /** The function that turns the reply of a command into a Lua value. */
  decodeReplyFunction: 52,
  /** `lua_pushvalue`, `lua_createtable`, `lua_setfield` and `lua_error`. */
  pushValueFunction: 61,
  createTableFunction: 88,
  setFieldFunction: 91,
  errorFunction: 101,
  /** The string `err`. */
  errFieldAddress: 2668,
  /** The placeholder that the engine raises if an argument of a command has the wrong type. */
  badArgumentPlaceholder: { address: 4729, length: 27 },
  /** `lua_tolstring`. */
  toStringFunction: 70,
  /** The functions that convert a Lua number to a string: `luaV_tostring` and the interpreter. */
  numberToStringFunctions: [231, 236],
  sprintfFunction: 471,
  /** For `malloc` and `realloc`, the index of the parameter that holds the size. */
  sizeParameterByFunction: new Map([
    [509, 0],
    [511, 1],
  ]),
  /** `emscripten_resize_heap`. */
  resizeHeapImport: 19,
  /** An import that no script can reach, with the same parameters as `sprintf`. */
  spareImport: { index: 12, name: '__syscall_fcntl64' },
  /** The functions of `cjson.encode`, `cmsgpack.pack` and `struct.pack` that convert numbers. */
  jsonEncodeFunction: 371,
  msgpackEncodeFunction: 387,
  structPackFunction: 398,
  /** The string `%.14g`. */
  numberFormatAddress: 4307,
  /** The C stack grows downwards, from the top address to the bottom address. */
  stackTopAddress: 96_800,
  stackBottomAddress: 32_768,
  /** The offset of the read-only flag in a Lua table. */
  readOnlyOffset: 8,
} as const;

/** Replaces `badArgumentPlaceholder`. The binary uses no address below 1,024. */
export const badArgumentError = {
  address: 512,
  text: 'ERR Lua redis lib command arguments must be strings or integers',
} as const;

export const pageBytes = 64 * 1024;
export const memoryPages = { initial: 6, max: 512 } as const;
