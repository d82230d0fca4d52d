// Turns evenly spaced samples into SVG paths. Sample i covers x from i to i + 1; y runs from 0 to HEIGHT.

export const HEIGHT = 100;

/**
 * The line is interrupted where values are missing; `gaps` covers those parts.
 * @param {(number|undefined)[]} values
 * @returns {{line: string, gaps: string, peak: number}}
 */
export function curve(values) {
  const peak = Math.max(0, ...values.filter((value) => value !== undefined));
  let line = '';
  let gaps = '';
  for (const [i, value] of values.entries()) {
    if (value === undefined) {
      gaps += `M${i} 0h1V${HEIGHT}h-1z`;
      continue;
    }
    const point = `${i + 0.5} ${Math.round(HEIGHT * (1 - value / (peak || 1)))}`;
    // With round caps, "h0" draws a sample between two gaps as a dot.
    line += values[i - 1] === undefined ? `M${point}h0` : `L${point}`;
  }
  return { line, gaps, peak };
}
