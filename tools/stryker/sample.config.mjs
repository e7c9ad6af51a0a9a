/**
 * `npm run stryker -- --sample`: mutates one line in 60, because all mutants together take
 * hours. Each day starts one line later, so runs on different days test different mutants.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import config, { folders } from './stryker.config.mjs';

const stride = 60;
const day = Math.floor(Date.now() / 86_400_000);

const lines = execFileSync('git', ['ls-files', '--', ...folders], { encoding: 'utf8' })
  .split('\n')
  .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|\/contracts\//.test(file))
  .flatMap((file) =>
    readFileSync(file, 'utf8')
      .split('\n')
      .map((_, i) => `${file}:${i + 1}-${i + 1}`),
  );

export default { ...config, mutate: lines.filter((_, i) => i % stride === day % stride) };
