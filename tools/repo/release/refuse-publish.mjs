/** Stops `npm publish`, `pnpm publish` and `changeset publish`, which skip the release checks. */
console.error(
  'Refusing to publish a package that has not been built and checked. ' +
    'Run "npm run release" in the root of the repository; see "Releasing" in CONTRIBUTING.md.',
);
process.exit(1);
