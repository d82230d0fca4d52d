// Saves a list as a file.

const cell = (v) => {
  let s = String(v ?? '');
  // Spreadsheets execute cells that begin like a formula.
  if (/^[=+\-@\t\r]/.test(s)) s = "'" + s;
  return /[",\n\r]/.test(s) ? '"' + s.replaceAll('"', '""') + '"' : s;
};

/** Rows as CSV (RFC 4180). @param {{id: string, text: (row: any) => any}[]} columns */
export function table(columns, rows) {
  return [columns.map((c) => cell(c.id)), ...rows.map((r) => columns.map((c) => cell(c.text(r))))].map((line) => line.join(',')).join('\r\n') + '\r\n';
}

/** Hands a text to the browser as a file. */
export const download = (name, type, text) => saveAs(name, new Blob([text], { type }));

/** Hands data to the browser as a file. */
export function saveAs(name, blob) {
  const url = URL.createObjectURL(blob);
  const a = document.createElement('a');
  a.href = url;
  a.download = name;
  a.click();
  setTimeout(() => URL.revokeObjectURL(url), 1000);
}
