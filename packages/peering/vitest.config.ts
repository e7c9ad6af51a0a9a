export { vitestConfig as default } from '@rsl/fixtures/vitest-config.ts';
