/** Tests the packages in the copy of a release, with small stand-ins for what real ones do. */
import fs from 'node:fs';
import { Session } from 'node:inspector';
import { SourceMap } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Files, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { testMachine } from '@rsl/node';
import { simulateMachine } from '@rsl/simulator';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

/** The files of a package, which is an ES module if its code says `export`. */
const packageAt = (folder: string, code: string, manifest: object = {}): Files => ({
  [`${folder}/package.json`]: JSON.stringify({
    name: folder.split('node_modules/').at(-1),
    version: '1.0.0',
    main: 'index.js',
    type: /\bexport /.test(code) ? 'module' : 'commonjs',
    ...manifest,
  }),
  [`${folder}/index.js`]: code,
});
const lib = (code: string): Files => packageAt('node_modules/lib', code);
const usingLib = (expression: string, head = '', fields = ''): string =>
  machineSource(expression, `import lib from 'lib'; ${head}`, fields);

describe('a release', () => {
  test('replays its slots with its own version of a package', async () => {
    const app = new TestApp();
    await app.runOnce(usingLib('lib.old()'), lib('exports.old = () => 1;'));
    fs.rmSync(join(app.folder, 'deploy1'), { recursive: true });
    const { values } = await app.runOnce(usingLib('lib()'), lib('export default () => 2;'));
    expect(values).toEqual([1, 2]);
  });

  test('shares no package and no global with another release or the application', async () => {
    const app = new TestApp();
    vi.stubGlobal('settings', ['application']);
    vi.stubGlobal('secret', 1);
    onTestFinished(() => void vi.unstubAllGlobals());
    app.write(lib('globalThis.settings ??= []; export default [];'));
    const source = (name: string): string =>
      usingLib(
        '[...lib, ...global.settings, typeof secret]',
        `lib.push('${name}'); settings.push('${name}');`,
      );
    await app.runOnce(source('a'));
    expect((await app.runOnce(source('b'))).values).toEqual([
      ['a', 'a', 'undefined'],
      ['b', 'b', 'undefined'],
    ]);
    // Only the application's own imports have added to these.
    expect(Reflect.get(globalThis, 'settings')).toEqual(['application', 'a', 'b']);
  });

  test('has the same ID however its packages are installed', async () => {
    const uses = "export { default } from 'shared';";
    const shared = "import old from './old.cjs'; export default { old };";
    const sharedAt = (folder: string): Files => ({
      ...packageAt(folder, shared),
      [`${folder}/old.cjs`]: 'exports.__esModule = true; exports.default = 1;',
    });
    // A private package counts as the application's own in each layout, and gets its checks.
    const manifest = { name: '@acme/pricing', private: true };
    const pricingAt = (folder: string): Files =>
      packageAt(folder, "require('log'); module.exports = 5;", manifest);
    const store = (name: string, version = '1.0.0'): string =>
      `node_modules/.pnpm/${name.replace('/', '+')}@${version}/node_modules/${name}`;
    const deployed = store('@acme/pricing', 'file+libs+prices');
    const flat = { ...packageAt('node_modules/a', uses), ...packageAt('node_modules/b', uses) };
    const layouts: [files: Files, links: Files][] = [
      [
        { ...flat, ...sharedAt('node_modules/shared'), ...pricingAt('node_modules/@acme/pricing') },
        {},
      ],
      [
        {
          ...flat,
          ...sharedAt('node_modules/a/node_modules/shared'),
          ...sharedAt('node_modules/b/node_modules/shared'),
          ...pricingAt('libs/préis list'),
          'libs/tsconfig.json': '{ "compilerOptions": { "strict": true } }',
        },
        { '@acme/pricing': 'libs/préis list' },
      ],
      [
        {
          ...packageAt(store('a'), uses),
          ...packageAt(store('b'), uses),
          ...sharedAt('node_modules/.pnpm/node_modules/shared'),
          ...pricingAt(deployed),
        },
        { a: store('a'), b: store('b'), '@acme/pricing': deployed },
      ],
    ];
    const head = "import a from 'a'; import b from 'b'; import price from '@acme/pricing';";
    const source = machineSource('[a === b, a.old.default, price]', head, "external: ['log'],");
    const ids = new Set<unknown>();
    for (const [files, links] of layouts) {
      const app = new TestApp();
      app.write({ ...files, ...packageAt('node_modules/log', '') });
      for (const [name, path] of Object.entries(links))
        app.link(`node_modules/${name}`, join(app.folder, path));
      const { id, value } = await app.runOnce(source);
      expect(value).toEqual([true, 1, 5]);
      ids.add(id);
    }
    expect(ids.size).toBe(1);
  });

  test('keeps two instances of a package whose dependencies differ', async () => {
    const nested = (name: string, version: number): Files => ({
      ...packageAt(`node_modules/${name}`, "export { default } from 'plugin';"),
      ...packageAt(`node_modules/${name}/node_modules/plugin`, "export { default } from 'peer';"),
      ...packageAt(`node_modules/${name}/node_modules/peer`, `export default ${version};`),
    });
    const source = machineSource('[a, b]', "import a from 'a'; import b from 'b';");
    const { value } = await new TestApp().runOnce(source, { ...nested('a', 1), ...nested('b', 2) });
    expect(value).toEqual([1, 2]);
  });

  test.each(["'X_default'", "'X' + '_default'", '`\\nX_default`.trim()'])(
    "gets a new ID for an edit of %s, which looks like a name of the bundler's",
    async (text) => {
      const app = new TestApp();
      await app.runOnce(machineSource(text));
      const { values } = await app.runOnce(machineSource(text.replace('X', 'Y')));
      expect(values).toEqual(['X_default', 'Y_default']);
    },
  );

  test("does not see the application's polyfill", async () => {
    const native = typeof Reflect.get(globalThis, 'Temporal');
    vi.stubGlobal('Temporal', { Now: {} });
    onTestFinished(() => void vi.unstubAllGlobals());
    expect((await new TestApp().runOnce(machineSource('typeof Temporal'))).value).toBe(native);
  });
});

