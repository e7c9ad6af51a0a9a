/** Keeps the table in docs/reference/combinations.md current. Run it with `-u` to rewrite it. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { combinations, isolations, isSupported, needsRdma, stores, transports } from './list.ts';

const path = fileURLToPath(new URL('../../../docs/reference/combinations.md', import.meta.url));
const generated = /(?<=<!-- generated from list.ts -->\n)[^]*(?=<!-- end of generated text -->)/;

function renderCell(transport: string, store: string): string {
  const all = combinations.filter((one) => one.transport === transport && one.store === store);
  return isolations
    .filter((isolation) => all.filter((one) => one.isolation === isolation).every(isSupported))
    .join(', ');
}

function renderTable(): string {
  const header = ['Transport', ...stores.map((store) => `${store} log`)];
  const rows = transports.map((name) => [name, ...stores.map((store) => renderCell(name, store))]);
  const lines = [header, header.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`);
  const supported = combinations.filter(isSupported);
  const totals =
    `The tests run ${supported.length} combinations, ${supported.filter(needsRdma).length} of ` +
    `them over RDMA, and check that ${combinations.length - supported.length} others are refused.`;
  return `\n${lines.join('\n')}\n\n${totals}\n\n`;
}

test('the published table matches the tested combinations', async () => {
  const text = readFileSync(path, 'utf8');
  expect(text).toMatch(generated);
  await expect(text.replace(generated, renderTable())).toMatchFileSnapshot(path);
});
