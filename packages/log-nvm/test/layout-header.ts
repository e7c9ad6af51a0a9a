/** Generates the C++ constants of the NVM log's layout. */
import { layout } from '../src/layout.ts';

/** Returns the contents of `native/layout.h`. */
export function generateLayoutHeader(): string {
  const lines = Object.entries(layout).map(([name, value]) => {
    const digits = typeof value === 'bigint' ? `0x${value.toString(16)}` : String(value);
    return `constexpr std::uint64_t ${name} = ${digits};`;
  });
  return `// Generated from src/layout.ts by \`npm run check -- nvm-model --layout\`. Do not edit.
#pragma once
#include <cstdint>

namespace rsl::layout {
${lines.join('\n')}
}  // namespace rsl::layout
`;
}
