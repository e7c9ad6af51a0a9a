/** Draws tables of bars as an SVG image. No text may contain `<` or `&`. */
import type { Spread } from '../math.ts';

interface ChartRow {
  readonly label: string;
  readonly isHighlighted: boolean;
  /** One for each heading. The median is shown as a bar, and the range as a line. */
  readonly cells: readonly { readonly text: string; readonly bar: Spread }[];
}

/** Each column of a table has its own linear scale. */
export interface ChartTable {
  readonly title: string;
  readonly headings: readonly string[];
  readonly rows: readonly ChartRow[];
}

const margin = 20;
const columnWidth = 260;
const barWidthMax = 170;
const rowHeight = 28;

/** `notes` are lines below the tables. */
export function drawBarChart(
  tables: readonly ChartTable[],
  notes: readonly string[],
  labelWidth = 125,
): string {
  const elements: string[] = [];
  let y = 0;
  const addText = (x: number, text: string, attributes = '') =>
    elements.push(`<text x="${x}" y="${y}"${attributes}>${text}</text>`);
  const leftOf = (column: number): number => margin + labelWidth + column * columnWidth;
  for (const { headings, rows, title } of tables) {
    y += 36;
    addText(margin, title, ' font-size="16" font-weight="600"');
    y += 24;
    for (const [i, heading] of headings.entries()) addText(leftOf(i), heading, ' font-size="11"');
    for (const { cells, isHighlighted, label } of rows) {
      y += rowHeight;
      addText(margin, label);
      for (const [i, { bar, text }] of cells.entries()) {
        const max = Math.max(...rows.map((row) => row.cells[i]?.bar.highest ?? 0));
        const xOf = (value: number): number =>
          leftOf(i) + Math.ceil((barWidthMax * value) / (max || 1));
        const stroke = `stroke="${isHighlighted ? '#3b82f6' : '#b6bec9'}" stroke-width="20"`;
        elements.push(
          `<path d="M${leftOf(i)} ${y - 5}H${xOf(bar.median)}" ${stroke}/>`,
          `<path d="M${xOf(bar.lowest)} ${y - 5}H${xOf(bar.highest)}" stroke="#1f2937"/>`,
        );
        addText(xOf(bar.highest) + 6, text);
      }
    }
    y += 10;
  }
  y += 8;
  for (const note of notes) {
    y += 18;
    addText(margin, note, ' font-size="12"');
  }
  const [width, height] = [leftOf(tables[0]?.headings.length ?? 0) + margin, y + margin];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" viewBox="0 0 ${width} ${height}"
font-family="system-ui, sans-serif" font-size="14" fill="#1f2937">
<rect width="${width}" height="${height}" rx="8" fill="#f6f8fa"/>
${elements.join('\n')}
</svg>
`;
}
