/** The recipes of docs/guide/toolchains.md for programs that run a machine. */
import { readBlock, readCommands } from './page.ts';
import type { Recipe } from './recipe.ts';
import {
  type Format,
  immerFiles,
  jestTests,
  machineFiles,
  nestMain,
  nodeTest,
  server,
} from './shop-files.ts';

const zod = 'zod@4.7.3';
const typescript = ['typescript@6.0.3', '@types/node@26.6.13'];
const jest = ['jest@30.5.2', 'ts-jest@29.4.16'];
const swc = ['@swc/core@1.16.32', '@swc/jest@0.2.39'];
const testTimeoutMs = 120_000;
const vitest = ['vitest@5.1.2', 'vite@8.4.6'];
const runVitest = `vitest run --testTimeout=${testTimeoutMs}`;

const manifest = (type: Format, fields: object = {}): string =>
  JSON.stringify({ name: 'shop', type, ...fields });

function tsconfig(options: object = {}): string {
  const compilerOptions = {
    module: 'nodenext',
    target: 'es2023',
    strict: true,
    isolatedModules: true,
    skipLibCheck: true,
    types: ['node'],
    rootDir: 'src',
    outDir: 'dist',
    ...options,
  };
  return JSON.stringify({ compilerOptions, include: ['src'] });
}

/** Returns a command that succeeds if `command` fails and prints `text`. */
const failsWith = (command: string, text: string): string =>
  `! (${command}) > failure.txt 2>&1 && grep -F -e '${text}' failure.txt || ! cat failure.txt`;

const jestHead = "import { expect, jest, test } from '@jest/globals';";

function jestFiles(format: Format, options: string): Recipe['files'] {
  const files = machineFiles(format);
  // TypeScript's imports name the compiled files.
  const moduleNameMapper = { '^(\\./\\w+)\\.js$': '$1' };
  const config = {
    ...JSON.parse(options),
    moduleNameMapper,
    testTimeout: testTimeoutMs,
    maxWorkers: 1,
  };
  return {
    ...files,
    'package.json': manifest(format),
    'tsconfig.json': tsconfig(),
    'jest.config.json': JSON.stringify(config),
    'src/second.ts': files['src/machine.ts'],
    'src/third.ts': files['src/machine.ts'].replace('state:', "external: ['zod'], state:"),
    'always-fake.json': JSON.stringify({ ...config, fakeTimers: { enableGlobally: true } }),
    'src/shop.test.ts': jestTests,
    'src/fake-timers.test.ts': nodeTest(jestHead, 'jest.useFakeTimers();'),
  };
}

const jestCommonJs: Recipe = {
  name: 'jest-commonjs',
  packages: ['@rsl/node', '@rsl/simulator'],
  dependencies: [zod, ...typescript, ...jest, ...swc],
  files: jestFiles('commonjs', readBlock('jest-commonjs')),
  commands: [
    failsWith(`jest --config '{"preset":"ts-jest"}'`, 'Must use import to load ES Module'),
    'jest',
    'jest --config always-fake.json shop.test',
  ],
};

/** Also covers the previous major version of Jest. */
const jestBabel: Recipe = {
  name: 'jest-babel',
  packages: ['@rsl/node', '@rsl/simulator'],
  dependencies: [
    zod,
    'jest@29.7.0',
    '@babel/core@7.29.21',
    '@babel/preset-env@7.29.20',
    '@babel/preset-typescript@7.29.17',
    ...swc,
  ],
  files: {
    ...jestFiles('commonjs', readBlock('jest-commonjs').replace('ts-jest', 'babel-jest')),
    'babel.config.json': JSON.stringify({
      presets: [['@babel/env', { targets: { node: 'current' } }], '@babel/typescript'],
    }),
  },
  commands: ['jest'],
};

const jestEsm: Recipe = {
  name: 'jest-esm',
  packages: ['@rsl/node', '@rsl/simulator'],
  dependencies: [zod, ...typescript, ...jest],
  files: jestFiles('module', '{ "preset": "ts-jest/presets/default-esm" }'),
  commands: readCommands('jest-esm'),
};

const vitestHead = "import { expect, test, vi } from 'vitest';";

