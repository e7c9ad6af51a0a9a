/**
 * Selects the build that the tests run against, from RSL_BUILD. With `source`, the default, package
 * names resolve to the sources and contracts are enabled. With `development` or `production`, they
 * resolve to that build; relative imports still load sources, with contracts set to match.
 */
const name = process.env['RSL_BUILD'] ?? 'source';

const customConditions = { source: ['@rsl/source'], development: ['development'], production: [] };

function isBuild(text: string): text is keyof typeof customConditions {
  return Object.hasOwn(customConditions, text);
}
if (!isBuild(name)) {
  throw new Error(`RSL_BUILD must be source, development or production, got ${name}`);
}

// Vite adds the `development` condition unless NODE_ENV is production.
if (name === 'production') process.env['NODE_ENV'] = 'production';

export const build = {
  name,
  contracts: name !== 'production',
  conditions: [...customConditions[name], 'module', 'node'],
  execArgv: ['--import', new URL('../build/run-sources.mjs', import.meta.url).href],
};
