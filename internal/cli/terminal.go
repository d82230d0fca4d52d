package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
)

// This file adapts text to a person at a terminal. Scripts rely on piped output, which stays as the server sent it.

func (s *Server) isForPerson(e *Env) bool { return e.TerminalWidth > 0 && s.Form != "json" }

// noteForPerson adds a note below a table.
func (s *Server) noteForPerson(e *Env, english string) {
	if s.isForPerson(e) {
		fmt.Fprintln(e.Stdout, "#", Language(e.Vars).Text(english))
	}
}

// listColumns have cells with names that are separated by commas. Values of keys and settings are never shortened.
var listColumns = []string{"NAMES", "ZONES", "CLUSTERS", "TOPICS", "REMOVED-FROM", "MAY-RETURN-FROM"}

var (
	columnGap   = regexp.MustCompile(` {2,}`)
	offlineNote = regexp.MustCompile(`^(offline in .*?: )(.*)$`)
)

// fitTable shortens the lists in a table until it fits into width columns, or each has only one name left. It returns
// any other text unchanged.
func fitTable(text []byte, width int, l lang.Language) []byte {
	rows, notes := parseTable(string(text))
	isList := func(column string) bool { return slices.Contains(listColumns, column) }
	if len(rows) == 0 || !slices.ContainsFunc(rows[0], isList) {
		return text
	}
	const step = 10
	for room := width; ; room -= step {
		tb, hasLists := texttable.New(rows[0]...), false
		for _, row := range rows[1:] {
			cells := make([]any, len(row))
			for i, cell := range row {
				cells[i] = cell
				if isList(rows[0][i]) && strings.Contains(cell, ",") {
					cells[i], hasLists = shortenList(cell, ",", room, l), true
				}
			}
			tb.Row(cells...)
		}
		if !hasLists || room <= step || widestLine(tb.Bytes()) <= width {
			addFittedNotes(tb, notes, width, l)
			return tb.Bytes()
		}
	}
}

func addFittedNotes(tb *texttable.Table, notes []string, width int, l lang.Language) {
	for _, note := range notes {
		if parts := offlineNote.FindStringSubmatch(note); parts != nil {
			note = parts[1] + shortenList(parts[2], ", ", width-texttable.Width("# "+parts[1]), l)
		}
		tb.Note("%s", note)
	}
}

// parseTable returns nothing unless text is one table whose cells can be told apart.
func parseTable(text string) (rows [][]string, notes []string) {
	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		if note, isNote := strings.CutPrefix(line, "# "); isNote {
			notes = append(notes, note)
			continue
		}
		cells := columnGap.Split(line, -1)
		if len(notes) > 0 || len(rows) > 0 && len(cells) != len(rows[0]) {
			return nil, nil
		}
		rows = append(rows, cells)
	}
	return rows, notes
}

// shortenList keeps as many names as fit into room, and at least one.
func shortenList(list, separator string, room int, l lang.Language) string {
	names, shortest := strings.Split(list, separator), list
	for kept := min(len(names)-1, max(room, 1)); kept > 0 && texttable.Width(shortest) > room; kept-- {
		short := l.Text("{names} and {n} more", "names", strings.Join(names[:kept], separator), "n", len(names)-kept)
		if texttable.Width(short) < texttable.Width(shortest) {
			shortest = short
		}
	}
	return shortest
}

func widestLine(text []byte) (width int) {
	for line := range strings.SplitSeq(string(text), "\n") {
		width = max(width, texttable.Width(line))
	}
	return width
}