const vitestFakeTimers: Recipe = {
  name: 'vitest-fake-timers',
  packages: ['@rsl/node'],
  dependencies: [zod, ...vitest],
  files: {
    ...machineFiles('module'),
    'src/before.test.ts': nodeTest(vitestHead, "vi.useFakeTimers({ toFake: ['nextTick'] });"),
    'src/default.test.ts': nodeTest(vitestHead, 'vi.useFakeTimers();'),
    'src/after.test.ts': nodeTest(vitestHead, readBlock('vitest-fake-timers')),
  },
  commands: [
    failsWith(`${runVitest} --pool=threads before.test`, 'a toFake list without'),
    `${runVitest} default.test after.test`,
  ],
};

/** Has the compiler options of `nest new`, and a path alias. */
const nestJs: Recipe = {
  name: 'nestjs',
  packages: ['@rsl/node'],
  dependencies: [
    zod,
    ...['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@11.2.16`),
    '@nestjs/cli@11.0.13',
    '@types/node@26.6.13',
    'reflect-metadata@0.2.2',
    'rxjs@7.8.2',
    'typescript@5.8.3',
  ],
  files: {
    ...machineFiles('commonjs', '@/prices'),
    'package.json': JSON.stringify({ name: 'shop' }),
    'tsconfig.json': tsconfig({
      ...JSON.parse(readBlock('paths')).compilerOptions,
      baseUrl: './',
      declaration: true,
      emitDecoratorMetadata: true,
      experimentalDecorators: true,
      sourceMap: true,
    }),
    'src/shop.service.ts': readBlock('nestjs'),
    'src/main.ts': nestMain,
  },
  commands: ['nest build', 'rm -r src tsconfig.json', 'node dist/main'],
};

const viteAlias: Recipe = {
  name: 'vite-alias',
  packages: ['@rsl/node'],
  dependencies: [zod, ...vitest],
  files: {
    ...machineFiles('module', '@/prices'),
    'vitest.config.js':
      "export default { resolve: { alias: { '@': import.meta.dirname + '/src' } } };",
    'paths.json': readBlock('paths'),
    'src/shop.test.ts': nodeTest(vitestHead),
  },
  commands: [
    failsWith(runVitest, 'add it to compilerOptions.paths'),
    'mv paths.json tsconfig.json',
    runVitest,
  ],
};

const tsconfigPaths: Recipe = {
  name: 'tsconfig-paths',
  packages: ['@rsl/node'],
  dependencies: [zod, ...typescript, 'tsc-alias@1.9.13', 'tsx@4.23.18'],
  files: {
    ...machineFiles('module', '@/prices.js'),
    'tsconfig.json': tsconfig(JSON.parse(readBlock('paths')).compilerOptions),
    'src/server.ts': server,
  },
  commands: [
    'tsx src/server.ts',
    ...readCommands('tsc-alias'),
    'rm -r src tsconfig.json',
    'node dist/server.js',
  ],
};

function bundleRecipe(name: string, format: Format): Recipe {
  const flag = `--format=${format === 'module' ? 'esm' : 'cjs'}`;
  const esbuild = `esbuild src/server.ts --bundle --platform=node --outdir=dist ${flag}`;
  const singleBundles = [esbuild, `${esbuild} --packages=external`, `tsup src/server.ts ${flag}`];
  const build = (command: string): string => `rm -rf dist && ${command}`;
  const start = 'node dist/server.js';
  return {
    name,
    packages: ['@rsl/node'],
    dependencies: [zod, ...typescript, 'esbuild@0.28.2', 'tsup@9.0.0'],
    files: { ...machineFiles(format), 'package.json': manifest(format), 'src/server.ts': server },
    commands: [
      ...singleBundles.flatMap((one) => [build(one), failsWith(start, 'separate entry point')]),
      ...readCommands(name)
        .flatMap((one) => [one, `${one} --minify`])
        .flatMap((one) => [build(one), `mv src hidden && ${start} && mv hidden src`]),
    ],
  };
}

const immer: Recipe = {
  name: 'immer',
  packages: ['@rsl/node'],
  dependencies: ['immer@11.2.26'],
  files: { ...immerFiles('before', ''), ...immerFiles('after', readBlock('immer')) },
  commands: [failsWith('node before.js', 'setAutoFreeze(false)'), 'node after.js'],
};

export const toolchainRecipes: readonly Recipe[] = [
  jestCommonJs,
  jestBabel,
  jestEsm,
  vitestFakeTimers,
  nestJs,
  viteAlias,
  tsconfigPaths,
  bundleRecipe('bundle-esm', 'module'),
  bundleRecipe('bundle-commonjs', 'commonjs'),
  immer,
];
