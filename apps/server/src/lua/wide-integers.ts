/**
 * Lua code that wraps the library functions that use C's `long`. That type has 32 bits in
 * WebAssembly, so the original functions silently clamp larger numbers, such as a time in
 * milliseconds.
 *
 * - `string.format` formats negative and large integers in Lua instead of C. It rejects a number
 *   that the format cannot represent.
 * - `math.random` accepts large bounds, and `math.randomseed` uses the low bits of a large seed.
 * - `tonumber` parses large non-decimal numbers in Lua instead of C.
 * - `struct` rejects the formats `l`, `L` and `T`, and sizes above 4 bytes, such as `i8` or `I16`.
 */
export const wideIntegerWrappers = `
local format, parse, floor = string.format, tonumber, math.floor

local function formatInteger(value, flags, width, precision, kind)
  local isSigned = kind == 'd' or kind == 'i'
  if not (isSigned and math.abs(value) < 1/0 or value >= -2^63 and value < 2^64) then
    error('the number ' .. value .. ' does not fit the format %' .. kind .. '; use %.17g', 0)
  end
  local magnitude, prefix, digits = floor(math.abs(value)), '', ''
  if isSigned then
    prefix = value < 0 and '-' or flags:match('%+') or flags:match(' ') or ''
    digits = format('%.0f', magnitude)
  else
    value = value < 0 and -magnitude or magnitude
    local base = kind == 'o' and 8 or kind == 'u' and 10 or 16
    local high, low = floor(value / 2^32) % 2^32, value % 2^32
    while high + low > 0 do
      low = high % base * 2^32 + low
      digits = format('%' .. kind, low % base) .. digits
      high, low = floor(high / base), floor(low / base)
    end
    if flags:find('#') then prefix = base == 16 and '0' .. kind or base == 8 and '0' or '' end
  end
  digits = ('0'):rep((parse(precision:sub(2)) or 0) - #digits) .. digits
  if prefix == '0' and digits:find('^0') then prefix = '' end
  local gap = (parse(width) or 0) - #prefix - #digits
  if flags:find('%-') then return prefix .. digits .. (' '):rep(gap) end
  if flags:find('0') and precision == '' then return prefix .. ('0'):rep(gap) .. digits end
  return (' '):rep(gap) .. prefix .. digits
end

local function areSmall(count, value, ...)
  if count == 0 then return true end
  value = parse(value)
  return (not value or value > -1 and value < 2^31) and areSmall(count - 1, ...)
end

function string.format(template, ...)
  if areSmall(select('#', ...), ...) then return format(template, ...) end
  local values, index = {...}, 0
  local function widen(flags, width, precision, kind)
    if kind == '%' then return end
    index = index + 1
    local value = kind:find('[cdiouxX]') and parse(values[index])
    if not value or (value > -1 and value < 2^31) then return end
    if kind == 'c' then
      if math.abs(value) < 2^31 then return end
      error('the number ' .. value .. ' does not fit the format %c; use 0 to 255', 0)
    end
    values[index] = formatInteger(value, flags, width, precision, kind)
    return '%s'
  end
  template = string.gsub(template, '%%([-+ #0]*)(%d?%d?)(%.?%d?%d?)(.)', widen)
  return format(template, unpack(values, 1, select('#', ...)))
end

function tonumber(text, base)
  local value = parse(text, base)
  if not base or not value or value < 2^31 or parse(base) == 10 then return value end
  local high, low = 0, 0
  for digit in string.gmatch(text, '%w') do
    low = low * base + (parse(digit, base) or 0)
    high, low = high * base + floor(low / 2^32), low % 2^32
  end
  if high >= 2^32 then return 2^64 end
  value = high * 2^32 + low
  return string.find(text, '%-') and 2^64 - value or value
end

local random, randomseed = math.random, math.randomseed
function math.randomseed(seed) randomseed(parse(seed) and bit.tobit(math.modf(seed)) or seed) end
function math.random(...)
  local count, low, high = select('#', ...), ...
  if count == 1 then low, high = 1, low end
  low, high = parse(low or ''), parse(high or '')
  if count > 2 or not low or not high or math.max(-low, high, high - low + 1) < 2^31 and low <= high
    then return random(...) end
  low, high = math.modf(low), (math.modf(high))
  if not (low <= high and high - low < 1/0) then
    error('bad argument #' .. count .. " to 'random' (interval is empty)", 2)
  end
  return math.min(high, low + floor((random() + random() / 2^31) * (high - low + 1)))
end

for _, name in ipairs({'pack', 'unpack', 'size'}) do
  local original = struct[name]
  struct[name] = function(layout, ...)
    if string.find(layout, '[lLT]') or string.find(layout, '[iI]0*[5-9]')
      or string.find(layout, '[iI]0*[1-9]%d') then
      error('struct supports integers of up to 4 bytes; use two of them, or the format d', 2)
    end
    return original(layout, ...)
  end
end
`;
