/** Stops `npm publish`, `pnpm publish` and `changeset publish`, which skip our checks. */
console.error(
  'Refusing to publish a package that has not been built and checked. ' +
    'Run "npm run publish-packages" in the root of the repository; ' +
    'see "Publishing" in CONTRIBUTING.md.',
);
process.exit(1);