test('an unknown path alias fails the start, with the setting that makes it work', async () => {
  const app = new TestApp();
  const { file, machine } = await app.deploy(machineSource('1'), {
    'src/fee.js': 'export const fee = 7;',
  });
  // Node itself could not import this. A test runner with an alias can.
  fs.writeFileSync(file, machineSource('fee', "import { fee } from '@/fee';"));
  const error = await app.startMachine(machine).catch((e) => e);
  expect(error).toMatchObject({ code: 'RSL_INVALID_MACHINE' });
  const paths = /compilerOptions\.paths in the nearest tsconfig\.json, as in (.*?]);/.exec(
    error.message,
  )?.[1];
  app.write({ 'tsconfig.json': `{ "compilerOptions": { "paths": { ${paths} } } }` }, dirname(file));
  expect(await (await app.startMachine(machine)).commands.run()).toBe(7);
});

describe('a package that cannot be copied', () => {
  test.each<[string, string, Files?]>([
    ['top-level await', 'export default await 7;'],
    ['Could not resolve "absent"', "module.exports = 7; exports.later = () => require('absent');"],
    ['ENOENT', "module.exports = +require('fs').readFileSync(__dirname + '/seven.json');"],
    ['process.pid', 'module.exports = process.pid && 7;'],
    ['crypto.randomBytes()', "module.exports = require('crypto').randomBytes(7).length;"],
    ["'./seven.json'", "const r = require; try { module.exports = r('./seven.json'); } catch {}"],
    ['seven.json', "try { module.exports = require(__dirname + '/seven.json'); } catch {}"],
    ['".node"', "module.exports = 7; exports.later = () => require('./addon.node');"],
    ['has an addon', 'module.exports = 7;', { 'node_modules/lib/binding.gyp': '' }],
  ])('fails the start (%s), with a line that makes it work', async (problem, code, more) => {
    const app = new TestApp();
    const files = {
      'barrel.js': "export { default } from 'lib';",
      ...lib("export { default } from 'inner';"),
      ...packageAt('node_modules/inner', code),
      'node_modules/inner/seven.json': '7',
      'node_modules/inner/addon.node': '',
      ...more,
    };
    const source = (line: string) => machineSource('x', "import x from './barrel.js';", line);
    const error = await app.start(source("external: ['log'],"), files).catch((e) => e);
    expect(error).toMatchObject({ code: 'RSL_INVALID_MACHINE' });
    expect(error.message).toContain(problem);
    expect(error.message).toContain(`index.js > ./barrel.js > lib${more ? '' : ' > inner'}.`);
    expect(fs.existsSync(app.dataDir)).toBe(false);
    const line = error.message.split('\n').at(-1);
    expect(line).toBe("  external: ['log', 'lib'],");
    expect((await app.runOnce(source(line), files)).value).toBe(7);
  });

  test('can be imported under an alias', async () => {
    const manifest = { 'package.json': '{ "type": "module", "imports": { "#log": "lib" } }' };
    const source = machineSource('pid', "import pid from '#log';", "external: ['lib'],");
    const files = { ...manifest, ...lib('export default process.pid;') };
    expect((await new TestApp().runOnce(source, files)).value).toBe(process.pid);
  });

  test('is guarded by the replay check', async () => {
    const app = new TestApp();
    const source = usingLib('lib', '', "external: ['lib'],");
    await app.runOnce(source, lib('export default 1;'));
    await expect(app.start(source, lib('export default 2;'))).rejects.toMatchObject({
      code: 'RSL_REPLAY_MISMATCH',
    });
  });

  test('can log on only some replicas', async () => {
    const app = new TestApp();
    const head = 'const log = lib();';
    const source = usingLib('[log(), Math.random()]', head, "external: ['lib'],");
    const logger = (work: string): Files =>
      lib(`export default () => { const at = Date.now(); return () => (${work}, at); };`);
    const { value } = await app.runOnce(source, logger('Math.random(), performance.now()'));
    expect(value).toEqual([0, expect.any(Number)]);
    expect((await app.runOnce(source, logger('0'))).values).toContainEqual(value);
  });
});

