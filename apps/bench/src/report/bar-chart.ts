/** Draws a table as an SVG image. A column may show its values as bars. */
import type { Spread } from '../math.ts';

export interface ChartColumn {
  readonly heading: string;
  /** In pixels. */
  readonly width: number;
  /** One for each row. A cell with a `bar` shows the median as a bar, and the range as a line. */
  readonly cells: readonly { readonly text: string; readonly bar?: Spread }[];
  /** The value of a bar that fills the column. Defaults to the column's highest value. */
  readonly valueMax?: number;
}

const layout = { margin: 20, top: 50, rowHeight: 34, barHeight: 24, barLabelWidth: 84 };

/** `conditions` is one line below the table. No text may contain `<` or `&`. */
export function drawBarChart(columns: readonly ChartColumn[], conditions: string): string {
  const { margin, rowHeight, top } = layout;
  let x = margin;
  const elements = columns.flatMap((column) => drawColumn(column, (x += column.width)));
  const width = x + margin;
  const height = top + (columns[0]?.cells.length ?? 0) * rowHeight + 36;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" viewBox="0 0 ${width} ${height}"
font-family="system-ui, sans-serif" font-size="14" fill="#1f2937">
<rect width="${width}" height="${height}" rx="8" fill="#f6f8fa"/>
${elements.join('\n')}
<text x="${margin}" y="${height - 16}" font-size="12">${conditions}</text>
</svg>
`;
}

function drawColumn({ cells, heading, valueMax, width }: ChartColumn, right: number): string[] {
  const { barHeight, barLabelWidth, rowHeight, top } = layout;
  const left = right - width;
  const max = valueMax ?? Math.max(...cells.map(({ bar }) => bar?.highest ?? 0));
  const xOf = (value: number): number => left + Math.ceil(((width - barLabelWidth) * value) / max);
  const rows = cells.flatMap(({ bar, text }, i) => {
    const y = top + i * rowHeight;
    const label = (x: number): string => `<text x="${x}" y="${y + 17}">${text}</text>`;
    if (bar === undefined) return label(left);
    const [lowest, median, highest] = [xOf(bar.lowest), xOf(bar.median), xOf(bar.highest)];
    const range = `<path d="M${lowest} ${y + barHeight / 2}H${highest}" stroke="#1f2937"/>`;
    return [
      `<rect x="${left}" y="${y}" width="${median - left}" height="${barHeight}" fill="#60a5fa"/>`,
      ...(lowest < highest ? [range] : []),
      label(highest + 6),
    ];
  });
  return [`<text x="${left}" y="32" font-weight="600">${heading}</text>`, ...rows];
}
