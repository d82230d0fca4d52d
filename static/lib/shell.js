// Commands for people to paste into a terminal. The Go package internal/text/shell has the same rules, and their reasons.

const PLAIN_IN_POSIX = /^[\w@%+=:,./-]+$/;
const KEYS_IN_TERMINAL = /[^\P{Cc}\n]+/gu;
const PLAIN_ON_WINDOWS = /^(-[\w-]*|[\w./\\%][\w./\\%:=@+-]*)$/;
const ACTIVE_IN_DOUBLE_QUOTES = /[$`"“”„!\p{Cc}]|\\$/u;
const ACTIVE_IN_SINGLE_QUOTES = /[&|<>‘’‚‛\p{Cc}]/gu;
const ACTIVE_IN_BATCH_FILE = /[&|<>^%"\p{Cc}]/u;

/** @param {string} keys */
function byPrintf(keys) {
  const octal = Array.from(new TextEncoder().encode(keys), (byte) => `\\${byte.toString(8)}`);
  return `'"$(printf '${octal.join('')}')"'`;
}

/** @param {string} word */
function posixWord(word) {
  if (PLAIN_IN_POSIX.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`).replace(KEYS_IN_TERMINAL, byPrintf)}'`;
}

/** @param {string} word */
function windowsWord(word) {
  if (PLAIN_ON_WINDOWS.test(word)) return word;
  if (!ACTIVE_IN_DOUBLE_QUOTES.test(word)) return `"${word}"`;
  const quoted = `'${word.replaceAll("'", "''")}'`;
  const byNumber = quoted.replace(ACTIVE_IN_SINGLE_QUOTES, (char) => `'+[char]${char.charCodeAt(0)}+'`);
  return byNumber === quoted ? quoted : `(${byNumber})`;
}

export const posix = {
  word: posixWord,
  curl: 'curl',
  curlrc: '~/.fingerpost.curlrc',
  /** @param {string[]} args */
  mqadmin: (args) => `sh bin/mqadmin ${args.map(posixWord).join(' ')}`,
};

export const powerShell = {
  word: windowsWord,
  curl: 'curl.exe',
  curlrc: '"$HOME/.fingerpost.curlrc"',
  /** @param {string[]} args */
  mqadmin(args) {
    const words = args.map(windowsWord).join(' ');
    if (args.some((arg) => ACTIVE_IN_BATCH_FILE.test(arg))) return `sh bin/mqadmin ${words}`;
    return `bin\\mqadmin.cmd ${words}`;
  },
};

/**
 * The start of a line that pipes JSON into a program. Windows PowerShell drops the double quotes in an argument,
 * and pipes only ASCII.
 * @param {string} json
 */
export function pipeJson(json) {
  const ascii = json.replace(
    /[&|<>\u007f-\uffff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `echo ${windowsWord(ascii)} |`;
}

/**
 * The shell that the user most likely pastes into. A browser on Windows is not enough for PowerShell: the token and
 * RocketMQ's scripts are on the server, which may be remote, or reached through WSL or a tunnel.
 * @param {{userAgent?: string, hostname: string, tokenFile?: string}} clues
 */
export function chooseShell({ userAgent, hostname, tokenFile }) {
  const serverIsHere = ['localhost', '127.0.0.1', '[::1]'].includes(hostname) && !tokenFile?.startsWith('/');
  return serverIsHere && userAgent?.includes('Windows') ? powerShell : posix;
}