describe('the guards', () => {
  test('give a package fixed values while it loads, and an empty environment', async () => {
    const code = `const loaded = [Date.now(), performance.now(), process.env.PATH, Math.random()];
      try { require('optional'); } catch {}`;
    for (const exported of ['module.exports =', 'export default']) {
      const app = new TestApp();
      const files = lib(`${code} ${exported} () => [...loaded, process.env.PATH];`);
      const { value } = await app.runOnce(usingLib('lib()'), files);
      expect(value).toEqual([0, 0, undefined, expect.any(Number), undefined]);
      expect((await app.runOnce(usingLib('lib()'), files)).value).toEqual(value);
    }
  });

  test.each([
    ['process.env.LIMIT ?? 10', 'read process.env'],
    ['globalThis.process.env.LIMIT', 'read process.env'],
    ['Math.random()', 'called Math.random()'],
    ['new Date()', 'called new Date()'],
    ['lib()', 'called new Date()'],
    ['new Intl.DateTimeFormat().format()', 'called DateTimeFormat.format()'],
    ['performance.now()', 'called performance.now()'],
  ])("refuse %s in the application's top-level code", async (expression, problem) => {
    const source = usingLib('x', `const x = ${expression};`);
    const start = new TestApp().start(source, lib('(module.exports = () => new Date())();'));
    await expect(start).rejects.toThrow(problem);
    await expect(start).rejects.not.toThrow('external');
  });

  test.each(['libs/lib', 'node_modules/.pnpm/lib@file+libs+lib/node_modules/lib'])(
    'refuse the environment to a workspace package in %s',
    async (folder) => {
      const app = new TestApp();
      app.write(packageAt(folder, 'export default process.env.LIMIT ?? 10;', { name: 'lib' }));
      app.link('node_modules/lib', join(app.folder, folder));
      await expect(app.start(usingLib('lib'))).rejects.toThrow('read process.env');
    },
  );

  test('refuse a pool of random bytes each time, even if a schema has filled it', async () => {
    const files = lib(`let pool;
      export default () => {
        if (!pool) crypto.getRandomValues((pool = new Uint8Array(16)));
        return pool.some(Boolean);
      };`);
    const validate = "(value) => ({ value: value === 'in schema' ? lib() : value })";
    const schemas = `schemas: { run: { '~standard': { validate: ${validate} } } },`;
    const node = await new TestApp().start(usingLib('argument ?? lib()', '', schemas), files);
    for (let i = 0; i < 2; i += 1) {
      await expect(node.commands.run()).rejects.toThrow('crypto.getRandomValues()');
      await expect(node.commands.run()).rejects.toThrow('crypto.getRandomValues()');
      expect(await node.commands.run('in schema')).toBe(true);
    }
  });

  test.each(['exports.seed =', 'export const seed ='])(
    'give a file that a handler requires the same outcome at each call (%s)',
    async (exported) => {
      const files = {
        'lazy.cjs': "module.exports = (isBad) => (isBad ? require('bad') : require('lib'));",
        ...lib(`${exported} Math.random();`),
        ...packageAt('node_modules/bad', `${exported} 1; throw new Error('broken');`),
      };
      // The bundler's own code uses these names too.
      const head = "import mod from './lazy.cjs'; const cb = mod, fn = cb, res = fn;";
      const source = machineSource('res(argument).seed', head);
      const app = new TestApp();
      const { value } = await app.runOnce(source, files);
      const node = await new TestApp().start(source, files);
      await expect(node.commands.run(true)).rejects.toThrow('broken');
      await expect(node.commands.run(true)).rejects.toThrow('broken');
      expect(await node.commands.run()).toBe(value);
    },
  );

  test.each(['Date.now()', 'Math.random()'])(
    "keep a query's %s from the commands",
    async (read) => {
      const app = new TestApp();
      const files = lib(`let first; export default (user) => (first ??= [user, ${read}])[0];`);
      const source = usingLib("lib('command')", '', "queries: { read: () => lib('query') },");
      const node = await app.start(source, files);
      expect([await node.queries.read(), await node.commands.run()]).toEqual(['query', 'command']);
    },
  );

  test('refuse a named import in the simulator, as on a node', async () => {
    const files = lib("export { randomUUID as default } from 'node:crypto';");
    const { machine } = await new TestApp().deploy(usingLib('lib().length'), files);
    const options = { seed: 1, command: () => ({ name: 'run' as const }) };
    await expect(simulateMachine(machine, options)).rejects.toThrow('called crypto.randomUUID()');
  });

  test('leave the tests of identity true, except of a `Date` saved outside a copy', async () => {
    const files = lib(`const saved = new Set([Date]);
      const tagOf = (value) => Object.prototype.toString.call(value);
      const facts = {
        saved: (date) => saved.has(date.constructor),
        global: (date) => date.constructor === Date && date.constructor === globalThis.Date,
        prototype: (date) => Object.getPrototypeOf(date) === Date.prototype,
        instance: (date) => new date.constructor(5) instanceof Date,
        name: (date) => date.constructor.name === 'Date' && /^function Date/.test(Date),
        shown: (date) => require('util').inspect(date) === date.toISOString(),
        format: () => new Intl.DateTimeFormat().constructor === Intl.DateTimeFormat,
        tags: () => tagOf(Math) + tagOf(process) === '[object Math][object process]',
        root: () => global.Object === Object && global.Math === Math && global.global === global,
        function: () => tagOf.constructor === Function,
      };
      module.exports = (date) => Object.keys(facts).filter((name) => !facts[name](date));`);
    const validate = '(date) => ({ value: [date, lib(date)] })';
    const source = usingLib(
      '[...atLoad, ...argument[1], ...lib(argument[0]), Date.now() - context.timeMs]',
      'const atLoad = lib(new Date(0));',
      `schemas: { run: { '~standard': { validate: ${validate} } } },
       queries: { read: (_, date) => lib(date) },`,
    );
    const app = new TestApp();
    const { machine } = await app.deploy(source, files);
    const before = Object.getOwnPropertyDescriptors(Date.prototype);
    for (const [runner, falseFacts] of [
      [await testMachine(machine), ['saved']],
      [await app.startMachine(machine), []],
    ] as const) {
      expect(await runner.commands.run(new Date())).toEqual([...falseFacts, 0]);
      expect(await runner.queries.read(new Date())).toEqual([]);
      expect(Object.getOwnPropertyDescriptors(Date.prototype)).toEqual(before);
      expect(Date).toBe(Date.prototype.constructor);
    }
  });

  test("give the slot's time to code that reaches around the copy's globals", async () => {
    const times = "[Function('return Date.now()')(), new context.now.constructor()]";
    const source = machineSource(
      `[${times}.map((t) => t - context.timeMs), (0, eval)('Math.random()')]`,
    );
    const app = new TestApp();
    const { value } = await app.runOnce(source);
    expect(value).toEqual([[0, 0], expect.any(Number)]);
    expect((await app.runOnce(source)).values).toContainEqual(value);
  });
});

test("a debugger's source map leads from a paused handler to its source", async () => {
  const app = new TestApp();
  const head = "import lib from 'lib';\nfunction halt() {\n  debugger;\n}";
  const { file, machine } = await app.deploy(
    machineSource('halt(lib)', head),
    lib('export default 1'),
  );
  const node = await app.startMachine(machine);
  const session = new Session();
  session.connect();
  onTestFinished(() => session.disconnect());
  const maps = new Map<string, string | undefined>();
  const stops: unknown[] = [];
  session.on('Debugger.scriptParsed', ({ params }) =>
    maps.set(params.scriptId, params.sourceMapURL),
  );
  session.on('Debugger.paused', ({ params }) => {
    const {
      columnNumber = 0,
      lineNumber = 0,
      scriptId = '',
    } = params.callFrames[0]?.location ?? {};
    const map = JSON.parse(atob(maps.get(scriptId)?.split(',')[1] ?? ''));
    stops.push(new SourceMap(map).findEntry(lineNumber, columnNumber));
  });
  session.post('Debugger.enable');
  await node.commands.run();
  const originalSource = pathToFileURL(file).href;
  expect(stops).toMatchObject([{ originalSource, originalLine: 2, originalColumn: 2 }]);
});
