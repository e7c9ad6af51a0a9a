/** Mistakes in a machine's code, each of which must fail only the call that makes it. */

export const adviceByKind = {
  async: 'keep the handler and its helpers synchronous',
  exit: 'throw an error instead',
  key: 'use a Map',
  variable: 'keep changing data in the state',
  /** Only a query or a schema has a time limit. */
  timeout: 'make sure that every loop ends',
  memory: 'spread the work over several commands',
};

export interface Mistake {
  readonly name: string;
  readonly kind: keyof typeof adviceByKind;
  /** Top-level code, and the body of a function of `state` and `arg`. */
  readonly head?: string;
  readonly body: string;
  readonly arg?: unknown;
  /** A schema has no state, and a query cannot write. */
  readonly needs?: 'state' | 'writes';
}

export const mistakes: readonly Mistake[] = [
  {
    name: 'a listener of an event target',
    kind: 'async',
    head: "const bus = new EventTarget();\nbus.addEventListener('a', async () => {});",
    body: "bus.dispatchEvent(new Event('a'));",
  },
  {
    name: 'a client of another group',
    kind: 'async',
    head: "import { connect } from '@rsl/node';",
    body: "connect({ addresses: ['127.0.0.1:1'] }).status();",
  },
  {
    name: 'a patch with a prototype',
    kind: 'key',
    body: 'Object.assign({}, JSON.parse(arg));',
    arg: '{"__proto__":{"isAdmin":true}}',
  },
  {
    name: 'a key in an optional chain',
    kind: 'key',
    body: 'return state?.carts[arg];',
    arg: 'constructor',
    needs: 'state',
  },
  {
    name: 'a static counter',
    kind: 'variable',
    head: 'class Order { static next = 1; id = Order.next++; }',
    body: 'new Order();',
  },
  {
    name: 'a forgotten await',
    kind: 'async',
    head: "async function check() { throw new Error('poor'); }",
    body: 'check();',
  },
  { name: 'a microtask', kind: 'async', body: 'queueMicrotask(() => arg.a.b);' },
  { name: 'a next tick', kind: 'async', body: 'process.nextTick(() => arg.a.b);' },
  { name: 'a webhook', kind: 'async', body: "globalThis.fetch('http://127.0.0.1:1');" },
  {
    name: 'a file written with a promise',
    kind: 'async',
    head: "import fs from 'node:fs';",
    body: "fs.promises.writeFile('/no/such/file', '');",
  },
  {
    name: 'a promisified function',
    kind: 'async',
    head: `import { promisify } from 'node:util';
      import { gzip } from 'node:zlib';
      const compress = promisify(gzip);`,
    body: "compress('text');",
  },
  {
    name: 'a digest of Web Crypto',
    kind: 'async',
    body: "crypto.subtle.digest('none', new Uint8Array(1));",
  },
  {
    name: 'an async generator',
    kind: 'async',
    head: "async function* pages() { throw new Error('late'); }",
    body: 'pages().next();',
  },
  { name: 'an exit', kind: 'exit', body: 'process.exit(1);' },
  {
    name: 'a user named __proto__',
    kind: 'key',
    body: '(state.carts[arg] ??= {}).signal = 1;',
    arg: '__proto__',
    needs: 'writes',
  },
  {
    name: 'a count of the word constructor',
    kind: 'key',
    body: 'const counts = {}; counts[arg] = (counts[arg] ?? 0) + 1;',
    arg: 'constructor',
  },
  {
    name: 'a number under __proto__, passed in an array',
    kind: 'key',
    body: 'const row = {}; row[arg] = 1;',
    arg: ['__proto__'],
  },
  { name: 'a counter of IDs', kind: 'variable', head: 'let nextId = 1;', body: 'return nextId++;' },
  { name: 'a setting in a global', kind: 'variable', body: 'globalThis.rate = 2;' },
  { name: 'an empty loop', kind: 'timeout', body: 'for (;;);' },
  {
    name: 'a date that never advances',
    kind: 'timeout',
    body: 'for (const day = new Date(0); day < 1; ) new Date(day).setDate(2);',
  },
  {
    name: 'an async callback of forEach that throws',
    kind: 'async',
    body: "[1, 2].forEach(async (n) => { if (n === 2) throw new Error('out of stock'); });",
  },
  {
    name: 'a callback on a promise made at load',
    kind: 'async',
    head: 'const ready = Promise.resolve({});',
    body: 'ready.then((config) => config.limits.max);',
  },
  {
    name: 'a timer captured at load, with the refusal caught',
    kind: 'async',
    head: 'const scheduler = { later: setTimeout };',
    body: "try { scheduler.later(() => { throw new Error('late'); }, 1); } catch {}",
  },
  {
    name: 'an async listener of an emitter',
    kind: 'async',
    head: `import { EventEmitter } from 'node:events';
      const bus = new EventEmitter().on('order', async (order) => { await null;
      order.customer.notify(); });`,
    body: "bus.emit('order', {});",
  },
  {
    name: 'a password hashed with a callback',
    kind: 'async',
    head: "import { pbkdf2 } from 'node:crypto';",
    body: "pbkdf2('secret', 'salt', 1, 8, 'sha256', () => { throw new Error('late'); });",
  },
  { name: 'a lazy import', kind: 'async', body: "import('node:os').then((os) => os.missing());" },
  {
    name: 'an audit stream into a missing directory',
    kind: 'async',
    head: "import * as fs from 'node:fs';",
    body: "fs.createWriteStream('/no/such/directory/audit.log').end('order');",
  },
  {
    name: 'exit imported by name, under a finally that returns',
    kind: 'exit',
    head: "import { exit } from 'node:process';",
    body: 'try { exit(1); } finally { return true; }',
  },
  {
    name: 'a stream destroyed with an error',
    kind: 'async',
    head: "import { PassThrough } from 'node:stream';",
    body: "new PassThrough().destroy(new Error('bad row'));",
  },
  {
    name: 'a path through constructor.prototype of a new object',
    kind: 'key',
    body: `const keys = arg.split('.'); const last = keys.pop(); keys.reduce((at, key) =>
      (at[key] ??= {}), {})[last] = true;`,
    arg: 'constructor.prototype.isAdmin',
  },
  {
    name: 'a deep merge of parsed JSON',
    kind: 'key',
    head: `function merge(to, from) { for (const key in from) {
      if (typeof from[key] === 'object') merge((to[key] ??= {}), from[key]);
      else to[key] = from[key]; } return to; }`,
    body: 'merge({}, JSON.parse(arg));',
    arg: '{"__proto__":{"role":"admin"}}',
  },
  {
    name: 'a tally that lands on an inherited method',
    kind: 'key',
    body: 'const byUser = {}; Object.assign((byUser[arg] ||= {}), { call: 1 });',
    arg: 'hasOwnProperty',
  },
  {
    name: 'a deletion through an index of a stored array',
    kind: 'key',
    body: 'state.count++; delete state.list[arg.row][arg.column];',
    arg: { row: '__proto__', column: 'includes' },
    needs: 'writes',
  },
  {
    name: 'a stored Map indexed like an object',
    kind: 'key',
    body: 'state.count++; (state.parents[arg.user] ??= {})[arg.field] = 1;',
    arg: { user: 'get', field: 'seen' },
    needs: 'writes',
  },
  {
    name: 'a swap of module variables by destructuring',
    kind: 'variable',
    head: "let active = 'blue', standby = 'green';",
    body: "({ pair: [active, standby = 'red'] } = { pair: [standby, active] });",
  },
  {
    name: 'an exported counter in a class field',
    kind: 'variable',
    head: `export let nextId = 1;
      class Order { id = nextId++; }`,
    body: 'try { new Order(); } catch {}',
  },
  {
    name: 'a loop variable hoisted out of a top-level block',
    kind: 'variable',
    head: `const rates = {};
      for (var currency of ['EUR', 'USD']) rates[currency] = 1;`,
    body: "for (currency in rates) { if (currency === 'EUR') break; }",
  },
  {
    name: 'the first caller remembered in a default parameter',
    kind: 'variable',
    head: `let _owner;
      const isOwner = (user, owner = (_owner ??= user)) => user === owner;`,
    body: 'isOwner(arg);',
    arg: 'ann',
  },
  {
    name: 'a walk up a cycle, retried on any error',
    kind: 'timeout',
    body: `retry: for (;;) try { let at = 'a'; do at = state.parents.get(at); while (at);
      break; } catch { continue retry; }`,
    needs: 'state',
  },
  {
    name: 'exponential recursion without a loop',
    kind: 'timeout',
    head: 'const ways = (n) => n < 2 ? 1 : ways(n - 1) + ways(n - 2);',
    body: 'ways(arg);',
    arg: 90,
  },
  {
    name: 'a Map refreshed inside its own forEach',
    kind: 'timeout',
    body: `const recent = new Map([['a', 1]]); recent.forEach((value, key) => {
      recent.delete(key); recent.set(key, value); });`,
  },
  {
    name: 'a stored list that grows while it is iterated',
    kind: 'memory',
    body: 'for (const n of state.list) state.list.push(n + 1);',
    needs: 'writes',
  },
];
